/**
 * Merges the entries of many contexts by time. A context is either *buffered*, with matching entries in memory, or *waiting*, with
 * only the earliest time that its next entry can have. When a waiting context is the first of all, it is read together with the
 * next waiting ones. Every read moves its context forward, so the work is linear in the entries however small the buffers are.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { RowHeap } from "../../core/row-heap.ts";
import type { ReadEntry } from "../search/search-port.ts";
import type { CursorTable } from "./cursor-table.ts";
import {
  lanes,
  type Page,
  pageBytesMax,
  pageEntriesMax,
  type SelectionReader,
  type Unread,
} from "./selection-reader.ts";

export interface MergedEntry extends ReadEntry {
  readonly contextId: string;
  /** The time by which it was merged: its own, unless that is before an earlier entry's, as in some loaded contexts. */
  readonly timeNs: bigint;
}

export interface MergeParts {
  readonly reader: SelectionReader;
  readonly table: CursorTable;
  readonly bufferBytesMax: number;
  readonly accepts: (entry: Entry) => boolean;
  /** Tells if an entry, and with it the rest of its context, is past the end. */
  readonly isPastEnd: (timeNs: bigint, contextId: string) => boolean;
}

interface Buffered {
  /** The next one last. */
  readonly entries: MergedEntry[];
  /** The row's time once they are taken; undefined if the context is finished then. */
  readonly nextTimeNs: bigint | undefined;
}

interface PlannedRead {
  readonly row: number;
  readonly unread: Unread;
  readonly entries: number;
  /** Bytes that may be kept. */
  readonly allowance: number;
}

/** The memory of a decoded entry beyond its bytes. */
const entryOverheadBytes = 600;
/** Expected bytes of the reads that are made together. */
const roundBytesMax = 1024 * 1024;

export class TimeMerge {
  readonly #parts: MergeParts;
  readonly #waiting: RowHeap;
  readonly #ready: RowHeap;
  readonly #buffers = new Map<number, Buffered>();
  #bufferedBytes = 0;
  #sentBytes = 0;
  /** Contexts that have been read and are not finished. */
  #begun = 0;

  constructor(parts: MergeParts) {
    this.#parts = parts;
    const compare = (a: number, b: number): number => parts.table.compare(a, b);
    this.#waiting = new RowHeap(compare);
    this.#ready = new RowHeap(compare);
  }

  get isDone(): boolean {
    return this.#waiting.size + this.#ready.size === 0;
  }

  /** Takes in the rows of the table. */
  async begin(): Promise<void> {
    const { table, reader } = this.#parts;
    for (let row = 0; row < table.size; row += 1) {
      this.#waiting.push(row);
      if (row % 1024 === 0 && reader.slot.mustPause) await reader.slot.pause();
    }
  }

