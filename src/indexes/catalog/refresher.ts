/**
 * Reads stale contexts, or takes their rows from the servers to which they fall, and stores the rows. The job and all questions share
 * each reading, and it outlasts a question that stops waiting.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { gauge } from "../../core/memory-gauge.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { StartCause } from "../../readers/shared-reading.ts";
import { timeSlices } from "../derived/time-slices.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import { KeptReaders } from "../../readers/kept-readers.ts";
import { erasedRow, readRow, type RowReading } from "./read-row.ts";
import { type BatchOrder, RowBatches } from "./row-batches.ts";
import { planReadings, type Reading } from "./store-readings.ts";
import { readingOf } from "./stored-rows.ts";
import { threadTime } from "../../system/thread-time.ts";

export interface ReadCost {
  /** May include what the thread did for others meanwhile, but no waiting. */
  readonly cpuMs: number;
  readonly isConversation: boolean;
}

/** The contexts that this server has read, and those whose rows it has taken from others. */
export interface RowCounts {
  read: number;
  taken: number;
  /** The conversations that it has read from their first entry. */
  readonly fromStart: Record<StartCause, number>;
}

export interface RefreshOptions {
  /** Ends the call before its next context. */
  readonly signal: AbortSignal;
  readonly onRead?: (id: string, cost: ReadCost) => void;
  /** Asked before each context. After `true` it stays marked. */
  readonly postpones?: (id: string) => boolean;
  /** True if another server has asked for the rows, so that this one must read them itself. */
  readonly isForOther?: boolean;
  /** True if nobody waits for the call. */
  readonly isForJob?: boolean;
}

/** One call of `refresh`. */
interface Work extends RefreshOptions {
  readonly begun: Snapshot;
  /** The contexts that have not come in bulk, and are not known to be left for later. */
  readonly left: Set<string>;
  readonly failures: unknown[];
  /** The number of rows from batches and from other servers. */
  inBulk: number;
}

/** A transaction is written once it has so many rows, or so many steps. */
const batchRows = 64;
const batchSteps = 4096;

export class Refresher {
  readonly readers: KeptReaders;
  readonly counts: RowCounts = {
    read: 0,
    taken: 0,
    fromStart: { unknown: 0, changed: 0, irregular: 0, size: 0 },
  };
  readonly #parts: CatalogParts;
  readonly #writer: CatalogWriter;
  readonly #call: ReadingCall;
  readonly #batches: RowBatches;
  /** The contexts that are being read, or whose reading is not stored yet. Each resolves with the kind of its row. */
  readonly #begun = new Map<string, Promise<Row["kind"]>>();
  readonly #unstored: Reading[] = [];
  readonly #store = singleFlight(() => this.#storeAll());
  #meetsSmallContexts = false;

