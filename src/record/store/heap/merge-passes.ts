/**
 * When and in which steps the tail is merged. A pass takes the logs in their order, so that it writes each page once. Commits pay for its
 * steps, which therefore cannot fall behind. Each step is a transaction of its own, without a sync: its loss would change nothing.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { sqliteCode } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { type Transact, unsyncedTransactions } from "../unsynced-transactions.ts";
import type { Steps } from "../wipe/step-queue.ts";
import { CommitLoad } from "./commit-load.ts";
import { DigestBuilder } from "./digest.ts";
import type { HeapView } from "./heap-view.ts";
import type { LogMerger, Unmerged } from "./log-merger.ts";
import type { StretchWriter } from "./stretch-writer.ts";

/** Entries of the tail at which a pass begins. */
export const tailEntriesDefault = 100_000;

/** A large step takes about 5 ms, and writes fewer pages for an entry. A small one is for a light load, whose appends would wait for it. */
const largeStep = { logs: 256, entries: 4096, finderRows: 2048, digestBytes: 512 * 1024 };
const smallStep: typeof largeStep = { logs: 48, entries: 1024, finderRows: 384, digestBytes: 96 * 1024 };
/** Credit that a light load may leave to later commits, so that an append waits for one step only. */
const deferredCreditMax = 4096;
/** Each committed entry pays for merging this many, and for moving this many rows of `finder`. */
const pace = { entries: 2, finderRows: 4 } as const;
/** Level 0 of a log is moved when the log has grown by this factor, if it has so many entries for each one that a pass adds. */
const promotion = { growth: 9 / 8, entriesPerAdded: 32, entriesMin: 2048 } as const;

export interface MergeParts {
  readonly heap: HeapView;
  readonly merger: LogMerger;
  readonly stretches: StretchWriter;
  readonly tailEntries: number;
  /** Learns of damage that keeps a log from being merged. */
  readonly onDamage: (error: unknown) => void;
}

/** Yields the entries that each step has merged. */
type Pass = Generator<number, void>;

/** Methods throw what SQLite throws. Call them between transactions. */
export class MergePasses {
  /** Is called before each transaction, so that a wipe can note the pages of the one before. */
  beforeTransaction: (() => void) | undefined;
  readonly load = new CommitLoad();
  readonly #unsynced: Transact;
  readonly #parts: MergeParts;
  readonly #sql: Statements<typeof texts>;
  #pass: Pass | undefined;
  #perStep = largeStep;
  /** The end of the tail when the last complete pass began, or the digest that it wrote itself. */
  #mergedThrough = -1;
  /** Logs that the last pass could not merge, and the entries that it kept for them. */
  #stuck = new Set<number>();
  #carriedEntries = 0;
  /** Logs whose level 0 is being moved, with the next hash. */
  readonly #promotions = new Map<number, number>();
  readonly #credit = { entries: 0, finderRows: 0 };

