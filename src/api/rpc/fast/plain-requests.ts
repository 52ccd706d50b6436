/**
 * The hot requests, those of appends and reads read by hand. Each function returns undefined for a message that uses anything but the
 * common fields in their common form; such a message takes the general path.
 *
 * @module
 */

import { fromBinary } from "@bufbuild/protobuf";
import type { NamedCause } from "../../../core/causes.ts";
import { decodePair } from "../../../core/entry-wire.ts";
import { limits } from "../../../core/limits.ts";
import { type WatchRequest, WatchRequestSchema } from "../../../gen/converge/context/v1/context_pb.ts";
import type { AppendInput } from "../../../core/validate.ts";
import { WireReader } from "../../../core/wire-reader.ts";
import type { GetRequest } from "../../../record/ledger/ledger-api.ts";
import type { AppendCall } from "../acknowledged.ts";
import { namedCause } from "../messages.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";

/** Bodies over this many bytes are left to the general path: it reads them piece by piece. */
export const plainBytesMax = 1024 * 1024;
/** Bodies up to this size are not counted: connections have far more room than that in their windows. */
export const uncountedBytesMax = 64 * 1024;

export type PlainAppend = AppendCall & AppendInput;

export interface PlainBatch extends AppendCall {
  readonly entries: readonly AppendInput[];
  readonly minCopies: number;
}

const empty = new Uint8Array(0);

/** The fields of an entry while they are read. */
type EntryFields = Writable<Omit<AppendInput, "metadata" | "causes">> & {
  metadata: [string, string][];
  causes?: NamedCause[];
};
type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** Never added to. */
const noPairs: [string, string][] = [];

/** The names of the append before, which the next one often has too. */
const last = { contextId: "", key: "" };

/** Reads a converge.context.v1.AppendRequest without min_copies. */
export function readAppend(bytes: Uint8Array): PlainAppend | undefined {
  const append = {
    key: "",
    payload: empty,
    metadata: noPairs,
    receivedLamport: 0n,
    idempotencyKey: "",
    contextId: "",
    proof: false,
    salt: false,
  };
  try {
    const reader = new WireReader(bytes);
    while (!reader.done) {
      const tag = reader.uint();
      if (tag === 0x0a) append.contextId = last.contextId = reader.text(last.contextId);
      else if (tag === 0x38) append.proof = reader.uint() !== 0;
      else if (tag === 0x48) append.salt = reader.uint() !== 0;
      else if (tag === 0x52) addCause(append, reader.message());
      // The other fields of an entry follow context_id: their numbers are one higher than in NewEntry.
      else if (!readEntryField(append, tag - 8, reader)) return undefined;
    }
  } catch {
    return undefined;
  }
  return append;
}

/** Reads a converge.ledger.v1.AppendManyRequest within its limits. */
export function readAppendMany(bytes: Uint8Array): PlainAppend[] | undefined {
  if (bytes.length > limits.smallRequestBytesMax) return undefined;
  const appends: PlainAppend[] = [];
  try {
    const reader = new WireReader(bytes);
    while (!reader.done) {
      const append = reader.uint() === 0x0a ? readAppend(reader.bytes()) : undefined;
      if (append === undefined || appends.push(append) > limits.fieldRepeatsMax) return undefined;
    }
  } catch {
    return undefined;
  }
  return appends;
}

/** Reads a converge.ledger.v1.AppendBatchRequest or AppendStreamRequest, which have the same fields. */
export function readBatch(bytes: Uint8Array, start = 0): PlainBatch | undefined {
  let contextId = "";
  let minCopies = 0;
  let proof = false;
  let salt = false;
  const entries: AppendInput[] = [];
  try {
    const reader = new WireReader(bytes, start);
    while (!reader.done) {
      switch (reader.uint()) {
        case 0x0a:
          contextId = last.contextId = reader.text(last.contextId);
          break;
        case 0x12:
          entries.push(readNewEntry(reader.message()));
          if (entries.length > limits.fieldRepeatsMax) return undefined;
          break;
        case 0x18:
          minCopies = uint32(reader);
          break;
        case 0x20:
          proof = reader.uint() !== 0;
          break;
        case 0x28:
          salt = reader.uint() !== 0;
          break;
        default:
          return undefined;
      }
    }
  } catch {
    return undefined;
  }
  return { contextId, entries, minCopies, proof, salt };
}

