/**
 * Reads stale contexts, and stores their rows. The job and all questions share each reading, and it outlasts a question that stops
 * waiting.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { gauge } from "../../core/memory-gauge.ts";
import type { Row } from "../../readers/rows/row.ts";
import { timeSlices } from "../derived/time-slices.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import { KeptReaders } from "../../readers/kept-readers.ts";
import { erasedRow, readRow, type RowReading } from "./read-row.ts";
import { type BatchOrder, RowBatches } from "./row-batches.ts";
import { planReadings, type Reading } from "./store-readings.ts";
import { threadTime } from "../../system/thread-time.ts";

export interface ReadCost {
  /** May include what the thread did for others meanwhile, but no waiting. */
  readonly cpuMs: number;
  readonly isConversation: boolean;
}

export interface RefreshOptions {
  /** Ends the call before its next context. */
  readonly signal: AbortSignal;
  readonly onRead?: (id: string, cost: ReadCost) => void;
  /** Asked before each context. After `true` it stays marked. */
  readonly postpones?: (id: string) => boolean;
}

/** A transaction is written once it has so many rows, or so many steps. */
const batchRows = 64;
const batchSteps = 4096;

export class Refresher {
  readonly readers: KeptReaders;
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
      attributeNames: parts.attributeNames,
      signal: stopped,
      pause: timeSlices(parts.clock),
      // The lanes bound the small reads, and large ones take turns.
      hold: (bytes) => bytes > 0 && stopped.throwIfAborted(),
    };
    this.#batches = new RowBatches(this.#call, parts.lanes);
  }

  /** True if the last call has read many contexts, all in batches. A call for several transactions is then short, and more efficient. */
  get meetsSmallContexts(): boolean {
    return this.#meetsSmallContexts;
  }

  /**
   * Reads those of the contexts that are marked. Some may still be marked afterwards. Returns false if the catalog cannot be used any more. A context
   * that cannot be read holds up no other: the call rejects with its failure at the end.
   */
  async refresh(ids: readonly string[], { signal, onRead, postpones }: RefreshOptions): Promise<boolean> {
    const { lanes, clock, store } = this.#parts;
    if (ids.length === 0) return true;
    const begun = await this.#writer.snapshot();
    if (begun === undefined) return false;
    await this.#parts.attributeNames?.reach(begun.manifest.attributeNames?.version ?? 0);
    const failures: unknown[] = [];
    const marked = (await store.marksOf(ids)).map(({ id }) => id);
    const erased = await this.#parts.erasedAmong?.(marked);
    const left = new Set(marked);
    const isDue = (id: string): boolean => {
      if (signal.aborted || this.#isOwned(id) || postpones?.(id) === true) left.delete(id);
      return left.has(id);
    };
    let batched = 0;
    const order: BatchOrder = {
      wants: (id) => erased?.has(id) !== true && !this.#begun.has(id) && isDue(id),
      onRead: (reading, cpuMs) => {
        const { id, kind } = reading.row;
        left.delete(id);
        batched += 1;
        if (!this.#begun.has(id)) this.#begun.set(id, Promise.resolve(this.#add(reading, begun)));
        onRead?.(id, { cpuMs, isConversation: kind !== "part" });
      },
    };
    for (let at = 0; at < marked.length; at += batchRows) {
      const read = this.#batches.read(marked.slice(at, at + batchRows), order);
      try {
        // The earlier rows are stored while the threads read these.
        if (at > 0) await this.#store();
      } finally {
        await read;
      }
    }
    const single = [...left];
    this.#meetsSmallContexts = marked.length >= batchRows && batched === marked.length;
    await inLanes(single, lanes, async (id) => {
      const batchEnd = this.#batches.endOf(id);
      if (batchEnd !== undefined) await batchEnd;
      if (!isDue(id)) return;
      const [beganMs, beganCpuMs] = [clock.monotonicMs(), threadTime.nowMs()];
      let threadMs: number | undefined;
      const call = { ...this.#call, onThreadTime: (ms: number) => (threadMs = (threadMs ?? 0) + ms) };
      const kind = await this.#readOnce(id, begun, () =>
        erased?.has(id) === true ? erasedRow(id) : readRow(call, id),
      ).catch((error: unknown) => {
        failures.push(error);
      });
      const allLanesMs = Math.min(clock.monotonicMs() - beganMs, threadTime.nowMs() - beganCpuMs);
      const cpuMs = threadMs ?? allLanesMs / Math.min(lanes, single.length);
      onRead?.(id, { cpuMs, isConversation: kind !== "part" });
      if (this.#isBatchFull) await this.#store();
    });
    await this.#store();
    if (failures.length > 0) throw failures[0];
    return true;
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
        return this.#add(await read(), begun);
      } catch (error) {
        this.#begun.delete(id);
        throw error;
      }
    });
  }

  #add(reading: RowReading, begun: Snapshot): Row["kind"] {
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
