/** Large entries take the main thread for short steps only, and are found like small ones. */

import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { limits } from "../../src/core/limits.ts";
import { excerptOf } from "../../src/indexes/search/documents/excerpt.ts";
import { Matcher } from "../../src/indexes/search/documents/matcher.ts";
import type { EntryIndex } from "../../src/indexes/search/index-port.ts";
import { findInSteps } from "../../src/answers/search/large-entries.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { scanEntries } from "../../src/answers/scan/scan.ts";
import type { SearchResult } from "../../src/answers/search/search-port.ts";
import { type RunParts, SearchRun } from "../../src/answers/search/search-run.ts";
import { newWordCursor, visitWords, visitWordsUntil } from "../../src/indexes/search/text/words.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { entryWith, selectionOf } from "./documents/entries.ts";
import { callOf } from "./scan/scanning.ts";
import { threadTime } from "../../src/system/thread-time.ts";

const long = `${"filler ".repeat(30_000)}green tea from Uji`;
const world = ledgerWorld();
await append(world.ledger, "long", { payload: long });
await append(world.ledger, "long", { payload: long.replace("green tea", "tea green") });
const selection = selectionOf({ text: '"green tea"' });

/** Every time slice has ended when it is looked at. */
function hurriedClock(stepMs = 2): RunParts["clock"] & { yields: number } {
  let nowMs = 0;
  const clock = {
    yields: 0,
    monotonicMs: (): number => (nowMs += stepMs),
    async yield(): Promise<void> {
      clock.yields += 1;
    },
  };
  return clock;
}

function search(
  contextId: string,
  sequences: readonly number[],
  around: number,
  parts: Pick<RunParts, "clock" | "ledger">,
): Promise<SearchResult> {
  const candidates = sequences.map((sequence) => ({ contextId, sequence, timeMs: 1, score: 1 }));
  const index: EntryIndex = {
    statistics: () => Promise.reject(new Error("one index needs no statistics")),
    locate: async () => undefined,
    histogram: () => Promise.reject(new Error("a search counts nothing")),
    find: async () => ({ candidates, gaps: [] }),
  };
  const request = { selection, limit: 100, around, newest: false, near: true, pageToken: "", hold() {} };
  const { signal } = new AbortController();
  return new SearchRun({ ...parts, index, contexts: [selection.contexts] }, request, signal).answer();
}

test("a search gives way within an entry", async () => {
  const clock = hurriedClock();
  const { hits } = await search("long", [1, 2], 0, { clock, ledger: world.ledger });
  expect(hits.map(({ found }) => found.excerpt)).toEqual([expect.stringMatching(/^….*green tea from Uji$/)]);
  expect(clock.yields).toBeGreaterThan(200);
});

test("a count and an export give way within an entry", async () => {
  const clock = hurriedClock();
  const call = callOf(world, { pool: new ScanPool(clock) });
  const request = { selection, groupBy: [], sums: [], timeZone: "", allowGaps: false, pageToken: "" };
  expect((await countEntries(call, request)).tally.total.count).toBe(1);
  expect(clock.yields).toBeGreaterThan(200);

  clock.yields = 0;
  const batches = await Array.fromAsync(
    scanEntries(call, { selection, keepParts: false, allowGaps: false, resumeToken: "" }),
  );
  expect(batches.flatMap(({ entries }) => entries.map(({ entry }) => entry.sequence))).toEqual([1]);
  expect(clock.yields).toBeGreaterThan(200);
});

test("one entry at a time is in memory as passages, also if a check is ended", async () => {
  const pauses: string[] = [];
  const find = (name: string): Promise<void> =>
    findInSteps(new Matcher(selection), entryWith(long), {
      holder: undefined,
      async pause() {
        if (pauses.push(name) === 3) throw new Error("cancelled");
      },
    });
  const outcomes = await Promise.allSettled(["a", "b", "c"].map(find));
  expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
  expect(pauses.join("")).toMatch(/^aaab+c+$/);
});

