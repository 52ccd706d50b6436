/**
 * All changes to entries but plain appends. Tombstones go into `block`, and so do the entries of `heap` when their block changes. Rows of
 * `entry`, from before step 7, are changed where they are.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { entryTag } from "../../../core/entry-wire.ts";
import { entryOf, tombstoneKey } from "../../../core/erasure.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { NewRow, Tombstone } from "../../ledger/store-port.ts";
import { seal } from "../checksum.ts";
import type { HeapPlacer } from "../heap/heap-placer.ts";
import type { HeapRemover } from "../heap/heap-remover.ts";
import { fitsHeap, rowFitsHeap } from "../heap/plain-append.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { BlockWriter, type Change, type Range } from "./block-writer.ts";
import { type Block, lastOf } from "./frame.ts";
import { isLongBlock, type Table, toBlocks } from "./packed-blocks.ts";
import { hasRows } from "./row-reader.ts";
import { rowsOf } from "./stored-block.ts";

/** One discard deletes at most this many entries, and stops after the row that reaches this many bytes. */
const discardEntriesMax = 256;
const discardBytesMax = 2 * 1024 * 1024;

const end = Number.MAX_SAFE_INTEGER;

/** Works within the caller's transaction. Throws what SQLite throws, and DamageError. */
export class EntryWriter {
  readonly #blocks: BlockWriter;
  readonly #sql: Statements<typeof texts>;
  readonly #hasRows: boolean;
  readonly #heap: HeapRemover;
  readonly #placer: HeapPlacer;

