/**
 * Writes the table `block`, and keeps `block_key` and `block_id` in step with it.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import type { NewRow } from "../../ledger/store-port.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import {
  type Block,
  checkFrame,
  FrameCursor,
  idHash,
  lastOf,
  seal,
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
const nothing = new Uint8Array(0);

/** Works within the caller's transaction. Throws what SQLite throws. */
export class BlockWriter {
  readonly #sql: ReturnType<typeof prepareAll>;
  readonly #seed: number;

  constructor(db: Database) {
    this.#seed = idSeedOf(db);
    this.#sql = prepareAll(db);
  }

  /** Writes blocks of one log that follow each other, in place of any entries with their sequences. */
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
   * Changes entries, one block at a time. A block whose entries cannot be told apart is dropped whole, or makes this throw DamageError.
   * Blocks are deleted and inserted: SQLite merges pages that deletions have emptied, but not pages whose rows have shrunk.
   */
  rewrite({ log, after, through }: Range, change: Change, ifDamaged: "drop" | "throw"): void {
    const removed: Removed = { keys: new Map(), hasUnknownKeys: false };
    for (const [rowId] of this.#sql.rowIds.values(log, after, through)) {
      const stored = this.#sql.block.get(rowId, log) as BlockRow | null;
      if (stored === null || stored.last - stored.count >= through) continue;
      const block = toBlock(log, stored);
      const rows = ifDamaged === "throw" ? rowsOf(block) : unlessDamaged(() => rowsOf(block));
      const changed = (rows ?? []).map((row) =>
        row.sequence > after && row.sequence <= through ? change(row) : row,
      );
      if (rows?.every((row, index) => row === changed[index])) continue;
      this.#sql.deleteBlock.run(rowId);
      this.#unlist(block, rows !== undefined, removed);
      const left = changed.filter((row) => row !== undefined);
      for (const run of runsOf(toBlocks(left))) this.#insert(run, -1);
    }
    this.#relistKeys(log, removed);
  }

  /** Returns first sequence, last sequence and bytes of the newest blocks that end after `after`, newest first. */
  newestSizes(log: number, after: number, limit: number): number[][] {
    return this.#sql.sizes.values(log, after, limit) as number[][];
  }

