/**
 * Finds the small ones among stale contexts, and has the reading threads read them in batches.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { RowReading } from "./read-row.ts";
import { fetchSmall, joinSmall, readSmallRows, type SmallContext } from "./small-rows.ts";
import type { SmallContexts, SmallReader } from "./stored-small-contexts.ts";

export interface BatchOrder {
  /** Asked before a context is fetched. */
  readonly wants: (id: string) => boolean;
  /** `cpuMs` is its part of the thread's time. */
  readonly onRead: (reading: RowReading, cpuMs: number) => void;
  /** Fetches in the place of the main thread. It may be starved, so no caller may wait for such an order. */
  readonly smallReader?: SmallReader | undefined;
}

/** Begins to read a batch, and resolves when there is room for the next. */
type Start = (small: SmallContexts) => Promise<void>;

/** Fewer contexts, such as those of a question about a few running chats, get a task each. */
const contextsMin = 8;
/** The next batch is fetched while a thread reads one. */
const batchContexts = 16;
const batchesUnderWayMax = 4;
const unfitMax = 16_384;
/** After a call in which no context has fitted, so many others try none. Neighbours by id are usually of one kind. */
const skipsAfterMiss = 7;

export class RowBatches {
  readonly #call: ReadingCall;
  readonly #lanes: number;
  /** The contexts that a thread has got, each with the end of its batch. */
  readonly #underWay = new Map<string, Promise<void>>();
  /** The hashes of contexts that have needed a task of their own, so that a running chat is tried only once. */
  readonly #unfit = new Set<number>();
  #skips = 0;

  constructor(call: ReadingCall, lanes: number) {
    this.#call = call;
    this.#lanes = lanes;
  }

  /** Returns the end of the batch that is reading the context, if one is. It never rejects. */
  endOf(id: string): Promise<void> | undefined {
    return this.#underWay.get(id);
  }

  /** Reads some of the contexts, or none. It does not report failures: the task of a single context meets them too. */
  async read(ids: readonly string[], order: BatchOrder): Promise<void> {
    if (this.#call.threads === undefined) return;
    const fit = ids.filter((id) => tracePrefixOf(id) === undefined && !this.#unfit.has(hashOf(id)));
    if (fit.length < contextsMin) return;
    if (this.#skips > 0) {
      this.#skips -= 1;
      return;
    }
    const batches: Promise<void>[] = [];
    const start = async (small: SmallContexts): Promise<void> => {
      batches.push(this.#read(small, order));
      await batches.at(-batchesUnderWayMax);
    };
    await this.#fetch(await this.#fetchElsewhere(fit, order, start), order, start);
    await Promise.all(batches);
    if (fit.every((id) => this.#unfit.has(hashOf(id)))) this.#skips = skipsAfterMiss;
  }

  /** Returns the contexts that are left for the main thread. */
  async #fetchElsewhere(ids: readonly string[], order: BatchOrder, start: Start): Promise<readonly string[]> {
    const { smallReader, wants } = order;
    if (smallReader === undefined) return ids;
    for (let at = 0; at < ids.length; at += batchContexts) {
      const wanted = ids.slice(at, at + batchContexts).filter((id) => !this.#underWay.has(id) && wants(id));
      if (wanted.length === 0) continue;
      const small = await smallReader.smallContexts(wanted);
      if (small === undefined) return ids.slice(at);
      for (const id of wanted) if (!small.ids.includes(id)) this.#noteUnfit(id);
      await start(small);
    }
    return [];
  }

  async #fetch(ids: readonly string[], { wants }: BatchOrder, start: Start): Promise<void> {
    const fetched: SmallContext[] = [];
    let hasFailed = false;
    await inLanes(ids, this.#lanes, async (id) => {
      // After a failure, further reads could each take long.
      if (hasFailed || this.#underWay.has(id) || !wants(id)) return;
      try {
        const small = await fetchSmall(this.#call, id);
        if (small === undefined) this.#noteUnfit(id);
        else fetched.push(small);
      } catch {
        hasFailed = true;
        this.#noteUnfit(id);
      }
      if (fetched.length >= batchContexts) await start(joinSmall(fetched.splice(0)));
    });
    await start(joinSmall(fetched));
  }

  async #read(small: SmallContexts, { onRead }: BatchOrder): Promise<void> {
    const ids = small.ids.filter((id) => !this.#underWay.has(id));
    if (ids.length === 0) return;
    const { promise: end, resolve } = Promise.withResolvers<void>();
    for (const id of ids) this.#underWay.set(id, end);
    let cpuMs = 0;
    const call = { ...this.#call, onThreadTime: (ms: number) => (cpuMs += ms) };
    const readings = await readSmallRows(call, { ...small, ids }).catch(() => []);
    const readIds = new Set(readings.map(({ row }) => row.id));
    for (const id of ids) {
      this.#underWay.delete(id);
      if (!readIds.has(id)) this.#noteUnfit(id);
    }
    resolve();
    for (const reading of readings) onRead(reading, cpuMs / ids.length);
  }

  #noteUnfit(id: string): void {
    if (this.#unfit.size >= unfitMax) this.#unfit.clear();
    this.#unfit.add(hashOf(id));
  }
}

function hashOf(id: string): number {
  return Bun.hash.xxHash32(id);
}
