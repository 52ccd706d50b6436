/**
 * Writes the table `block`, and keeps `block_key` and `block_id` in step with it.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import type { NewRow } from "../../ledger/store-port.ts";
import { seal } from "../checksum.ts";
import type { HeapBlock } from "../heap/heap-remover.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import {
  type Block,
  checkFrame,
  damagedBlock,
  FrameCursor,
  idHash,
  lastOf,
  stretchEntries,
  stretchOf,
} from "./frame.ts";
import { toBlocks } from "./packed-blocks.ts";
import { blockColumns, type BlockRow, blocksOfRange, idSeedOf, rowsOf, toBlock } from "./stored-block.ts";

/** Entries of a log; `after` is exclusive. */
export interface Range {
  readonly log: number;
  readonly after: number;
  readonly through: number;
}

/** Returns what takes the place of a row: the row itself to keep it, undefined to delete it. */
export type Change = (row: NewRow) => NewRow | undefined;

/** What a rewrite has taken out of one log so far. */
interface Removed {
  /** The keys of each stretch, by their hex digits. */
  readonly keys: Map<number, Map<string, Uint8Array>>;
  /** True if damage hides what the keys were. */
  hasUnknownKeys: boolean;
}

const idsPerInsert = 64;
/** Ids that are sorted together. The number of one and its hash fit a double. */
const idsSortedMax = 2 ** 16;
/** The row of a larger block adds little to its entries. */
const joinedBytesMax = 1024;
const nothing = new Uint8Array(0);

/** Works within the caller's transaction. Throws what SQLite throws. */
export class BlockWriter {
  readonly #sql: Statements<typeof texts>;
  readonly #seed: number;

