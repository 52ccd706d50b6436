/**
 * Damaged pages in the tables of indexes and of the catalog. They cost no entry.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { StoreError } from "../../ledger/store-port.ts";
import { queryOnce, reasonOf, unlessDamaged } from "../sqlite-failure.ts";

const indexTables = ["index_state", "index_row"];
const catalogTables = ["catalog_state", "catalog_row", "catalog_body", "catalog_key", "catalog_mark"];

const remedy =
  "holds no entries and can be rebuilt: move the ledger to a new directory with `converge-ledger copy`, " +
  "or start a node whose contexts have other replicas with an empty one";

export function damagedIndexError(action: string, cause: unknown): StoreError {
  return new StoreError("io", `Cannot ${action}: ${reasonOf(cause)}; the index ${remedy}`, { cause });
}

export function damagedCatalogError(action: string, cause: unknown): StoreError {
  return new StoreError("io", `Cannot ${action}: ${reasonOf(cause)}; the catalog ${remedy}`, { cause });
}

/** Returns one sentence for each damaged table. Throws SQLite's other errors. */
export function indexFaults(db: Database): string[] {
  const isDamaged = (table: string): boolean =>
    queryOnce(db, `PRAGMA table_info(${table})`).length > 0 &&
    unlessDamaged(() => queryOnce(db, `PRAGMA integrity_check(${table})`)[0]?.[0]) !== "ok";
  return [
    ...indexTables
      .filter(isDamaged)
      .map((table) => `the table ${table} of the search index is damaged; the index ${remedy}`),
    ...catalogTables.filter(isDamaged).map((table) => `the table ${table} is damaged; the catalog ${remedy}`),
  ];
}
