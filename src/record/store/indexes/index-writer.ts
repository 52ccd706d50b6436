/**
 * Writes the tables of `migrations/0010-indexes.sql`, on the writer's thread and between its commits.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { dirname } from "node:path";
import type { StagePurpose } from "../index-store.ts";
import { sqliteCode, toStoreError } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { type Transact, unsyncedTransactions } from "../unsynced-transactions.ts";
import type { WriteAheadLog } from "../write-ahead-log.ts";
import { preciseCode } from "../write-hindrance.ts";
import { damagedIndexError } from "./index-damage.ts";
import { type RowBatch, rowOverheadBytes } from "./row-batches.ts";

/** One transaction. `stage` and `publish` answer false if the index has another version; `drop` answers true while rows are left. */
export type IndexWrite = { readonly index: string } & (
  | {
      readonly kind: "stage";
      readonly version: number;
      readonly segment: number;
      readonly rows: RowBatch;
      readonly purpose?: StagePurpose;
    }
  | { readonly kind: "publish"; readonly version: number; readonly manifest: Uint8Array }
  | { readonly kind: "drop"; readonly segment: number }
);

/** A commit waits for one transaction of about this size at most, and its sync has that much more to write. */
export const transactionBytes: number = 64 * 1024;

export class IndexWriter {
  readonly #db: Database;
  readonly #wal: WriteAheadLog;
  readonly #sql: Statements<typeof texts>;
  readonly #unsynced: Transact;

  constructor(db: Database, wal: WriteAheadLog) {
    this.#db = db;
    this.#wal = wal;
    this.#sql = prepareAll(db, texts);
    this.#unsynced = unsyncedTransactions(db, "a transaction of an index");
  }

  /** Throws StoreError. */
  write(write: IndexWrite): boolean {
    try {
      if (write.kind === "drop") this.#wal.beforeDeletion();
      return this.#unsynced(() => this.#apply(write));
    } catch (error) {
      const action = `write the index "${write.index}"`;
      if (sqliteCode(error).startsWith("SQLITE_CORRUPT")) throw damagedIndexError(action, error);
      throw toStoreError(action, error, preciseCode(error, dirname(this.#db.filename)));
    }
  }

  #apply(write: IndexWrite): boolean {
    const { index } = write;
    if (write.kind === "drop") return this.#drop(index, write.segment);
    if (Number(this.#sql.version.values(index)[0]?.[0] ?? 0) !== write.version) return false;
    if (write.kind === "publish") this.#sql.publish.run(index, write.version + 1, write.manifest);
    else {
      const { numbers, ends, bytes } = write.rows;
      for (const [at, number] of numbers.entries())
        this.#sql.insert.run(index, write.segment, number, bytes.subarray(ends[at - 1] ?? 0, ends[at]));
    }
    return true;
  }

  /** Freed pages are zeroed through the write-ahead log, so a deletion writes as much as an insertion. */
  #drop(index: string, segment: number): boolean {
    for (let bytes = 0; bytes < transactionBytes;) {
      const [rowid, length] = this.#sql.firstRow.values(index, segment)[0] ?? [];
      if (rowid === undefined) return false;
      this.#sql.delete.run(rowid);
      bytes += Number(length) + rowOverheadBytes;
    }
    return true;
  }
}

const texts = {
  version: "SELECT version FROM index_state WHERE name = ?",
  publish: `INSERT INTO index_state (name, version, manifest) VALUES (?, ?, ?)
      ON CONFLICT (name) DO UPDATE SET version = excluded.version, manifest = excluded.manifest`,
  insert: `INSERT INTO index_row (name, segment, number, bytes) VALUES (?, ?, ?, ?)
      ON CONFLICT DO UPDATE SET bytes = excluded.bytes`,
  firstRow: "SELECT rowid, length(bytes) FROM index_row WHERE name = ? AND segment = ? LIMIT 1",
  delete: "DELETE FROM index_row WHERE rowid = ?",
};
