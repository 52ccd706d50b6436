/**
 * Sorts more entries than fit into memory, in a temporary file that SQLite removes by itself.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import type { StoredEntry } from "../ledger/store-port.ts";

export interface SpilledEntry extends StoredEntry {
  readonly contextId: string;
}

export class SortedSpill implements Disposable {
  readonly #db = new Database("");

  constructor() {
    this.#db.run(`PRAGMA journal_mode = OFF;
      CREATE TABLE entry (rank INTEGER, contextId TEXT, sequence INTEGER, contentHash BLOB, wire BLOB);
      CREATE INDEX by_rank ON entry (rank);
      BEGIN`);
  }

  add(rank: number, { contextId, sequence, contentHash, wire }: SpilledEntry): void {
    this.#db
      .query("INSERT INTO entry VALUES (?, ?, ?, ?, ?)")
      .run(rank, contextId, sequence, contentHash, wire);
  }

  /** By rank, and then in the order in which they were added. */
  entries(): Iterable<SpilledEntry> {
    const sql = "SELECT contextId, sequence, contentHash, wire FROM entry ORDER BY rank, rowid";
    return this.#db.query<SpilledEntry, []>(sql).iterate();
  }

  [Symbol.dispose](): void {
    this.#db.close();
  }
}
