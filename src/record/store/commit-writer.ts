/**
 * The one writer of a ledger file: one commit is one transaction and one fsync. Synchronous, for
 * whichever thread owns the connection.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { dirname } from "node:path";
import { assert } from "../../core/assert.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import {
  type CommitExtras,
  type CommitOutcome,
  type ErasureStep,
  type NewRow,
  type Removal,
  StoreError,
} from "../ledger/store-port.ts";
import { OrderWriter } from "./commit-order.ts";
import { EntryWriter } from "./entries/entry-writer.ts";
import { runsOf } from "./entries/block-writer.ts";
import { type Block, lastOf } from "./entries/frame.ts";
import type { Table } from "./entries/packed-blocks.ts";
import { ErasureWriter } from "./erasure-tables.ts";
import { FactsWriter } from "./facts.ts";
import { HeadReader } from "./heads/head-reader.ts";
import { HeadDamage, HeadWriter } from "./heads/head-writer.ts";
import { tailEntriesDefault } from "./heap/merge-passes.ts";
import { isPlainAppend } from "./heap/plain-append.ts";
import { WritableHeap } from "./heap/writable-heap.ts";
import type { PackedCommit, PackedHeadChange } from "./packed-commit.ts";
import { isFull, queryOnce, sqliteCode, toStoreError } from "./sqlite-failure.ts";
import { StagedRows, type StagingPlan } from "./staged-rows.ts";
import { prepareAll, type Statements } from "./statements.ts";
import { TotalsWriter } from "./totals.ts";
import { preciseCode } from "./write-hindrance.ts";
import { shares } from "../../core/memory-shares.ts";

/**
 * Log numbers that a store reserves ahead of use. A number given out before a crash is
 * below the reservation, so the next instance does not give it out again.
 */
const logsReserved = 2 ** 17;

/** Replaces what is left of an entry that a head covers, and makes the erasure records from there on pending again. */
export type Repair = (row: NewRow) => void;

/** Writes tables of another part of the server, in the transaction of the commit that it came with. */
export interface TablesWriter {
  /** Takes one of `Commit.also`, once rows, heads and all else of the commit are written. Throws what SQLite throws. */
  write(what: object, repair: Repair): void;
  /** Returns the logs that {@link Removal.archive} named and that are needed still, when the store is opened. */
  archives(): readonly number[];
}

export class CommitWriter {
  /** The first log number that was never given out. */
  readonly nextLog: number;
  /** Its merges run between commits, when the caller lets them. */
  readonly heap: WritableHeap;
  readonly #db: Database;
  readonly #heads: HeadWriter;
  readonly #sql: Statements<typeof texts>;
  readonly #entries: EntryWriter;
  readonly #totals: TotalsWriter;
  readonly #order: OrderWriter;
  readonly #facts: FactsWriter;
  readonly #erasures: ErasureWriter;
  readonly #tables: TablesWriter | undefined;
  readonly #staged: StagedRows;
  /** Logs with rows that no head may cover: left by an earlier instance or a discard, or found by a wipe. */
  readonly #orphans = new Set<number>();
  /** Orphans whose rows stay, because the file is damaged there. Appends must still replace those rows. */
  readonly #abandoned = new Set<number>();
  /** Log numbers below this are reserved on disk. */
  #reserved: number;

  /** Takes over the connection of `openLedger`; `createTables` writes what others keep there. Throws what SQLite throws. */
  constructor(
    db: Database,
    createTables?: (db: Database) => TablesWriter,
    tailEntries = (tailEntriesDefault * shares.unmergedPercent) / 100,
  ) {
    this.#db = db;
    this.nextLog = Number(queryOnce(db, "SELECT next_log FROM totals")[0]?.[0]);
    this.#reserved = this.#reserve(this.nextLog + logsReserved) ? this.nextLog + logsReserved : this.nextLog;
    const heap = (this.heap = new WritableHeap(db, tailEntries));
    this.#totals = new TotalsWriter(db, new HeadReader(db, heap.view.tail));
    this.#heads = new HeadWriter(db, heap.view, heap.merger);
    this.#entries = new EntryWriter(db, heap.remover, heap.placer);
    this.#sql = prepareAll(db, texts);
    this.#order = new OrderWriter(db);
    this.#facts = new FactsWriter(db);
    this.#erasures = new ErasureWriter(db, this.#entries, heap.view);
    this.#tables = createTables?.(db);
    this.#staged = new StagedRows(this.#tables?.archives());
    this.adoptLeftovers();
    this.#forgetOrphanTrees();
  }

