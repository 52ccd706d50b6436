import { heapStats } from "bun:jsc";
import { expect, spyOn, test } from "bun:test";
import { planMerge } from "../../../src/indexes/derived/merge-plan.ts";
import type { BuiltSegment, SegmentInfo, SequenceRange } from "../../../src/indexes/derived/segments.ts";
import type { IndexQuery } from "../../../src/indexes/search/index-port.ts";
import type { IndexEngine, SourceEntry } from "../../../src/indexes/search/index/engine-port.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { DeltaCoder } from "../../../src/indexes/search/segments/format/deltas.ts";
import { termHash } from "../../../src/indexes/search/segments/format/hashes.ts";
import { Header } from "../../../src/indexes/search/segments/format/header.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { storedHashes } from "./stored-hashes.ts";
import { queryOf, seed, setOf, sourceEntry, StoredSegments } from "./stored-segments.ts";

interface Span extends SourceEntry {
  readonly chat: number;
  readonly turn: number;
}

/** Words are numbers, of which the low ones are common. */
function wordOf(random: SeededRandom): string {
  return String(Math.floor(50_000 ** random.fraction()));
}

/** Only this turn has it, and the histories that repeat the turn. */
function ownWord(chat: number, turn: number): string {
  return String(1_000_000 + 1000 * chat + turn);
}

/** Chats that take turns, with a trace for each turn. Every third chat sends only its last messages. */
function spansOf(chats: number, turns: number): Span[] {
  const random = new SeededRandom(1);
  const text = (words: number): string => Array.from({ length: words }, () => wordOf(random)).join(" ");
  const system = { role: "system", content: text(600) };
  const histories = Array.from({ length: chats }, (): object[] => []);
  return Array.from({ length: chats * turns }, (_, at) => {
    const [chat, turn] = [at % chats, Math.floor(at / chats)];
    const history = histories[chat] ?? [];
    history.push({ role: "user", content: `${ownWord(chat, turn)} ${text(120)}` });
    const messages = JSON.stringify([system, ...(chat % 3 === 2 ? history.slice(-12) : history)]);
    const span = { resource: {}, scope: {}, attributes: { "gen_ai.input.messages": messages } };
    const contextId = `otel/traces/${Bun.MD5.hash(String(at), "hex")}`;
    return { ...sourceEntry(contextId, 1, 1000 + at, JSON.stringify(span), "span"), chat, turn };
  });
}

const notes = Array.from({ length: 6000 }, (_, at) =>
  sourceEntry(
    `${at % 2 === 0 ? "notes" : "posts"}/${at % 50}`,
    at + 1,
    at,
    `1 1 2 ${at} ${7 * at} ${11 * at}`,
  ),
);
const spans = spansOf(6, 24);

function world(): { stored: StoredSegments; engine: IndexEngine } {
  const stored = new StoredSegments();
  return { stored, engine: createEngine(stored.readRows, { cacheBytes: 1e6, windowPostings: 2048 }) };
}

function rangesOf(erased: readonly SourceEntry[]): SequenceRange[] {
  return erased.map(({ contextId }) => ({ contextId, from: 1, through: 1 }));
}

function headerOf(built: BuiltSegment | undefined): Header | undefined {
  return Header.parse(built?.rows[0]?.bytes ?? new Uint8Array(0));
}

async function expectSameAnswers(
  { stored, engine }: ReturnType<typeof world>,
  segments: readonly SegmentInfo[],
  entries: readonly SourceEntry[],
): Promise<void> {
  const [set, plain] = [setOf(segments), setOf(stored.store(await engine.build(seed, entries)))];
  const random = new SeededRandom(2);
  for (let round = 0; round < 60; round += 1) {
    const span = spans[random.below(spans.length)];
    const words = [wordOf(random), wordOf(random), ownWord(span?.chat ?? 0, random.below(24))];
    const id = ["", "otel/traces/", "otel/traces/7", span?.contextId ?? "", "posts/"][round % 5] ?? "";
    const query: IndexQuery = queryOf(words, {
      contexts: [{ id, isPrefix: true }],
      required: round % 2 === 0 ? [] : [words.slice(1)],
      limit: 200,
    });
    expect(await engine.find(set, query)).toEqual(await engine.find(plain, query));
    expect(await engine.statistics(set, query, words)).toEqual(await engine.statistics(plain, query, words));
    expect(await engine.ranges(set, query)).toEqual(await engine.ranges(plain, query));
  }
}

test("the index of a traced chat grows with its turns, and not with its repeated history", async () => {
  const bytesOf = async (turns: number): Promise<number> =>
    (await world().engine.build(seed, spansOf(2, turns), true))?.bytes ?? NaN;
  expect((await bytesOf(100)) / (await bytesOf(10))).toBeLessThan(8);
});

test("a segment with deltas answers as one without", async () => {
  const { stored, engine } = world();
  const built = await engine.build(seed, [...notes, ...spans], true);
  expect(headerOf(built)?.deltas.count).toBeGreaterThan(100);
  await expectSameAnswers({ stored, engine }, stored.store(built), [...notes, ...spans]);
});

