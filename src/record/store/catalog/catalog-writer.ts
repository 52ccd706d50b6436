/**
 * Writes the tables of `migrations/0011-catalog.sql`, on the writer's thread and between its commits.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { dirname } from "node:path";
import type { CatalogWrite, WrittenRow } from "../catalog-store.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { sqliteCode, toStoreError } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { type Transact, unsyncedTransactions } from "../unsynced-transactions.ts";
import type { WriteAheadLog } from "../write-ahead-log.ts";
import { preciseCode } from "../write-hindrance.ts";

export type TextTable = "catalog_row" | "catalog_body";
/** A number in `catalog_row`, or the bytes of an id in `catalog_body`. */
export type RowKey = number | bigint | Uint8Array;

/**
 * One transaction. `clear` empties the manifest, and each `sweep` deletes some of the rows, keys and marks that it has left. `zero`
 * overwrites the texts of rows that no sweep can delete.
 */
export type CatalogChange =
  | { readonly kind: "write"; readonly write: CatalogWrite }
  | { readonly kind: "clear"; readonly version: number }
  | { readonly kind: "sweep" }
  | { readonly kind: "zero"; readonly table: TextTable; readonly keys: readonly RowKey[] };

/** `leftovers`: sweeps must follow. A write with this outcome has written nothing, nor has a change that met a `damaged` page. */
export type CatalogOutcome = "done" | "other-version" | "leftovers" | "damaged";

/** A longer record of a table without rowids takes a further page. https://www.sqlite.org/fileformat2.html#cell_payload */
const idAndBodyBytesMax = 940;
const keyBytes = 6;
/** Freed pages are zeroed through the write-ahead log, so a sweep writes as much as it deletes. */
const sweptBytesMax = 64 * 1024;

export class CatalogWriter {
  readonly #db: Database;
  readonly #wal: WriteAheadLog;
  readonly #sql: Statements<typeof texts>;
  readonly #unsynced: Transact;
  /** Readers hold numbers between their statements, so that of a deleted row is not used again. */
  #lastNumber = 0;

  constructor(db: Database, wal: WriteAheadLog) {
    this.#db = db;
    this.#wal = wal;
    this.#sql = prepareAll(db, texts, "numbers");
    this.#unsynced = unsyncedTransactions(db, "a transaction of the catalog");
  }

  /** Throws StoreError. */
  change(change: CatalogChange): CatalogOutcome {
    try {
      if (change.kind !== "write") this.#wal.beforeDeletion();
      return this.#unsynced(() => this.#apply(change));
    } catch (error) {
      if (sqliteCode(error).startsWith("SQLITE_CORRUPT")) return "damaged";
      throw toStoreError("write the catalog", error, preciseCode(error, dirname(this.#db.filename)));
    }
  }

  #apply(change: CatalogChange): CatalogOutcome {
    const [version, hasLeftovers] = this.#sql.state.values()[0] ?? [];
    switch (change.kind) {
      case "sweep":
        return hasLeftovers ? this.#sweep() : "done";
      case "zero": {
        const zero = change.table === "catalog_row" ? this.#sql.zeroRow : this.#sql.zeroBody;
        for (const key of change.keys) zero.run(key);
        return "done";
      }
      case "clear":
        if (change.version !== version) return "other-version";
        this.#sql.clear.run();
        return "leftovers";
      case "write":
        if (change.write.version !== version) return "other-version";
        if (hasLeftovers) return "leftovers";
        this.#write(change.write);
        return "done";
    }
  }

  #write(write: CatalogWrite): void {
    const sql = this.#sql;
    if (this.#lastNumber === 0) this.#lastNumber = Number(sql.lastNumber.values()[0]?.[0]);
    sql.publish.run(write.manifest);
    for (const id of write.deleted ?? []) this.#delete(encodeUtf8(id));
    for (const row of write.rows ?? []) this.#put(row);
    for (const id of write.unmarked ?? []) sql.unmark.run(encodeUtf8(id));
    for (const { id, first, last, key } of write.marks ?? []) sql.mark.run(encodeUtf8(id), first, last, key);
    for (const key of write.staleKeys ?? []) sql.markByKey.run(write.version + 1, key);
  }

  #delete(id: Uint8Array): void {
    const old = this.#find(id);
    if (old === undefined) return;
    for (const key of old.keys) this.#sql.deleteKey.run(key, old.number);
    this.#sql.deleteRow.run(old.number);
    this.#sql.deleteBody.run(id);
  }

  /** A row keeps its number, so the pages of its unchanged keys are not written. */
  #put(row: WrittenRow): void {
    const sql = this.#sql;
    const id = encodeUtf8(row.id);
    const old = this.#find(id);
    const columns = [id, row.flags, row.updatedAtNs, row.firstMs, row.lastMs, row.durationMs, row.tokens];
    const isLarge = id.length + row.body.length > idAndBodyBytesMax;
    const blobs = [packKeys(row.keys), row.line, isLarge ? row.body : null];
    const number = old?.number ?? ++this.#lastNumber;
    sql.putRow.run(number, ...columns, ...blobs);
    sql.putBody.run(number, ...columns, isLarge ? null : row.body);
    const lostKeys = new Set(old?.keys);
    for (const key of row.keys) if (!lostKeys.delete(key)) sql.putKey.run(key, number);
    for (const key of lostKeys) sql.deleteKey.run(key, number);
  }

