/**
 * The protobuf encoding of converge.context.v1.Entry, fields 1 to 7, and 9 of an erased entry. It is what the store keeps and
 * what every answer copies; content_hash (field 8) lives in a column of its own and is appended by
 * {@link writeContentHashField}. Byte-identical to what protobuf-es writes, but for the place of field 9.
 * [Protocol buffers encoding](https://protobuf.dev/programming-guides/encoding/)
 *
 * @module
 */

import { assert } from "./assert.ts";
import type { Entry, ErasedMark, Metadata } from "./entry.ts";
import { lastResult } from "./last-result.ts";
import { utf8Length, writeUtf8 } from "./utf8.ts";
import { WireReader } from "./wire-reader.ts";

/** Bytes that {@link writeContentHashField} takes: tag, length, 32 bytes. */
export const contentHashFieldBytes = 34;

/** Field numbers and wire types of an entry, and of the two parts of a metadata pair. */
export const entryTag = {
  id: 0x0a,
  key: 0x12,
  payload: 0x1a,
  sequence: 0x20,
  appendedAtNs: 0x28,
  metadata: 0x32,
  lamport: 0x38,
  contentHash: 0x42,
  erased: 0x4a,
  metadataName: 0x0a,
  metadataValue: 0x12,
} as const;

/** Returns fields 1 to 7 of an entry in a fresh array. */
export function encodeEntry(entry: Entry): Uint8Array {
  const idBytes = utf8Length(entry.id);
  const keyBytes = utf8Length(entry.key);
  let size = bytesFieldSize(idBytes) + bytesFieldSize(keyBytes) + bytesFieldSize(entry.payload.length);
  size += 1 + varintSize(entry.sequence) + 1 + varint64Size(entry.appendedAtNs);
  const pairs = entry.metadata.length === 0 ? empty : encodedPairs(entry.metadata);
  size += pairs.length;
  if (entry.lamport !== 0n) size += 1 + varint64Size(entry.lamport);

  const bytes = new Uint8Array(size);
  let at = writeText(bytes, 0, entryTag.id, entry.id, idBytes);
  at = writeText(bytes, at, entryTag.key, entry.key, keyBytes);
  at = writeBytes(bytes, at, entryTag.payload, entry.payload);
  at = writeField(bytes, at, entryTag.sequence, entry.sequence);
  at = writeField64(bytes, at, entryTag.appendedAtNs, entry.appendedAtNs);
  if (pairs.length > 0) bytes.set(pairs, at);
  at += pairs.length;
  if (entry.lamport !== 0n) at = writeField64(bytes, at, entryTag.lamport, entry.lamport);
  return at === size ? bytes : bytes.subarray(0, at);
}

const encodedPairs = lastResult((metadata: Metadata): Uint8Array => {
  let size = 0;
  for (const [name, value] of metadata) size += fieldSize(pairSize(name, value));
  const bytes = new Uint8Array(size);
  let at = 0;
  for (const [name, value] of metadata) {
    at = writeField(bytes, at, entryTag.metadata, pairSize(name, value));
    at = writeAlways(bytes, at, entryTag.metadataName, name);
    at = writeAlways(bytes, at, entryTag.metadataValue, value);
  }
  return bytes;
});

const markTag = {
  erasedAtNs: 0x08,
  by: 0x12,
  reason: 0x1a,
  recordSequence: 0x20,
  retryHash: 0x2a,
  checksum: 0x32,
} as const;

