/** When a thread collects its garbage by itself. */

import { expect, test } from "bun:test";
import { MemoryUpkeep } from "../../src/core/memory-upkeep.ts";

/** Returns a function that runs an interval for each CPU time, and returns the positions of those that end with a collection. */
function threadOf(upkeep: MemoryUpkeep, collectionMs = 100): (...workMs: number[]) => number[] {
  let usedMs = 0;
  return (...workMs) => {
    const collected: number[] = [];
    for (const [position, ms] of workMs.entries()) {
      usedMs += ms;
      upkeep.run({
        cpuMs: () => usedMs,
        collect() {
          usedMs += collectionMs;
          collected.push(position);
        },
      });
    }
    return collected;
  };
}

test("a thread collects once after its work has ended, and never during it", () => {
  const run = threadOf(new MemoryUpkeep());
  expect(run(3000, 3000, 400, 10, 10, 10, 3000, 0, 0)).toEqual([3, 7]);
});

test("a collection does not count as work, however long it takes", () => {
  const run = threadOf(new MemoryUpkeep(), 5000);
  expect(run(1000, ...Array<number>(1000).fill(0))).toEqual([1]);
});

test("light work without end pays at most a twentieth more", () => {
  const [intervals, workMs, collectionMs] = [1000, 50, 200];
  const { length } = threadOf(new MemoryUpkeep(), collectionMs)(...Array<number>(intervals).fill(workMs));
  expect(length).toBeGreaterThan(1);
  expect((length - 1) * collectionMs).toBeLessThanOrEqual((intervals * workMs) / 20);
});

test("what caches drop is collected when it adds up, as soon as the thread is quiet", () => {
  const upkeep = new MemoryUpkeep();
  const dropped = [600_000, 0, 600_000];
  const cache = { expire: (): number => dropped.shift() ?? 0 };
  upkeep.add(cache);
  expect(threadOf(upkeep)(0, 0, 300, 0, 0)).toEqual([3]);
  // The upkeep alone would not keep the cache alive until here.
  expect(cache.expire()).toBe(0);
});
