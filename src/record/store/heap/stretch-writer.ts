/**
 * Writes the table `stretch`, and keeps `finder` in step with it.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { stretchEntries } from "../entries/frame.ts";
import { prepareAll, type Statements } from "../statements.ts";
import type { LogPointers } from "./log-pointers.ts";
import {
  hashesOf,
  pointerBytes,
  PointerDamage,
  positionAt,
  sealPointers,
  stretchNumber,
} from "./pointers.ts";

export const stretchBytes = stretchEntries * pointerBytes;

const rowsPerInsert = 32;
/** A hash and the index of its stretch fit a double. */
const indexesMax = 2 ** 21;

/** Rows of `finder` for one log, in the order of the table. */
export class FinderRows {
  readonly #firstStretch: number;
  readonly #sorted: Float64Array;

  /** Takes packed pointers from sequence `first` on. */
  constructor(first: number, pointers: Uint8Array) {
    this.#firstStretch = stretchNumber(first);
    const rows: number[] = [];
    for (const [number, , piece] of piecesOf(first, pointers))
      for (const hash of hashesOf(piece)) rows.push(hash * indexesMax + number - this.#firstStretch);
    this.#sorted = Float64Array.from(rows).sort();
  }

  get length(): number {
    return this.#sorted.length;
  }

  /** Returns hashes and stretches in turns. */
  slice(start: number, end: number): number[] {
    const pairs: number[] = [];
    for (const row of this.#sorted.subarray(start, end)) {
      const hash = Math.floor(row / indexesMax);
      pairs.push(hash, row - hash * indexesMax + this.#firstStretch);
    }
    return pairs;
  }
}

/** Works within the caller's transaction. Throws what SQLite throws, and PointerDamage. */
export class StretchWriter {
  readonly #pointers: LogPointers;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, pointers: LogPointers) {
    this.#pointers = pointers;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Stores packed pointers from sequence `first` on, behind those that the log has. `list` makes them findable. */
  append(log: number, first: number, pointers: Uint8Array): void {
    for (const [number, offset, piece] of piecesOf(first, pointers)) {
      let stretch = piece;
      if (piece.length < stretchBytes) {
        stretch =
          (offset > 0 ? this.#pointers.stretch(log, number) : undefined) ?? new Uint8Array(stretchBytes);
        stretch.set(piece, offset);
      }
      this.put(log, number, stretch);
    }
  }

  /** Stores packed pointers among those that the log has, and lists them on level 1, so that level 0 stays small for appends. */
  insert(log: number, first: number, pointers: Uint8Array): void {
    for (const [number, offset, piece] of piecesOf(first, pointers)) {
      const stretch = this.#pointers.stretch(log, number) ?? new Uint8Array(stretchBytes);
      stretch.set(piece, offset);
      this.put(log, number, stretch);
    }
    const rows = new FinderRows(first, pointers);
    this.#list(log, 1, rows.slice(0, rows.length));
  }

  put(log: number, number: number, pointers: Uint8Array): void {
    this.#sql.put.run(log, number, sealPointers(pointers, log, stretchEntries * (number + 1)));
  }

  /** Inserts rows `start` to `end - 1`; those that are there stay. */
  list(log: number, rows: FinderRows, start = 0, end = rows.length): void {
    this.#list(log, 0, rows.slice(start, end));
  }

  #list(log: number, level: number, pairs: readonly number[]): void {
    const step = 2 * rowsPerInsert;
    let at = 0;
    for (; at + step <= pairs.length; at += step)
      this.#sql.listMany.run(log, level, ...pairs.slice(at, at + step));
    for (; at < pairs.length; at += 2) this.#sql.listOne.run(log, level, pairs[at], pairs[at + 1]);
  }

  /** Stores a stretch of which pointers were zeroed; `listed` are the hashes that it had. */
  thin(log: number, number: number, pointers: Uint8Array, listed: ReadonlySet<number>): void {
    const left = hashesOf(pointers);
    for (const hash of listed) if (!left.has(hash)) this.#sql.unlist.run(log, hash, number);
    if (left.size === 0) this.#sql.remove.run(log, number);
    else this.put(log, number, pointers);
  }

  /** Deletes the incomplete stretch that ends with entry `last`, and returns its pointers from the first one in use. A damaged stretch stays. */
  takeIncomplete(log: number, last: number): Uint8Array | undefined {
    const end = pointerBytes * (last % stretchEntries);
    if (end === 0) return undefined;
    const number = stretchNumber(last);
    // Damage that SQLite itself finds ends the transaction, so it is not caught.
    const pointers = unlessThrown(() => this.#pointers.stretch(log, number), PointerDamage);
    if (pointers === undefined || pointers.subarray(end).some((byte) => byte !== 0)) return undefined;
    let start = 0;
    while (start < end && positionAt(pointers, start) === 0) start += pointerBytes;
    this.thin(log, number, new Uint8Array(0), hashesOf(pointers));
    return start < end ? pointers.subarray(start, end) : undefined;
  }

  /** Moves about `count` rows with hashes from `from` on to level 1. Returns the hash to go on with; undefined at the end. */
  promote(log: number, from: number, count: number): number | undefined {
    const through = this.#sql.nthHash.values(log, from, count)[0]?.[0] as number | undefined;
    this.#sql.promote.run(log, from, through ?? 2 ** 31);
    return through === undefined ? undefined : through + 1;
  }
}

/** Cuts packed pointers from sequence `first` on where stretches end. */
function* piecesOf(
  first: number,
  pointers: Uint8Array,
): Generator<[number: number, offset: number, piece: Uint8Array]> {
  let offset = pointerBytes * ((first - 1) % stretchEntries);
  for (let at = 0, number = stretchNumber(first); at < pointers.length; number += 1, offset = 0)
    yield [number, offset, pointers.subarray(at, (at += stretchBytes - offset))];
}

const list = (count: number): string =>
  `INSERT OR IGNORE INTO finder (log, level, hash, stretch) VALUES (?1, ?2, ?, ?)${", (?1, ?2, ?, ?)".repeat(count - 1)}`;

const texts = {
  put: `INSERT INTO stretch (log, number, pointers) VALUES (?, ?, ?)
       ON CONFLICT (log, number) DO UPDATE SET pointers = excluded.pointers`,
  remove: "DELETE FROM stretch WHERE log = ? AND number = ?",
  listOne: list(1),
  listMany: list(rowsPerInsert),
  unlist: "DELETE FROM finder WHERE log = ? AND level IN (0, 1) AND hash = ? AND stretch = ?",
  nthHash:
    "SELECT hash FROM finder WHERE log = +? AND level = 0 AND hash >= ? ORDER BY hash LIMIT 1 OFFSET CAST(? AS INTEGER)",
  promote: "UPDATE OR REPLACE finder SET level = 1 WHERE log = ? AND level = 0 AND hash >= ? AND hash <= ?",
};
