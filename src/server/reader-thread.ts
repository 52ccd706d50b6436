/**
 * The main thread's side of the Worker that reads the ledger file for the scrub and the indexes.
 *
 * @module
 */

import { setEnvironmentData } from "node:worker_threads";
import { limits } from "../core/limits.ts";
import type { Log } from "../core/log.ts";
import { shares } from "../core/memory-shares.ts";
import type { Clock } from "../core/ports.ts";
import type { Screener } from "../record/damage/scrubber.ts";
import type { BatchReader } from "../indexes/derived/batch.ts";
import type { OpenStore } from "../record/ledger/store-port.ts";
import {
  EngineCrashError,
  entryUrl,
  startThread,
  type Thread,
} from "../indexes/search/index/engine-worker.ts";

export interface ThreadReads extends Screener, BatchReader {
  /** Drops the connection with its caches. If `isFinal`, no read opens another. */
  release(isFinal: boolean): Promise<void>;
}

export const fileKey = "ledger file";
/** A smaller ledger is not worth the memory of a thread. */
const entriesMin = 4096;
/** After a failure the main thread reads by itself for so long. */
const restMs = 10_000;

export type ReaderThread = ReturnType<typeof createReaderThread>;

export function createReaderThread(clock: Pick<Clock, "monotonicMs">, log: Log) {
  let attached: OpenStore | undefined;
  let thread: (ThreadReads & Thread) | undefined;
  let restsUntilMs = 0;
  const call = async (name: keyof ThreadReads, ...args: unknown[]): Promise<unknown> => {
    const [store, file] = [attached, attached?.sharedFile?.()];
    const isMemoryScarce = shares.contextsCached < limits.contextsCachedMax;
    if (store === undefined || file === undefined || isMemoryScarce || clock.monotonicMs() < restsUntilMs)
      return;
    if (thread === undefined && ((await store.order()).end < entriesMin || attached !== store)) return;
    setEnvironmentData(fileKey, file);
    const url = entryUrl("server/reader-thread-entry.ts");
    thread ??= startThread("the background reader", url) as ThreadReads & Thread;
    return await Reflect.apply(thread[name], thread, args);
  };
  const rest = (error: unknown): void => {
    restsUntilMs = clock.monotonicMs() + restMs;
    if (error instanceof EngineCrashError) log.warn(error.message);
  };
  const methodOf =
    (name: keyof ThreadReads) =>
    (...args: unknown[]) =>
      call(name, ...args).catch(rest);
  return {
    /** Each resolves with undefined if the thread is not in use or has failed. */
    reads: new Proxy({} as Screener & BatchReader, { get: (_, name: keyof ThreadReads) => methodOf(name) }),
    attach(store: OpenStore): void {
      attached = store;
    },
    /** Call it before the store is closed: the last connection to close must be the writer's. */
    async detach(): Promise<void> {
      const ending = thread;
      attached = thread = undefined;
      // A thread that is ended in a transaction would keep its lock.
      await ending?.release(true).catch(rest);
      await ending?.close();
    },
    /** Takes erased entries out of the thread's memory. */
    forget: async (): Promise<void> => await thread?.release(false).catch(rest),
  };
}