  /** Returns the next entry; undefined if `read` must come first, or the merge is done. */
  take(): MergedEntry | undefined {
    const { table } = this.#parts;
    const [row, waiting] = [this.#ready.peek(), this.#waiting.peek()];
    if (row === undefined || (waiting !== undefined && table.compare(waiting, row) < 0)) return undefined;
    const buffer = this.#buffers.get(row);
    const entry = buffer?.entries.pop();
    if (buffer === undefined || entry === undefined) return undefined;
    this.#bufferedBytes -= bytesOf(entry);
    this.#sentBytes += bytesOf(entry);
    this.#ready.pop();
    this.#enqueue(row, buffer);
    return entry;
  }

  /** Reads the first waiting contexts. */
  async read(): Promise<void> {
    const { reader, table } = this.#parts;
    const reads = this.#plan();
    const pages = await Promise.all(reads.map(({ unread, entries }) => reader.page(unread, entries)));
    for (const [index, page] of pages.entries()) {
      const read = reads[index];
      if (read !== undefined) await this.#keep(read, page, index === 0);
    }
    reader.slot.hold("contexts", table.bytes + this.#bufferedBytes);
  }

  /** Frees the buffers. */
  clear(): void {
    this.#buffers.clear();
  }

  #plan(): PlannedRead[] {
    const { table, reader } = this.#parts;
    // Other scans keep room.
    const bufferBytesMax = Math.min(
      this.#parts.bufferBytesMax,
      (this.#bufferedBytes + reader.slot.freeBytes) / 2,
    );
    const reads: PlannedRead[] = [];
    let freeBytes = Math.max(0, bufferBytesMax - this.#bufferedBytes);
    // Buffers are half empty on average.
    const equalShare = (bufferBytesMax + freeBytes) / (this.#begun + lanes);
    let roundBytes = 0;
    for (let row = this.#waiting.peek(); row !== undefined; row = this.#waiting.peek()) {
      if (reads.length === lanes || roundBytes >= roundBytesMax) break;
      this.#waiting.pop();
      const { sentBytes, keptBytes, nextEntries } = table.lastRead(row);
      if (sentBytes === 0) this.#begun += 1;
      // A busy context among many quiet ones gets as much of the buffers as it had of the output since its last read.
      const busyShare = ((bufferBytesMax / 2) * keptBytes) / Math.max(1, this.#sentBytes + 1 - sentBytes);
      const allowance = Math.min(
        Math.max(equalShare, Math.min(busyShare, 4 * keptBytes)),
        freeBytes,
        pageBytesMax,
      );
      const entryBytes = table.entryBytes(row) + entryOverheadBytes;
      // One entry more than can be kept tells the time of the next.
      const entries = Math.min(
        Math.max(nextEntries, 2, Math.floor(allowance / entryBytes) + 1),
        pageEntriesMax,
      );
      const unread = table.unread(row);
      reads.push({ row, unread, entries, allowance });
      freeBytes -= Math.min(allowance, (unread.through - unread.after) * entryBytes);
      roundBytes += Math.min(entries, unread.through - unread.after) * entryBytes;
    }
    return reads;
  }

  /** Buffers the matching entries of a page that there is room for. The first context of a round always has room for its due entry. */
  async #keep({ row, unread, entries, allowance }: PlannedRead, page: Page, isFirst: boolean): Promise<void> {
    const { table, reader, accepts, isPastEnd, bufferBytesMax } = this.#parts;
    const { contextId } = unread;
    const dueNs = table.time(row);
    const kept: MergedEntry[] = [];
    let [timeNs, keptBytes, passed, { rest }] = [dueNs, 0, 0, page];
    for (const read of page.entries) {
      const { entry, stored } = read;
      if (entry.appendedAtNs > timeNs) timeNs = entry.appendedAtNs;
      if (isPastEnd(timeNs, contextId)) {
        rest = undefined;
        break;
      }
      if (reader.slot.mustPause) await reader.slot.pause();
      if (accepts(entry)) {
        const bytes = bytesOf(read);
        const isDue = kept.length === 0 && timeNs === dueNs;
        const hasRoom = isDue
          ? isFirst || this.#bufferedBytes + bytes <= bufferBytesMax + roundBytesMax
          : keptBytes + bytes <= allowance && this.#bufferedBytes + bytes <= bufferBytesMax;
        if (!hasRoom) {
          const last = page.entries[passed - 1]?.stored;
          rest =
            last === undefined ? unread : { ...unread, after: last.sequence, afterHash: last.contentHash };
          break;
        }
        kept.push({ contextId, entry, stored, timeNs });
        keptBytes += bytes;
        this.#bufferedBytes += bytes;
      }
      passed += 1;
    }
    const nextEntries = Math.min(passed === entries ? 2 * entries : passed + 1, pageEntriesMax);
    // One is added so that zero means a context that has never been read.
    table.setLastRead(row, { sentBytes: this.#sentBytes + 1, keptBytes, nextEntries });
    if (rest !== undefined) table.setUnread(row, rest);
    this.#enqueue(row, { entries: kept.reverse(), nextTimeNs: rest === undefined ? undefined : timeNs });
  }

  #enqueue(row: number, buffer: Buffered): void {
    const { table } = this.#parts;
    const next = buffer.entries.at(-1);
    if (next !== undefined) {
      this.#buffers.set(row, buffer);
      table.setTime(row, next.timeNs);
      return this.#ready.push(row);
    }
    this.#buffers.delete(row);
    if (buffer.nextTimeNs === undefined) {
      this.#begun -= 1;
      return;
    }
    table.setTime(row, buffer.nextTimeNs);
    this.#waiting.push(row);
  }
}

function bytesOf({ stored }: ReadEntry): number {
  return stored.wire.length + entryOverheadBytes;
}
