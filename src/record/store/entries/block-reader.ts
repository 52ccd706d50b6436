/**
 * Reads entries and their hashes from the table `block`.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { ReadRange, StoredEntry } from "../../ledger/store-port.ts";
import { blank, toLengths } from "../blank-entries.ts";
import { blockEntriesMax, FrameCursor, stretchEntries } from "./frame.ts";
import { type BlockRow, blocksOfRange, lastThrough, toBlock } from "./stored-block.ts";

/** Methods throw what SQLite throws, and DamageError. */
export class BlockReader {
  readonly #db: Database;
  /** Eight statements at most, each prepared when it is needed first. */
  readonly #pages = new Map<number, Statement>();
  readonly #joinedHashes: Statement;
  readonly #hashes: Statement;

  constructor(db: Database) {
    this.#db = db;
    this.#joinedHashes = this.#prepare(
      `SELECT ${lastThrough}, sum(count), CAST(group_concat(hashes, '') AS BLOB),
         (SELECT last - count FROM block WHERE log = +?1 AND last > ?2 ORDER BY last LIMIT 1) ${blocksOfRange}`,
    );
    this.#hashes = this.#prepare(`SELECT last, count, hashes ${blocksOfRange} ORDER BY last`);
  }

  read(range: ReadRange): StoredEntry[] {
    const { log, after, through, entriesMax, lengthsOnly = false, newestFirst = false } = range;
    const page: StoredEntry[] = [];
    if (entriesMax <= 0 || after >= through) return page;
    const key = range.key === undefined ? undefined : encodeUtf8(range.key);
    const statement = this.#page(key !== undefined, newestFirst, lengthsOnly);
    const rows =
      key === undefined
        ? statement.iterate(log, after, through)
        : statement.iterate(log, after, through, key);
    let bytesLeft = lengthsOnly ? Infinity : range.bytesMax;
    for (const row of rows as Iterable<BlockRow>) {
      if (row.last - row.count >= through) continue;
      for (const entry of entriesOf(
        lengthsOnly ? withBlanks(row) : row,
        range,
        key,
        entriesMax - page.length,
      )) {
        page.push(entry);
        bytesLeft -= entry.wire.length;
        if (bytesLeft <= 0 || page.length >= entriesMax) return page;
      }
    }
    return page;
  }

  /** Returns the packed hashes from `first` on, up to the first that is missing. */
  contentHashes(log: number, first: number, count: number): Uint8Array {
    const range = [log, first - 1, first + count - 1] as const;
    const joined = this.#joinedHashes.values(...range) as HashRow[];
    const [last = 0, entries = 0, all, before] = joined[0] ?? [];
    const isWhole = last - entries === before && all?.length === entries * hashBytes;
    const pieces: Uint8Array[] = [];
    let next = first;
    for (const [end, size, hashes] of isWhole ? joined : (this.#hashes.values(...range) as HashRow[])) {
      const start = end - size + 1;
      if (start > next || !(hashes instanceof Uint8Array) || hashes.length !== size * hashBytes) break;
      pieces.push(hashes.subarray((next - start) * hashBytes));
      next = end + 1;
    }
    return Bun.concatArrayBuffers(pieces, count * hashBytes, true);
  }

  #page(isOfKey: boolean, newestFirst: boolean, lengthsOnly: boolean): Statement {
    const kind = (isOfKey ? 4 : 0) + (newestFirst ? 2 : 0) + (lengthsOnly ? 1 : 0);
    const order = newestFirst ? "DESC" : "ASC";
    return this.#pages.getOrInsertComputed(kind, () => this.#prepare(pageSql(isOfKey, order, lengthsOnly)));
  }

  #prepare(sql: string): Statement {
    return this.#db.prepare(sql).safeIntegers(false);
  }
}

type HashRow = [last: number, count: number, hashes: Uint8Array | null, before?: number];

/** Returns at most `limit` entries of a block that are in a range, in the order of the range. */
export function entriesOf(
  row: BlockRow,
  range: ReadRange,
  key: Uint8Array | undefined,
  limit: number,
): StoredEntry[] {
  if (row.count === 1 && row.frame === null)
    return [{ sequence: row.last, contentHash: row.hashes, wire: row.wires }];
  const { log, after, newestFirst = false } = range;
  const wanted = row.key === null ? key : undefined;
  const through = Math.min(range.through, row.last);
  const skipped = newestFirst && wanted === undefined ? Math.max(after, through - limit) : after;
  const entries: StoredEntry[] = [];
  for (const cursor = FrameCursor.checked(toBlock(log, row)); cursor.next() && cursor.sequence <= through;) {
    const { sequence } = cursor;
    if (sequence <= skipped || (wanted !== undefined && !cursor.hasKey(wanted))) continue;
    entries.push(
      range.lengthsOnly === true
        ? toLengths([sequence, cursor.wireEnd - cursor.wireStart])
        : { sequence, contentHash: cursor.contentHash(), wire: cursor.wire() },
    );
    if (!newestFirst && entries.length === limit) break;
  }
  return newestFirst ? entries.reverse().slice(0, limit) : entries;
}

/** Takes a row with lengths in place of hashes and wires. */
export function withBlanks({ last, count, key, frame, hashes, wires }: BlockRow): BlockRow {
  return { last, count, key, frame, hashes: blank(Number(hashes)), wires: blank(Number(wires)) };
}

function pageSql(isOfKey: boolean, order: string, lengthsOnly: boolean): string {
  // Each BLOB costs an allocation, and an entry that is alone needs neither key nor frame.
  const columns = `last, count, iif(count = 1, NULL, block.key) AS key,
    iif(count = 1 AND length(hashes) = ${hashBytes} AND length(frame) > 0, NULL, frame) AS frame,
    ${lengthsOnly ? "length(hashes) AS hashes, length(wires) AS wires" : "hashes, wires"}`;
  if (!isOfKey) return `SELECT ${columns} ${blocksOfRange} ORDER BY last ${order}`;
  return `SELECT ${columns} FROM block_key CROSS JOIN block
    WHERE block_key.log = +?1 AND block_key.key = +?4 AND stretch >= CAST(?2 AS INTEGER) / ${stretchEntries}
      AND stretch <= (?3 + ${blockEntriesMax}) / ${stretchEntries}
      AND block.log = +?1 AND last >= max(?2 + 1, stretch * ${stretchEntries})
      AND last <= min(${lastThrough}, stretch * ${stretchEntries} + ${stretchEntries - 1})
      AND coalesce(block.key = +?4, mixed & (1 << (last % ${stretchEntries})))
    ORDER BY stretch ${order}, last ${order}`;
}
