/**
 * Takes the texts out of a catalog that cannot be emptied. SQLite deletes no row on or beside a damaged page, and drops no table
 * that has one. But it overwrites a row in its place if the length stays the same.
 *
 * @module
 */

import { isBadPage } from "../../ledger/store-port.ts";
import type { CatalogChange, RowKey, TextTable } from "./catalog-writer.ts";
import type { Sql } from "./sql-text.ts";

/** Methods reject with StoreError. */
export interface CatalogTables {
  read(statement: Sql): Promise<unknown[][]>;
  change(change: CatalogChange): Promise<unknown>;
}

type Direction = "ASC" | "DESC";

const rowsPerStep = 16;
const primaryKeys = {
  catalog_row: { column: "number", selected: "number", bound: "?" },
  catalog_body: { column: "id", selected: "CAST(id AS BLOB)", bound: "CAST(? AS TEXT)" },
} as const;

/** Walks each table from both ends up to the damage. Rejects with any other StoreError. */
export async function zeroReachableTexts(tables: CatalogTables): Promise<void> {
  for (const table of ["catalog_row", "catalog_body"] as const) {
    const isWhole = await walk(tables, table, "ASC");
    if (!isWhole) await walk(tables, table, "DESC");
  }
}

/** Returns false if it has ended at a damaged page. */
async function walk(tables: CatalogTables, table: TextTable, direction: Direction): Promise<boolean> {
  let last: RowKey | undefined;
  for (let limit = rowsPerStep; ;) {
    try {
      const keys = (await tables.read(keysAfter(table, direction, last, limit))).flat() as RowKey[];
      if (keys.length === 0) return true;
      await tables.change({ kind: "zero", table, keys });
      const next = keys.at(-1);
      // Damaged keys may be out of order, and lead in a circle.
      if (next === undefined || !isBeyond(next, last, direction)) return false;
      last = next;
    } catch (error) {
      if (!isBadPage(error)) throw error;
      if (limit === 1) return false;
      limit = 1;
    }
  }
}

function isBeyond(key: RowKey, last: RowKey | undefined, direction: Direction): boolean {
  if (last === undefined) return true;
  const areIds = key instanceof Uint8Array && last instanceof Uint8Array;
  const order = areIds ? Buffer.compare(key, last) : Number(key) - Number(last);
  return direction === "ASC" ? order > 0 : order < 0;
}

function keysAfter(table: TextTable, direction: Direction, last: RowKey | undefined, limit: number): Sql {
  const { column, selected, bound } = primaryKeys[table];
  const where = last === undefined ? "" : `WHERE ${column} ${direction === "ASC" ? ">" : "<"} ${bound}`;
  return {
    text: `SELECT ${selected} FROM ${table} ${where} ORDER BY ${column} ${direction} LIMIT ?`,
    values: last === undefined ? [limit] : [last, limit],
  };
}
