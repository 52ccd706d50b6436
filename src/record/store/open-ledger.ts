/**
 * Opens the ledger file for writing: checks that it is one, creates it in an empty directory, brings
 * its schema up to date and makes everything in its WAL durable.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { closeSync, fsyncSync, openSync, readSync, writeSync } from "node:fs";
import { shares } from "../../core/memory-shares.ts";
import { syncDirectory } from "../../system/replace-file.ts";
import { createOwnFile, type DataPaths, directoryError, fileBytes } from "./data-directory.ts";
import { applicationId, migrate } from "./migrations.ts";
import {
  isFull,
  queryOnce,
  reasonOf,
  sqliteCode,
  StoreOpenError,
  type StoreOpenFailure,
} from "./sqlite-failure.ts";
import { preciseCode } from "./write-hindrance.ts";

export interface OpenLedgerOptions {
  /** True if the directory once had a ledger, so that an empty file is not a fresh one. */
  readonly expectExisting: boolean;
  /** FULL is the only safe choice; tests prove that others lose data. */
  readonly synchronous?: "FULL" | "OFF";
}

/** Opens the ledger for its one writer. The caller holds the lock of the directory. Throws StoreOpenError. */
export function openLedger(paths: DataPaths, options: OpenLedgerOptions): Database {
  refuseEmptied(paths, options.expectExisting);
  const fresh = (fileBytes(paths.ledger) ?? 0) === 0;
  let db: Database | undefined;
  try {
    createOwnFile(paths.ledger);
    db = connect(paths, options);
    migrate(db, paths.ledger);
    if (!settle(db, paths)) {
      db.close();
      makeLogDurable(paths);
      db = connect(paths, options);
    }
    if (fresh) syncDirectory(paths.directory);
    return db;
  } catch (error) {
    db?.close();
    throw toOpenError(paths, error);
  }
}

function connect(paths: DataPaths, { expectExisting, synchronous = "FULL" }: OpenLedgerOptions): Database {
  const db = new Database(paths.ledger, { readwrite: true, safeIntegers: true, strict: true });
  try {
    requireSqlite(paths.ledger, sqliteVersion(db));
    refuseForeign(db, paths, expectExisting);
    configure(db, synchronous);
    return db;
  } catch (error) {
    db.close();
    throw error;
  }
}

/** An older directory would take back what a node has promised to its cluster. */
const restoring =
  "if other nodes have copies, start with a new directory, else restore the data directory from a backup";

/** SQLite takes an empty file for a new database, and deletes the WAL beside it. */
function refuseEmptied(paths: DataPaths, expectExisting: boolean): void {
  const bytes = fileBytes(paths.ledger) ?? 0;
  if (bytes > 0) return;
  const evidence = (fileBytes(paths.wal) ?? 0) > 0 ? paths.wal : paths.lock;
  if (!expectExisting && evidence === paths.lock) return;
  throw new StoreOpenError(
    "damaged",
    `Cannot open ${paths.ledger}: it is empty or missing, but ${evidence} shows that there was a ledger; ` +
      `${restoring}, or delete ${evidence} to start an empty ledger`,
  );
}

function refuseForeign(db: Database, paths: DataPaths, expectExisting: boolean): void {
  const id = Number(queryOnce(db, "PRAGMA application_id")[0]?.[0] ?? 0);
  if (id === applicationId) return;
  const tables = Number(queryOnce(db, "SELECT count(*) FROM sqlite_schema")[0]?.[0] ?? 0);
  if (id === 0 && tables === 0 && !expectExisting) return;
  if (id === 0 && tables === 0) {
    throw new StoreOpenError(
      "damaged",
      `Cannot open ${paths.ledger}: it has no tables, but ${paths.lock} shows that there was a ledger; ${restoring}`,
    );
  }
  throw new StoreOpenError(
    "not-a-ledger",
    `Cannot open ${paths.ledger}: it is a SQLite database of another program; ` +
      "use another directory, or move that file away",
  );
}

function configure(db: Database, synchronous: "FULL" | "OFF"): void {
  db.run("PRAGMA busy_timeout = 1000");
  db.run("PRAGMA journal_mode = WAL");
  db.run(`PRAGMA synchronous = ${synchronous}`);
  // On macOS a plain sync leaves data in the drive's cache; elsewhere these say nothing.
  db.run("PRAGMA fullfsync = ON");
  db.run("PRAGMA checkpoint_fullfsync = ON");
  // Checkpoints are this program's own decision, off the commit path.
  db.run("PRAGMA wal_autocheckpoint = 0");
  db.run(`PRAGMA cache_size = -${Math.floor(shares.writerCacheBytes / 1024)}`);
  db.run("PRAGMA cell_size_check = ON");
  // Pages are zeroed when they are freed. A wipe relies on that.
  db.run("PRAGMA secure_delete = ON");
  db.run("PRAGMA temp_store = MEMORY");
}

