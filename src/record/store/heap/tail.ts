/**
 * The records of the digests that the file still needs, in memory. They lie in one array of bytes, and a record is named by its offset,
 * so that the garbage collector sees no object for an entry. Offsets are valid until the next `drop`.
 *
 * @module
 */

import { hashBytes } from "../../../core/hasher.ts";
import { field, type HeadValues, recordBytes } from "./digest.ts";
import { idHashAt, keyHashAt, pointerBytes, type PointerSpan } from "./pointers.ts";
import { TailIndex } from "./tail-index.ts";

const initialBytes = 16 * 1024;

/** How far a tail was, for {@link Tail.cutBack}. */
export interface TailSize {
  readonly end: number;
  readonly digests: number;
}

export class Tail {
  /** The position of the newest digest. */
  end = 0;
  /** Entries and marks. */
  entries = 0;
  /** The position up to which digests were dropped. Offsets change with it. */
  dropped = 0;
  #bytes = new Uint8Array(initialBytes);
  #view = new DataView(this.#bytes.buffer);
  /** The position of each digest, and the offset after its records. */
  #positions: number[] = [];
  #ends: number[] = [];
  /** The blocks of each log, ascending, and the mark that came after its newest block. */
  #byLog = new TailIndex();

  get size(): TailSize {
    return { end: this.end, digests: this.#ends.length };
  }

  /** Takes the records of the digest at `position`. */
  add(position: number, records: Uint8Array): void {
    const start = this.#used;
    const end = start + records.length;
    if (end > this.#bytes.length) this.#moveTo(Math.ceil(1.5 * end), 0);
    this.#bytes.set(records, start);
    this.#positions.push(position);
    this.#ends.push(end);
    this.end = position;
    this.#index(start, end);
  }

  /** Forgets the digests up to a position, which are merged. */
  drop(through: number): void {
    this.end = Math.max(this.end, through);
    this.dropped = Math.max(this.dropped, through);
    if ((this.#positions[0] ?? Infinity) > through) return;
    const digests = this.#positions.findLastIndex((position) => position <= through) + 1;
    const start = this.#ends[digests - 1] as number;
    const left = this.#used - start;
    if (left === 0) this.#moveTo(initialBytes, start);
    else this.#bytes.copyWithin(0, start, start + left);
    this.#positions = this.#positions.slice(digests);
    this.#ends = this.#ends.slice(digests).map((end) => end - start);
    if (left === 0) this.#byLog = new TailIndex();
    else this.#byLog.clear();
    this.entries = 0;
    this.#index(0, left);
  }

  /** Forgets the digests of a transaction that was rolled back. Earlier marks of their logs are lost, which only repeats a leaf. */
  cutBack({ end, digests }: TailSize): void {
    const used = this.#used;
    this.#positions.length = digests;
    this.#ends.length = digests;
    this.end = end;
    for (let record = this.#used; record < used; record += recordBytes(this.countOf(record))) {
      const log = this.#view.getFloat64(record + field.log, true);
      this.entries -= Math.max(1, this.countOf(record));
      this.#byLog.setMark(log, undefined);
      if (this.countOf(record) > 0) this.#byLog.popBlock(log);
    }
  }

  /** Returns the logs that have blocks here, ascending. */
  grownLogs(): Float64Array {
    return this.#byLog.logs(false);
  }

  /** Returns the logs that have blocks or a mark here, ascending. */
  sortedLogs(): Float64Array {
    return this.#byLog.logs(true);
  }

  blocksOf(log: number): readonly number[] {
    return this.#byLog.blocksOf(log);
  }

  /** Returns the newest block of a log, unless the merge up to position `merged` had it. */
  newestOf(log: number, merged: number): number | undefined {
    const record = this.#byLog.newestOf(log);
    return record !== undefined && this.positionOf(record) > merged ? record : undefined;
  }

  /** Returns the size in a mark that came after the newest block of a log, and after position `merged`. */
  markedSize(log: number, merged: number): number | undefined {
    const record = this.#byLog.markOf(log);
    return record !== undefined && this.positionOf(record) > merged ? this.lastOf(record) : undefined;
  }

  /** Returns the mark of a log that has no block here. */
  loneMarkOf(log: number): number | undefined {
    return this.#byLog.newestOf(log) === undefined ? this.#byLog.markOf(log) : undefined;
  }

  positionOf(record: number): number {
    return this.#view.getFloat64(record + field.position, true);
  }

  lastOf(record: number): number {
    return this.#view.getFloat64(record + field.last, true);
  }

  countOf(record: number): number {
    return this.#bytes[record + field.count] as number;
  }

  appendedAtNsOf(record: number): bigint {
    return this.#view.getBigInt64(record + field.appendedAtNs, true);
  }

  headOf(record: number): HeadValues {
    return {
      bytes: this.#view.getFloat64(record + field.bytes, true),
      lamport: this.#view.getBigInt64(record + field.lamport, true),
      appendedAtNs: this.appendedAtNsOf(record),
    };
  }

  spanOf(record: number): PointerSpan {
    const count = this.countOf(record);
    return { bytes: this.#bytes, at: record + field.pointers, first: this.lastOf(record) - count + 1, count };
  }

  /** Tells if a key or an id of a block has this hash. */
  hasHash(record: number, hash: number): boolean {
    const bytes = this.#bytes;
    const end = record + field.pointers + pointerBytes * this.countOf(record);
    for (let at = record + field.pointers; at < end; at += pointerBytes)
      if (keyHashAt(bytes, at) === hash || idHashAt(bytes, at) === hash) return true;
    return false;
  }

  bytesOf(record: number): Uint8Array {
    return this.#bytes.subarray(record, record + recordBytes(this.countOf(record)));
  }

  /** Returns the packed pointers of blocks, after a copy of `before`. */
  pointersOf(records: readonly number[], before: Uint8Array): Uint8Array {
    const pointers = new Uint8Array(before.length + pointerBytes * this.entriesOf(records));
    pointers.set(before);
    let at = before.length;
    for (const record of records)
      at = this.#copy(record + field.pointers, pointerBytes * this.countOf(record), pointers, at);
    return pointers;
  }

  /** Returns the packed content hashes of blocks. */
  hashesOf(records: readonly number[]): Uint8Array {
    const hashes = new Uint8Array(hashBytes * this.entriesOf(records));
    let at = 0;
    for (const record of records) {
      const count = this.countOf(record);
      at = this.#copy(record + field.pointers + pointerBytes * count, hashBytes * count, hashes, at);
    }
    return hashes;
  }

  entriesOf(records: readonly number[]): number {
    let entries = 0;
    for (const record of records) entries += this.countOf(record);
    return entries;
  }

  get #used(): number {
    return this.#ends.at(-1) ?? 0;
  }

  #index(start: number, end: number): void {
    for (let record = start; record < end; record += recordBytes(this.countOf(record))) {
      const log = this.#view.getFloat64(record + field.log, true);
      this.entries += Math.max(1, this.countOf(record));
      if (this.countOf(record) === 0) this.#byLog.setMark(log, record);
      else this.#indexBlock(log, record);
    }
  }

  #indexBlock(log: number, record: number): void {
    // The blocks of a log that could not be merged come again in a later digest.
    const before = this.positionOf(record) - 1;
    while (this.newestOf(log, before) !== undefined) this.#byLog.popBlock(log);
    this.#byLog.pushBlock(log, record);
  }

  /** Returns the offset after the copy. A loop is faster than making a view of a few bytes. */
  #copy(start: number, length: number, target: Uint8Array, at: number): number {
    const bytes = this.#bytes;
    if (length > 2 * hashBytes) target.set(bytes.subarray(start, start + length), at);
    else for (let i = 0; i < length; i += 1) target[at + i] = bytes[start + i] as number;
    return at + length;
  }

  #moveTo(capacity: number, start: number): void {
    const bytes = new Uint8Array(capacity);
    bytes.set(this.#bytes.subarray(start, this.#used));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}
