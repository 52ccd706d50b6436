import { expect, test } from "bun:test";
import { Nursery } from "../../src/system/nursery.ts";

/** Returns how often a second of commits, one each millisecond, is collected. */
function collections(entriesPerCommit: number, residentBytes: number): number {
  let nowMs = 0;
  let count = 0;
  const nursery = new Nursery({
    monotonicMs: () => nowMs,
    residentBytes: () => residentBytes,
    collectYoung: () => (count += 1),
  });
  for (; nowMs < 1000; nowMs += 1) nursery.committed(entriesPerCommit);
  return count;
}

test.each([
  ["once for 4,000 entries", 10, 300e6, 2],
  ["at most ten times a second", 5000, 300e6, 10],
  ["not while few entries come", 1, 300e6, 0],
  ["not while the process is small", 10, 100e6, 0],
])("the young generation is collected %s", (_, entriesPerCommit, residentBytes, wanted) => {
  expect(collections(entriesPerCommit, residentBytes)).toBe(wanted);
});
