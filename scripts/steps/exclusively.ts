import { Database, SQLiteError } from "bun:sqlite";

const retryMs = 50;

/** Runs `work` while no other caller, in any process, holds the lock file. The lock is SQLite's: it ends with a process that dies. */
export async function exclusively<T>(lockFile: string, work: () => Promise<T>): Promise<T> {
  using _ = await locked(lockFile, "BEGIN EXCLUSIVE");
  return await work();
}

/** Holds the lock file until the result is disposed of: beside other callers of this function, but never beside `exclusively`. */
export function sharedLock(lockFile: string): Promise<Disposable> {
  return locked(lockFile, "BEGIN", "SELECT count(*) FROM sqlite_schema");
}

async function locked(lockFile: string, ...statements: readonly string[]): Promise<Disposable> {
  using stack = new DisposableStack();
  const database = stack.use(new Database(lockFile));
  for (const statement of statements) while (!tryLock(database, statement)) await Bun.sleep(retryMs);
  return stack.move();
}

function tryLock(database: Database, statement: string): boolean {
  try {
    database.run(statement);
    return true;
  } catch (error) {
    if (error instanceof SQLiteError && error.code === "SQLITE_BUSY") return false;
    throw error;
  }
}
