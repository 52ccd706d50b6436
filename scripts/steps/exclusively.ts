import { Database, SQLiteError } from "bun:sqlite";

const retryMs = 50;

/** Runs `work` while no other caller, in any process, holds the lock file. The lock is SQLite's: it ends with a process that dies. */
export async function exclusively<T>(lockFile: string, work: () => Promise<T>): Promise<T> {
  using database = new Database(lockFile);
  while (!tryLock(database)) await Bun.sleep(retryMs);
  return await work();
}

function tryLock(database: Database): boolean {
  try {
    database.run("BEGIN IMMEDIATE");
    return true;
  } catch (error) {
    if (error instanceof SQLiteError && error.code === "SQLITE_BUSY") return false;
    throw error;
  }
}