  #find(id: Uint8Array): { number: number; keys: number[] } | undefined {
    const [found] = this.#sql.find.values(id);
    return found && { number: Number(found[0]), keys: unpackKeys(found[1] as Uint8Array) };
  }

  /** Empties one table after the other, each in its own order, which touches the fewest pages. */
  #sweep(): CatalogOutcome {
    const sql = this.#sql;
    for (const sweep of [sql.sweepBodies, sql.sweepKeys, sql.sweepMarks])
      if (sweep.run().changes > 0) return "leftovers";
    let bytes = 0;
    const rows = sql.firstRows.values();
    for (const [number, length] of rows) {
      sql.deleteRow.run(number);
      bytes += Number(length);
      if (bytes >= sweptBytesMax) break;
    }
    if (rows.length > 0) return "leftovers";
    sql.swept.run();
    return "done";
  }
}

function packKeys(keys: readonly number[]): Uint8Array {
  const packed = Buffer.alloc(keys.length * keyBytes);
  for (const [at, key] of keys.entries()) packed.writeUIntBE(key, at * keyBytes, keyBytes);
  return packed;
}

function unpackKeys(bytes: Uint8Array): number[] {
  const packed = Buffer.from(bytes);
  return Array.from({ length: packed.length / keyBytes }, (_, at) =>
    packed.readUIntBE(at * keyBytes, keyBytes),
  );
}

const rowColumns = "number, id, flags, updated_at_ns, first_ms, last_ms, duration_ms, tokens";
const rowValues = "?, CAST(? AS TEXT), ?, ?, ?, ?, ?, ?";
const widenMark =
  "ON CONFLICT (id) DO UPDATE SET first = min(first, excluded.first), last = max(last, excluded.last)";

/** Ids are bound as bytes, because SQLite takes a byte order mark off a string. */
const texts = {
  state: "SELECT version, has_leftovers FROM catalog_state WHERE one = 1",
  publish: "UPDATE catalog_state SET version = version + 1, manifest = ? WHERE one = 1",
  clear: "UPDATE catalog_state SET version = version + 1, manifest = x'', has_leftovers = 1 WHERE one = 1",
  swept: "UPDATE catalog_state SET has_leftovers = 0 WHERE one = 1",
  lastNumber: "SELECT coalesce(max(number), 0) FROM catalog_row",
  find: "SELECT number, keys FROM catalog_body CROSS JOIN catalog_row USING (number) WHERE catalog_body.id = CAST(? AS TEXT)",
  putRow: `INSERT OR REPLACE INTO catalog_row (${rowColumns}, keys, line, large_body) VALUES (${rowValues}, ?, ?, ?)`,
  putBody: `INSERT OR REPLACE INTO catalog_body (${rowColumns}, body) VALUES (${rowValues}, ?)`,
  putKey: "INSERT OR IGNORE INTO catalog_key (key, number) VALUES (?, ?)",
  deleteRow: "DELETE FROM catalog_row WHERE number = ?",
  deleteBody: "DELETE FROM catalog_body WHERE id = CAST(? AS TEXT)",
  deleteKey: "DELETE FROM catalog_key WHERE key = ? AND number = ?",
  mark: `INSERT INTO catalog_mark (id, first, last, key) VALUES (CAST(? AS TEXT), ?, ?, ?) ${widenMark}`,
  markByKey: `INSERT INTO catalog_mark (id, first, last)
      SELECT id, ?1, ?1 FROM catalog_key CROSS JOIN catalog_row USING (number) WHERE key = +?2 ${widenMark}`,
  unmark: "DELETE FROM catalog_mark WHERE id = CAST(? AS TEXT)",
  zeroRow: `UPDATE catalog_row SET keys = zeroblob(length(keys)), line = zeroblob(length(line)),
      large_body = zeroblob(length(large_body)) WHERE number = ?`,
  zeroBody: "UPDATE catalog_body SET body = zeroblob(length(body)) WHERE id = CAST(? AS TEXT)",
  firstRows:
    "SELECT number, length(keys) + length(line) + coalesce(length(large_body), 0) FROM catalog_row LIMIT 32",
  sweepBodies: "DELETE FROM catalog_body WHERE id IN (SELECT id FROM catalog_body LIMIT 128)",
  sweepKeys:
    "DELETE FROM catalog_key WHERE (key, number) IN (SELECT key, number FROM catalog_key LIMIT 1024)",
  sweepMarks: "DELETE FROM catalog_mark WHERE id IN (SELECT id FROM catalog_mark ORDER BY id LIMIT 64)",
};