/**
 * Copies a WAL left by a crash into the file. It may hold commits that were written and never
 * synced: until they are, nobody may be shown them. Returns false if there is no space for that, or somebody reads it.
 */
function settle(db: Database, { directory }: DataPaths): boolean {
  try {
    const [[isBusy] = []] = queryOnce(db, "PRAGMA wal_checkpoint(TRUNCATE)");
    return Number(isBusy) === 0;
  } catch (error) {
    if (isFull(preciseCode(error, directory))) return false;
    throw error;
  }
}

/** Returns the StoreOpenError for whatever was thrown while the ledger was opened. */
export function toOpenError(paths: DataPaths, error: unknown): StoreOpenError {
  if (error instanceof StoreOpenError) return error;
  const code = preciseCode(error, paths.directory);
  const failure = (kind: StoreOpenFailure, why: string): StoreOpenError =>
    new StoreOpenError(kind, `Cannot open ${paths.ledger}: ${why}`, { cause: error });
  if (code === "SQLITE_NOTADB")
    return failure("not-a-ledger", `it is not a ledger, or its beginning is overwritten; ${restoring}`);
  if (code.startsWith("SQLITE_CORRUPT"))
    return failure("damaged", `the file is damaged or cut short; ${restoring}`);
  if (code.startsWith("SQLITE_BUSY"))
    return failure("locked", "another program has the file open; stop that program");
  if (code.startsWith("SQLITE_READONLY") || code.startsWith("SQLITE_CANTOPEN")) {
    const remedy = "change its owner or mode, or use another directory";
    return failure("read-only", `this user may not write it, or its file system is read-only; ${remedy}`);
  }
  if (isFull(code) || !code.startsWith("SQLITE_")) return directoryError(paths.directory, error, code);
  return failure("io", `${reasonOf(error)} (${code}); check the disk`);
}

/** The first with STRICT tables. https://www.sqlite.org/releaselog/3_37_0.html */
const neededVersion = [3, 37] as const;

/** Returns the version of the SQLite that runs, such as `3.43.2`. */
export function sqliteVersion(db: Database): string {
  return String(queryOnce(db, "SELECT sqlite_version()")[0]?.[0]);
}

/** Returns whether a version is not older than `major.minor`. */
export function isVersionFrom(version: string, [major, minor]: readonly [number, number]): boolean {
  const [ownMajor = 0, ownMinor = 0] = version.split(".").map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}

/** Throws StoreOpenError if SQLite is too old for the ledger file `path`. */
export function requireSqlite(path: string, version: string): void {
  if (isVersionFrom(version, neededVersion)) return;
  const needed = neededVersion.join(".");
  throw new StoreOpenError(
    "io",
    `Cannot open ${path}: the SQLite of this system is ${version}, and ledgers need ${needed} or newer; update the system`,
  );
}

const pieceBytes = 1024 * 1024;

/**
 * Makes the write-ahead log that a crash left durable where it is, which takes no space. No connection may have the ledger
 * open. Throws if the disk fails: then nobody knows what will be left of the log.
 */
export function makeLogDurable({ directory, wal }: DataPaths): void {
  if ((fileBytes(wal) ?? 0) === 0) return;
  const { descriptor, isWritable } = openLog(wal);
  try {
    if (isWritable) writeAgain(descriptor);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  syncDirectory(directory);
}

function openLog(path: string): { descriptor: number; isWritable: boolean } {
  try {
    return { descriptor: openSync(path, "r+"), isWritable: true };
  } catch (error) {
    if (sqliteCode(error) !== "EROFS") throw error;
    return { descriptor: openSync(path, "r"), isWritable: false };
  }
}

/**
 * Writes every byte over itself. After a sync that failed, the system takes what it could not write for written, and the
 * next sync succeeds without it. https://wiki.postgresql.org/wiki/Fsync_Errors
 */
function writeAgain(descriptor: number): void {
  const piece = new Uint8Array(pieceBytes);
  for (let at = 0; ;) {
    const length = readSync(descriptor, piece, 0, pieceBytes, at);
    if (length === 0) return;
    try {
      for (let done = 0; done < length;) {
        done += writeSync(descriptor, piece, done, length - done, at + done);
      }
    } catch (error) {
      // A file system that writes changes to another place has no space for them either. What it took before it keeps.
      if (isFull(sqliteCode(error))) return;
      throw error;
    }
    at += length;
  }
}
