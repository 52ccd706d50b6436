import type { Database } from "bun:sqlite";
import { StoreError } from "../ledger/store-port.ts";
import { queryOnce } from "./sqlite-failure.ts";
import { prepareAll } from "./statements.ts";

export type Transact = <T>(work: () => T) => T;

/**
 * Returns a function that runs work between commits, in a transaction that the next sync of the write-ahead log covers. `name` is
 * for the error if one cannot be ended.
 */
export function unsyncedTransactions(db: Database, name: string): Transact {
  const sql = prepareAll(db, { begin: "BEGIN IMMEDIATE", commit: "COMMIT", rollback: "ROLLBACK" });
  const ofCommits = Number(queryOnce(db, "PRAGMA synchronous")[0]?.[0]);
  /** A connection that may not sync must take no commit: StoreError `unknown` ends the writer. */
  const end = (): void => {
    try {
      if (db.inTransaction) sql.rollback.run();
      db.run(`PRAGMA synchronous = ${ofCommits}`);
    } catch (cause) {
      throw new StoreError("unknown", `Cannot end ${name}`, { cause });
    }
  };
  return (work) => {
    // NORMAL (1), unlike OFF, syncs the header of a log that starts over. Without that a power loss could bring older commits back.
    db.run(`PRAGMA synchronous = ${Math.min(ofCommits, 1)}`);
    try {
      sql.begin.run();
      const result = work();
      sql.commit.run();
      return result;
    } finally {
      end();
    }
  };
}
