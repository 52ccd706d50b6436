/**
 * The place of a scan in each context. Rows are in typed arrays, about 50 bytes and the id, because objects for a million contexts
 * would take several times as much and slow every garbage collection.
 *
 * @module
 */

import { decodeUtf8, utf8Length, writeUtf8 } from "../../core/utf8.ts";
import type { Unread } from "./selection-reader.ts";

/** Byte offsets in a row. */
const at = {
  time: 0,
  after: 8,
  through: 16,
  hash: 24,
  readAt: 32,
  readBytes: 40,
  entryBytes: 44,
  idEnd: 48,
  readEntries: 52,
  hasHash: 54,
} as const;
const rowBytes = 56;
const hashPrefixBytes = 8;

/** What the merge remembers of its last read of a context, to choose the size of the next. */
export interface LastRead {
  /** Bytes that the scan had sent by then. */
  readonly sentBytes: number;
  /** Bytes that it kept. */
  readonly keptBytes: number;
  /** Entries to read next, at least. */
  readonly nextEntries: number;
}

/** Rows are added in the byte order of their ids, so their numbers break ties between equal times. */
export class CursorTable {
  size = 0;
  #rows = new DataView(new ArrayBuffer(64 * rowBytes));
  #ids = new Uint8Array(1024);

  /** Of the rows in use. */
  get bytes(): number {
    return this.size * rowBytes + this.#idStart(this.size);
  }

  /** `timeNs` is at most the time of the next entry; `entryBytes` is the average size of an entry. */
  add(unread: Unread, timeNs: bigint, entryBytes: number): void {
    const row = this.size;
    const idStart = this.#idStart(row);
    const idEnd = idStart + utf8Length(unread.contextId);
    if (idEnd > this.#ids.length) this.#ids = new Uint8Array(this.#ids.buffer.transfer(grown(idEnd)));
    if ((row + 1) * rowBytes > this.#rows.byteLength)
      this.#rows = new DataView(this.#rows.buffer.transfer(grown((row + 1) * rowBytes)));
    writeUtf8(this.#ids, idStart, unread.contextId);
    this.size += 1;
    this.#rows.setUint32(row * rowBytes + at.idEnd, idEnd);
    this.#rows.setFloat32(row * rowBytes + at.entryBytes, entryBytes);
    this.setUnread(row, unread);
    this.setTime(row, timeNs);
    this.setLastRead(row, { sentBytes: 0, keptBytes: 0, nextEntries: 1 });
  }

  contextId(row: number): string {
    return decodeUtf8(this.#ids.subarray(this.#idStart(row), this.#idStart(row + 1)));
  }

  entryBytes(row: number): number {
    return this.#rows.getFloat32(row * rowBytes + at.entryBytes);
  }

  time(row: number): bigint {
    return this.#rows.getBigUint64(row * rowBytes + at.time);
  }

  setTime(row: number, timeNs: bigint): void {
    this.#rows.setBigUint64(row * rowBytes + at.time, timeNs);
  }

  unread(row: number): Unread {
    const [rows, start] = [this.#rows, row * rowBytes];
    const hasHash = rows.getUint8(start + at.hasHash) === 1;
    return {
      contextId: this.contextId(row),
      after: rows.getFloat64(start + at.after),
      afterHash: hasHash ? new Uint8Array(rows.buffer, start + at.hash, hashPrefixBytes).slice() : undefined,
      through: rows.getFloat64(start + at.through),
    };
  }

  setUnread(row: number, { after, afterHash, through }: Unread): void {
    const [rows, start] = [this.#rows, row * rowBytes];
    rows.setFloat64(start + at.after, after);
    rows.setFloat64(start + at.through, through);
    rows.setUint8(start + at.hasHash, afterHash === undefined ? 0 : 1);
    for (let i = 0; i < hashPrefixBytes; i += 1) rows.setUint8(start + at.hash + i, afterHash?.[i] ?? 0);
  }

  lastRead(row: number): LastRead {
    const [rows, start] = [this.#rows, row * rowBytes];
    return {
      sentBytes: rows.getFloat64(start + at.readAt),
      keptBytes: rows.getUint32(start + at.readBytes),
      nextEntries: rows.getUint16(start + at.readEntries),
    };
  }

  setLastRead(row: number, { sentBytes, keptBytes, nextEntries }: LastRead): void {
    const [rows, start] = [this.#rows, row * rowBytes];
    rows.setFloat64(start + at.readAt, sentBytes);
    rows.setUint32(start + at.readBytes, keptBytes);
    rows.setUint16(start + at.readEntries, nextEntries);
  }

  /** Sorts rows by time, then by id. */
  compare(a: number, b: number): number {
    const [rows, startA, startB] = [this.#rows, a * rowBytes + at.time, b * rowBytes + at.time];
    return (
      rows.getUint32(startA) - rows.getUint32(startB) ||
      rows.getUint32(startA + 4) - rows.getUint32(startB + 4) ||
      a - b
    );
  }

  /** Removes about the later half of two or more rows, and returns the time and id of the first that it removed. */
  halve(): { readonly timeNs: bigint; readonly contextId: string } {
    const step = Math.ceil(this.size / 255);
    const sample = Array.from({ length: Math.ceil(this.size / step) }, (_, index) => index * step);
    const median = sample.sort((a, b) => this.compare(a, b))[sample.length >> 1] ?? 0;
    const removed = { timeNs: this.time(median), contextId: this.contextId(median) };
    const bytes = new Uint8Array(this.#rows.buffer);
    let [kept, keptIdEnd, idStart] = [0, 0, 0];
    for (let row = 0; row < this.size; row += 1) {
      const idEnd = this.#rows.getUint32(row * rowBytes + at.idEnd);
      const timeNs = this.time(row);
      if (timeNs < removed.timeNs || (timeNs === removed.timeNs && row < median)) {
        this.#ids.copyWithin(keptIdEnd, idStart, idEnd);
        keptIdEnd += idEnd - idStart;
        bytes.copyWithin(kept * rowBytes, row * rowBytes, (row + 1) * rowBytes);
        this.#rows.setUint32(kept * rowBytes + at.idEnd, keptIdEnd);
        kept += 1;
      }
      idStart = idEnd;
    }
    this.size = kept;
    return removed;
  }

  /** Frees the memory. */
  clear(): void {
    this.size = 0;
    this.#rows = new DataView(new ArrayBuffer(0));
    this.#ids = new Uint8Array(0);
  }

  #idStart(row: number): number {
    return row === 0 ? 0 : this.#rows.getUint32((row - 1) * rowBytes + at.idEnd);
  }
}

function grown(bytes: number): number {
  return Math.ceil(bytes * 1.25);
}
