/**
 * Reads the entries of a file of any version: from `heap`, `block`, and `entry`. No entry is in two of them.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { ReadRange, RepeatedId, StoredEntry } from "../../ledger/store-port.ts";
import { tombstoneId } from "../erasure-tables.ts";
import type { HeapView } from "../heap/heap-view.ts";
import { BlockIds } from "./block-ids.ts";
import { BlockReader } from "./block-reader.ts";
import { RepeatedIds } from "./repeated-ids.ts";
import { hasRows, RowReader } from "./row-reader.ts";
import { hasBlocks } from "./stored-block.ts";

interface Source {
  read(range: ReadRange): StoredEntry[];
}

/** Methods throw what SQLite throws, and DamageError. */
export class EntryReader {
  readonly #rows: RowReader | undefined;
  readonly #blocks: BlockReader | undefined;
  readonly #ids: BlockIds | undefined;
  readonly #repeatedIds: RepeatedIds | undefined;
  readonly #heap: HeapView | undefined;
  readonly #finders: readonly (RowReader | BlockIds)[];

  /** A file from before step 8 has no heap. */
  constructor(db: Database, heap: HeapView | undefined) {
    this.#heap = heap;
    if (hasBlocks(db)) {
      this.#ids = new BlockIds(db);
      this.#blocks = new BlockReader(db);
      if (heap !== undefined) this.#repeatedIds = new RepeatedIds(db, heap, this.#ids);
    }
    if (this.#blocks === undefined || hasRows(db)) this.#rows = new RowReader(db);
    this.#finders = [this.#rows, this.#ids].filter((finder) => finder !== undefined);
  }

  read(range: ReadRange): StoredEntry[] {
    const older: Source = { read: (part) => readBoth(this.#rows, this.#blocks, part) };
    const heap = this.#heap;
    if (heap === undefined) return older.read(range);
    const state = heap.pointers.stateOf(range.log);
    if (state?.hasBlocks === false && range.through <= state.latest) return heap.reader.read(state, range);
    return readBoth(older, { read: (part) => heap.reader.read(state, part) }, range);
  }

  contentHashes(log: number, first: number, count: number): Uint8Array {
    const state = this.#heap?.pointers.stateOf(log);
    const pieces: Uint8Array[] = [];
    for (let done = 0; done < count;) {
      let piece = this.#heap?.reader.contentHashes(state, log, first + done, count - done);
      if (!piece?.length) piece = this.#rows?.contentHashes(log, first + done, count - done);
      if (!piece?.length) piece = this.#blocks?.contentHashes(log, first + done, count - done);
      if (!piece?.length) break;
      if (piece.length === count * hashBytes) return piece;
      pieces.push(piece);
      done += piece.length / hashBytes;
    }
    return Bun.concatArrayBuffers(pieces, Infinity, true);
  }

  /** Finds entries that a head covers; `latestOf` is asked in a file without a heap. Call it in a transaction, like `repeatedId`. */
  findByIds(log: number, ids: readonly string[], latestOf: () => number): Map<string, StoredEntry> {
    const found = new Map<string, StoredEntry>();
    const state = this.#heap?.pointers.stateOf(log);
    const latest = this.#heap === undefined ? latestOf() : (state?.latest ?? 0);
    const finders = state?.hasBlocks === false ? [] : this.#finders;
    // No tombstone is in the heap.
    const withTombstones = finders.filter((finder) => finder.hasTombstones(log));
    const findInHeap = state && this.#heap?.reader.finder(state);
    for (const id of ids) {
      let entry: StoredEntry | undefined;
      const bytes = encodeUtf8(id);
      for (const finder of finders) entry ??= finder.find(log, bytes, latest, false);
      entry ??= findInHeap?.(bytes);
      for (const finder of withTombstones) entry ??= finder.find(log, tombstoneId(id), latest, true);
      if (entry !== undefined) found.set(id, entry);
    }
    return found;
  }

  /** Is asked of logs that this process has staged. */
  repeatedId(log: number, after: string): RepeatedId {
    return this.#repeatedIds?.look(log, after) ?? { kind: "none" };
  }

  misplacedIds(log: number, limit: number): number[] {
    const inHeap = this.#heap?.reader.misplaced(this.#heap.pointers.stateOf(log), log, limit) ?? [];
    return [...this.#finders.flatMap((finder) => finder.misplaced(log, limit)), ...inHeap].slice(0, limit);
  }
}

/** Reads a page from two tables, of which the first usually has the older entries. */
function readBoth(older: Source | undefined, newer: Source | undefined, range: ReadRange): StoredEntry[] {
  const { after, through, entriesMax, bytesMax, newestFirst = false } = range;
  const [near, far] = newestFirst ? [newer, older] : [older, newer];
  const page = near?.read(range) ?? [];
  if (far === undefined) return page;
  const last = page.at(-1)?.sequence;
  if (last === undefined) return far.read(range);
  // Erasures and repairs mix the tables, so even a full page may lack entries before its last.
  const isFull = page.length >= entriesMax || bytesOf(page, range) >= bytesMax;
  const rest = !isFull
    ? { after, through }
    : newestFirst
      ? { after: last - 1, through }
      : { after, through: last };
  if (page.length === rest.through - rest.after) return page;
  const all = [...page, ...far.read({ ...range, ...rest })];
  all.sort((a, b) => (newestFirst ? b.sequence - a.sequence : a.sequence - b.sequence));
  let bytes = 0;
  const end = all.findIndex((entry) => (bytes += bytesOf([entry], range)) >= bytesMax);
  return all.slice(0, end === -1 ? entriesMax : Math.min(entriesMax, end + 1));
}

/** Returns what counts towards `bytesMax`. */
function bytesOf(entries: readonly StoredEntry[], { lengthsOnly }: ReadRange): number {
  return lengthsOnly === true ? 0 : entries.reduce((bytes, { wire }) => bytes + wire.length, 0);
}