/** Returns the encoding of an erased entry, which ends with the bytes of its checksum. */
export function encodeErased(
  { sequence, appendedAtNs, lamport }: Pick<Entry, "sequence" | "appendedAtNs" | "lamport">,
  mark: ErasedMark,
): Uint8Array {
  const byBytes = utf8Length(mark.by);
  const reasonBytes = utf8Length(mark.reason);
  let size = 2 + varint64Size(mark.erasedAtNs) + varint64Size(mark.recordSequence);
  for (const length of [byBytes, reasonBytes, mark.retryHash.length, mark.checksum.length])
    size += bytesFieldSize(length);
  const kept = encodeEntry({
    id: "",
    key: "",
    payload: empty,
    sequence,
    appendedAtNs,
    metadata: [],
    lamport,
  });
  const bytes = new Uint8Array(kept.length + bytesFieldSize(size));
  bytes.set(kept);
  let at = writeField(bytes, kept.length, entryTag.erased, size);
  at = writeField64(bytes, at, markTag.erasedAtNs, mark.erasedAtNs);
  at = writeText(bytes, at, markTag.by, mark.by, byBytes);
  at = writeText(bytes, at, markTag.reason, mark.reason, reasonBytes);
  at = writeField64(bytes, at, markTag.recordSequence, mark.recordSequence);
  at = writeBytes(bytes, at, markTag.retryHash, mark.retryHash);
  writeBytes(bytes, at, markTag.checksum, mark.checksum);
  return bytes;
}

/** Writes field 8 at `offset` and returns the offset after it. */
export function writeContentHashField(target: Uint8Array, offset: number, contentHash: Uint8Array): number {
  return writeHashField(target, offset, entryTag.contentHash, contentHash);
}

export function writeHashField(target: Uint8Array, offset: number, tag: number, hash: Uint8Array): number {
  target[offset] = tag;
  target[offset + 1] = 32;
  target.set(hash, offset + 2);
  return offset + contentHashFieldBytes;
}

/**
 * Reads what {@link encodeEntry} wrote. Throws RangeError or TypeError if the bytes are damaged;
 * the payload is a view into `bytes`.
 */
export function decodeEntry(bytes: Uint8Array): Entry {
  let id = "";
  let key = "";
  let payload: Uint8Array = empty;
  let sequence = 0;
  let appendedAtNs = 0n;
  let lamport = 0n;
  const metadata: [string, string][] = [];
  const reader = new WireReader(bytes);
  while (!reader.done) {
    switch (reader.uint()) {
      case entryTag.id:
        id = reader.text();
        break;
      case entryTag.key:
        key = reader.text();
        break;
      case entryTag.payload:
        payload = reader.bytes();
        break;
      case entryTag.sequence:
        sequence = reader.uint();
        break;
      case entryTag.appendedAtNs:
        appendedAtNs = reader.uint64();
        break;
      case entryTag.lamport:
        lamport = reader.uint64();
        break;
      case entryTag.metadata:
        metadata.push(decodePair(reader.message()));
        break;
      case entryTag.erased: {
        const erased = decodeMark(reader.message());
        if (!reader.done || id.length + key.length + payload.length + metadata.length > 0)
          throw new RangeError("an erased entry has contents");
        return { id, key, payload, sequence, appendedAtNs, metadata, lamport, erased };
      }
      default:
        throw new RangeError("unknown field in a stored entry");
    }
  }
  return { id, key, payload, sequence, appendedAtNs, metadata, lamport };
}

const empty = new Uint8Array(0);

function decodeMark(reader: WireReader): ErasedMark {
  const mark: { -readonly [Name in keyof ErasedMark]: ErasedMark[Name] } = {
    erasedAtNs: 0n,
    by: "",
    reason: "",
    recordSequence: 0n,
    retryHash: empty,
    checksum: empty,
  };
  while (!reader.done) {
    const field = reader.uint();
    if (field === markTag.erasedAtNs) mark.erasedAtNs = reader.uint64();
    else if (field === markTag.by) mark.by = reader.text();
    else if (field === markTag.reason) mark.reason = reader.text();
    else if (field === markTag.recordSequence) mark.recordSequence = reader.uint64();
    else if (field === markTag.retryHash) mark.retryHash = reader.bytes();
    else if (field === markTag.checksum) mark.checksum = reader.bytes();
    else throw new RangeError("unknown field in an erased entry");
  }
  return mark;
}

/** Reads an entry of a map of texts. Throws RangeError if it has another field. */
export function decodePair(reader: WireReader): [string, string] {
  let name = "";
  let value = "";
  while (!reader.done) {
    const field = reader.uint();
    if (field === entryTag.metadataName) name = reader.text();
    else if (field === entryTag.metadataValue) value = reader.text();
    else throw new RangeError("unknown field in stored metadata");
  }
  return [name, value];
}

