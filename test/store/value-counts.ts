/**
 * Counts the rows of shared values in either store, without the product's own checks.
 *
 * @module
 */

import { Database } from "bun:sqlite";

export interface ValueCounts {
  readonly values: number;
  readonly references: number;
  readonly chunkBytes: number;
  /** Values that no entry reaches, and references that no entry reaches or that lack their value. */
  readonly strays: number;
}

export const noValues: ValueCounts = { values: 0, references: 0, chunkBytes: 0, strays: 0 };

export function valuesInFile(path: string): ValueCounts {
  using db = new Database(path, { readonly: true });
  return toCounts(db.query(countSql("", "id", "SELECT -position FROM heap")).values());
}

export async function valuesInDatabase(sql: (text: string) => Promise<unknown[][]>): Promise<ValueCounts> {
  const entries =
    "SELECT ledger.entry_parent(log, sequence) FROM ledger.entry WHERE shared_bytes IS NOT NULL";
  return toCounts(await sql(countSql("ledger.", "hash", entries)));
}

function countSql(schema: string, key: string, entries: string): string {
  const [value, part] = [`${schema}shared_value`, `${schema}shared_part`];
  return `WITH RECURSIVE reached (node) AS (${entries} UNION SELECT child FROM ${part} JOIN reached ON parent = node)
    SELECT (SELECT count(*) FROM ${value}), (SELECT count(*) FROM ${part}), (SELECT sum(length(chunk)) FROM ${value}),
      (SELECT count(*) FROM ${value} WHERE ${key} NOT IN (SELECT node FROM reached)) +
      (SELECT count(*) FROM ${part} WHERE parent NOT IN (SELECT node FROM reached) OR child NOT IN (SELECT ${key} FROM ${value}))`;
}

function toCounts([row = []]: unknown[][]): ValueCounts {
  const [values = 0, references = 0, chunkBytes = 0, strays = 0] = row.map(Number);
  return { values, references, chunkBytes, strays };
}
