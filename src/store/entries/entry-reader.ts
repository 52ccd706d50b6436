/**
 * Reads the entries of a file of any version: from blocks, from rows of before step 7, or from both. No entry is in both.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../core/hasher.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { ReadRange, RepeatedId, StoredEntry } from "../../ledger/store-port.ts";
import { tombstoneId } from "../erasure-tables.ts";
import { BlockIds } from "./block-ids.ts";
import { BlockReader } from "./block-reader.ts";
import { hasRows, RowReader } from "./row-reader.ts";
import { hasBlocks } from "./stored-block.ts";

/** Methods throw what SQLite throws, and DamageError. */
export class EntryReader {
  readonly #rows: RowReader | undefined;
  readonly #blocks: BlockReader | undefined;
  readonly #ids: BlockIds | undefined;
  readonly #finders: readonly (RowReader | BlockIds)[];

  constructor(db: Database) {
    if (hasBlocks(db)) {
      this.#ids = new BlockIds(db);
      this.#blocks = new BlockReader(db);
    }
    if (this.#blocks === undefined || hasRows(db)) this.#rows = new RowReader(db);
    this.#finders = [this.#rows, this.#ids].filter((finder) => finder !== undefined);
  }

  read(range: ReadRange): StoredEntry[] {
    const { after, through, entriesMax, bytesMax, newestFirst = false } = range;
    const [near, far] = newestFirst ? [this.#blocks, this.#rows] : [this.#rows, this.#blocks];
    const page = near?.read(range) ?? [];
    if (far === undefined) return page;
    const last = page.at(-1)?.sequence;
    if (last === undefined) return far.read(range);
    // A repair can put a block between rows, so even a full page may lack entries before its last.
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

  contentHashes(log: number, first: number, count: number): Uint8Array {
    const pieces: Uint8Array[] = [];
    for (let done = 0; done < count;) {
      let piece = this.#rows?.contentHashes(log, first + done, count - done);
      if (!piece?.length) piece = this.#blocks?.contentHashes(log, first + done, count - done);
      if (!piece?.length) break;
      if (piece.length === count * hashBytes) return piece;
      pieces.push(piece);
      done += piece.length / hashBytes;
    }
    return Bun.concatArrayBuffers(pieces, Infinity, true);
  }

  /** Finds entries through `latest`. Call it in a transaction, like `repeatedId`. */
  findByIds(log: number, latest: number, ids: readonly string[]): Map<string, StoredEntry> {
    const found = new Map<string, StoredEntry>();
    const withTombstones = this.#finders.filter((finder) => finder.hasTombstones(log));
    for (const id of ids) {
      let entry: StoredEntry | undefined;
      const bytes = encodeUtf8(id);
      for (const finder of this.#finders) entry ??= finder.find(log, bytes, latest, false);
      for (const finder of withTombstones) entry ??= finder.find(log, tombstoneId(id), latest, true);
      if (entry !== undefined) found.set(id, entry);
    }
    return found;
  }

  /** Is asked of logs that this process has staged, which have only blocks. */
  repeatedId(log: number, after: string): RepeatedId {
    return this.#ids?.repeated(log, after) ?? { kind: "none" };
  }

  misplacedIds(log: number, limit: number): number[] {
    return this.#finders.flatMap((finder) => finder.misplaced(log, limit)).slice(0, limit);
  }

  finalize(): void {
    this.#blocks?.finalize();
    for (const finder of this.#finders) finder.finalize();
  }
}

/** Returns what counts towards `bytesMax`. */
function bytesOf(entries: readonly StoredEntry[], { lengthsOnly }: ReadRange): number {
  return lengthsOnly === true ? 0 : entries.reduce((bytes, { wire }) => bytes + wire.length, 0);
}
