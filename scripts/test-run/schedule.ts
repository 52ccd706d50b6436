/**
 * Decides which files run together, and when.
 *
 * @module
 */

import { cpus } from "node:os";
import { expectedMs } from "../steps/test-timings.ts";

/** Keeps two cores busy while some tests wait for servers. More workers only stretch each step, until real timeouts expire. */
const workers = 4;
/** These take the shortest files, and only while cores are idle because all other tests wait. */
const spare = { workers: 2, batchMs: 8000, idleCoresMin: 0.3, lookMs: 300 };
/** A process grows with each file. */
const batchFilesMax = 40;

/** Gives each file to `run` once, the longest first, in batches that are expected to take at most `batchMs`. */
export async function runInBatches(
  files: readonly string[],
  batchMs: number,
  run: (batch: readonly string[]) => Promise<void>,
): Promise<void> {
  const waiting = files.toSorted((a, b) => expectedMs(b) - expectedMs(a));
  const work = async (): Promise<void> => {
    while (waiting.length > 0) {
      // Batches shrink towards the end, so that the workers end together.
      const shareMs = waiting.reduce((sum, file) => sum + expectedMs(file), 0) / (2 * workers);
      await run(waiting.splice(0, fitting(waiting, Math.min(batchMs, shareMs))));
    }
  };
  const fillIn = async (): Promise<void> => {
    while (waiting.length > 0)
      if ((await idleCores()) >= spare.idleCoresMin && waiting.length > 0)
        await run(waiting.splice(-fitting(waiting.toReversed(), Math.min(batchMs, spare.batchMs))));
  };
  await Promise.all([
    ...Array.from({ length: workers }, work),
    ...Array.from({ length: spare.workers }, fillIn),
  ]);
}

/** Returns how many of the first files fit into a batch; one at least. */
function fitting(files: readonly string[], batchMs: number): number {
  let sumMs = 0;
  return Math.max(
    1,
    files.slice(0, batchFilesMax).filter((file) => (sumMs += expectedMs(file)) <= batchMs).length,
  );
}

async function idleCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const before = idleMs();
  await Bun.sleep(spare.lookMs);
  return (idleMs() - before) / spare.lookMs;
}
