import { ByteWriter } from "../byte-writer.ts";
import { compareCodePoints, type EntryRecord, recordHeader } from "../entry.ts";
import { LedgerError } from "../errors.ts";
import { type Hash, hashBytes } from "../hasher.ts";
import { limits } from "../limits.ts";
import { sameBytes } from "../same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../utf8.ts";

/** Reads the fields of one record from front to back. Every method throws INVALID_ARGUMENT naming the record and the field. */
export class RecordReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #what: string;
  #at = 0;

  /** `what` names the record in messages. */
  constructor(bytes: Uint8Array, what: string, bytesMax: number = limits.recordBytesMax) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#what = what;
    if (bytes.length > bytesMax) throw this.malformed(`has ${bytes.length} bytes, more than ${bytesMax}`);
  }

  /** Moves over bytes that are always the same. */
  header(header: Uint8Array): void {
    const start = this.#at;
    if (header.length <= this.#bytes.length - start) this.#at += header.length;
    if (!sameBytes(this.#bytes.subarray(start, this.#at), header))
      throw this.malformed("does not begin like one of version 1");
  }

  u32(field: string): number {
    return this.#view.getUint32(this.#skip(4, field));
  }

  /** Reads an integer of 8 bytes that is between `min` and `max`. */
  u64(field: string, bounds: { readonly min: bigint; readonly max: bigint }): bigint {
    const value = this.#view.getBigUint64(this.#skip(8, field));
    if (value < bounds.min || value > bounds.max)
      throw this.malformed(`has ${field} ${value}, not ${bounds.min} to ${bounds.max}`);
    return value;
  }

  /** Reads text with its length in front, `min` to `max` bytes. */
  text(field: string, bounds: { readonly min: number; readonly max: number }): string {
    const length = this.u32(field);
    if (length < bounds.min || length > bounds.max)
      throw this.malformed(`has ${field} of ${length} bytes, not ${bounds.min} to ${bounds.max}`);
    const bytes = this.raw(length, field);
    try {
      return decodeUtf8(bytes);
    } catch (error) {
      throw this.malformed(`has ${field} that is not valid UTF-8`, { cause: error });
    }
  }

  /** Returns a copy of the next `length` bytes. */
  raw(length: number, field: string): Uint8Array {
    const at = this.#skip(length, field);
    return this.#bytes.slice(at, at + length);
  }

  end(): void {
    const rest = this.#bytes.length - this.#at;
    if (rest > 0) throw this.malformed(`has ${rest} bytes after its last field`);
  }

  malformed(fault: string, options?: ErrorOptions): LedgerError {
    const remedy = "do not trust it; get it again from where it was made";
    const facts = { reason: "RECORD_MALFORMED", field: "record", remedy };
    return new LedgerError("INVALID_ARGUMENT", `${this.#what} ${fault}`, facts, options);
  }

  /** Returns where the skipped bytes begin. */
  #skip(bytes: number, field: string): number {
    if (bytes > this.#bytes.length - this.#at) throw this.malformed(`ends in ${field}`);
    this.#at += bytes;
    return this.#at - bytes;
  }
}

const anyText = { min: 0, max: limits.recordBytesMax };

/** Throws INVALID_ARGUMENT unless `bytes` are exactly the canonical record of an entry that a ledger can hold. */
export function parseEntryRecord(bytes: Uint8Array): EntryRecord {
  const reader = new RecordReader(bytes, "Entry record");
  reader.header(recordHeader);
  const contextId = reader.text("a context id", { min: 1, max: limits.contextIdBytesMax });
  const id = reader.text("an id", { min: 1, max: limits.entryIdBytesMax });
  const key = reader.text("a key", anyText);
  const sequence = Number(reader.u64("a sequence", { min: 1n, max: BigInt(limits.sequenceMax) }));
  const appendedAtNs = reader.u64("an appended_at_ns", { min: 0n, max: limits.timeNsMax });
  const lamport = reader.u64("a Lamport time", { min: 0n, max: limits.lamportMax });
  const metadata = readMetadata(reader);
  const payloadBounds = { min: 0n, max: BigInt(limits.payloadBytesMax) };
  const payloadBytes = Number(reader.u64("a payload length", payloadBounds));
  const payloadHash = reader.raw(hashBytes, "its payload hash");
  reader.end();
  return { contextId, id, key, sequence, appendedAtNs, lamport, metadata, payloadBytes, payloadHash };
}

function readMetadata(reader: RecordReader): [string, string][] {
  const count = reader.u32("its metadata count");
  const pairs: [string, string][] = [];
  // Each pair takes bytes, so a count that is too large ends with them.
  for (let i = 0; i < count; i += 1) {
    const name = reader.text("a metadata name", anyText);
    const before = pairs.at(-1);
    if (before !== undefined && compareCodePoints(before[0], name) >= 0)
      throw reader.malformed("has metadata names that do not ascend");
    pairs.push([name, reader.text("a metadata value", anyText)]);
  }
  return pairs;
}

/** A context's size and root, as the log of logs has them. */
export interface HeadRecord {
  readonly contextId: string;
  /** At least 1. */
  readonly generation: number;
  /** At least 1. */
  readonly size: number;
  readonly root: Hash;
}

const headRecordHeader = encodeUtf8("converge-ledger/head/v1\n");
const scratch = new ByteWriter();
const counts = { min: 1n, max: BigInt(Number.MAX_SAFE_INTEGER) };

/** Returns the bytes whose hash, after a 0x00, is the leaf in the log of logs. */
export function headRecord({ contextId, generation, size, root }: HeadRecord): Uint8Array {
  return scratch.reset().raw(headRecordHeader).text(contextId).u64(generation).u64(size).raw(root).copy();
}

/** Throws INVALID_ARGUMENT unless `bytes` are exactly what {@link headRecord} writes. */
export function parseHeadRecord(bytes: Uint8Array): HeadRecord {
  const reader = new RecordReader(bytes, "Head record");
  reader.header(headRecordHeader);
  const contextId = reader.text("a context id", { min: 1, max: limits.contextIdBytesMax });
  const generation = Number(reader.u64("a generation", counts));
  const size = Number(reader.u64("a size", counts));
  const root = reader.raw(hashBytes, "its root");
  reader.end();
  return { contextId, generation, size, root };
}