  constructor(db: Database) {
    this.#seed = idSeedOf(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Writes ascending blocks of one log, in place of any entries from their first sequence to their last. */
  append(run: readonly Block[]): void {
    const { log, sequence, key } = run[0] as Block;
    const newest = this.#sql.newest.get(key, log) as { last: number; same: number | null } | null;
    const overlaps = newest !== null && newest.last >= sequence;
    if (overlaps)
      this.rewrite(
        { log, after: sequence - 1, through: lastOf(run[run.length - 1] as Block) },
        () => undefined,
        "drop",
      );
    this.#insert(run, !overlaps && newest?.same === 1 ? stretchOf(newest.last) : -1);
  }

  /**
   * Changes entries, one block at a time. Those of a block that cannot be read are dropped, or make this throw DamageError.
   * Blocks are deleted and inserted: SQLite merges pages that deletions have emptied, but not pages whose rows have shrunk.
   */
  rewrite(range: Range, change: Change, ifDamaged: "drop" | "throw"): void {
    const { log, after, through } = range;
    const removed: Removed = { keys: new Map(), hasUnknownKeys: false };
    for (const [rowId, block] of this.#blocksOf(range)) {
      const rows = ifDamaged === "throw" ? rowsOf(block) : unlessDamaged(() => rowsOf(block));
      if (rows === undefined) {
        this.#dropDamaged(rowId, block, range, removed);
        continue;
      }
      const changed = rows.map((row) =>
        row.sequence > after && row.sequence <= through ? change(row) : row,
      );
      // The others stay listed as they are: their ids may be damaged in the block.
      const isChanged = (sequence: number): boolean =>
        rows[sequence - block.sequence] !== changed[sequence - block.sequence];
      if (!rows.some(({ sequence }) => isChanged(sequence))) continue;
      this.#sql.deleteBlock.run(rowId);
      this.#unlist(block, isChanged, removed);
      const left = changed.filter((row) => row !== undefined);
      for (const run of runsOf(toBlocks(left))) this.#insert(run, -1, isChanged);
    }
    this.#relistKeys(log, removed);
  }

  /** Takes a block that leaves `heap`, changed as by `rewrite`. Returns false, having written nothing, if nothing in it changes. */
  adopt(source: HeapBlock, range: Range, change: Change, ifDamaged: "drop" | "throw"): boolean {
    const block = source.read(ifDamaged === "throw");
    const rows = ifDamaged === "throw" ? rowsOf(block) : unlessDamaged(() => rowsOf(block));
    const isInRange = (sequence: number): boolean => sequence > range.after && sequence <= range.through;
    let isChanged = isInRange;
    if (rows === undefined) {
      const removed: Removed = { keys: new Map(), hasUnknownKeys: false };
      this.#keepDamaged(block, range, removed);
      this.#relistKeys(range.log, removed);
    } else {
      const changed = rows.map((row) => (isInRange(row.sequence) ? change(row) : row));
      isChanged = (sequence) => rows[sequence - block.sequence] !== changed[sequence - block.sequence];
      if (!rows.some(({ sequence }) => isChanged(sequence))) return false;
      for (const run of runsOf(toBlocks(changed.filter((row) => row !== undefined))))
        this.#insert(run, -1, isChanged);
    }
    // The others are listed as their pointers were: their ids may be damaged in the block.
    const ids = source.idHashes.flatMap((hash, index) =>
      hash === undefined || isChanged(source.first + index) ? [] : [hash, source.first + index],
    );
    this.#listIds(range.log, ids);
    return true;
  }

  /** Joins the adjacent small blocks of tombstones that end in a stretch. Damaged ones stay as they are. */
  joinTombstones(log: number, stretch: number): void {
    const groups: { rowIds: number[]; rows: NewRow[] }[] = [];
    const stored = this.#sql.tombstones.all(log, stretch * stretchEntries, (stretch + 1) * stretchEntries);
    for (const row of stored as (BlockRow & { rowId: number })[]) {
      const rows = unlessDamaged(() => rowsOf(toBlock(log, row)));
      if (rows === undefined) continue;
      if (groups.at(-1)?.rows.at(-1)?.sequence !== row.last - row.count)
        groups.push({ rowIds: [], rows: [] });
      groups.at(-1)?.rowIds.push(row.rowId);
      groups.at(-1)?.rows.push(...rows);
    }
    for (const { rowIds, rows } of groups) {
      const joined = toBlocks(rows);
      if (joined.length >= rowIds.length) continue;
      for (const rowId of rowIds) this.#sql.deleteBlock.run(rowId);
      this.#insert(joined, -1, () => false);
    }
  }

  /** Returns first sequence, last sequence and bytes of the newest blocks that end after `after`, newest first. */
  newestSizes(log: number, after: number, limit: number): number[][] {
    return this.#sql.sizes.values(log, after, limit) as number[][];
  }

  /** Throws DamageError where table and index differ: reads go by the index, and would still serve a block that is passed over. */
  *#blocksOf({ log, after, through }: Range): Generator<[rowId: number, Block]> {
    for (const [rowId = 0, last = 0, count = 0] of this.#sql.rowIds.values(
      log,
      after,
      through,
    ) as number[][]) {
      const stored = this.#sql.block.get(rowId, log) as BlockRow | null;
      if (stored?.last !== last || stored.count !== count) throw damagedBlock(last, count);
      if (last - count < through) yield [rowId, toBlock(log, stored)];
    }
  }

  #dropDamaged(rowId: number, block: Block, range: Range, removed: Removed): void {
    this.#sql.deleteBlock.run(rowId);
    this.#sql.sweepIds.run(
      range.log,
      Math.max(block.sequence, range.after + 1),
      Math.min(lastOf(block), range.through),
    );
    this.#keepDamaged(block, range, removed);
  }

  /** Entries outside the range stay damaged, and keep their hashes, which proofs and repairs need, and their ids, so that retries fail. */
  #keepDamaged(block: Block, { log, after, through }: Range, removed: Removed): void {
    const [before, end] = [block.sequence - 1, lastOf(block)];
    const hashes = block.hashes instanceof Uint8Array ? block.hashes : nothing;
    const keep = (from: number, last: number): void => {
      if (from >= last) return;
      const kept = hashes.subarray((from - before) * hashBytes, (last - before) * hashBytes);
      this.#sql.insertBlock.run(log, last, last - from, block.key, nothing, kept, nothing);
      noteStretch(removed, last);
    };
    keep(before, after);
    keep(through, end);
    noteStretch(removed, end);
    removed.hasUnknownKeys = true;
  }

  /** `listed` is a stretch for which the key of the first block is in `block_key` already. */
  #insert(run: readonly Block[], listed: number, isChanged?: (sequence: number) => boolean): void {
    const { log } = run[0] as Block;
    let ids: number[] = [];
    for (const block of run) {
      const last = lastOf(block);
      seal(block.frame, last);
      this.#sql.insertBlock.run(log, last, block.count, block.key, block.frame, block.hashes, block.wires);
      const cursor = new FrameCursor(block);
      while (cursor.next()) {
        if (cursor.idIn === undefined || isChanged?.(cursor.sequence) === false) continue;
        ids.push(idHash(this.#seed, cursor.idIn, cursor.idStart, cursor.idEnd), cursor.sequence);
      }
      if (ids.length >= idsSortedMax) {
        this.#listIds(log, ids);
        ids = [];
      }
      if (block === run[0] && stretchOf(last) === listed) continue;
      this.#listKeys(block, cursor.keys());
    }
    this.#listIds(log, ids);
  }

  #listKeys(block: Block, keys: readonly Uint8Array[]): void {
    const last = lastOf(block);
    if (block.key !== null) this.#sql.insertKey.run(block.log, block.key, stretchOf(last));
    else
      for (const key of keys)
        this.#sql.insertMixedKey.run(block.log, key, stretchOf(last), last % stretchEntries);
  }

  /** Takes hashes and sequences in turns. */
  #listIds(log: number, ids: readonly number[]): void {
    const step = 2 * idsPerInsert;
    const pairs = ids.length < step ? ids : byHash(ids);
    let at = 0;
    for (; at + step <= pairs.length; at += step) this.#sql.insertIds.run(log, ...pairs.slice(at, at + step));
    for (; at < pairs.length; at += 2) this.#sql.insertId.run(log, pairs[at], pairs[at + 1]);
  }

  /** Deletes the ids of the changed entries of a block, and notes its keys. */
  #unlist(block: Block, isChanged: (sequence: number) => boolean, removed: Removed): void {
    const cursor = new FrameCursor(block);
    while (cursor.next()) {
      const { idIn, sequence } = cursor;
      if (idIn === undefined || !isChanged(sequence)) continue;
      const hash = idHash(this.#seed, idIn, cursor.idStart, cursor.idEnd);
      if (this.#sql.deleteId.run(block.log, hash, sequence).changes === 0)
        this.#sql.sweepIds.run(block.log, sequence, sequence);
    }
    const keys = noteStretch(removed, lastOf(block));
    for (const key of cursor.keys()) keys.set(key.toHex(), key);
  }

  /** Of the keys of deleted blocks, only those stay listed that another block of the stretch has. */
  #relistKeys(log: number, removed: Removed): void {
    for (const [stretch, keys] of removed.keys) {
      const deleted = [...keys.values()].map((key) => this.#sql.deleteKey.run(log, key, stretch).changes);
      if (removed.hasUnknownKeys || deleted.includes(0)) this.#sql.sweepKeys.run(log, stretch);
      const rows = this.#sql.keysOf.all(log, stretch * stretchEntries, (stretch + 1) * stretchEntries);
      for (const row of rows as BlockRow[]) {
        const isReadable = row.key === null && checkFrame(row.frame, row.last, row.count) !== "damaged";
        const block = toBlock(log, { ...row, wires: nothing });
        const cursor = new FrameCursor(block);
        while (isReadable && cursor.next());
        this.#listKeys(block, cursor.keys());
      }
    }
  }
}

