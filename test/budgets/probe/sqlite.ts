import { Database, type Statement } from "bun:sqlite";
import { count, countStatement } from "./events.ts";
import { intercept } from "./intercept.ts";

/** The first write of each connection's open transaction. It names the commit. */
const firstWrites = new WeakMap<Database, string>();

/** Counts the statements of this thread, and its transactions that write. */
export function countSqlite(): void {
  const wrapped = new WeakSet<Statement>();
  for (const name of ["run", "exec"])
    intercept<[string]>(Database.prototype, name, (proceed, [sql], db) => run(db as Database, sql, proceed));
  for (const name of ["prepare", "query"])
    intercept<[string], Statement>(Database.prototype, name, (prepare, [sql], db) => {
      const statement = prepare();
      if (wrapped.has(statement)) return statement;
      wrapped.add(statement);
      for (const method of ["run", "get", "all", "values", "raw", "iterate"])
        intercept(statement, method, (proceed) => run(db as Database, sql, proceed));
      return statement;
    });
}

function run(db: Database, sql: string, proceed: () => unknown): unknown {
  countStatement(sql);
  const result = proceed();
  const write = firstWrites.get(db) ?? /\b(?:INTO|UPDATE|DELETE FROM) \w+/.exec(sql)?.[0];
  if (write === undefined) return result;
  if (db.inTransaction) firstWrites.set(db, write);
  else {
    firstWrites.delete(db);
    if (sql !== "ROLLBACK") count("commits", `beginning with ${write}`);
  }
  return result;
}
