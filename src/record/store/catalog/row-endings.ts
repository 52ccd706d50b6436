/**
 * Counts and lists conversations by their `lastMs`, for both engines. It reads no bodies or lines, and all its values are integers.
 *
 * @module
 */

import type { EndingQuery, EndingRow, TimeRange } from "../catalog-store.ts";
import { listsOf } from "./row-pages.ts";
import type { TallyDialect } from "./row-tally.ts";
import { type RunSql, Sql, sql } from "./sql-text.ts";

const rangesPerStatement = 8;
const noTime: TimeRange = { fromMs: 0, toMs: 0 };

export async function countEnding(
  run: RunSql,
  ranges: readonly TimeRange[],
  dialect: TallyDialect,
): Promise<number[]> {
  const counts: number[] = [];
  for (const list of listsOf([...ranges.keys()], rangesPerStatement)) {
    // Filled up, so that one statement is prepared.
    const columns = Array.from({ length: rangesPerStatement }, (_, at) => {
      const range = ranges[list[at] ?? ranges.length] ?? noTime;
      return sql`(SELECT count(*) FROM ${endingIn(range, dialect)})`;
    });
    const [row = []] = await run(sql`SELECT ${columns.reduce((all, column) => sql`${all}, ${column}`)}`);
    counts.push(...list.map((_, at) => Number(row[at])));
  }
  return counts;
}

export async function rowsEnding(
  run: RunSql,
  query: EndingQuery,
  dialect: TallyDialect,
): Promise<EndingRow[]> {
  const rows = await run(sql`SELECT id, last_ms FROM ${endingIn(query, dialect)}
    AND first_ms <= ${query.firstMsMax} ORDER BY last_ms LIMIT ${query.limit}`);
  return rows.map(([id, lastMs]) => ({ id: (id as string | Buffer).toString(), lastMs: Number(lastMs) }));
}

function endingIn({ fromMs, toMs }: TimeRange, { table, isConversation }: TallyDialect): Sql {
  return sql`${new Sql(table)} WHERE ${new Sql(isConversation)} AND last_ms >= ${fromMs} AND last_ms < ${toMs}`;
}
