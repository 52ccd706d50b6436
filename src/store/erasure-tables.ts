/**
 * Tombstones, and the tables of `migrations/0006-erasure.sql`.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { erasedId, erasureKey } from "../core/erasure.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { encodeUtf8 } from "../core/utf8.ts";
import type { ErasureStep, Head } from "../ledger/store-port.ts";
import type { PackedRow } from "./packed-commit.ts";

const recordKey = encodeUtf8(erasureKey);
const hasher = { sha256: (bytes: Uint8Array) => Bun.CryptoHasher.hash("sha256", bytes) };

/** Returns what the column `id` holds once the entry with this id is a tombstone. */
export function tombstoneId(id: string): Uint8Array {
  return encodeUtf8(erasedId(id, hasher));
}

/** Makes the records of a log pending, from a sequence on. */
export const pendAgainSql = `
  INSERT OR IGNORE INTO pending_erasure (log, sequence) SELECT log, sequence FROM entry INDEXED BY entry_by_key
  WHERE log = ? AND key = x'${recordKey.toHex()}' AND sequence >= ?`;

/** Works within the caller's transaction. Throws what SQLite throws. */
export class ErasureWriter {
  readonly #sql: ReturnType<typeof prepareAll>;

  constructor(db: Database) {
    this.#sql = prepareAll(db);
  }

  /** Takes each new row. */
  written({ log, sequence, key }: PackedRow): void {
    if (key.length === recordKey.length && sameBytes(key, recordKey)) this.#sql.pend.run(log, sequence);
  }

  /** `isOfContext` if a head names the log. */
  erase({ log, tombstones, done, hiddenAt = 0 }: ErasureStep, isOfContext: boolean): void {
    let bytes = 0;
    for (const { sequence, contentHash, wire, findableId, freedBytes } of tombstones) {
      // Not an UPDATE: SQLite merges pages that deletions have emptied, but not pages whose rows have shrunk.
      if (this.#sql.deleteRow.run(log, sequence, contentHash).changes === 0) continue;
      const id = findableId === undefined ? null : encodeUtf8(findableId);
      this.#sql.insertTombstone.run(log, sequence, id, contentHash, wire);
      bytes += freedBytes;
    }
    if (done !== undefined) this.#sql.done.run(log, done);
    if (bytes > 0 || (hiddenAt > 0 && isOfContext)) this.#sql.add.run(log, bytes, hiddenAt);
    if (bytes > 0 && isOfContext) this.#sql.count.run(bytes);
  }

  /** A context keeps only `left` of this log, or nothing. */
  cut(log: number, left: Pick<Head, "latest" | "bytes"> | undefined): void {
    const [row] = this.#sql.erased.values(log);
    if (row !== undefined) {
      const bytes = Math.min(Number(row[0]), left?.bytes ?? 0);
      const hiddenAt = Number(row[1]) > (left?.latest ?? 0) ? 0 : Number(row[1]);
      this.#sql.count.run(bytes - Number(row[0]));
      this.#sql.deleteErased.run(log);
      if (bytes > 0 || hiddenAt > 0) this.#sql.add.run(log, bytes, hiddenAt);
    }
    this.forget(log, left?.latest ?? 0);
  }

  /** The rows of `log` after `keep`, which no head covers, are being deleted. */
  forget(log: number, keep: number): void {
    this.#sql.deletePending.run(log, keep);
    if (keep === 0) this.#sql.deleteErased.run(log);
  }

  finalize(): void {
    for (const statement of Object.values(this.#sql)) statement.finalize();
  }
}

function prepareAll(db: Database) {
  const prepare = (sql: string): Statement => db.prepare(sql);
  return {
    pend: prepare("INSERT OR IGNORE INTO pending_erasure (log, sequence) VALUES (?, ?)"),
    done: prepare("DELETE FROM pending_erasure WHERE log = ? AND sequence = ?"),
    deletePending: prepare("DELETE FROM pending_erasure WHERE log = ? AND sequence > ?"),
    // A loaded entry may have no key either, but it begins with its id.
    deleteRow: prepare(
      "DELETE FROM entry WHERE log = ? AND sequence = ? AND content_hash = ? AND (key <> x'' OR substr(wire, 1, 1) = x'0a')",
    ),
    insertTombstone: prepare(
      "INSERT INTO entry (log, sequence, id, key, content_hash, wire) VALUES (?, ?, ?, x'', ?, ?)",
    ),
    erased: prepare("SELECT bytes, hidden_at FROM erased WHERE log = ?"),
    add: prepare(
      `INSERT INTO erased (log, bytes, hidden_at) VALUES (?, ?, ?) ON CONFLICT (log)
       DO UPDATE SET bytes = bytes + excluded.bytes, hidden_at = max(hidden_at, excluded.hidden_at)`,
    ),
    deleteErased: prepare("DELETE FROM erased WHERE log = ?"),
    count: prepare("UPDATE erasure_state SET erased_bytes = erased_bytes + ? WHERE one = 1"),
  };
}