  /**
   * Writes one commit; `nextLog` is the first log number not given out yet. Throws StoreError;
   * after `unknown` this writer must not be used again.
   */
  commit(commit: PackedCommit, extras: CommitExtras, nextLog: number): CommitOutcome {
    return this.#commit(commit, extras, nextLog, "heap");
  }

  /** `table` is where entries go, if they can, that are no plain append. With `block`, no values are shared. */
  #commit(commit: PackedCommit, extras: CommitExtras, nextLog: number, table: Table): CommitOutcome {
    const { blocks, heads, marks } = commit;
    const { removals = [], logged = [], also = [] } = extras;
    const { entries: entriesBefore } = this.heap.view.tail;
    try {
      this.#sql.begin.run();
      const runs = new Map(runsOf(blocks).map((run) => [run[0]?.log, run]));
      const moved =
        removals.find((removal) => !this.#remove(removal))?.contextId ??
        heads.find((change) => !this.#moveHead(change, runs, table))?.id;
      if (moved !== undefined) {
        this.#rollback();
        return { kind: "head-moved", contextId: typeof moved === "string" ? moved : decodeUtf8(moved) };
      }
      const plan = this.#staged.plan(blocks, heads, (log) => this.#latestOf(log), extras);
      for (const { contextId, from, to } of removals)
        this.#order.add(encodeUtf8(contextId), from.latest, to?.latest ?? 0);
      for (const { id, from, to } of heads) this.#order.add(id, from?.latest ?? 0, to.latest);
      for (const block of blocks) this.#erasures.written(block);
      const published = heads.filter(({ to }) => this.#staged.has(to.log));
      for (const run of runs.values()) this.#writeRun(run, table);
      if (table === "heap") for (const { to } of published) this.heap.placer.noteIfAllPlaced(to.log);
      this.#noteStaging(plan);
      for (const { log, size } of marks) this.heap.writer.mark(log, size);
      for (const { contextId, size, log = this.#heads.logOf(encodeUtf8(contextId)) } of logged) {
        if (log !== undefined) this.heap.writer.mark(log, size);
      }
      this.heap.writer.writeDigest();
      this.#facts.write(extras, (log) => this.#lastOf(log, plan));
      for (const what of also) {
        assert(this.#tables !== undefined, "nothing is written for a part of the server that is not there");
        this.#tables.write(what, (row) => this.#repair(row));
      }
      if (nextLog > this.#reserved - logsReserved / 2) this.#reserved = nextLog + logsReserved;
      const counted = this.#totals.count(heads, removals, this.#reserved);
      const syncMicros = this.#sync("commit");
      this.#staged.apply(plan);
      this.#totals.apply(counted);
      this.heap.writer.committed();
      for (const { from, to } of published) if (from?.log === to.log) this.heap.planMove(to.log, from.latest);
      this.heap.passes.committed(this.heap.view.tail.entries - entriesBefore, heads.length, marks.length);
      return { kind: "committed", syncMicros };
    } catch (error) {
      this.#rollback();
      if (error instanceof HeadDamage)
        return { kind: "head-moved", contextId: error.contextId, isDamaged: true };
      const failure = this.#failure("commit", error);
      // A sound copy must be able to replace a log whose pages of `heap`, `stretch` or `finder` are damaged, and an append must
      // not depend on the pages of shared values.
      if (table === "heap" && sqliteCode(error).startsWith("SQLITE_CORRUPT"))
        return this.#commit(commit, extras, nextLog, "block");
      throw failure;
    }
  }

  /** Writes tombstones in one transaction. Throws as `commit` does. */
  erase(steps: readonly ErasureStep[], releasesValues = false): void {
    this.#erasing(() => {
      for (const step of steps) {
        const erase = (): void => this.#erasures.erase(step, this.#latestOf(step.log) > 0);
        if (releasesValues) this.heap.values.releasing(step.log, erase);
        else erase();
      }
    });
  }

  deleteReleasedValues(log: number, bytesMax: number): boolean {
    return this.#erasing(() => this.heap.values.deleteReleased(log, bytesMax));
  }

  /**
   * Deletes a bounded number of rows of `log` after `after` that neither a head nor an archive covers; true while more
   * are left.
   */
  discard(log: number, after: number): boolean {
    if (this.#staged.isArchive(log)) return false;
    try {
      const keep = Math.max(after, this.#latestOf(log));
      this.#staged.forget(log, keep);
      const wasOrphan = this.#orphans.has(log);
      this.#orphans.add(log);
      const more = this.#deleteAfter(log, keep);
      if (!more && (!wasOrphan || keep === this.#latestOf(log))) this.#orphans.delete(log);
      return more;
    } catch (error) {
      this.#rollback();
      throw this.#failure(`discard rows of log ${log}`, error);
    }
  }

  /** Leaves all rows that wait to be discarded to `discardOrphans`. Those of a load under way stay. Throws what SQLite throws. */
  adoptLeftovers(): void {
    for (const [log] of queryOnce(this.#db, "SELECT log FROM staging ORDER BY log"))
      if (!this.#staged.isArchive(Number(log))) this.#orphans.add(Number(log));
  }

  /** Deletes a bounded number of rows that were left over; true while more are left. */
  discardOrphans(): boolean {
    const [log] = this.#orphans;
    if (log === undefined) return false;
    try {
      const more = this.#deleteAfter(log, Math.max(this.#staged.lastOf(log), this.#latestOf(log)));
      if (!more) this.#orphans.delete(log);
      return this.#orphans.size > 0;
    } catch (error) {
      this.#rollback();
      // Where the file is damaged they stay, until the next start tries again; the others do not wait for that.
      if (sqliteCode(error).startsWith("SQLITE_CORRUPT") && this.#orphans.delete(log))
        this.#abandoned.add(log);
      throw this.#failure(`discard rows of log ${log}`, error);
    }
  }

  /** Returns false if the context has another head than the removal is based on. */
  #remove({ contextId, from, to, isRecounted, archive }: Removal): boolean {
    const id = encodeUtf8(contextId);
    if (!this.#heads.isAt(id, from)) return false;
    const left = to?.latest ?? 0;
    if (archive === undefined) this.#facts.forgetSigned(contextId);
    else {
      this.#entries.deleteAfter(from.log, from.latest);
      this.#entries.move(from.log, left, archive);
    }
    if (to === undefined) this.#heads.delete(id, from.log);
    else this.#heads.update(to, false);
    this.#facts.forget(from.log, left);
    this.#erasures.cut(from.log, to, isRecounted);
    return true;
  }

  /**
   * Returns false if the context has another head than the change is based on. The blocks of a plain append go to the heap, and are
   * taken out of `runs`.
   */
  #moveHead(change: PackedHeadChange, runs: Map<number | undefined, Block[]>, table: Table): boolean {
    const { from, to } = change;
    const run = runs.get(to.log);
    const hasOtherRows = this.#staged.has(to.log) || this.#hasLeftovers(to.log);
    const mayBePlain = run !== undefined && !hasOtherRows && !this.heap.passes.isStuck(to.log);
    if (mayBePlain && isPlainAppend(change, run) && this.#heads.admit(change)) {
      this.heap.writer.append(run, to, table === "heap");
      runs.delete(to.log);
      return true;
    }
    if (from !== undefined && from.log !== to.log) this.#erasures.cut(from.log, undefined);
    if (from?.log !== to.log) this.#unpackUncovered(to.log, Math.min(to.latest, this.#staged.lastOf(to.log)));
    return this.#heads.move(change);
  }

  /** Pointers end at the head of their log, so entries that are staged behind a head wait in `block`. */
  #writeRun(run: readonly Block[], table: Table): void {
    const { log, sequence } = run[0] as Block;
    const latest = this.#latestOf(log);
    const isBehindHead = latest > 0 && lastOf(run[run.length - 1] as Block) > latest;
    this.#unpackUncovered(log, sequence - 1);
    this.#entries.write(run, isBehindHead || this.heap.passes.isStuck(log) ? "block" : table);
  }

  /** Takes out of `heap` what a log without a head has after `after`, before other rows or a shorter head are written. */
  #unpackUncovered(log: number, after: number): void {
    const hasMore = this.#staged.lastOf(log) > after || this.#hasLeftovers(log);
    if (hasMore && this.#latestOf(log) === 0) this.#entries.unpackAfter(log, after);
  }

  #noteStaging(plan: StagingPlan): void {
    for (const log of plan.opened) this.#sql.openStaging.run(log);
    for (const log of plan.closed) if (!this.#hasLeftovers(log)) this.#sql.closeStaging.run(log);
  }

  #hasLeftovers(log: number): boolean {
    return this.#orphans.has(log) || this.#abandoned.has(log);
  }

  #repair(row: NewRow): void {
    if (row.sequence > this.#latestOf(row.log)) return;
    this.#entries.repair(row);
    this.#heads.repaired(row.log);
    this.#erasures.pendAgain(row.log, row.sequence);
  }

  #deleteAfter(log: number, keep: number): boolean {
    this.#sql.begin.run();
    const more = this.#entries.discard(log, keep);
    this.#forget(log, keep);
    if (!more && this.#staged.lastOf(log) === 0) this.#sql.closeStaging.run(log);
    this.#sync("discard");
    return more;
  }

  #forget(log: number, keep: number): void {
    this.#facts.forget(log, keep);
    this.#erasures.forget(log, keep);
  }

  /**
   * Forgets trees over rows that an earlier instance left: an append may overwrite those rows before they are
   * discarded. One row for every 256 entries, so it is quick.
   */
  #forgetOrphanTrees(): void {
    if (this.#orphans.size === 0) return;
    const forget = (logs: Iterable<number>): boolean => {
      try {
        this.#sql.begin.run();
        for (const log of logs) this.#forget(log, this.#latestOf(log));
        this.#sql.commit.run();
        return true;
      } catch (error) {
        this.#rollback();
        if (!sqliteCode(error).startsWith("SQLITE_CORRUPT")) throw error;
        return false;
      }
    };
    // Where the file is damaged they stay: whoever verifies them finds out.
    if (!forget(this.#orphans)) for (const log of this.#orphans) forget([log]);
  }

  /** Returns the last sequence of `log` that is covered or staged once `plan` is applied, 0 if none is. */
  #lastOf(log: number, plan: StagingPlan): number {
    const staged = plan.spans.has(log) ? (plan.spans.get(log)?.next ?? 1) - 1 : this.#staged.lastOf(log);
    return Math.max(staged, this.#latestOf(log));
  }

  /** Returns the latest sequence that a head covers in `log`, 0 if none does. */
  #latestOf(log: number): number {
    return this.#heads.latestOf(log);
  }

  /** Ends the transaction on disk and returns how many microseconds that took. */
  #sync(action: string): number {
    const start = Bun.nanoseconds();
    try {
      this.#sql.commit.run();
    } catch (error) {
      const code = preciseCode(error, this.#directory);
      // The commit record may have reached the disk, as it has if only the index of the write-ahead log finds no space: reading the
      // file again tells.
      if (!code.startsWith("SQLITE_IOERR")) throw error;
      throw new StoreError("unknown", `Cannot ${action}: the disk failed at the end (${code})`, {
        cause: error,
      });
    }
    return Math.round((Bun.nanoseconds() - start) / 1000);
  }

  /** Returns false if there is no space: the first commit reserves log numbers then, and the ledger opens all the same. */
  #reserve(reserved: number): boolean {
    try {
      this.#db.run("UPDATE totals SET next_log = ?", [reserved]);
      return true;
    } catch (error) {
      if (isFull(preciseCode(error, this.#directory))) return false;
      throw error;
    }
  }

  #erasing<T>(work: () => T): T {
    try {
      this.#sql.begin.run();
      const result = work();
      this.#sync("erase entries");
      return result;
    } catch (error) {
      this.#rollback();
      throw this.#failure("erase entries", error);
    }
  }

  #failure(action: string, error: unknown): StoreError {
    this.heap.noteFailure(error);
    return toStoreError(action, error, preciseCode(error, this.#directory));
  }

  get #directory(): string {
    return dirname(this.#db.filename);
  }

  /** SQLite has already rolled back after some errors; a second one would throw. */
  #rollback(): void {
    this.heap.writer.rolledBack();
    this.#heads.rolledBack();
    this.#order.rolledBack();
    if (this.#db.inTransaction) this.#sql.rollback.run();
  }
}

const texts = {
  begin: "BEGIN IMMEDIATE",
  commit: "COMMIT",
  rollback: "ROLLBACK",
  openStaging: "INSERT OR IGNORE INTO staging (log) VALUES (?)",
  closeStaging: "DELETE FROM staging WHERE log = ?",
};
