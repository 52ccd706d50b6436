/** The searcher with an index that a test controls. */

import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import type { Candidate, EntryIndex } from "../../src/indexes/search/index-port.ts";
import type { SearchRequest } from "../../src/answers/search/search-port.ts";
import { type RunParts, SearchRun } from "../../src/answers/search/search-run.ts";
import { Searcher } from "../../src/answers/search/searcher.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";

const { ledger } = ledgerWorld();
await append(ledger, "a", { payload: "pear" });
await append(ledger, "b", { payload: "pear" });
await append(ledger, "c", { payload: "plum" });

const clock = { yield: async (): Promise<void> => {}, monotonicMs: (): number => 0 };
const never = new AbortController().signal;
const all = { id: "", isPrefix: true };

function requestFor(text: string, hold: SearchRequest["hold"] = () => {}): SearchRequest {
  const selection = {
    contexts: all,
    text,
    filters: [],
    sinceNs: undefined,
    untilNs: undefined,
    timeField: "",
  };
  return { selection, limit: 0, around: 1, newest: false, near: true, pageToken: "", hold };
}

function indexOf(places: readonly (readonly [string, number])[]): EntryIndex {
  const candidates = places.map(([contextId, sequence]): Candidate => ({
    contextId,
    sequence,
    timeMs: 1,
    score: 1,
  }));
  return {
    statistics: () => Promise.reject(new Error("one index needs no statistics")),
    locate: async () => undefined,
    histogram: () => Promise.reject(new Error("a search counts nothing")),
    find: async ({ limit }) => ({ candidates: candidates.slice(0, limit), gaps: [] }),
  };
}

function run(
  index: EntryIndex,
  request: SearchRequest,
  reads: RunParts["ledger"] = ledger,
): ReturnType<SearchRun["answer"]> {
  return new SearchRun({ index, clock, ledger: reads, contexts: [all] }, request, never).answer();
}

test("candidates that the ledger does not confirm are no hits, and all bytes are given back", async () => {
  let held = 0;
  const index = indexOf([
    ["c", 1],
    ["a", 2],
    ["missing", 1],
    ["b", 1],
  ]);
  const { hits, gaps, nextPageToken } = await run(
    index,
    requestFor("pear", (bytes) => (held += bytes)),
  );
  expect([hits.map(({ contextId }) => contextId), gaps, nextPageToken, held]).toEqual([["b"], [], "", 0]);
});

test("a search that ends at its limit says so; without text it can go on", async () => {
  const index = indexOf(Array.from({ length: limits.searchCandidatesMax + 1 }, (_, at) => ["c", at + 2]));
  const cut = { hits: [], gaps: [expect.stringContaining("ended at its limit")] };
  expect(await run(index, requestFor("pear"))).toEqual({ ...cut, nextPageToken: "" });
  expect(await run(index, requestFor(""))).toEqual({
    ...cut,
    nextPageToken: `t1-${limits.searchCandidatesMax + 1}-63`,
  });
});

test("a damaged or unreachable context is a gap, and an overloaded server an error", async () => {
  const failing = (error: Error): RunParts["ledger"] => ({
    list: (range) => ledger.list(range),
    get: (request) => (request.contextId === "a" ? Promise.reject(error) : ledger.get(request)),
  });
  const index = indexOf([
    ["a", 1],
    ["b", 1],
  ]);
  for (const reason of ["ENTRY_DAMAGED", "WATCH_RESTARTED"] as const) {
    const { hits, gaps } = await run(index, requestFor("pear"), failing(refused(reason, "failed")));
    expect([hits.length, gaps]).toEqual([1, [expect.stringContaining('context "a"')]]);
  }
  await expect(run(index, requestFor("pear"), failing(refused("OVERLOADED", "busy")))).rejects.toThrow(
    "busy",
  );
});

test("searches past the limit are refused until others end", async () => {
  const gate = Promise.withResolvers<void>();
  const open = indexOf([["a", 1]]);
  const index: EntryIndex = { ...open, find: (...call) => gate.promise.then(() => open.find(...call)) };
  const searcher = new Searcher({ index, clock });
  const search = (): Promise<unknown> => searcher.search(openPass(ledger), requestFor("pear"), never);
  const running = Array.from({ length: limits.searchesMax }, search);
  await expect(search()).rejects.toThrow("too many searches");
  gate.resolve();
  await Promise.all(running);
  expect(await search()).toMatchObject({ hits: [{ contextId: "a" }] });
});

test("a gap among the contexts that may have corrections is a gap of the search", async () => {
  const own = indexOf([["a", 1]]);
  const index: EntryIndex = {
    ...own,
    find: async (query, signal) =>
      query.contexts[0] === all ? { candidates: [], gaps: ["a node is silent"] } : own.find(query, signal),
  };
  const parts = { index, clock, ledger, contexts: [{ id: "a", isPrefix: false }], readable: [all] };
  const { hits, gaps } = await new SearchRun(parts, { ...requestFor("pear"), current: true }, never).answer();
  expect([hits.length, gaps]).toEqual([1, ["corrections may be missing: a node is silent"]]);
});

test("hits without corrections cost one question to the index together", async () => {
  const own = indexOf([
    ["a", 1],
    ["b", 1],
  ]);
  let questions = 0;
  const index: EntryIndex = {
    ...own,
    find: async (query, signal) =>
      (questions += 1) > 1 ? { candidates: [], gaps: [] } : own.find(query, signal),
  };
  const { hits } = await run(index, { ...requestFor("pear"), current: true });
  expect([hits.length, questions]).toEqual([2, 2]);
});
