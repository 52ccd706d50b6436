import { Database, type Statement } from "bun:sqlite";
import { unlessThrown } from "../../src/core/unless-thrown.ts";
import { migrate } from "../../src/record/store/migrations.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/**
 * Returns the statements that SQLite compiles again whenever their parameters are bound. They are prepared for an attached ledger.
 * Broken views then hide its tables, which only a new compilation notices.
 */
export function recompiledAmong(texts: Iterable<string>): string[] {
  using directory = temporaryDirectory();
  const path = `${directory.path}/schema.db`;
  using ledger = new Database(path);
  migrate(ledger, path);
  using db = new Database(":memory:");
  db.run("ATTACH ? AS ledger", [path]);
  const prepared = [...texts]
    .filter((text) => text.includes("?"))
    // Statements for older schemas cannot be prepared.
    .flatMap((text) => unlessThrown(() => ({ text, statement: db.prepare(text) })) ?? []);
  for (const [table] of ledger.query("SELECT name FROM sqlite_schema WHERE type = 'table'").values())
    db.run(`CREATE VIEW main.${String(table)} AS SELECT * FROM compiled_again`);
  return prepared.filter(({ statement }) => meetsView(statement)).map(({ text }) => text);
}

function meetsView(statement: Statement): boolean {
  try {
    statement.run(...Array.from({ length: statement.paramsCount }, () => 2));
    return false;
  } catch (error) {
    return /compiled_again|no such index/.test(String(error));
  } finally {
    statement.finalize();
  }
}
