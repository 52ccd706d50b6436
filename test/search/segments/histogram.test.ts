import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { SegmentInfo } from "../../../src/indexes/derived/segments.ts";
import type { HistogramQuery } from "../../../src/indexes/search/index-port.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { seed, setOf, sourceEntry, StoredSegments } from "./stored-segments.ts";

/** Three segments of two pages each, with a millisecond between entries. */
const places = Array.from({ length: 4500 }, (_, at) => ({
  contextId: `${"abc"[at % 3]}/${at % 7}`,
  timeMs: 1000 + at,
}));
const stored = new StoredSegments();
const engine = createEngine(stored.readRows);
const segments: SegmentInfo[] = [];
for (let from = 0; from < places.length; from += 1500) {
  const entries = places
    .slice(from, from + 1500)
    .map(({ contextId, timeMs }) => sourceEntry(contextId, timeMs, timeMs, "x"));
  segments.push(...stored.store(await engine.build(seed, entries)));
}

test("counts are those of a plain loop, whatever was asked before", async () => {
  const queries = fc.record({
    prefixes: fc.constantFrom([""], ["b/"], ["a/1", "c/"], []),
    shared: fc.constantFrom(undefined, "1", "2"),
    fromMs: fc.constantFrom(0, 1000, 2499, 2500, 6000),
    stepMs: fc.constantFrom(1, 700, 2500),
    steps: fc.constantFrom(1, 5),
  });
  const property = fc.property(queries, async ({ prefixes, shared, ...periods }) => {
    const isShared = (id: string): boolean => id.endsWith(shared ?? "");
    const query: HistogramQuery = {
      ...periods,
      contexts: prefixes.map((id) => ({ id, isPrefix: true })),
      share: shared === undefined ? undefined : { version: shared, select: async (ids) => ids.map(isShared) },
    };
    const steps = places
      .filter(({ contextId }) => isShared(contextId) && prefixes.some((id) => contextId.startsWith(id)))
      .map(({ timeMs }) => Math.floor((timeMs - periods.fromMs) / periods.stepMs));
    const counts = Array.from(
      { length: periods.steps },
      (_, step) => steps.filter((each) => each === step).length,
    );
    expect(await engine.histogram(setOf(segments), query, 100)).toEqual({ counts, isCut: false });
  });
  await fc.assert(property, { seed: 36, numRuns: 200 });
});

test("a call stops after its pages, with the newest segments counted, and the next call gets further", async () => {
  const query = { contexts: [{ id: "", isPrefix: true }], fromMs: 1000, stepMs: 750, steps: 6 };
  const ask = (): Promise<unknown> => engine.histogram(setOf(segments), query, 2);
  expect(await ask()).toEqual({ counts: [0, 0, 0, 0, 750, 750], isCut: true });
  expect(await ask()).toEqual({ counts: [0, 0, 750, 750, 750, 750], isCut: true });
  expect(await ask()).toEqual({ counts: [750, 750, 750, 750, 750, 750], isCut: false });
});

const all = { contexts: [{ id: "", isPrefix: true }], fromMs: 0, stepMs: 10_000, steps: 1 };

test("pages count towards the limit also if they need no read", async () => {
  expect(await engine.histogram(setOf(segments), all, 2)).toEqual({ counts: [1500], isCut: true });
  const share = { version: "none", select: async (ids: readonly string[]) => ids.map(() => false) };
  expect(await engine.histogram(setOf(segments), { ...all, share }, 2)).toEqual({ counts: [0], isCut: true });
});

test("older entries outside the scope cause no cut", async () => {
  const own = stored.store(
    await engine.build(
      seed,
      [0, 1].map((at) => sourceEntry("own", at + 1, 9000 + at, "x")),
    ),
  );
  const query = { contexts: [{ id: "own", isPrefix: false }], fromMs: 1, stepMs: 9000, steps: 2 };
  expect(await engine.histogram(setOf([...segments, ...own]), query, 1)).toEqual({
    counts: [1, 1],
    isCut: false,
  });
});

test("calls get further also if the pages of one call are larger than the cache", async () => {
  const small = createEngine(stored.readRows, { cacheBytes: 30_000, windowPostings: 1024 });
  // A smaller segment has its pages in its header.
  const entries = Array.from({ length: 6000 }, (_, at) => sourceEntry(`c/${at}`, 1, at, `word${at}`));
  const built = await small.build(seed, entries);
  const large = [built, built, built].flatMap((each) => stored.store(each));
  const ask = (): Promise<unknown> => small.histogram(setOf(large), { ...all, stepMs: 100, steps: 60 }, 12);
  expect(await ask()).toMatchObject({ isCut: true });
  expect(await ask()).toMatchObject({ isCut: false });
});
