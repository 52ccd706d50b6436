/**
 * One process to a data directory. The lock is a SQLite database of its own, held in an exclusive
 * transaction: the operating system releases it with the process, however that ends, and the
 * ledger file itself stays open to the readers of the process that holds it.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { type DataPaths, fileBytes } from "./data-directory.ts";
import { lockHolders } from "./lock-holders.ts";
import { isFull, queryOnce, reasonOf, remedyOf, sqliteCode, StoreOpenError } from "./sqlite-failure.ts";

export class DirectoryLock {
  /** Locks in force: one that the garbage collector took would be released without a word. */
  static readonly #held = new Set<DirectoryLock>();
  readonly #db: Database;
  readonly #path: string;

  /** True if others may have it too: then nobody may write. */
  readonly isShared: boolean;

  private constructor(db: Database, path: string, isShared: boolean) {
    this.#db = db;
    this.#path = path;
    this.isShared = isShared;
  }

  /** Takes the lock of a directory, at once or never. Throws StoreOpenError. */
  static acquire(paths: DataPaths): DirectoryLock {
    return DirectoryLock.#take(paths, false);
  }

  /** Keeps others from writing in a directory that is only read, and perhaps can only be read. Throws StoreOpenError. */
  static share(paths: DataPaths, holdersOf = lockHolders): DirectoryLock {
    return DirectoryLock.#take(paths, true, holdersOf);
  }

  static #take(
    { directory, lock: path }: DataPaths,
    isShared: boolean,
    holdersOf = lockHolders,
  ): DirectoryLock {
    let db: Database | undefined;
    try {
      db = new Database(path, isShared ? { readonly: true } : { create: true, readwrite: true });
      db.run("PRAGMA fullfsync = ON");
      if (!isShared) db.run("PRAGMA locking_mode = EXCLUSIVE");
      db.run(isShared ? "BEGIN" : "BEGIN EXCLUSIVE");
      // Only what is read is locked for readers.
      if (isShared) queryOnce(db, "SELECT count(*) FROM sqlite_schema");
      const lock = new DirectoryLock(db, path, isShared);
      DirectoryLock.#held.add(lock);
      return lock;
    } catch (error) {
      db?.close();
      throw toOpenError(directory, path, error, holdersOf);
    }
  }

  /** True if a ledger was once created in this directory. */
  get marked(): boolean {
    // Never opened to be read: closing any descriptor of the file would release the lock.
    return (fileBytes(this.#path) ?? 0) > 0;
  }

  /** Records, durably, that this directory has a ledger. Keeps the lock. */
  mark(): void {
    this.#db.run("PRAGMA user_version = 1");
    this.#db.run("COMMIT");
    this.#db.run("BEGIN EXCLUSIVE");
  }

  release(): void {
    DirectoryLock.#held.delete(this);
    this.#db.close();
  }
}

function toOpenError(
  directory: string,
  path: string,
  error: unknown,
  holdersOf: typeof lockHolders,
): StoreOpenError {
  const code = sqliteCode(error);
  const options = { cause: error };
  if (code.startsWith("SQLITE_BUSY")) {
    const holders = holdersOf(path);
    const holder = holders.length > 0 ? `Its id is ${holders.join(", ")}` : `It holds a lock on ${path}`;
    return new StoreOpenError(
      "locked",
      `Cannot open the data directory ${directory}: another process has it open; ` +
        `stop that process, or use another directory. ${holder}`,
      options,
    );
  }
  if (code === "SQLITE_NOTADB" || code.startsWith("SQLITE_CORRUPT")) {
    return new StoreOpenError(
      "not-a-ledger",
      `Cannot open the data directory ${directory}: ${path} is not the lock of a ledger; ` +
        "use another directory, or move that file away",
      options,
    );
  }
  const reason = reasonOf(error);
  const kind = isFull(code) ? "no-space" : "io";
  const remedy = remedyOf(code);
  return new StoreOpenError(
    kind,
    `Cannot lock the data directory ${directory}: ${reason} (${code})${remedy === "" ? "" : `; ${remedy}`}`,
    options,
  );
}
