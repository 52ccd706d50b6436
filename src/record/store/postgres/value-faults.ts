/**
 * Counts the faults of the tables of shared values. Each statement checks one page in one snapshot, so servers may write meanwhile.
 *
 * @module
 */

import { valueFaultTexts } from "../values/value-faults.ts";
import type { Query } from "./connection.ts";

const keysPerPage = 2048;

const valuesSql = `
  WITH page AS (SELECT hash FROM ledger.shared_value WHERE hash > $1 ORDER BY hash LIMIT ${keysPerPage})
  SELECT (SELECT hash FROM page ORDER BY hash DESC LIMIT 1),
    count(*) FILTER (WHERE (SELECT true FROM ledger.shared_part WHERE child = hash LIMIT 1) IS NULL)::int
  FROM page`;

/** A parent of 16 bytes is a log and a sequence: see `ledger.entry_parent`. */
const partsSql = `
  WITH page AS (SELECT DISTINCT parent FROM ledger.shared_part WHERE parent > $1 ORDER BY parent LIMIT ${keysPerPage})
  SELECT (SELECT parent FROM page ORDER BY parent DESC LIMIT 1),
    count(*) FILTER (WHERE (SELECT true FROM ledger.shared_value WHERE hash = child) IS NULL)::int,
    count(*) FILTER (WHERE CASE length(parent)
      WHEN 16 THEN (
        SELECT shared_bytes IS NOT NULL FROM ledger.entry
        WHERE log = ('x' || encode(substr(parent, 1, 8), 'hex'))::bit(64)::bigint
          AND sequence = ('x' || encode(substr(parent, 9), 'hex'))::bit(64)::bigint)
      ELSE (SELECT true FROM ledger.shared_value WHERE hash = parent) END IS NOT TRUE)::int
  FROM page, LATERAL (SELECT child FROM ledger.shared_part p WHERE p.parent = page.parent OFFSET 0) parts`;

export async function postgresValueFaults(query: Query): Promise<string[]> {
  const [unused = 0] = await sumsOfPages(query, valuesSql);
  const [childless = 0, parentless = 0] = await sumsOfPages(query, partsSql);
  return valueFaultTexts({ unused, childless, parentless });
}

async function sumsOfPages(query: Query, sql: string): Promise<number[]> {
  let sums: number[] = [];
  for (let after: Uint8Array | null = new Uint8Array(); after !== null;) {
    const rows: [last: Uint8Array | null, ...counts: number[]][] = await query(sql, after);
    const [last = null, ...counts] = rows[0] ?? [];
    sums = counts.map((count, at) => count + (sums[at] ?? 0));
    after = last;
  }
  return sums;
}
