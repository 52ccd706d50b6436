/**
 * Rebuilds the ledger file without its free space.
 *
 * @module
 */

import { type Database, SQLiteError } from "bun:sqlite";
import { dirname } from "node:path";
import { NoRoomError, StoreError } from "../../ledger/store-port.ts";
import { freeBytes } from "../room/free-bytes.ts";
import { queryOnce } from "../sqlite-failure.ts";

const mebibyte = 1024 * 1024;

export const damagedFileRemedy =
  "restore a backup into a new directory, or start a node whose contexts have other replicas with an empty one";

/** A rebuild keeps only the rows that SQLite finds, and so destroys what could be recovered of a damaged file. Throws StoreError. */
export function requireIntact(db: Database): void {
  const fault = firstFault(db);
  if (fault === "ok") return;
  throw new StoreError(
    "io",
    `Cannot compact the ledger file: it is damaged (${fault}), and compacting could destroy entries; ${damagedFileRemedy}`,
  );
}

function firstFault(db: Database): string {
  // The file counts, not the pages in memory.
  db.run("PRAGMA shrink_memory");
  try {
    return String(queryOnce(db, "PRAGMA integrity_check(1)")[0]?.[0]).replace(/^\*.*\n/, "");
  } catch (error) {
    if (error instanceof SQLiteError && error.code?.startsWith("SQLITE_CORRUPT")) return error.message;
    throw error;
  }
}

/** One transaction, whose result is in the write-ahead log. Throws StoreError without room, and what SQLite throws. */
export function rebuildFile(db: Database): void {
  const directory = dirname(db.filename);
  requireRoom(db, directory);
  // SQLite unlinks its copy as soon as it has opened it, so a crash leaves none.
  db.run(`PRAGMA temp_store_directory = '${directory.replaceAll("'", "''")}'`);
  try {
    db.run("PRAGMA temp_store = FILE");
    db.run("VACUUM");
  } finally {
    db.run("PRAGMA temp_store = MEMORY");
    db.run("PRAGMA temp_store_directory = ''");
  }
}

/** The pages in use are written twice: to the copy, and from there to the write-ahead log. */
function requireRoom(db: Database, directory: string): void {
  const pragma = (name: string): number => Number(queryOnce(db, `PRAGMA ${name}`)[0]?.[0]);
  const needed = 2.05 * (pragma("page_count") - pragma("freelist_count")) * pragma("page_size");
  const free = freeBytes(directory);
  if (free >= needed) return;
  throw new NoRoomError(
    "compact the ledger file",
    `compacting needs ${Math.ceil(needed / mebibyte)} MiB of free space while it runs, and the ` +
      `file system of the data directory has ${Math.floor(free / mebibyte)} MiB; free some, or do without: appends reuse erased space`,
  );
}
