/**
 * The `extra` line of evidence that leads from an entry to the log of logs. The rest of the file proves the head record.
 *
 * @module
 */

import { ByteWriter } from "../byte-writer.ts";
import { type Hash, hashBytes } from "../hasher.ts";
import { limits } from "../limits.ts";
import { sameBytes } from "../same-bytes.ts";
import { encodeUtf8 } from "../utf8.ts";
import { RecordReader } from "./records.ts";

/** A checkpoint of the log of logs with a trusted time. */
export interface Stamp {
  /** A signed note, whose SHA-256 is stamped. */
  readonly checkpoint: string;
  /** An RFC 3161 TimeStampResp. */
  readonly response: Uint8Array;
}

export interface TwoSteps {
  readonly headRecord: Uint8Array;
  readonly entryRecord: Uint8Array;
  /** From the entry to the root in the head record. */
  readonly hashes: readonly Hash[];
  /** Its hashes lead from the head record to the root of its checkpoint. */
  readonly stamp: (Stamp & { readonly hashes: readonly Hash[] }) | undefined;
}

const header = encodeUtf8("converge-ledger/two-steps/v1\n");

export function hasTwoSteps(extra: Uint8Array): boolean {
  return sameBytes(extra.subarray(0, header.length), header);
}

export function formatTwoSteps({ headRecord, entryRecord, hashes, stamp }: TwoSteps): Uint8Array {
  const writer = new ByteWriter().raw(header);
  const write = (pieces: readonly Uint8Array[]): void => {
    writer.u32(pieces.reduce((sum, { length }) => sum + length, 0));
    for (const piece of pieces) writer.raw(piece);
  };
  const stamped =
    stamp === undefined ? [[], [], []] : [[encodeUtf8(stamp.checkpoint)], [stamp.response], stamp.hashes];
  for (const pieces of [[headRecord], [entryRecord], hashes, ...stamped]) write(pieces);
  return writer.copy();
}

/** Throws INVALID_ARGUMENT unless `extra` is exactly what {@link formatTwoSteps} writes. */
export function parseTwoSteps(extra: Uint8Array): TwoSteps {
  const reader = new RecordReader(extra, "Evidence in two steps", limits.evidenceBytesMax);
  const bytes = (field: string): Uint8Array => reader.raw(reader.u32(field), field);
  const path = (): Hash[] => {
    const joined = bytes("a path");
    const count = joined.length / hashBytes;
    if (!Number.isInteger(count) || count > limits.proofHashesMax)
      throw reader.malformed(`has a path of ${joined.length} bytes`);
    return Array.from({ length: count }, (_, at) => joined.slice(at * hashBytes, (at + 1) * hashBytes));
  };
  reader.header(header);
  const steps = {
    headRecord: bytes("its head record"),
    entryRecord: bytes("its entry record"),
    hashes: path(),
  };
  const checkpoint = reader.text("a stamped checkpoint", { min: 0, max: limits.noteBytesMax });
  const stamp = { checkpoint, response: bytes("its stamp"), hashes: path() };
  reader.end();
  const isStamped = checkpoint.length + stamp.response.length + stamp.hashes.length > 0;
  return { ...steps, stamp: isStamped ? stamp : undefined };
}
