import { constants, Database, type SQLQueryBindings } from "bun:sqlite";
import { pathToFileURL } from "node:url";
import { createOwnFile, type DataPaths } from "./data-directory.ts";
import { mayHaveFrames } from "./lost-commits.ts";
import { migrations } from "./migrations.ts";
import { queryOnce, StoreOpenError } from "./sqlite-failure.ts";
import { schemaOf } from "./open-unchanged.ts";
import { SqliteReader } from "./sqlite-reader.ts";

export interface LoneReader {
  readonly reader: SqliteReader;
  /** The first log number that was never given out. */
  readonly nextLog: number;
}

/**
 * Opens a ledger to be read where nothing can be written, be it an empty file. The caller holds the lock of the directory, and no
 * other connection is open in this process. Throws StoreOpenError if this program cannot read it, and what SQLite and the system
 * throw.
 */
export function openLoneReader(paths: DataPaths): LoneReader {
  const db = new BigintDatabase(
    `${pathToFileURL(paths.ledger).href}?${howToRead(paths)}`,
    constants.SQLITE_OPEN_READONLY | constants.SQLITE_OPEN_URI,
  );
  try {
    requireReadable(schemaOf(db, paths), paths);
    const nextLog = Number(queryOnce(db, "SELECT next_log FROM totals")[0]?.[0]);
    return { reader: new SqliteReader(db), nextLog };
  } catch (error) {
    db.close(true);
    throw error;
  }
}

/** https://www.sqlite.org/uri.html: immutable reads the file alone, and with readonly_shm the index of the log is made in memory. */
function howToRead({ ledger, wal }: DataPaths): string {
  if (!mayHaveFrames(wal)) return "immutable=1";
  // An empty file takes no space, and SQLite wants to find it.
  createOwnFile(`${ledger}-shm`);
  return "mode=ro&readonly_shm=1";
}

/** Reads integers as bigints, which Bun's own option cannot be had for together with a URL. */
class BigintDatabase extends Database {
  override prepare<Row, Given extends SQLQueryBindings | SQLQueryBindings[]>(
    ...parameters: [sql: string, given?: Given]
  ): ReturnType<typeof Database.prototype.prepare<Row, Given>> {
    return super.prepare<Row, Given>(...parameters).safeIntegers(true);
  }
}

/** The reader knows no older schema, and bringing one up to date takes space. */
const readableSchemaMin = 6;

function requireReadable(schema: number, { ledger }: DataPaths): void {
  const newest = migrations.at(-1)?.version ?? 0;
  if (schema >= readableSchemaMin) return;
  throw new StoreOpenError(
    "no-space",
    `Cannot open ${ledger}: nothing can be written there, and its schema is version ${schema} and must be brought to ${newest} first; ` +
      "mount it writable, with free space, or open it with the program that wrote it",
  );
}