function pairSize(name: string, value: string): number {
  return fieldSize(utf8Length(name)) + fieldSize(utf8Length(value));
}

function bytesFieldSize(length: number): number {
  return length === 0 ? 0 : fieldSize(length);
}

/** Returns how many bytes a field takes whose content has `length`, with its tag and that length. */
export function fieldSize(length: number): number {
  return 1 + varintSize(length) + length;
}

function writeText(target: Uint8Array, offset: number, tag: number, text: string, length: number): number {
  return length === 0 ? offset : writeUtf8(target, writeField(target, offset, tag, length), text);
}

function writeBytes(target: Uint8Array, offset: number, fieldTag: number, bytes: Uint8Array): number {
  if (bytes.length === 0) return offset;
  const at = writeField(target, offset, fieldTag, bytes.length);
  target.set(bytes, at);
  return at + bytes.length;
}

/** Map entries carry their key and value even if empty. */
function writeAlways(target: Uint8Array, offset: number, fieldTag: number, text: string): number {
  return writeUtf8(target, writeField(target, offset, fieldTag, utf8Length(text)), text);
}

/** Writes a tag of one byte, then a safe integer: the field's value, or its length. Returns the offset after them. */
export function writeField(target: Uint8Array, offset: number, tag: number, value: number): number {
  target[offset] = tag;
  return writeVarint(target, offset + 1, value);
}

/** Like {@link writeField}, for a value below 2^64. */
export function writeField64(target: Uint8Array, offset: number, tag: number, value: bigint): number {
  target[offset] = tag;
  return writeVarint64(target, offset + 1, value);
}

/** Returns how many bytes the varint of a safe integer takes. */
export function varintSize(value: number): number {
  return value < 128 ? 1 : varintHalvesSize(highHalf(value), value | 0);
}

function highHalf(value: number): number {
  return value <= 0x7fff_ffff ? 0 : Math.floor(value / 2 ** 32);
}

/** Splits a bigint into two numbers: arithmetic on bigints allocates, and costs many times as much. */
const halves = new DataView(new ArrayBuffer(8));

/** Returns how many bytes the varint of a value below 2^64 takes. */
export function varint64Size(value: bigint): number {
  halves.setBigUint64(0, value);
  return varintHalvesSize(halves.getInt32(0), halves.getInt32(4));
}

/** Returns how many bytes the varint of `high` · 2^32 + `low` takes. */
export function varintHalvesSize(high: number, low: number): number {
  const bits = high === 0 ? 32 - Math.clz32(low) : 64 - Math.clz32(high);
  return bits === 0 ? 1 : ((bits + 6) / 7) | 0;
}

/** Writes the varint of a safe integer and returns the offset after it. */
export function writeVarint(target: Uint8Array, offset: number, value: number): number {
  assert(value >= 0 && value <= Number.MAX_SAFE_INTEGER, "a varint is a safe integer");
  return writeVarintHalves(target, offset, highHalf(value), value | 0);
}

/** Writes the varint of a value below 2^64 and returns the offset after it. */
export function writeVarint64(target: Uint8Array, offset: number, value: bigint): number {
  halves.setBigUint64(0, value);
  return writeVarintHalves(target, offset, halves.getInt32(0), halves.getInt32(4));
}

/** Writes the varint of `high` · 2^32 + `low` and returns the offset after it. */
export function writeVarintHalves(target: Uint8Array, offset: number, high: number, low: number): number {
  // Signed, because the engine has no quick form for numbers from 2^31 on.
  let highRest = high | 0;
  let lowRest = low | 0;
  let at = offset;
  while (highRest !== 0 || lowRest >>> 7 !== 0) {
    target[at++] = (lowRest & 127) | 128;
    lowRest = (lowRest >>> 7) | (highRest << 25);
    highRest >>>= 7;
  }
  target[at++] = lowRest;
  return at;
}
