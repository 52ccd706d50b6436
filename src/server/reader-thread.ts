/**
 * The main thread's side of the Worker that does background work at a low priority: it reads the ledger file for the scrub, the
 * indexes and the catalog, and builds and merges segments.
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
import type { BuildingReader } from "../indexes/derived/built-batch.ts";
import type { SmallReader } from "../indexes/catalog/stored-small-contexts.ts";
import type { BackgroundEngine, ReadRows } from "../indexes/search/index/engine-port.ts";
import { type OpenStore, StoreError } from "../record/ledger/store-port.ts";
import { within } from "../system/tasks/within.ts";
import { keepCollectorHelpers } from "../system/thread-priority.ts";
import {
  EngineCrashError,
  entryUrl,
  startThread,
  type Thread,
} from "../indexes/search/index/engine-worker.ts";

type FileReads = Screener & BatchReader & BuildingReader & SmallReader;

export interface ThreadReads extends FileReads {
  /** Drops the connection with its caches. If `isFinal`, no read opens another. */
  disconnect(isFinal: boolean): Promise<void>;
}

type StartedThread = ThreadReads & BackgroundEngine & Thread;

export const fileKey = "ledger file";
/** A smaller ledger is not worth the memory of another connection. */
const entriesMin = 4096;
/** After a failure other threads do the work for so long. */
const restMs = 10_000;
/** An erasure waits no longer for a thread that is busy or starved. */
const forgetMsMax = 50;

export type ReaderThread = ReturnType<typeof createReaderThread>;

export function createReaderThread(clock: Pick<Clock, "monotonicMs" | "after">, log: Log) {
  let attached: OpenStore | undefined;
  let thread: StartedThread | undefined;
  let readIndexRows: ReadRows | undefined;
  let hasRead = false;
  let restsUntilMs = 0;
  /** Set if the thread rests because it has ended. */
  let crash: EngineCrashError | undefined;
  const isMemoryScarce = (): boolean => shares.contextsCached < limits.contextsCachedMax;
  const started = (): StartedThread => {
    if (attached === undefined) throw new StoreError("closed", "the store is closed");
    keepCollectorHelpers();
    setEnvironmentData(fileKey, attached.sharedFile?.());
    const url = entryUrl("server/reader-thread-entry.ts");
    return (thread ??= startThread("the background work", url, readIndexRows) as StartedThread);
  };
  const read = async (name: keyof FileReads, args: unknown[]): Promise<unknown> => {
    const store = attached;
    if (store?.sharedFile?.() === undefined || isMemoryScarce() || clock.monotonicMs() < restsUntilMs) return;
    if (!hasRead && ((await store.order()).end < entriesMin || attached !== store)) return;
    hasRead = true;
    return await Reflect.apply(started()[name], undefined, args);
  };
  const rest = (error: unknown): void => {
    restsUntilMs = clock.monotonicMs() + restMs;
    crash = error instanceof EngineCrashError ? error : undefined;
    if (crash !== undefined) log.warn(crash.message);
  };
  const methodOf =
    (name: keyof FileReads) =>
    (...args: unknown[]) =>
      read(name, args).catch(rest);
  const onThread = async <Result>(work: (thread: StartedThread) => Promise<Result>): Promise<Result> => {
    if (crash !== undefined && clock.monotonicMs() < restsUntilMs) throw crash;
    try {
      return await work(started());
    } catch (error) {
      if (error instanceof EngineCrashError) rest(error);
      throw error;
    }
  };
  const engine: BackgroundEngine = {
    build: (...args) => onThread((each) => each.build(...args)),
    buildUnstored: (...args) => onThread((each) => each.buildUnstored(...args)),
    contents: (set) => onThread((each) => each.contents(set)),
    merge: (...args) => onThread((each) => each.merge(...args)),
    release: async (segments) => await thread?.release(segments),
    forgetTexts: async () => await thread?.forgetTexts(),
  };
  return {
    /** Each resolves with undefined if the thread is not in use or has failed. */
    reads: new Proxy({} as FileReads, { get: (_, name: keyof FileReads) => methodOf(name) }),
    /** Call it once, before `attach`. Returns undefined if the memory is too scarce for the thread. */
    engineOn(readRows: ReadRows): BackgroundEngine | undefined {
      readIndexRows = readRows;
      return isMemoryScarce() ? undefined : engine;
    },
    attach(store: OpenStore): void {
      attached = store;
    },
    /** Call it before the store is closed: the last connection to close must be the writer's. */
    async detach(): Promise<void> {
      const [ending, isConnected] = [thread, hasRead];
      attached = thread = undefined;
      hasRead = false;
      // A thread that is ended in a transaction would keep its lock.
      if (isConnected) await ending?.disconnect(true).catch(rest);
      await ending?.close();
    },
    /** Takes erased entries out of the thread's memory, before any later read. */
    async forget(): Promise<void> {
      if (hasRead && thread) await within(clock, forgetMsMax, thread.disconnect(false).catch(rest), () => {});
    },
  };
}
