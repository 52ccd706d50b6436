/**
 * Tombstones, and the tables of `migrations/0006-erasure.sql`.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { erasedId, erasureKey } from "../../core/erasure.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { ErasureStep, Head } from "../ledger/store-port.ts";
import { BlockReader } from "./entries/block-reader.ts";
import type { EntryWriter } from "./entries/entry-writer.ts";
import { type Block, FrameCursor, stretchEntries, stretchOf } from "./entries/frame.ts";
import type { HeapView } from "./heap/heap-view.ts";
import { unlessDamaged } from "./sqlite-failure.ts";
import { prepareAll, type Statements } from "./statements.ts";

const recordKey = encodeUtf8(erasureKey);
const hasher = { sha256: (bytes: Uint8Array) => Bun.CryptoHasher.hash("sha256", bytes) };

/** Returns what the entry with this id is found by once it is a tombstone. */
export function tombstoneId(id: string): Uint8Array {
  return encodeUtf8(erasedId(id, hasher));
}

/** Works within the caller's transaction. Throws what SQLite throws. */
export class ErasureWriter {
  readonly #sql: Statements<typeof texts>;
  readonly #entries: EntryWriter;
  readonly #blocks: BlockReader;
  readonly #heap: HeapView;

  constructor(db: Database, entries: EntryWriter, heap: HeapView) {
    this.#heap = heap;
    this.#entries = entries;
    this.#blocks = new BlockReader(db);
    this.#sql = prepareAll(db, texts);
  }

  /** Takes each new block. */
  written(block: Block): void {
    if (block.key !== null && !sameBytes(block.key, recordKey)) return;
    for (const cursor = new FrameCursor(block); cursor.next();)
      if (cursor.hasKey(recordKey)) this.#sql.pend.run(block.log, cursor.sequence);
  }

  /** Makes the records of a log pending, from sequence `first` on. Those of a damaged block follow when that is repaired. */
  pendAgain(log: number, first: number): void {
    this.#sql.pendRows.run(log, recordKey, first);
    const rest = { log, after: first - 1, through: Number.MAX_SAFE_INTEGER };
    for (const sequence of this.#heap.reader.sequencesOfKey(
      this.#heap.pointers.stateOf(log),
      rest,
      recordKey,
    ))
      this.#sql.pend.run(log, sequence);
    const records = { log, key: erasureKey, entriesMax: Infinity, bytesMax: Infinity, lengthsOnly: true };
    for (const [before, last] of this.#sql.recordBlocks.values(log, recordKey, stretchOf(first))) {
      const range = { ...records, after: Math.max(first - 1, Number(before)), through: Number(last) };
      for (const { sequence } of unlessDamaged(() => this.#blocks.read(range)) ?? [])
        this.#sql.pend.run(log, sequence);
    }
  }

  /** `isOfContext` if a head names the log. */
  erase({ log, tombstones, done, hiddenAt = 0, wronglyHiddenAt }: ErasureStep, isOfContext: boolean): void {
    const bytes = this.#entries.erase(log, tombstones);
    if (done !== undefined) this.#keepingCatalog("done", log, done);
    if (wronglyHiddenAt !== undefined) this.#sql.unhide.run(log, wronglyHiddenAt);
    if (bytes > 0 || (hiddenAt > 0 && isOfContext)) this.#keepingCatalog("add", log, bytes, hiddenAt);
    if (bytes > 0 && isOfContext) this.#sql.count.run(bytes);
  }

  /** A context keeps only `left` of this log, or nothing. See `Removal.isRecounted`. */
  cut(log: number, left: Pick<Head, "latest" | "bytes"> | undefined, isRecounted = false): void {
    const [row] = this.#sql.erased.values(log);
    if (row !== undefined) {
      const bytes = isRecounted ? 0 : Math.min(Number(row[0]), left?.bytes ?? 0);
      const hiddenAt = Number(row[1]) > (left?.latest ?? 0) ? 0 : Number(row[1]);
      this.#sql.count.run(bytes - Number(row[0]));
      this.#sql.deleteErased.run(log);
      if (bytes > 0 || hiddenAt > 0) this.#keepingCatalog("add", log, bytes, hiddenAt);
    }
    this.forget(log, left?.latest ?? 0);
  }

  /** The rows of `log` after `keep`, which no head covers, are being deleted. */
  forget(log: number, keep: number): void {
    if (this.#sql.anyPending.values(log, keep).length > 0) this.#keepingCatalog("deletePending", log, keep);
    if (keep === 0) this.#sql.deleteErased.run(log);
  }

  /** Runs a statement that empties the catalog if an older program runs it: see the triggers of `migrations/0011-catalog.sql`. */
  #keepingCatalog(statement: "add" | "done" | "deletePending", ...values: number[]): void {
    this.#sql.keepCatalog.run(1);
    this.#sql[statement].run(...values);
    this.#sql.keepCatalog.run(0);
  }
}

const texts = {
  keepCatalog: "UPDATE erasure_state SET keeps_catalog = ? WHERE one = 1",
  anyPending: "SELECT 1 FROM pending_erasure WHERE log = ? AND sequence > ? LIMIT 1",
  pend: "INSERT OR IGNORE INTO pending_erasure (log, sequence) VALUES (?, ?)",
  done: "DELETE FROM pending_erasure WHERE log = ? AND sequence = ?",
  deletePending: "DELETE FROM pending_erasure WHERE log = ? AND sequence > ?",
  pendRows: `INSERT OR IGNORE INTO pending_erasure (log, sequence)
       SELECT log, sequence FROM entry INDEXED BY entry_by_key WHERE log = ? AND key = ? AND sequence >= ?`,
  recordBlocks: `SELECT last - count, last FROM block_key CROSS JOIN block
       WHERE block_key.log = +?1 AND block_key.key = +?2 AND stretch >= ?3 AND block.log = +?1
         AND last >= stretch * ${stretchEntries} AND last < (stretch + 1) * ${stretchEntries}
         AND (block.key IS NULL OR block.key = +?2)`,
  erased: "SELECT bytes, hidden_at FROM erased WHERE log = ?",
  add: `INSERT INTO erased (log, bytes, hidden_at) VALUES (?, ?, ?) ON CONFLICT (log)
       DO UPDATE SET bytes = bytes + excluded.bytes, hidden_at = max(hidden_at, excluded.hidden_at)`,
  unhide: "UPDATE erased SET hidden_at = 0 WHERE log = ? AND hidden_at = ?",
  deleteErased: "DELETE FROM erased WHERE log = ?",
  count: "UPDATE erasure_state SET erased_bytes = erased_bytes + ? WHERE one = 1",
};