  constructor(db: Database, heap: HeapRemover, placer: HeapPlacer) {
    this.#placer = placer;
    this.#heap = heap;
    this.#hasRows = hasRows(db);
    this.#blocks = new BlockWriter(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /**
   * Writes blocks of one log that follow each other; to `heap` only the entries that it takes. Entries that this replaces are never
   * covered by a head: StagedRows has checked what may be written.
   */
  write(run: readonly Block[], table: Table): void {
    const { log, sequence } = run[0] as Block;
    const range = { log, after: sequence - 1, through: lastOf(run[run.length - 1] as Block) };
    if (this.#hasRows) this.#sql.deleteRows.run(log, range.after, range.through);
    if (table === "block") return this.#blocks.append(run.flatMap(shortBlocksOf));
    this.#blocks.rewrite(range, () => undefined, "drop");
    if (run.every(fitsHeap)) return this.#placer.place(log, run);
    const rows = run.flatMap(newRowsOf);
    this.#blocks.append(toBlocks(rows.filter((row) => !rowFitsHeap(row))));
    this.#placer.place(log, toBlocks(rows.filter(rowFitsHeap), "heap"));
  }

  /** Moves the entries after `after` from `heap` to `block`, where they can be overwritten, and discarded from behind a head. */
  unpackAfter(log: number, after: number): void {
    const range = { log, after, through: end };
    this.#heap.remove(range, (block) => this.#blocks.adopt(block, range, (row) => ({ ...row }), "drop"));
  }

  deleteAfter(log: number, after: number): void {
    this.#sql.deleteRows.run(log, after, end);
    const range = { log, after, through: end };
    this.#blocks.rewrite(range, () => undefined, "drop");
    this.#heap.remove(
      range,
      (block) => block.first > after || this.#blocks.adopt(block, range, () => undefined, "drop"),
    );
  }

  /** Deletes a bounded number of the newest entries after `keep`; true while more are left. */
  discard(log: number, keep: number): boolean {
    const range = [log, keep, discardEntriesMax + 1] as const;
    const sizes = [
      ...(this.#sql.sizes.values(...range) as number[][]),
      ...this.#blocks.newestSizes(...range),
      ...this.#heap.newestSizes(...range),
    ];
    sizes.sort(([a = 0], [b = 0]) => b - a);
    let after = keep;
    let entries = 0;
    let bytes = 0;
    for (const [first = 0, last = 0, size = 0] of sizes) {
      const room = bytes < discardBytesMax ? discardEntriesMax - entries : 0;
      if (last - first >= room) {
        after = Math.max(keep, last - room);
        break;
      }
      entries += last - first + 1;
      bytes += size;
    }
    this.deleteAfter(log, after);
    return after > keep;
  }

  /** Moves the entries after `after` to the empty log `archive`. */
  move(log: number, after: number, archive: number): void {
    this.#sql.moveRows.run(archive, log, after);
    this.#rewrite({ log, after, through: end }, (row) => ({ ...row, log: archive }), "drop");
  }

  /** Returns the `freedBytes` of the tombstones that have replaced an entry. */
  erase(log: number, tombstones: readonly Tombstone[]): number {
    const left = new Map<number, Tombstone>();
    const range = { log, after: end, through: 0 };
    let bytes = 0;
    for (const tombstone of tombstones) {
      if (this.#hasRows && this.#eraseRow(log, tombstone)) bytes += tombstone.freedBytes;
      else {
        left.set(tombstone.sequence, tombstone);
        range.after = Math.min(range.after, tombstone.sequence - 1);
        range.through = Math.max(range.through, tombstone.sequence);
      }
    }
    const change: Change = (row) => {
      const tombstone = left.get(row.sequence);
      // A loaded entry may have no key either, but it begins with its id.
      const isErased = row.key === tombstoneKey && row.wire[0] !== entryTag.id;
      if (tombstone === undefined || isErased || !sameBytes(row.contentHash, tombstone.contentHash))
        return row;
      const { sequence, findableId, contentHash, wire, freedBytes } = tombstone;
      bytes += freedBytes;
      return { log, sequence, key: tombstoneKey, findableId, contentHash, wire };
    };
    if (left.size > 0) this.#rewrite(range, change, "throw");
    return bytes;
  }

  /** Replaces what is left of an entry. If that can be found by an id it stays so, unless it becomes a tombstone or was one. */
  repair(row: NewRow): void {
    if (this.#repairRow(row)) return;
    this.#heap.healWith(row);
    let isFound = false;
    const change: Change = (old) => {
      isFound = true;
      const keepsId = (old.key === tombstoneKey) === (row.key === tombstoneKey);
      return { ...row, findableId: row.findableId ?? (keepsId ? repairedId(old, row) : undefined) };
    };
    this.#rewrite({ log: row.log, after: row.sequence - 1, through: row.sequence }, change, "drop");
    if (!isFound) this.#blocks.append(toBlocks([row]));
  }

  #rewrite(range: Range, change: Change, ifDamaged: "drop" | "throw"): void {
    this.#blocks.rewrite(range, change, ifDamaged);
    this.#heap.remove(range, (block) => this.#blocks.adopt(block, range, change, ifDamaged));
  }

  #eraseRow(log: number, { sequence, contentHash, wire, findableId }: Tombstone): boolean {
    // Not an UPDATE: SQLite merges pages that deletions have emptied, but not pages whose rows have shrunk.
    if (this.#sql.deleteLive.run(log, sequence, contentHash).changes === 0) return false;
    this.#sql.insertTombstone.run(log, sequence, idColumn(findableId), contentHash, wire);
    return true;
  }

  #repairRow({ log, sequence, findableId, key: keyText, contentHash, wire }: NewRow): boolean {
    const [found] = this.#sql.findRow.values(log, sequence);
    if (found === undefined) return false;
    const [rowId, storedId, storedKey] = found;
    const key = encodeUtf8(keyText);
    const id = idColumn(findableId);
    const isFound = id === null || isSame(storedId, id);
    // What the other indexes are made of is left alone if it is right: a change looks for the old place in each of them.
    if (isSame(storedKey, key) && isFound) this.#sql.updateRow.run(contentHash, wire, rowId);
    else this.#sql.updateWholeRow.run(id, key, key, contentHash, wire, rowId);
    return true;
  }
}

/** Without compression, a long block would only slow down reads and erasures. */
function shortBlocksOf(block: Block): Block[] {
  return isLongBlock(block) ? toBlocks(newRowsOf(block)) : [block];
}

/** Returns the rows of a block whose frame has no checksum yet. */
function newRowsOf(block: Block): NewRow[] {
  seal(block.frame, lastOf(block));
  return rowsOf(block);
}

/** The old id may have been read from the damaged wire. */
function repairedId(old: NewRow, row: NewRow): string | undefined {
  return old.findableId && (entryOf(row)?.id || old.findableId);
}

function idColumn(findableId: string | undefined): Uint8Array | null {
  return findableId === undefined ? null : encodeUtf8(findableId);
}

function isSame(stored: unknown, wanted: Uint8Array): boolean {
  return stored instanceof Uint8Array && sameBytes(stored, wanted);
}

const texts = {
  sizes:
    "SELECT sequence, sequence, length(wire) FROM entry WHERE log = +? AND sequence > ? ORDER BY sequence DESC LIMIT +?",
  deleteRows: "DELETE FROM entry WHERE log = ? AND sequence > ? AND sequence <= ?",
  moveRows: "UPDATE entry SET log = ? WHERE log = ? AND sequence > ?",
  deleteLive:
    "DELETE FROM entry WHERE log = ? AND sequence = ? AND content_hash = ? AND (key <> x'' OR substr(wire, 1, 1) = x'0a')",
  insertTombstone:
    "INSERT INTO entry (log, sequence, id, key, content_hash, wire) VALUES (?, ?, ?, x'', ?, ?)",
  findRow: "SELECT rowid, id, key FROM entry WHERE log = ? AND sequence = ?",
  updateRow: "UPDATE entry SET content_hash = ?, wire = ? WHERE rowid = ?",
  updateWholeRow: `UPDATE entry SET id = coalesce(?, iif((key = x'') = (? = x''), id, NULL)), key = ?, content_hash = ?, wire = ?
       WHERE rowid = ?`,
};
