/**
 * The entry, and the canonical record whose hash covers every field of it.
 *
 * @module
 */

import { ByteWriter } from "./byte-writer.ts";
import type { Hash, Hasher } from "./hasher.ts";
import { hex } from "./hex.ts";
import { lastResult } from "./last-result.ts";
import { encodeUtf8, utf8Length } from "./utf8.ts";

/** Name and value pairs in ascending order of the UTF-8 bytes of their names, each name once. */
export type Metadata = readonly (readonly [name: string, value: string])[];

export interface Entry {
  readonly id: string;
  readonly key: string;
  readonly payload: Uint8Array;
  /** 1, 2, 3, without gaps. */
  readonly sequence: number;
  readonly appendedAtNs: bigint;
  readonly metadata: Metadata;
  readonly lamport: bigint;
  /** Set if it was erased: id, key, payload and metadata are empty then. */
  readonly erased?: ErasedMark | undefined;
}

/** What an erased entry has in place of its contents: converge.context.v1.Erased. */
export interface ErasedMark {
  readonly erasedAtNs: bigint;
  readonly by: string;
  readonly reason: string;
  readonly recordSequence: bigint;
  readonly retryHash: Uint8Array;
  readonly checksum: Uint8Array;
}

/** What a record holds: the entry with its payload replaced by its size and hash. */
export interface EntryRecord extends Omit<Entry, "payload"> {
  readonly contextId: string;
  readonly payloadBytes: number;
  readonly payloadHash: Hash;
}

export const recordHeader = encodeUtf8("converge-ledger/entry/v1\n");

/** Returns the pairs in the order a record needs. Compares code points, which is the order of UTF-8 bytes. */
export function sortMetadata(pairs: Iterable<readonly [string, string]>): Metadata {
  return [...pairs].sort(([a], [b]) => compareCodePoints(a, b));
}

/** Appends the canonical record of an entry to `writer`. */
export function writeRecord(writer: ByteWriter, contextId: string, entry: Entry, payloadHash: Hash): void {
  writer.raw(recordHeader).text(contextId).text(entry.id).text(entry.key);
  writer.u64(entry.sequence).u64(entry.appendedAtNs).u64(entry.lamport);
  writer.u32(entry.metadata.length);
  if (entry.metadata.length > 0) writer.raw(recordedPairs(entry.metadata));
  writer.u64(entry.payload.length).raw(payloadHash);
}

const pairsWriter = new ByteWriter(1024);
const recordedPairs = lastResult((metadata: Metadata): Uint8Array => {
  pairsWriter.reset();
  for (const [name, value] of metadata) pairsWriter.text(name).text(value);
  return pairsWriter.view();
});

const scratch = new ByteWriter(1024);

export function recordOf(contextId: string, entry: Entry, hasher: Hasher): Uint8Array {
  writeRecord(scratch.reset(), contextId, entry, hasher.sha256(entry.payload));
  return scratch.copy();
}

/** Returns 0x00 ‖ record: what is hashed of an entry. Whoever has several gives them to `sha256Many` together. */
export function leafInput(contextId: string, entry: Entry, hasher: Hasher): Uint8Array {
  writeRecord(scratch.reset().u8(0), contextId, entry, hasher.sha256(entry.payload));
  return scratch.copy();
}

/**
 * Returns SHA-256(0x00 ‖ record): the entry's hash and its leaf hash.
 * [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1)
 */
export function contentHash(contextId: string, entry: Entry, hasher: Hasher): Hash {
  return hasher.sha256Many([leafInput(contextId, entry, hasher)]);
}

/** Compares two well-formed texts as their UTF-8 bytes would be compared. */
export function compareCodePoints(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i += 1) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x !== y) return surrogatesLast(x) - surrogatesLast(y);
  }
  return a.length - b.length;
}

/** Maps UTF-16 units so that their order is that of the code points they begin. */
function surrogatesLast(unit: number): number {
  if (unit < 0xd800) return unit;
  return unit >= 0xe000 ? unit - 0x800 : unit + 0x2000;
}

/** Returns what an entry counts with in sizes and quotas: payload, key, metadata names and values. */
export function entryBytes(entry: Pick<Entry, "key" | "payload" | "metadata">): number {
  let bytes = entry.payload.length + utf8Length(entry.key);
  for (const [name, value] of entry.metadata) bytes += utf8Length(name) + utf8Length(value);
  return bytes;
}

/** Names that begin like this are the ledger's own: clients cannot use them. */
export const reservedMetadataPrefix = "converge-ledger/";
/** Random text that keeps the contents of an erased entry from being guessed, where its id is not random. */
export const saltMetadataName = `${reservedMetadataPrefix}salt`;
/** Who appended an entry, if the call had a credential. */
export const authorMetadataName = `${reservedMetadataPrefix}by`;
/** The entries that led to an entry; see `causes.ts`. */
export const causesMetadataName = `${reservedMetadataPrefix}causes`;
/** What an entry was before it lost its place in a fork: its sequence, time, Lamport time and hash. */
export const movedMetadataName = `${reservedMetadataPrefix}moved`;

/**
 * Returns the metadata of an entry that is appended again because its place was lost. What it was when it was acknowledged
 * first is never overwritten.
 */
export function movedMetadata(entry: Entry, contentHash: Uint8Array): Metadata {
  if (entry.metadata.some(([name]) => name === movedMetadataName)) return entry.metadata;
  const { sequence, appendedAtNs, lamport } = entry;
  const was = `${sequence} ${appendedAtNs} ${lamport} ${hex(contentHash)}`;
  return sortMetadata([...entry.metadata, [movedMetadataName, was]]);
}

/** Returns the metadata that a client gave an entry. */
export function clientMetadata(metadata: Metadata): Metadata {
  const isReserved = metadata.some(([name]) => name.startsWith(reservedMetadataPrefix));
  return isReserved ? metadata.filter(([name]) => !name.startsWith(reservedMetadataPrefix)) : metadata;
}

/** Returns the metadata that people are shown. Salt matters only to programs that compute hashes. */
export function withoutSalt(metadata: Metadata): Metadata {
  return metadata.filter(([name]) => name !== saltMetadataName);
}
