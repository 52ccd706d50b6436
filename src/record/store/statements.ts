import type { Database, Statement } from "bun:sqlite";

/** Prepared statements under the names of their texts. */
export type Statements<Texts> = Readonly<Record<keyof Texts, Statement>>;

/** Prepares a table of texts. Without `integers`, the statements read integers as the connection does. */
export function prepareAll<Texts extends Record<string, string>>(
  db: Database,
  texts: Texts,
  integers?: "numbers" | "bigints",
): Statements<Texts> {
  const prepare = (sql: string): Statement =>
    integers === undefined ? db.prepare(sql) : db.prepare(sql).safeIntegers(integers === "bigints");
  const prepared = Object.entries(texts).map(([name, sql]) => [name, prepare(sql)]);
  return Object.fromEntries(prepared) as Statements<Texts>;
}
