import { randomBytes } from "node:crypto";
import { appendFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type DataPaths, fileBytes } from "./data-directory.ts";
import { sqliteCode } from "./sqlite-failure.ts";

/** As much as the smallest commit needs: the index of the write-ahead log and a few pages. Random, so that no file system makes it smaller. */
const roomBytes = 64 * 1024;

/**
 * Returns the system's code for what keeps a file from being written in a directory, such as ENOSPC, EDQUOT or EROFS;
 * undefined if nothing does. It writes one and removes it: free blocks say nothing of quotas or inodes, and SQLite names neither.
 */
export function writeHindrance(directory: string): string | undefined {
  const path = join(directory, "ledger.probe");
  return codeOf(() => {
    try {
      writeFileSync(path, randomBytes(roomBytes), { mode: 0o600 });
    } finally {
      rmSync(path, { force: true });
    }
  });
}

/** The same for a ledger that is to be opened: a crash leaves all the files that it needs, and where only inodes are missing they can grow. */
export function openingHindrance({ directory, ledger, wal }: DataPaths): string | undefined {
  const hindrance = writeHindrance(directory);
  const logBytes = fileBytes(wal);
  if (hindrance !== "ENOSPC" || logBytes === undefined || fileBytes(`${ledger}-shm`) === undefined) {
    return hindrance;
  }
  return codeOf(() => {
    // What follows the last commit of the log says nothing to SQLite.
    try {
      appendFileSync(wal, randomBytes(roomBytes));
    } finally {
      truncateSync(wal, logBytes);
    }
  });
}

function codeOf(attempt: () => void): string | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    return sqliteCode(error);
  }
}

/** By these SQLite says that it could not write a file, and not why. */
const vagueCodes = ["SQLITE_IOERR_WRITE", "SQLITE_IOERR_TRUNCATE", "SQLITE_CANTOPEN", "SQLITE_READONLY"];

/** Returns the code of an error that was thrown over a file in `directory`: the system's where that of SQLite is vague. */
export function preciseCode(error: unknown, directory: string): string {
  const code = sqliteCode(error);
  const isVague = vagueCodes.some((vague) => code.startsWith(vague));
  return (isVague ? writeHindrance(directory) : undefined) ?? code;
}