/** Notes that the stretch of a block has changed, and returns its removed keys. */
function noteStretch(removed: Removed, last: number): Map<string, Uint8Array> {
  return removed.keys.getOrInsertComputed(stretchOf(last), () => new Map());
}

/** Splits blocks where the log changes. */
export function runsOf(blocks: readonly Block[]): Block[][] {
  const runs: Block[][] = [];
  let run: Block[] = [];
  for (const block of blocks) {
    if (block.log === run[0]?.log) run.push(block);
    else runs.push((run = [block]));
  }
  return runs;
}

function byHash(pairs: readonly number[]): number[] {
  const order = new Float64Array(pairs.length / 2);
  for (let i = 0; i < order.length; i += 1) order[i] = (pairs[2 * i] ?? 0) * idsSortedMax + i;
  order.sort();
  const sorted: number[] = [];
  for (let i = 0; i < order.length; i += 1) {
    const at = 2 * ((order[i] ?? 0) & (idsSortedMax - 1));
    sorted.push(pairs[at] ?? 0, pairs[at + 1] ?? 0);
  }
  return sorted;
}

const insertIds = (count: number): string =>
  `INSERT OR IGNORE INTO block_id (log, hash, sequence) VALUES (?1, ?, ?)${", (?1, ?, ?)".repeat(count - 1)}`;

const texts = {
  newest: "SELECT last, key = ? AS same FROM block WHERE log = +? ORDER BY last DESC LIMIT 1",
  insertBlock: `INSERT INTO block (log, ${blockColumns}) VALUES (?, ?, ?, ?, ?, ?, ?)`,
  insertKey: "INSERT OR IGNORE INTO block_key (log, key, stretch, mixed) VALUES (?, ?, ?, 0)",
  insertMixedKey: `INSERT INTO block_key (log, key, stretch, mixed) VALUES (?, ?, ?, 1 << ?)
       ON CONFLICT (log, key, stretch) DO UPDATE SET mixed = mixed | excluded.mixed`,
  insertId: insertIds(1),
  insertIds: insertIds(idsPerInsert),
  rowIds: `SELECT rowid, last, count ${blocksOfRange} ORDER BY last`,
  block: `SELECT ${blockColumns} FROM block WHERE rowid = ? AND log = ?`,
  keysOf:
    "SELECT last, count, key, iif(key IS NULL, frame, NULL) AS frame FROM block WHERE log = ? AND last >= ? AND last < ?",
  tombstones: `SELECT rowid AS rowId, ${blockColumns} FROM block
       WHERE log = +? AND last >= ? AND last < ? AND key = x'' AND length(wires) < ${joinedBytesMax} ORDER BY last`,
  sizes:
    "SELECT last - count + 1, last, length(wires) FROM block WHERE log = +? AND last > ? ORDER BY last DESC LIMIT +?",
  deleteBlock: "DELETE FROM block WHERE rowid = ?",
  deleteKey: "DELETE FROM block_key WHERE log = ? AND key = ? AND stretch = ?",
  deleteId: "DELETE FROM block_id WHERE log = ? AND hash = ? AND sequence = ?",
  // These two read all of a log's index, and run only after damage.
  sweepKeys: "DELETE FROM block_key WHERE log = ? AND stretch = ?",
  sweepIds: "DELETE FROM block_id WHERE log = ? AND sequence >= ? AND sequence <= ?",
};