test("a search holds no memory for each entry of the segments that it decodes", async () => {
  const { stored, engine } = world();
  const built = await engine.build(seed, [...notes, ...spans], true);
  const segments = Array.from({ length: 200 }, () => stored.store(built)).flat();
  const heldBytes: number[] = [];
  const measuring = createEngine((index, addresses) => {
    Bun.gc(true);
    heldBytes.push(heapStats().extraMemorySize);
    return stored.readRows(index, addresses);
  });
  expect(await measuring.find(setOf(segments), queryOf([ownWord(0, 23)]))).not.toEqual([]);
  const grownBytes = Math.max(...heldBytes) - (heldBytes[0] ?? NaN);
  expect(grownBytes / (segments.length * notes.length)).toBeLessThan(12);
});

test("a word that the cache has no room for is not decoded again for each window", async () => {
  const { stored, engine } = world();
  const set = setOf(stored.store(await engine.build(seed, spans, true)));
  const query = queryOf(["1"], { limit: spans.length });
  const expected = await engine.find(set, query);
  using decode = spyOn(DeltaCoder.prototype, "decode");
  const uncached = createEngine(stored.readRows, { cacheBytes: 0, windowPostings: 8 });
  expect(await uncached.find(set, query)).toEqual(expected);
  expect(decode.mock.calls.length).toBeLessThanOrEqual(10);
});

test("a merge has the bytes of a build, with deltas or without, and nothing of the entries that it leaves out", async () => {
  const { stored, engine } = world();
  const parts = [spans.slice(0, 50), spans.slice(50, 56), [...spans.slice(56), ...notes]];
  const built = await Promise.all(parts.map((part, at) => engine.build(seed, part, at !== 1)));
  const set = setOf(built.flatMap((segment) => stored.store(segment)));
  const erased = spans.filter(({ turn }) => turn === 0 || turn % 7 === 6);
  const left = [...notes, ...spans.filter((span) => !erased.includes(span))];
  for (const allowsDeltas of [true, false]) {
    const merged = await engine.merge(set, rangesOf(erased), allowsDeltas);
    expect(merged).toEqual(await engine.build(seed, left, allowsDeltas));
    expect(headerOf(merged)?.deltas.count !== 0).toBe(allowsDeltas);
  }
});

test("a patch takes a whole chat out, though the others have its instructions, and leaves none of its words", async () => {
  const { stored, engine } = world();
  let left = spans;
  let segments = stored.store(await engine.build(seed, [...notes, ...spans], true));
  const rows = stored.rows.get(1);
  for (const chat of [2, 0]) {
    const erased = spans.filter((span) => span.chat === chat);
    const ownHashes = new Set(erased.map(({ turn }) => termHash(seed, ownWord(chat, turn))));
    expect(storedHashes(rows).intersection(ownHashes)).toEqual(ownHashes);
    const patch = await engine.patch(setOf(segments), rangesOf(erased));
    for (const { number, bytes } of patch?.rows ?? []) rows?.set(number, bytes);
    segments = segments.map((info) => ({ ...info, holes: patch?.holes ?? 0 }));
    left = left.filter((span) => span.chat !== chat);
    expect(storedHashes(rows).intersection(ownHashes)).toEqual(new Set());
  }
  const fresh = await engine.build(seed, [...notes, ...left], true);
  expect(storedHashes(rows)).toEqual(storedHashes(stored.rows.get(stored.store(fresh)[0]?.id ?? 0)));
  expect(await engine.merge(setOf(segments), [], true)).toEqual(fresh);
  await expectSameAnswers({ stored, engine }, segments, [...notes, ...left]);
});

test("no patch takes the base from a later turn", async () => {
  const { stored, engine } = world();
  const set = setOf(stored.store(await engine.build(seed, [...notes, ...spans], true)));
  const erased = spans.filter(({ chat, turn }) => chat === 0 && turn <= 10);
  expect(await engine.patch(set, rangesOf(erased))).toBeUndefined();
});

test("a segment with deltas has a version that 0.7.0 refuses, and no other has", async () => {
  const versionOf = async (entries: readonly SourceEntry[], allowsDeltas: boolean): Promise<unknown> =>
    (await world().engine.build(seed, entries, allowsDeltas))?.rows[0]?.bytes[4];
  expect([await versionOf(spans, true), await versionOf(spans, false), await versionOf(notes, true)]).toEqual(
    [3, 2, 2],
  );
});

test("a segment with deltas is not merged again for each later one, nor beyond the work of a large merge", () => {
  const size = { entriesMax: 100_000, bytesMax: 1000 };
  const segment = (entries: number, bytes: number, omitted?: number): SegmentInfo => ({
    id: 1,
    entries,
    bytes,
    firstMs: 0,
    lastMs: 0,
    omitted,
  });
  const [small, full] = [segment(10, 300), segment(10, 1000)];
  expect(planMerge([segment(900, 600), small, full], size)).toHaveLength(2);
  expect(planMerge([segment(900, 600, 5000), small, full], size)).toEqual([]);
  expect(planMerge([segment(900, 600, 5000), small, small, full], size)).toEqual([small, small]);
  expect(
    planMerge(
      Array.from({ length: 8 }, () => segment(10, 10, 3_000_000)),
      size,
    ),
  ).toHaveLength(2);
});