function readNewEntry(reader: WireReader): AppendInput {
  const entry = { key: "", payload: empty, metadata: noPairs, receivedLamport: 0n, idempotencyKey: "" };
  while (!reader.done) {
    const tag = reader.uint();
    if (tag === 0x32) addCause(entry, reader.message());
    else if (!readEntryField(entry, tag, reader)) throw new RangeError("not a plain entry");
  }
  return entry;
}

/** Reads one field of an entry, by its tag in converge.ledger.v1.NewEntry; returns false if there is no such. */
function readEntryField(entry: EntryFields, tag: number, reader: WireReader): boolean {
  switch (tag) {
    case 0x0a:
      entry.key = last.key = reader.text(last.key);
      return true;
    case 0x12:
      entry.payload = reader.bytes();
      return true;
    case 0x1a:
      if (entry.metadata === noPairs) entry.metadata = [];
      addPair(entry.metadata, reader.message());
      return true;
    case 0x20:
      entry.receivedLamport = reader.uint64();
      return true;
    case 0x2a:
      entry.idempotencyKey = reader.text();
      return true;
    default:
      return false;
  }
}

/** More causes than an entry may have are not plain. */
function addCause(entry: EntryFields, reader: WireReader): void {
  const cause: Writable<Parameters<typeof namedCause>[0]> = {
    contextId: "",
    sequence: 0n,
    contentHash: empty,
  };
  while (!reader.done) {
    const tag = reader.uint();
    if (tag === 0x0a) cause.contextId = reader.text();
    else if (tag === 0x10) cause.sequence = reader.uint64();
    else if (tag === 0x1a) cause.contentHash = reader.bytes();
    else throw new RangeError("not a plain cause");
  }
  if ((entry.causes ??= []).push(namedCause(cause)) > limits.causesMax)
    throw new RangeError("not plain causes");
}

type GetFields = Writable<GetRequest>;

/** Read the fields of a converge.context.v1.GetRequest, by tag. */
const getFields = new Map<number, (get: GetFields, reader: WireReader) => unknown>([
  [0x0a, (get, reader) => (get.contextId = reader.text())],
  [0x12, (get, reader) => (get.key = reader.text())],
  [0x18, (get, reader) => (get.afterSequence = reader.uint64())],
  [0x20, (get, reader) => (get.limit = uint32(reader))],
  [0x28, (get, reader) => (get.maxBytes = uint32(reader))],
  [0x30, (get, reader) => (get.minSequence = reader.uint64())],
  [0x3a, (get, reader) => (get.resumeToken = reader.bytes())],
  [0x48, (get, reader) => (get.newestFirst = reader.uint() !== 0)],
  [0x50, (get, reader) => (get.beforeSequence = reader.uint64())],
]);

/** Reads a converge.context.v1.GetRequest. */
export function readGet(bytes: Uint8Array): GetRequest | undefined {
  const range = { afterSequence: 0n, beforeSequence: 0n, newestFirst: false, limit: 0, maxBytes: 0 };
  const get: GetFields = { contextId: "", key: "", ...range, minSequence: 0n, resumeToken: empty };
  try {
    const reader = new WireReader(bytes);
    while (!reader.done) {
      const read = getFields.get(reader.uint());
      if (read === undefined) return undefined;
      read(get, reader);
    }
  } catch {
    return undefined;
  }
  return get;
}

/** Reads a converge.context.v1.WatchRequest without proofs. */
export function readWatch(bytes: Uint8Array): WatchRequest | undefined {
  const request = unlessThrown(() => fromBinary(WatchRequestSchema, bytes, { readUnknownFields: false }));
  return request?.proofs === false ? request : undefined;
}

/** More pairs than any request needs are not plain. */
function addPair(pairs: [string, string][], reader: WireReader): void {
  if (pairs.length >= limits.fieldRepeatsMax) throw new RangeError("not a plain map");
  pairs.push(decodePair(reader));
}

function uint32(reader: WireReader): number {
  const value = reader.uint();
  if (value > 0xffff_ffff) throw new RangeError("not a plain uint32");
  return value;
}
