/**
 * What SQLite's error codes mean to a caller of the store.
 *
 * @module
 */

import type { Database, SQLQueryBindings } from "bun:sqlite";
import { StoreError } from "../ledger/store-port.ts";

/** Returns the result code of an error that SQLite threw, such as `SQLITE_FULL`; otherwise "". */
export function sqliteCode(error: unknown): string {
  const code: unknown = error instanceof Error && "code" in error ? error.code : undefined;
  return typeof code === "string" ? code : "";
}

/** Damage within a row, which SQLite cannot see. It is handled like a damaged page. */
export class DamageError extends Error {
  readonly code = "SQLITE_CORRUPT";
}

/** Returns the result of `read`; undefined if it meets damage. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (sqliteCode(error).startsWith("SQLITE_CORRUPT")) return undefined;
    throw error;
  }
}

/** Returns what an error says, whatever was thrown. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : Bun.inspect(error);
}

/** Returns true if the file system had no space left. */
export function isFull(code: string): boolean {
  // SHMSIZE: the WAL index, a small file beside the WAL, could not grow.
  return code === "SQLITE_FULL" || code === "SQLITE_IOERR_SHMSIZE" || code === "ENOSPC" || code === "EDQUOT";
}

/**
 * Returns the StoreError for a failed statement that changed nothing. `action` is what was attempted, `code` is more precise
 * than that of the error, where somebody knows more.
 */
export function toStoreError(action: string, error: unknown, code = sqliteCode(error)): StoreError {
  if (error instanceof StoreError) return error;
  const reason = reasonOf(error);
  const text = `Cannot ${action}: ${reason}${code === "" ? "" : ` (${code})`}`;
  const remedy = remedyOf(code);
  return new StoreError(isFull(code) ? "full" : "io", remedy === "" ? text : `${text}; ${remedy}`, {
    cause: error,
  });
}

/** Returns what the operator can do about a failure, as an imperative phrase; empty if nothing is known. */
export function remedyOf(code: string): string {
  if (isFull(code)) return "free space on the file system of the data directory";
  if (code.startsWith("SQLITE_CORRUPT") || code === "SQLITE_NOTADB") {
    return "the ledger file is damaged: restore the data directory from a backup";
  }
  if (code === "EROFS") return "its file system is read-only: mount it writable";
  if (code.startsWith("SQLITE_IOERR")) return "check the disk of the data directory";
  return "";
}

/**
 * Why a data directory could not be opened.
 * - `locked`: another process has it open.
 * - `newer-schema`: a newer program wrote it.
 * - `not-a-ledger`: the file is something else.
 * - `damaged`: it was a ledger, and part of it is missing or overwritten.
 * - `read-only`: this process may not write there.
 * - `no-space`: the file system is full.
 * - `unreachable`: a host of the database does not answer, or is starting or stopping.
 * - `io`: anything else the file system said.
 */
export type StoreOpenFailure =
  "locked" | "newer-schema" | "not-a-ledger" | "damaged" | "read-only" | "no-space" | "unreachable" | "io";

/** A data directory or database that cannot be opened; the message names it and the remedy. */
export class StoreOpenError extends Error {
  override readonly name = "StoreOpenError";

  constructor(
    readonly kind: StoreOpenFailure,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/**
 * Runs one statement and returns its rows. The statement is finalised at once. A connection that keeps statements is closed
 * with `close(true)`, which finalises them: after `close()` it would keep its locks and its WAL.
 */
export function queryOnce(db: Database, sql: string, ...parameters: SQLQueryBindings[]): unknown[][] {
  using statement = db.prepare(sql);
  return statement.values(...parameters);
}
