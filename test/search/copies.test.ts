/** Searches among spans and log records that repeat their messages. */

import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import type { Candidate, EntryIndex } from "../../src/indexes/search/index-port.ts";
import type { SearchResult } from "../../src/answers/search/search-port.ts";
import { SearchRun } from "../../src/answers/search/search-run.ts";
import { appendBatch, ledgerWorld } from "../support/ledger-world.ts";
import { selectionOf } from "./documents/entries.ts";

const { ledger } = ledgerWorld();
const clock = { yield: async (): Promise<void> => {}, monotonicMs: (): number => 0 };

/** Appends a record for each set of attributes, and returns them as candidates of equal scores. */
async function stored(contextId: string, key: string, records: readonly object[]): Promise<Candidate[]> {
  const payloads = records.map((attributes) => JSON.stringify({ attributes, resource: {}, scope: {} }));
  await appendBatch(
    ledger,
    contextId,
    payloads.map((payload) => ({ key, payload })),
  );
  return records.map((_, at) => ({ contextId, sequence: at + 1, timeMs: 1, score: 1 }));
}

function search(candidates: readonly Candidate[], limit: number, pageToken = ""): Promise<SearchResult> {
  const index: EntryIndex = {
    statistics: () => Promise.reject(new Error("one index needs no statistics")),
    locate: async () => undefined,
    histogram: () => Promise.reject(new Error("a search counts nothing")),
    find: async (query) => ({ candidates: candidates.slice(0, query.limit), gaps: [] }),
  };
  const selection = selectionOf({ text: "bookkeeper" });
  const request = { selection, limit, around: 0, newest: false, near: false, pageToken, hold: () => {} };
  const parts = { index, clock, ledger, contexts: [{ id: "", isPrefix: true }] };
  return new SearchRun(parts, request, new AbortController().signal).answer();
}

/** Calls whose instructions have the word. `bytes` of each are not searched. */
const calls = (count: number, bytes: number): object[] =>
  Array.from({ length: count }, (_, at) => ({
    "gen_ai.system_instructions": `You are bookkeeper ${at}.`,
    "gen_ai.tool.definitions": "x".repeat(bytes),
  }));

const sequencesOf = ({ hits }: SearchResult): number[] => hits.map(({ found }) => found.entry.sequence);

test("a search that meets more copies than it may read has hits", async () => {
  const bytes = 512 * 1024;
  const candidates: Candidate[] = [];
  for (let at = 0; at * bytes <= limits.searchReadBytesMax; at += 1)
    candidates.push(...(await stored(`large/${at}`, "span", calls(1, bytes))));
  const { hits, gaps } = await search(candidates, 3);
  expect([hits.map(({ contextId }) => contextId), gaps]).toEqual([["large/0", "large/1", "large/2"], []]);
});

test("pages of any size agree on postponed copies, and their scores fall", async () => {
  // The first question to the index ends where the first copies are due.
  const candidates = await stored("paged", "span", calls(70, 32 * 1024));
  const whole = await search(candidates, 100);
  expect(sequencesOf(whole)).toEqual(candidates.map(({ sequence }) => sequence));
  const scores = whole.hits.map(({ score }) => score);
  expect(scores).toEqual(scores.toSorted((a, b) => b - a));
  const paged: number[] = [];
  for (let pageToken: string | undefined = ""; pageToken !== undefined;) {
    const page = await search(candidates, 16, pageToken);
    paged.push(...sequencesOf(page));
    pageToken = page.nextPageToken || undefined;
  }
  expect(paged).toEqual(sequencesOf(whole));
});

test("log records without a trace have a hit for each session", async () => {
  const asked = ["ann", "bob", "ann"].map((id) => ({
    "session.id": id,
    "gen_ai.prompt": "Call my bookkeeper",
  }));
  expect(sequencesOf(await search(await stored("otel/agent", "log", asked), 10))).toEqual([1, 2]);
});