  /** `stopped` ends all readings. */
  constructor(parts: CatalogParts, writer: CatalogWriter, stopped: AbortSignal) {
    this.#parts = parts;
    this.#writer = writer;
    const readers = new KeptReaders(parts.threads);
    this.readers = readers;
    stopped.addEventListener("abort", () => readers.clear());
    gauge.whenShort(() => readers.clear());
    parts.onDamage?.(() => readers.clear());
    this.#call = {
      ledger: parts.ledger,
      readers,
      threads: parts.threads,
      isBackground: true,
      attributeNames: parts.attributeNames,
      signal: stopped,
      pause: timeSlices(parts.clock),
      // The lanes bound the small reads, and large ones take turns.
      hold: (bytes) => bytes > 0 && stopped.throwIfAborted(),
    };
    this.#batches = new RowBatches(this.#call, parts.lanes);
  }

  /** True if the last call has got many rows, all in bulk. A call for several transactions is then short, and more efficient. */
  get meetsSmallContexts(): boolean {
    return this.#meetsSmallContexts;
  }

  /**
   * Reads those of the contexts that are marked. Some may still be marked afterwards. Returns false if the catalog cannot be used any more. A context
   * that cannot be read holds up no other: the call rejects with its failure at the end.
   */
  async refresh(ids: readonly string[], options: RefreshOptions): Promise<boolean> {
    if (ids.length === 0) return true;
    const begun = await this.#writer.snapshot();
    if (begun === undefined) return false;
    await this.#parts.attributeNames?.reach(begun.manifest.attributeNames?.version ?? 0);
    const marked = await this.#markedAmong(ids);
    const work: Work = { ...options, begun, left: new Set(marked), failures: [], inBulk: 0 };
    if (options.isForOther === true) await this.#read(marked, work);
    else {
      await this.#takeOrRead(marked, work);
      this.#meetsSmallContexts = marked.length >= batchRows && work.inBulk === marked.length;
    }
    await this.#store();
    if (work.failures.length > 0) throw work.failures[0];
    return true;
  }

  /** Reads this server's contexts while the others read theirs, and then those whose rows have not come. */
  async #takeOrRead(marked: readonly string[], work: Work): Promise<void> {
    const unbegun = marked.filter((id) => !this.#begun.has(id));
    const byServer = this.#parts.others?.divide(unbegun, work.begun.manifest) ?? new Map<string, string[]>();
    if (byServer.size === 0) return await this.#read(marked, work);
    const theirs = new Set([...byServer.values()].flat());
    const own = marked.filter((id) => !theirs.has(id));
    const taken = Array.from(byServer, ([server, ids]) => this.#take(server, ids, work));
    const outcomes = await Promise.allSettled([...taken, this.#read(own, work)]);
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
    const missing = [...theirs.intersection(work.left)];
    if (missing.length === 0) return;
    // The rows so far may take the marks of their members away.
    await this.#store();
    await this.#read(await this.#markedAmong(missing), work);
  }

  async #take(server: string, ids: readonly string[], work: Work): Promise<void> {
    const due = ids.filter((id) => this.#isDue(id, work));
    for await (const rows of this.#parts.others?.rowsFrom(server, due, work.begun.manifest) ?? []) {
      for (const given of rows) {
        await this.#call.pause();
        const reading = work.left.has(given.id) ? readingOf(given) : undefined;
        if (reading === undefined) continue;
        this.counts.taken += 1;
        this.#addOfBulk(reading, given.cpuMs, work);
        if (this.#isBatchFull) await this.#store();
      }
      if (work.signal.aborted) return;
    }
  }

  async #read(ids: readonly string[], work: Work): Promise<void> {
    const { lanes, clock } = this.#parts;
    const erased = await this.#parts.erasedAmong?.(ids);
    const order: BatchOrder = {
      smallReader: work.isForJob === true ? this.#parts.smallReader : undefined,
      wants: (id) => erased?.has(id) !== true && !this.#begun.has(id) && this.#isDue(id, work),
      onRead: (reading, cpuMs) => {
        this.counts.read += 1;
        this.#addOfBulk(reading, cpuMs, work);
      },
    };
    for (let at = 0; at < ids.length; at += batchRows) {
      const read = this.#batches.read(ids.slice(at, at + batchRows), order);
      try {
        // The earlier rows are stored while the threads read these.
        if (at > 0) await this.#store();
      } finally {
        await read;
      }
    }
    const single = ids.filter((id) => work.left.has(id));
    await inLanes(single, lanes, async (id) => {
      const batchEnd = this.#batches.endOf(id);
      if (batchEnd !== undefined) await batchEnd;
      if (!this.#isDue(id, work)) return;
      const [beganMs, beganCpuMs] = [clock.monotonicMs(), threadTime.nowMs()];
      let threadMs: number | undefined;
      const call = { ...this.#call, onThreadTime: (ms: number) => (threadMs = (threadMs ?? 0) + ms) };
      const kind = await this.#readOnce(id, work.begun, () =>
        erased?.has(id) === true ? erasedRow(id) : readRow(call, id),
      ).catch((error: unknown) => {
        work.failures.push(error);
      });
      const allLanesMs = Math.min(clock.monotonicMs() - beganMs, threadTime.nowMs() - beganCpuMs);
      const cpuMs = threadMs ?? allLanesMs / Math.min(lanes, single.length);
      work.onRead?.(id, { cpuMs, isConversation: kind !== "part" });
      if (this.#isBatchFull) await this.#store();
    });
  }

  async #markedAmong(ids: readonly string[]): Promise<string[]> {
    return (await this.#parts.store.marksOf(ids)).map(({ id }) => id);
  }

  #isDue(id: string, { signal, postpones, left }: Work): boolean {
    if (signal.aborted || this.#isOwned(id) || postpones?.(id) === true) left.delete(id);
    return left.has(id);
  }

  #addOfBulk(reading: RowReading, cpuMs: number, work: Work): void {
    const { id, kind } = reading.row;
    work.left.delete(id);
    work.inBulk += 1;
    if (!this.#begun.has(id)) this.#begun.set(id, Promise.resolve(this.#add(reading, work.begun)));
    work.onRead?.(id, { cpuMs, isConversation: kind !== "part" });
  }

  get #isBatchFull(): boolean {
    const steps = this.#unstored.reduce((sum, { row }) => sum + row.steps.length, 0);
    return this.#unstored.length >= batchRows || steps >= batchSteps;
  }

  #isOwned(id: string): boolean {
    return this.#unstored.some(({ row, ownsMembers }) => ownsMembers && row.members.includes(id));
  }

  #readOnce(id: string, begun: Snapshot, read: () => RowReading | Promise<RowReading>): Promise<Row["kind"]> {
    return this.#begun.getOrInsertComputed(id, async () => {
      try {
        const reading = await read();
        this.counts.read += 1;
        return this.#add(reading, begun);
      } catch (error) {
        this.#begun.delete(id);
        throw error;
      }
    });
  }

  #add(reading: RowReading, begun: Snapshot): Row["kind"] {
    if (reading.startCause !== undefined) this.counts.fromStart[reading.startCause] += 1;
    this.#unstored.push({ ...reading, begun });
    return reading.row.kind;
  }

  async #storeAll(): Promise<void> {
    const readings = this.#unstored.splice(0);
    try {
      if (readings.length > 0) await this.#writer.edit((now) => planReadings(this.#parts, now, readings));
    } finally {
      for (const { row } of readings) this.#begun.delete(row.id);
    }
  }
}
