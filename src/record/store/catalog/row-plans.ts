/**
 * The statements that find rows in the file. They run on the main thread, so each looks at a bounded number of rows. If an index has
 * few candidates, these are sorted. Otherwise the order is walked, one window at a time, and all pages together walk it once.
 *
 * @module
 */

import type { RowOrder, RowPosition } from "../catalog-store.ts";
import { fewCandidates, keysPerRow } from "./row-candidates.ts";
import {
  allIds,
  isBelow,
  listsOf,
  type PartQuery,
  rankColumns,
  rankMax,
  remainingRange,
} from "./row-pages.ts";
import { idSql, listSql, type RunSql, Sql, sql } from "./sql-text.ts";

/** The stretch of the order that one statement reads. */
export interface Window {
  /** Selects id, body, and then either the two times, or rank and line where they are needed. Large values are null. */
  readonly statement: Sql;
  /** Undefined if it reaches the end of the order. */
  readonly end: RowPosition | undefined;
}

type RankOrder = Exclude<RowOrder, "id">;

const rankIndexes: Readonly<Record<RankOrder, string>> = {
  updatedAtNs: "catalog_row_by_update",
  lastMs: "catalog_row_by_time",
  durationMs: "catalog_row_by_duration",
  tokens: "catalog_row_by_tokens",
};

/** Larger values are read one at a time. */
const valueBytesMax = 4096;

export class RowPlanner {
  readonly #run: RunSql;
  readonly #windowRows: number;

  constructor(run: RunSql, windowRows: number) {
    this.#run = run;
    this.#windowRows = windowRows;
  }

  /** If an index has few candidates, returns windows over the whole order, each with some of them. */
  async sorted(query: PartQuery): Promise<Window[] | undefined> {
    if (query.ids !== undefined) {
      const numbers = sql`(SELECT number FROM catalog_body WHERE id IN ${listSql(query.ids)})`;
      return [windowOver(numbers, query)];
    }
    const candidates = await fewCandidates(this.#run, query, this.#windowRows);
    if (candidates === undefined) return undefined;
    const rest = candidates.haveKeys ? { ...query, keys: undefined } : query;
    return listsOf(candidates.numbers, this.#windowRows).map((numbers) => windowOver(listSql(numbers), rest));
  }

  /** Returns the window that follows `query.after`. */
  walked(query: PartQuery): Promise<Window> {
    // Each key costs a lookup for each row.
    const size = Math.ceil(this.#windowRows / Math.ceil((query.keys?.length ?? 1) / keysPerRow));
    return query.order === "id" ? this.#ofIds(query, size) : this.#ofRanks(query, query.order, size);
  }

  async #ofIds(query: PartQuery, size: number): Promise<Window> {
    const { from, to } = remainingRange(query);
    const last = await this.#idAt(sql`${idsBetween(from, to)} ORDER BY r.id`, size);
    const ids = idsBetween(from, last === undefined ? to : `${last}\0`);
    return {
      statement: selectFromBodies(ids, sql`r.id`, query),
      end: last === undefined ? undefined : { id: last, rank: 0n },
    };
  }

  /** The indexes lack the ids, so a window has all rows of its ranks. A position with the empty id is the end of its rank. */
  async #ofRanks(query: PartQuery, order: RankOrder, size: number): Promise<Window> {
    const { after } = query;
    const rank = rankOf(query);
    const highest = after === undefined ? rankMax : after.rank - (after.id === "" ? 1n : 0n);
    const downTo = (lowest: bigint): Sql =>
      sql`catalog_row r INDEXED BY ${new Sql(rankIndexes[order])} WHERE flags & 1 AND ${rank} BETWEEN ${lowest} AND ${highest}`;
    const rest = downTo(lowestRank(query));
    const [beyond] = await this.#run(
      sql`SELECT ${rank} FROM ${rest} ORDER BY ${rank} DESC LIMIT 1 OFFSET ${size}`,
    );
    if (beyond === undefined) return { statement: selectFromRows(rest, query), end: undefined };
    if (beyond[0] === highest) return await this.#ofCommonRank(query, highest, size);
    const lowest = (beyond[0] as bigint) + 1n;
    return { statement: selectFromRows(downTo(lowest), query), end: { id: "", rank: lowest } };
  }