  finalize(): void {
    for (const statement of Object.values(this.#sql)) statement.finalize();
  }

  /** `listed` is a stretch for which the key of the first block is in `block_key` already. */
  #insert(run: readonly Block[], listed: number): void {
    const { log } = run[0] as Block;
    let ids: number[] = [];
    for (const block of run) {
      const last = lastOf(block);
      seal(block.frame, last);
      this.#sql.insertBlock.run(log, last, block.count, block.key, block.frame, block.hashes, block.wires);
      const cursor = new FrameCursor(block);
      while (cursor.next()) {
        if (cursor.idIn === undefined) continue;
        ids.push(idHash(this.#seed, cursor.idIn, cursor.idStart, cursor.idEnd), cursor.sequence);
      }
      if (ids.length >= idsSortedMax) {
        this.#listIds(log, ids);
        ids = [];
      }
      if (block === run[0] && stretchOf(last) === listed) continue;
      for (const key of cursor.keys) this.#sql.insertKey.run(log, key, stretchOf(last));
    }
    this.#listIds(log, ids);
  }

  /** Takes hashes and sequences in turns. */
  #listIds(log: number, ids: readonly number[]): void {
    const step = 2 * idsPerInsert;
    const pairs = ids.length < step ? ids : byHash(ids);
    let at = 0;
    for (; at + step <= pairs.length; at += step) this.#sql.insertIds.run(log, ...pairs.slice(at, at + step));
    for (; at < pairs.length; at += 2) this.#sql.insertId.run(log, pairs[at], pairs[at + 1]);
  }

  /** Deletes the ids of a block, and notes its keys. */
  #unlist(block: Block, isReadable: boolean, removed: Removed): void {
    const cursor = new FrameCursor(block);
    let hasUnknownIds = !isReadable;
    while (isReadable && cursor.next()) {
      if (cursor.idIn === undefined) continue;
      const hash = idHash(this.#seed, cursor.idIn, cursor.idStart, cursor.idEnd);
      if (this.#sql.deleteId.run(block.log, hash, cursor.sequence).changes === 0) hasUnknownIds = true;
    }
    if (hasUnknownIds) this.#sql.sweepIds.run(block.log, block.sequence, lastOf(block));
    const stretch = stretchOf(lastOf(block));
    const keys = removed.keys.get(stretch) ?? new Map<string, Uint8Array>();
    removed.keys.set(stretch, keys);
    if (isReadable) for (const key of cursor.keys) keys.set(key.toHex(), key);
    else removed.hasUnknownKeys = true;
  }

  /** Of the keys of deleted blocks, only those stay listed that another block of the stretch has. */
  #relistKeys(log: number, removed: Removed): void {
    for (const [stretch, keys] of removed.keys) {
      const deleted = [...keys.values()].map((key) => this.#sql.deleteKey.run(log, key, stretch).changes);
      if (removed.hasUnknownKeys || deleted.includes(0)) this.#sql.sweepKeys.run(log, stretch);
      const rows = this.#sql.keysOf.all(log, stretch * stretchEntries, (stretch + 1) * stretchEntries);
      for (const row of rows as BlockRow[]) {
        const isReadable = row.key === null && checkFrame(row.frame, row.last, row.count) !== "damaged";
        const cursor = new FrameCursor(toBlock(log, { ...row, wires: nothing }));
        while (isReadable && cursor.next());
        for (const key of cursor.keys) this.#sql.insertKey.run(log, key, stretch);
      }
    }
  }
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

function prepareAll(db: Database) {
  const prepare = (sql: string): Statement => db.prepare(sql).safeIntegers(false);
  const insertIds = (count: number): Statement =>
    prepare(
      `INSERT OR IGNORE INTO block_id (log, hash, sequence) VALUES (?1, ?, ?)${", (?1, ?, ?)".repeat(count - 1)}`,
    );
  return {
    newest: prepare("SELECT last, key = ? AS same FROM block WHERE log = +? ORDER BY last DESC LIMIT 1"),
    insertBlock: prepare(`INSERT INTO block (log, ${blockColumns}) VALUES (?, ?, ?, ?, ?, ?, ?)`),
    insertKey: prepare("INSERT OR IGNORE INTO block_key (log, key, stretch) VALUES (?, ?, ?)"),
    insertId: insertIds(1),
    insertIds: insertIds(idsPerInsert),
    rowIds: prepare(`SELECT rowid ${blocksOfRange} ORDER BY last`),
    block: prepare(`SELECT ${blockColumns} FROM block WHERE rowid = ? AND log = ?`),
    keysOf: prepare(
      "SELECT last, count, key, iif(key IS NULL, frame, NULL) AS frame FROM block WHERE log = ? AND last >= ? AND last < ?",
    ),
    sizes: prepare(
      "SELECT last - count + 1, last, length(wires) FROM block WHERE log = ? AND last > ? ORDER BY last DESC LIMIT ?",
    ),
    deleteBlock: prepare("DELETE FROM block WHERE rowid = ?"),
    deleteKey: prepare("DELETE FROM block_key WHERE log = ? AND key = ? AND stretch = ?"),
    deleteId: prepare("DELETE FROM block_id WHERE log = ? AND hash = ? AND sequence = ?"),
    // These two read all of a log's index, and run only after damage.
    sweepKeys: prepare("DELETE FROM block_key WHERE log = ? AND stretch = ?"),
    sweepIds: prepare("DELETE FROM block_id WHERE log = ? AND sequence >= ? AND sequence <= ?"),
  };
}
