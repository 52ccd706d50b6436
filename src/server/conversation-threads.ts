import { availableParallelism } from "node:os";
import type { Log } from "../core/log.ts";
import { fullBytes, memoryBytesMin } from "../core/memory-shares.ts";
import { entryUrl } from "../indexes/search/index/engine-worker.ts";
import { ReadingThreads } from "../readers/threads/reading-threads.ts";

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

export function createReadingThreads(count: number, log: Pick<Log, "warn">): ReadingThreads | undefined {
  if (count === 0) return undefined;
  return new ReadingThreads(count, () => new Worker(entryUrl("server/conversation-thread-entry.ts")), log);
}
