/**
 * Finds the index of the file that has few candidates for a query.
 *
 * @module
 */

import { rowFlags } from "../catalog-store.ts";
import { allIds, allTimes, type PartQuery } from "./row-pages.ts";
import { flagValuesWith } from "./row-tally.ts";
import { idSql, listSql, type RunSql, type Sql, sql } from "./sql-text.ts";

/** So many entries of an index are passed in the time that one row takes. */
const indexEntriesPerRow = 16;
/** So many keys are looked up in that time. */
export const keysPerRow = 4;

/** Up to so many candidates are fetched without counting them first. */
const usualCandidates = 64;

export interface Candidates {
  /** Of all matching rows, and of others. */
  readonly numbers: readonly bigint[];
  /** True if each has one of the query's keys. */
  readonly haveKeys?: boolean;
}

/** Returns undefined if each index has more than about `few`. */
export async function fewCandidates(
  run: RunSql,
  query: PartQuery,
  few: number,
): Promise<Candidates | undefined> {
  const { keys, flags, during } = query;
  const upTo = async (count: number, numbers: Sql): Promise<bigint[] | undefined> => {
    const first = await run(sql`${numbers} LIMIT ${usualCandidates + 1}`);
    if (first.length <= usualCandidates) return first.length > count ? undefined : numbersOf(first);
    const beyond = await run(sql`${numbers} LIMIT 1 OFFSET ${count}`);
    return beyond.length > 0 ? undefined : numbersOf(await run(numbers));
  };
  if (keys !== undefined) {
    // A walk would look up each key for each row.
    const count = few * Math.ceil(keys.length / keysPerRow);
    const found = await upTo(count, sql`SELECT number FROM catalog_key WHERE key IN ${listSql(keys)}`);
    if (found !== undefined) return { numbers: found, haveKeys: true };
  }
  for (const numbers of columnSelections(query)) {
    const found = await upTo(few, numbers);
    if (found !== undefined) return { numbers: found };
  }
  const hasPeriod = during.firstMs > allTimes.firstMs || during.lastMs < allTimes.lastMs;
  if (hasPeriod && query.order === "lastMs" && (await endFewAfter(run, during.lastMs, few))) return undefined;
  return hasPeriod && (flags & rowFlags.conversation) !== 0 ? await ofPeriod(run, during, few) : undefined;
}

/** Leaves out the conditions that bound a walk of the query's order. */
function* columnSelections({ flags, range, order, updatedSinceNs }: PartQuery): Generator<Sql, void> {
  if (flags > rowFlags.conversation) {
    const values = flagValuesWith(flags);
    yield sql`SELECT number FROM catalog_row INDEXED BY catalog_row_by_flags WHERE flags > 1 AND flags IN ${listSql(values)}`;
  }
  if (order !== "id" && range !== allIds)
    yield sql`SELECT number FROM catalog_body WHERE id >= ${idSql(range.from)} AND id < ${idSql(range.to)}`;
  if (order !== "updatedAtNs" && updatedSinceNs > 0n && (flags & rowFlags.conversation) !== 0)
    yield sql`SELECT number FROM catalog_row INDEXED BY catalog_row_by_update WHERE flags & 1 AND updated_at_ns >= ${updatedSinceNs}`;
}

/** If so, a walk by time soon reaches the period. */
async function endFewAfter(run: RunSql, timeMs: number, few: number): Promise<boolean> {
  const beyond = await run(
    sql`SELECT 1 FROM catalog_row INDEXED BY catalog_row_by_time WHERE flags & 1 AND last_ms > ${timeMs} LIMIT 1 OFFSET ${few}`,
  );
  return beyond.length === 0;
}

/** Any row that ends later may have begun in time, so the rest of the index is read, in steps. */
async function ofPeriod(
  run: RunSql,
  during: PartQuery["during"],
  few: number,
): Promise<Candidates | undefined> {
  const found: bigint[] = [];
  for (let fromMs = during.firstMs; fromMs <= allTimes.lastMs;) {
    const rest = sql`catalog_row INDEXED BY catalog_row_by_time WHERE flags & 1 AND last_ms >= ${fromMs}`;
    const [end] = await run(
      sql`SELECT last_ms FROM ${rest} ORDER BY last_ms LIMIT 1 OFFSET ${few * indexEntriesPerRow}`,
    );
    const throughMs = Number(end?.[0] ?? allTimes.lastMs);
    const rows = await run(
      sql`SELECT number FROM ${rest} AND last_ms <= ${throughMs} AND first_ms <= ${during.lastMs} LIMIT ${few + 1}`,
    );
    found.push(...numbersOf(rows));
    if (found.length > few) return undefined;
    fromMs = throughMs + 1;
  }
  return { numbers: found };
}

function numbersOf(rows: readonly unknown[][]): bigint[] {
  return rows.map(([number]) => number as bigint);
}
