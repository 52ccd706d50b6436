/**
 * Damaged pages in the tables of indexes. They cost no entry.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { StoreError } from "../../ledger/store-port.ts";
import { queryOnce, reasonOf, unlessDamaged } from "../sqlite-failure.ts";

const indexTables = ["index_state", "index_row"];

const remedy =
  "the index holds no entries and can be rebuilt: move the ledger to a new directory with `converge-ledger copy`, " +
  "or start a node whose contexts have other replicas with an empty one";

export function damagedIndexError(action: string, cause: unknown): StoreError {
  return new StoreError("io", `Cannot ${action}: ${reasonOf(cause)}; ${remedy}`, { cause });
}

/** Returns one sentence for each damaged table. Throws SQLite's other errors. */
export function indexFaults(db: Database): string[] {
  return indexTables
    .filter(
      (table) => unlessDamaged(() => queryOnce(db, `PRAGMA integrity_check(${table})`)[0]?.[0]) !== "ok",
    )
    .map((table) => `the table ${table} of the search index is damaged; ${remedy}`);
}
