/**
 * The digest of a commit has all that a merge needs of it, and no entries. Little-endian: `u32` checksum, `f64` position of the digest
 * before, then records. A record is `f64 log, f64 position, f64 last, u8 count`, and then
 *
 * - for a block of `count` entries: `f64 bytes, i64 lamport, i64 appendedAtNs` of the head after the commit, the pointers, the content hashes
 * - with a `count` of 0 nothing: it is a *mark*, which says that the log of logs has a leaf of size `last`
 *
 * @module
 */

import { hashBytes } from "../../../core/hasher.ts";
import type { Head } from "../../ledger/store-port.ts";
import { checkSeal, checksumBytes, seal } from "../checksum.ts";
import { type Block, blockEntriesMax, FrameCursor, idHash, lastOf } from "../entries/frame.ts";
import { keyHash, pointerBytes, putPointer } from "./pointers.ts";

/** Offsets in a record. */
export const field = {
  log: 0,
  position: 8,
  last: 16,
  count: 24,
  bytes: 25,
  lamport: 33,
  appendedAtNs: 41,
  pointers: 49,
} as const;

const headerBytes = checksumBytes + 8;

export type HeadValues = Pick<Head, "bytes" | "lamport" | "appendedAtNs">;

export interface Digest {
  /** The position of the digest before. */
  readonly after: number;
  readonly records: Uint8Array;
}

export function recordBytes(count: number): number {
  return count === 0 ? field.bytes : field.pointers + count * (pointerBytes + hashBytes);
}

/** Returns undefined if the stored value is damaged. */
export function parseDigest(value: unknown, position: number): Digest | undefined {
  if (checkSeal(value, position) === "damaged") return undefined;
  const bytes = value as Uint8Array;
  if (bytes.length < headerBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const after = view.getFloat64(checksumBytes, true);
  // The checksum of a long value may take heavy damage for one flipped bit.
  if (!isWithin(after, 0, position - 1) || !hasWholeRecords(view, position)) return undefined;
  return { after, records: bytes.subarray(headerBytes) };
}

function hasWholeRecords(view: DataView, position: number): boolean {
  let at = headerBytes;
  while (at + recordBytes(0) <= view.byteLength) {
    const count = view.getUint8(at + field.count);
    const isSound =
      count <= blockEntriesMax &&
      isWithin(view.getFloat64(at + field.log, true), 0) &&
      isWithin(view.getFloat64(at + field.position, true), 1, position) &&
      isWithin(view.getFloat64(at + field.last, true), count);
    if (!isSound) return false;
    at += recordBytes(count);
  }
  return at === view.byteLength;
}

function isWithin(value: number, min: number, max = Number.MAX_SAFE_INTEGER): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}

/** Makes one digest after another, in the same memory. */
export class DigestBuilder {
  #bytes = new Uint8Array(16 * 1024);
  #view = new DataView(this.#bytes.buffer);
  #end = headerBytes;

  /** Valid until the next call. */
  get records(): Uint8Array {
    return this.#bytes.subarray(headerBytes, this.#end);
  }

  clear(): void {
    this.#end = headerBytes;
  }

  /** Without `isReadable` the frame is not looked at, and the entries are found by their sequences alone. */
  addBlock(block: Block, position: number, head: HeadValues, seed: number, isReadable = true): void {
    const start = this.#begin(block.log, position, lastOf(block), block.count);
    const bytes = this.#bytes;
    this.#view.setFloat64(start + field.bytes, head.bytes, true);
    this.#view.setBigInt64(start + field.lamport, head.lamport, true);
    this.#view.setBigInt64(start + field.appendedAtNs, head.appendedAtNs, true);
    const hashesAt = start + field.pointers + pointerBytes * block.count;
    bytes.set(block.hashes, hashesAt);
    const cursor = new FrameCursor(block);
    const keys = block.key === null ? [] : [keyHash(seed, block.key)];
    for (let at = start + field.pointers; at < hashesAt; at += pointerBytes) {
      if (isReadable) {
        cursor.next();
        const key = (keys[cursor.keyNumber] ??= keyHash(seed, cursor.key()));
        const id = cursor.idIn && idHash(seed, cursor.idIn, cursor.idStart, cursor.idEnd);
        putPointer(bytes, at, position, key, id);
      } else putPointer(bytes, at, position, keys[0] ?? 0, undefined);
    }
  }

  addMark(log: number, position: number, size: number): void {
    this.#begin(log, position, size, 0);
  }

  addRecord(record: Uint8Array): void {
    const start = this.#reserve(record.length);
    this.#bytes.set(record, start);
  }

  /** Returns the value of the row at `position`, which is valid until the next call. */
  finish(after: number, position: number): Uint8Array {
    this.#view.setFloat64(checksumBytes, after, true);
    const value = this.#bytes.subarray(0, this.#end);
    seal(value, position);
    return value;
  }

  #begin(log: number, position: number, last: number, count: number): number {
    const start = this.#reserve(recordBytes(count));
    this.#view.setFloat64(start + field.log, log, true);
    this.#view.setFloat64(start + field.position, position, true);
    this.#view.setFloat64(start + field.last, last, true);
    this.#view.setUint8(start + field.count, count);
    return start;
  }

  #reserve(length: number): number {
    const start = this.#end;
    this.#end += length;
    if (this.#end > this.#bytes.length) {
      const grown = new Uint8Array(2 * this.#end);
      grown.set(this.#bytes);
      this.#bytes = grown;
      this.#view = new DataView(grown.buffer);
    }
    return start;
  }
}