  /** The rows of a rank that fills a window are found by a walk through the ids. */
  async #ofCommonRank(query: PartQuery, rank: bigint, size: number): Promise<Window> {
    const { after, range } = query;
    const to = after?.rank === rank && isBelow(after.id, range.to) ? after.id : range.to;
    const last = await this.#idAt(sql`${idsBetween(range.from, to)} ORDER BY r.id DESC`, size);
    const rows = sql`${idsBetween(last ?? range.from, to)} AND ${rankOf(query)} = ${rank}`;
    return { statement: selectFromBodies(rows, sql`r.id DESC`, query), end: { id: last ?? "", rank } };
  }

  /** `place` counts from 1. */
  async #idAt(orderedIds: Sql, place: number): Promise<string | undefined> {
    const [row] = await this.#run(
      sql`SELECT id FROM catalog_body r WHERE ${orderedIds} LIMIT 1 OFFSET ${place - 1}`,
    );
    return row?.[0] as string | undefined;
  }
}

function windowOver(numbers: Sql, query: PartQuery): Window {
  const source = sql`catalog_row r NOT INDEXED WHERE r.number IN ${numbers}`;
  return { statement: selectFromRows(source, query), end: undefined };
}

/** Sorts the rows of `source`, which ends in a condition, and reads the values of only the first. */
function selectFromRows(source: Sql, query: PartQuery): Sql {
  const { order, after, limit } = query;
  const { from, to } = order === "id" ? remainingRange(query) : query.range;
  const rank = rankOf(query);
  const isAfter =
    order === "id"
      ? sql`1`
      : sql`(+${rank}, r.id) < (${after?.rank ?? rankMax}, ${idSql(after?.id ?? allIds.to)})`;
  const direction = order === "id" ? sql`id` : sql`rank DESC, id DESC`;
  const body = sql`(SELECT body FROM catalog_body WHERE id = r.id)`;
  return sql`SELECT ${resultColumns(body, sql`rank`, query)} FROM (
      SELECT r.number, r.id, ${rank} AS rank${timeColumns(query)} FROM ${source} AND ${idsBetween(from, to)} AND ${isAfter} AND ${filter(query)}
      ORDER BY ${direction} LIMIT ${limit}
    ) r ORDER BY ${direction}`;
}

function selectFromBodies(condition: Sql, direction: Sql, query: PartQuery): Sql {
  return sql`SELECT ${resultColumns(sql`r.body`, rankOf(query), query)} FROM catalog_body r
    WHERE ${condition} AND ${filter(query)} ORDER BY ${direction} LIMIT ${query.limit}`;
}

function resultColumns(smallBody: Sql, rank: Sql, query: PartQuery): Sql {
  const { order, withLines } = query;
  const idAndBody = sql`r.id, coalesce(${smallBody}, ${unlessLarge(sql`large_body`)})`;
  if (withLines) return sql`${idAndBody}, ${rank}, ${unlessLarge(sql`line`)}`;
  return order === "id" ? sql`${idAndBody}${timeColumns(query)}` : sql`${idAndBody}, ${rank}`;
}

function timeColumns({ withTimes }: PartQuery): Sql {
  return new Sql(withTimes === true ? ", r.first_ms, r.last_ms" : "");
}

function unlessLarge(column: Sql): Sql {
  return sql`(SELECT ${column} FROM catalog_row WHERE number = r.number AND length(${column}) <= ${valueBytesMax})`;
}

/** The conditions beside the ids, the range and the position. A plus keeps SQLite from bounding an index by the column. */
function filter({ keys, flags, updatedSinceNs, during }: PartQuery): Sql {
  const hasKey =
    keys === undefined
      ? sql`1`
      : sql`(SELECT 1 FROM catalog_key WHERE key IN ${listSql(keys)} AND number = r.number)`;
  return sql`r.flags & ${flags} = ${flags} AND +r.updated_at_ns >= ${updatedSinceNs}
    AND +r.last_ms >= ${during.firstMs} AND +r.first_ms <= ${during.lastMs} AND ${hasKey}`;
}

function idsBetween(from: string | Uint8Array, to: string | Uint8Array): Sql {
  return sql`r.id >= ${idSql(from)} AND r.id < ${idSql(to)}`;
}

function rankOf({ order }: PartQuery): Sql {
  return new Sql(order === "id" ? "0" : `r.${rankColumns[order]}`);
}

function lowestRank({ order, updatedSinceNs, during }: PartQuery): bigint {
  if (order === "updatedAtNs") return updatedSinceNs;
  return order === "lastMs" ? BigInt(during.firstMs) : 0n;
}