test("neighbours count towards the bytes that a search reads", async () => {
  const { ledger } = ledgerWorld();
  await append(ledger, "wide", { payload: new Uint8Array(1024 * 1024) });
  for (let count = 0; count < 100; count += 1) await append(ledger, "wide", { payload: "green tea" });
  let bytes = 0;
  const besideLarge: RunParts["ledger"] = {
    list: (range) => ledger.list(range),
    async get(request) {
      const isHit = request.limit === 1;
      const page = await ledger.get(
        isHit ? request : { ...request, afterSequence: 0n, beforeSequence: 2n, newestFirst: false },
      );
      for (const { wire } of page.entries) bytes += wire.length;
      return page;
    },
  };
  const sequences = Array.from({ length: 100 }, (_, at) => at + 2);
  const { hits, gaps } = await search("wide", sequences, 2, { clock: hurriedClock(), ledger: besideLarge });
  expect([hits.length, hits[0]?.before.length, hits[99]?.before.length]).toEqual([100, 1, 0]);
  expect(gaps).toEqual([expect.stringContaining("lack their neighbours")]);
  expect(bytes).toBeLessThan(limits.searchReadBytesMax + 2 * limits.entryWireBytesMax);
});

/** Every look at the processor time finds `stepMs` more. */
function slowProcessor(stepMs: number): Disposable {
  let nowMs = 0;
  return spyOn(threadTime, "nowMs").mockImplementation(() => (nowMs += stepMs));
}

test("waits on a busy machine cut neither a search nor a count", async () => {
  const clock = hurriedClock(limits.searchWorkMsMax);
  expect((await search("long", [1, 2], 0, { clock, ledger: world.ledger })).gaps).toEqual([]);
  const request = { selection, groupBy: [], sums: [], timeZone: "", allowGaps: false, pageToken: "" };
  expect((await countEntries(callOf(world, { pool: new ScanPool(clock) }), request)).nextPageToken).toBe("");
});

test("a search ends at its limit of time, and says so", async () => {
  using _ = slowProcessor(limits.searchWorkMsMax / 10);
  const { hits, gaps } = await search("long", [1, 2], 0, { clock: hurriedClock(), ledger: world.ledger });
  expect(hits).toHaveLength(1);
  expect(gaps).toEqual([expect.stringContaining("there may be more hits")]);
});

test("a count ends a page at its limit of time, and the pages add up", async () => {
  using _ = slowProcessor(limits.searchWorkMsMax);
  const call = callOf(world, { pool: new ScanPool(hurriedClock()) });
  const request = { selection, groupBy: [], sums: [], timeZone: "", allowGaps: false };
  const first = await countEntries(call, { ...request, pageToken: "" });
  const second = await countEntries(call, { ...request, pageToken: first.nextPageToken });
  expect([first.tally.total.count, second.tally.total.count, second.nextPageToken]).toEqual([1, 0, ""]);
});

test("the excerpt of a long entry shows the passage with the most query words", () => {
  const filler = "filler ".repeat(2000);
  const entry = entryWith([`tea ${filler}`, `${filler}green tea from Uji ${filler}`, `green ${filler}`]);
  const { query } = new Matcher(selectionOf({ text: "green tea" }));
  expect(excerptOf(entry, query, 40)).toBe("…filler green tea from Uji filler…");
});

test("steps of any length visit the words of one pass", async () => {
  const unit = fc.constantFrom(
    " ",
    "aB",
    "_",
    "1",
    "東",
    "京",
    "กิ",
    "'t",
    "-",
    "😀",
    "QUJDa0RFRkc".repeat(4),
  );
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 40 }), fc.integer({ min: 1, max: 9 }), (text, step) => {
      const [whole, stepped]: [unknown[], unknown[]] = [[], []];
      visitWords(text, (...visit) => whole.push(visit));
      for (const cursor = newWordCursor(); cursor.at < text.length;)
        visitWordsUntil(text, cursor, Math.min(text.length, cursor.at + step), (...visit) =>
          stepped.push(visit),
        );
      expect(stepped).toEqual(whole);
    }),
    { numRuns: 300 },
  );
});