  constructor(db: Database, parts: MergeParts) {
    this.#unsynced = unsyncedTransactions(db, "the transaction of a merge");
    this.#parts = parts;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Appends to such a log must not make the tail longer. */
  isStuck(log: number): boolean {
    return this.#stuck.has(log);
  }

  /** Takes the entries and marks of a commit, the number of its contexts, and how many leaves of the log of logs it has. */
  committed(entries: number, contexts: number, leaves = 0): void {
    // A leaf is an entry and a mark, and no client waits for it.
    this.load.committed(entries - 2 * leaves, contexts);
    this.#perStep = this.load.isHeavy ? largeStep : smallStep;
    const { heap, tailEntries } = this.#parts;
    if (heap.tail.entries >= tailEntries + this.#carriedEntries) this.#pass ??= this.#run();
    if (this.#pass !== undefined) this.#credit.entries += pace.entries * entries;
    if (this.#promotions.size > 0) this.#credit.finderRows += pace.finderRows * entries;
  }

  /** Runs the steps that commits have paid for. Returns whether there were any. */
  runDue(): boolean {
    const credit = this.#credit;
    let hasRun = false;
    const isDue = (left: number): boolean => left > (hasRun && this.load.isLight ? deferredCreditMax : 0);
    for (; this.#pass !== undefined && isDue(credit.entries); hasRun = true) this.#stepPass();
    for (; this.#promotions.size > 0 && isDue(credit.finderRows); hasRun = true) this.#stepPromotion();
    return hasRun;
  }

  /** Runs one step towards an empty tail; false if none was left. */
  step(): boolean {
    this.#perStep = largeStep;
    if (this.#pass !== undefined || this.#parts.heap.tail.end > this.#mergedThrough) this.#stepPass();
    else if (this.#promotions.size > 0) this.#stepPromotion();
    else return false;
    return true;
  }

  /** Ends when the file has no digest up to a position. */
  *mergeThrough(position: number): Steps<void> {
    while (this.#mergedThrough < position) {
      this.step();
      yield;
    }
  }

  /** Runs `work` in a transaction without a sync; false if that has met damage. */
  attempt(work: () => unknown): boolean {
    try {
      this.#transact(work);
      return true;
    } catch (error) {
      this.#requireDamage(error);
      return false;
    }
  }

  /** The next pass begins even if nothing is committed until then. */
  retry(log: number): void {
    if (this.#stuck.delete(log)) this.#mergedThrough = -1;
  }

  /** After a failure the next pass begins anew. */
  #stepPass(): void {
    const pass = this.#pass ?? this.#run();
    const credit = this.#credit.entries;
    this.#pass = undefined;
    this.#credit.entries = 0;
    const { done, value } = pass.next();
    if (done === true) return;
    this.#pass = pass;
    this.#credit.entries = Math.max(-this.#perStep.entries, credit - value);
  }

  #stepPromotion(): void {
    const [log, from] = this.#promotions.entries().next().value as [number, number];
    this.#promotions.delete(log);
    let next: number | undefined;
    this.attempt(() => (next = this.#parts.stretches.promote(log, from, this.#perStep.finderRows)));
    if (next !== undefined) this.#promotions.set(log, next);
    // A short log has fewer rows than a step takes.
    const rows = next === undefined ? this.#perStep.finderRows / 8 : this.#perStep.finderRows;
    this.#credit.finderRows =
      this.#promotions.size === 0 ? 0 : Math.max(-rows, this.#credit.finderRows - rows);
  }

  *#run(): Pass {
    const { tail } = this.#parts.heap;
    const through = tail.end;
    const stuck = new Set<number>();
    let batch: number[] = [];
    let entries = 0;
    for (const log of tail.sortedLogs()) {
      const own = Math.max(1, tail.entriesOf(tail.blocksOf(log)));
      if (own > this.#perStep.entries) yield* this.#stuckIfDamaged(this.#mergeBusy(log, through), log, stuck);
      else {
        batch.push(log);
        entries += own;
      }
      if (batch.length < this.#perStep.logs && entries < this.#perStep.entries) continue;
      this.#mergeBatch(batch, stuck);
      yield entries;
      [batch, entries] = [[], 0];
    }
    if (batch.length > 0) this.#mergeBatch(batch, stuck);
    const ownEnd = this.#finish(through, stuck);
    // Digests on damaged pages stay, and are not read again.
    for (let more = true; more;) {
      more = false;
      this.attempt(() => (more = this.#deleteDigests(through)));
      if (more) yield this.#perStep.logs;
    }
    this.#mergedThrough = ownEnd;
  }

  /** Damage that one log meets does not keep the others. */
  #mergeBatch(logs: readonly number[], stuck: Set<number>): void {
    const { merger } = this.#parts;
    const isMerged = this.attempt(() => {
      const unmerged = logs.flatMap((log) => (merger.mergeLoneMark(log) ? [] : (merger.unmerged(log) ?? [])));
      merger.merge(unmerged);
      for (const one of unmerged) this.#notePromotion(one);
    });
    if (isMerged) return;
    if (logs.length === 1) stuck.add(logs[0] as number);
    else for (const log of logs) this.#mergeBatch([log], stuck);
  }

  /** Lists all hashes first, in the order of `finder`, so that its pages are written once and not by each step. */
  *#mergeBusy(log: number, through: number): Pass {
    const { heap, merger, stretches } = this.#parts;
    const all = merger.unmerged(log, through);
    if (all === undefined) return;
    const rows = merger.finderRows(all);
    const entries = heap.tail.entriesOf(all.records);
    for (let start = 0, end = 0; start < rows.length; start = end) {
      // An erasure has settled the log meanwhile, and its hashes must not come back.
      if (heap.pointers.stateOf(log)?.merged !== all.merged) break;
      end = Math.min(rows.length, start + this.#perStep.finderRows);
      this.#transact(() => stretches.list(log, rows, start, end));
      yield (entries * (end - start)) / rows.length / 2;
    }
    for (;;) {
      const some = merger.unmerged(log, through, this.#perStep.entries);
      if (some === undefined) return;
      this.#transact(() => merger.merge([some], true));
      if (some.records.length === 0) return this.#notePromotion(all);
      yield this.#perStep.entries / 2;
    }
  }

  *#stuckIfDamaged(steps: Pass, log: number, stuck: Set<number>): Pass {
    try {
      yield* steps;
    } catch (error) {
      this.#requireDamage(error);
      stuck.add(log);
    }
  }

  #notePromotion({ log, stored, records }: Unmerged): void {
    const added = this.#parts.heap.tail.entriesOf(records);
    if (stored < Math.max(promotion.entriesMin, promotion.entriesPerAdded * added)) return;
    const era = (size: number): number => Math.floor(Math.log(size) / Math.log(promotion.growth));
    if (era(stored + added) > era(stored) && !this.#promotions.has(log))
      this.#promotions.set(log, -(2 ** 31));
  }

  /** Gives up the digests through a position; the blocks of stuck logs go to a new one. Returns the position up to which nothing is new. */
  #finish(through: number, stuck: Set<number>): number {
    const { tail } = this.#parts.heap;
    const carried = new DigestBuilder();
    let entries = 0;
    for (const log of stuck) {
      for (const record of tail.blocksOf(log)) carried.addRecord(tail.bytesOf(record));
      entries += tail.entriesOf(tail.blocksOf(log));
    }
    const { end } = tail;
    if (tail.size.digests > 0) {
      this.#transact(() => {
        if (entries > 0) this.#sql.insertDigest.run(end + 1, carried.finish(end, end + 1));
        this.#sql.setMerged.run(through);
      });
    }
    if (entries > 0) tail.add(end + 1, carried.records);
    tail.drop(through);
    this.#stuck = stuck;
    this.#carriedEntries = entries;
    return end === through ? tail.end : through;
  }

  /** Returns true while more are left. */
  #deleteDigests(through: number): boolean {
    let bytes = 0;
    let last = 0;
    for (const row of this.#sql.digestSizes.iterate(through) as Iterable<{
      position: number;
      size: number;
    }>) {
      last = row.position;
      bytes += row.size;
      if (bytes >= this.#perStep.digestBytes) break;
    }
    if (last > 0) this.#sql.deleteDigests.run(last);
    return bytes >= this.#perStep.digestBytes;
  }

  #requireDamage(error: unknown): void {
    if (!sqliteCode(error).startsWith("SQLITE_CORRUPT")) throw error;
    this.#parts.onDamage(error);
  }

  #transact(work: () => unknown): void {
    this.beforeTransaction?.();
    this.#unsynced(work);
  }
}

const texts = {
  insertDigest: "INSERT INTO digest (position, records) VALUES (?, ?)",
  setMerged: "UPDATE totals SET merged = ?1, merged_2 = ?1, merged_3 = ?1",
  digestSizes: "SELECT position, length(records) AS size FROM digest WHERE position <= ? ORDER BY position",
  deleteDigests: "DELETE FROM digest WHERE position <= ?",
};
