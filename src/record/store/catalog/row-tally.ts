/**
 * Counts rows by their flags, for both engines. It reads no bodies or lines.
 *
 * @module
 */

import { rowFlags, type RowGroup, type TallyQuery } from "../catalog-store.ts";
import { type RunSql, Sql, sql } from "./sql-text.ts";

const flagValues = [...Array(2 ** Object.keys(rowFlags).length).keys()];

/** Returns the values of the column that have all the bits. */
export function flagValuesWith(flags: number): number[] {
  return flagValues.filter((value) => (value & flags) === flags);
}

/** The parts in which the engines differ. */
export interface TallyDialect {
  readonly table: string;
  /** The condition of the partial indexes of conversations. */
  readonly isConversation: string;
}

/** A tally that would be cut gives only a lower bound, for which fewer rows will do. */
const rowsOfCutTally = 400;

/** All values of its statements are integers. */
export async function tallyRows(run: RunSql, query: TallyQuery, dialect: TallyDialect): Promise<RowGroup[]> {
  const { flags, during, limit } = query;
  const overlaps = sql`last_ms >= ${during.firstMs} AND first_ms <= ${during.lastMs}`;
  const selection =
    flags === 0
      ? sql`${new Sql(dialect.isConversation)} AND ${overlaps} ORDER BY last_ms DESC`
      : new Sql(`flags > 1 AND flags IN (${flagValuesWith(flags | rowFlags.conversation).join()})`);
  const rows = sql`${new Sql(dialect.table)} WHERE ${selection}`;
  // An index alone answers this, for a small part of the tally's cost.
  const isCut = (await run(sql`SELECT 1 FROM ${rows} LIMIT 1 OFFSET ${limit - 1}`)).length > 0;
  if (isCut && flags !== 0) return [groupOf([rowFlags.unlisted, limit])];

  const readMax = isCut ? Math.min(limit, rowsOfCutTally) : limit;
  const isSure = sql`flags & ${rowFlags.unsure} = 0 AND first_ms >= ${during.firstMs} AND last_ms <= ${during.lastMs}`;
  const groups = await run(sql`SELECT kind, count(*), unsure_id FROM (
      SELECT CASE WHEN ${overlaps} THEN flags ELSE ${rowFlags.unlisted} END AS kind,
        CASE WHEN ${overlaps} AND NOT (${isSure}) THEN id END AS unsure_id
      FROM ${rows} LIMIT ${readMax}
    ) r GROUP BY kind, unsure_id`);
  return [...groups, [rowFlags.unlisted, limit - readMax]].map(groupOf);
}

function groupOf([flags, count, id]: readonly unknown[]): RowGroup {
  return { flags: Number(flags), count: Number(count), unsureId: (id as string | Buffer | null)?.toString() };
}
