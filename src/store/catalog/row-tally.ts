/**
 * The statement that counts rows by their flags, for both engines. It reads no bodies or lines.
 *
 * @module
 */

import { rowFlags, type RowGroup, type TallyQuery } from "../../catalog/catalog-store.ts";
import { Sql, sql } from "./sql-text.ts";

const flagValues = [...Array(2 ** Object.keys(rowFlags).length).keys()];

/** Returns the values of the column that have all the bits. */
export function flagValuesWith(flags: number): number[] {
  return flagValues.filter((value) => (value & flags) === flags);
}

/** A condition that the index of flags answers. */
export function hasFlagsSql(flags: number): Sql {
  return new Sql(`flags > 1 AND flags IN (${flagValuesWith(flags | rowFlags.conversation).join()})`);
}

/** The parts in which the engines differ. */
export interface TallyDialect {
  readonly table: string;
  /** The condition of the partial indexes of conversations. */
  readonly isConversation: string;
}

/** All its values are integers. Its rows are for `groupOf`. */
export function tallySql({ flags, during, limit }: TallyQuery, { table, isConversation }: TallyDialect): Sql {
  const { firstMs, lastMs } = during;
  const overlaps = sql`last_ms >= ${firstMs} AND first_ms <= ${lastMs}`;
  const rows =
    flags === 0 ? sql`${new Sql(isConversation)} AND ${overlaps} ORDER BY last_ms DESC` : hasFlagsSql(flags);
  const isSure = sql`flags & ${rowFlags.unsure} = 0 AND first_ms >= ${firstMs} AND last_ms <= ${lastMs}`;
  return sql`SELECT kind, unsure_id, count(*) FROM (
      SELECT CASE WHEN ${overlaps} THEN flags ELSE ${rowFlags.unlisted} END AS kind,
        CASE WHEN ${overlaps} AND NOT (${isSure}) THEN id END AS unsure_id
      FROM ${new Sql(table)} WHERE ${rows} LIMIT ${limit}
    ) r GROUP BY kind, unsure_id`;
}

export function groupOf([flags, unsureId, count]: readonly unknown[]): RowGroup {
  return {
    flags: Number(flags),
    count: Number(count),
    unsureId: (unsureId as string | Buffer | null)?.toString(),
  };
}
