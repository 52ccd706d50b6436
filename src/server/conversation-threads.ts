import { availableParallelism } from "node:os";
import type { Log } from "../core/log.ts";
import { fullBytes, memoryBytesMin } from "../core/memory-shares.ts";
import { entryUrl } from "../indexes/search/index/engine-worker.ts";
import { ReadingThreads } from "../readers/threads/reading-threads.ts";
import { hasThreadPriorities } from "../system/thread-priority.ts";

/** The main thread fetches the entries for all of them, so more would wait for it. */
const usualThreadsMax = 4;

/** Leaves a core to the main thread. Each has a heap, a large read and kept readers of its own, so the memory also bounds `wanted`. */
export function readingThreadCount(
  wanted: number | undefined,
  memoryBytes: number,
  cores: number = availableParallelism(),
): number {
  if (memoryBytes < 2 * memoryBytesMin) return 0;
  const usual = Math.min(Math.max(1, cores - 1), usualThreadsMax);
  return Math.min(wanted ?? usual, Math.max(1, Math.floor(memoryBytes / fullBytes)));
}

/** The catalog gets as many threads again, as far as the memory allows. Without any, it shares those of the questions. */
export function backgroundThreadCount(readingThreads: number, memoryBytes: number): number {
  const allowed = Math.floor(memoryBytes / fullBytes);
  if (!hasThreadPriorities || allowed < 2) return 0;
  return Math.min(readingThreads, Math.max(1, allowed - readingThreads));
}

export function createReadingThreads(
  count: number,
  log: Pick<Log, "warn">,
  backgroundCount: number = 0,
): ReadingThreads | undefined {
  if (count === 0) return undefined;
  return new ReadingThreads(
    count,
    () => new Worker(entryUrl("server/conversation-thread-entry.ts")),
    log,
    backgroundCount,
  );
}
