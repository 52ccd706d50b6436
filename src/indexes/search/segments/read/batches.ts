import type { Pace } from "../pace.ts";

/** Bounds the memory of one step of a task: pages have about 8 KiB. */
export const batchPages: number = 192;

/**
 * Runs `task` for all items, and returns the results in their order. Items run together as long as they read at most `batchPages`
 * pages, so that their reads become one call of the store. After a failure no task is still running.
 */
export async function inBatches<Item, Result>(
  items: readonly Item[],
  pace: Pace,
  pagesOf: number | ((item: Item) => number),
  task: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  let running: Promise<Result>[] = [];
  let pages = 0;
  const finishBatch = async (): Promise<void> => {
    for (const outcome of await Promise.allSettled(running)) {
      if (outcome.status === "rejected") throw outcome.reason;
      results.push(outcome.value);
    }
    running = [];
    pages = 0;
    if (pace.isDue) await pace.pause();
  };
  for (const item of items) {
    const itemPages = typeof pagesOf === "number" ? pagesOf : pagesOf(item);
    if (pages > 0 && pages + itemPages > batchPages) await finishBatch();
    pages += itemPages;
    running.push(task(item));
  }
  await finishBatch();
  return results;
}

/** Returns `from`, `from` + 1, and so on to before `to`. */
export function numbersBetween(from: number, to: number): number[] {
  const numbers: number[] = [];
  for (let number = from; number < to; number += 1) numbers.push(number);
  return numbers;
}
