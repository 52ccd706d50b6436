import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { SegmentInfo, SequenceRange } from "../../../src/indexes/derived/segments.ts";
import { createEngine, type EngineSizes } from "../../../src/indexes/search/segments/engine.ts";
import { headerRow, rowNumber, sections } from "../../../src/indexes/search/segments/format.ts";
import { Header } from "../../../src/indexes/search/segments/format/header.ts";
import { runsOfPage } from "../../../src/indexes/search/segments/format/vector-pages.ts";
import { PlainScan } from "../plain-scan.ts";
import { type PlacedEntry, RandomLedger } from "./random-ledger.ts";
import { seed, setOf, StoredSegments } from "./stored-segments.ts";

interface Held {
  readonly info: SegmentInfo;
  readonly entries: readonly PlacedEntry[];
}

const long = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";

test("small segments answer as a plain scan does, however they are built and merged", async () => {
  await fc.assert(
    fc.property(
      fc.integer(),
      fc.integer({ min: 1, max: 40 }),
      fc.integer({ min: 1, max: 150 }),
      async (start, contexts, entries) => {
        const ledger = new RandomLedger(start, contexts, entries);
        await compareWithScan(
          ledger,
          {
            cacheBytes: ledger.pick([0, 1e6]),
            vectorCacheBytes: ledger.pick([0, 1e6]),
            windowPostings: ledger.pick([16, 65_536]),
          },
          10,
        );
      },
    ),
    { numRuns: long ? 300 : 25 },
  );
});

test("segments of many pages do too", async () => {
  await fc.assert(
    fc.property(fc.noShrink(fc.integer()), async (start) => {
      await compareWithScan(
        new RandomLedger(start, 3000, 9000),
        { cacheBytes: 200_000, vectorCacheBytes: 100_000, windowPostings: 2048 },
        24,
      );
    }),
    { numRuns: long ? 4 : 1 },
  );
});

test("a patched segment answers and merges like one that never had the entries", async () => {
  const ledger = new RandomLedger(1, 300, 3000);
  const stored = new StoredSegments();
  const engine = createEngine(stored.readRows, undefined, { exactMax: 5, keptMin: 20 });
  let entries: readonly PlacedEntry[] = ledger.entries;
  let segments = stored.store(await engine.build(seed, entries));
  for (let round = 0; round < 2; round += 1) {
    const ranges = Array.from({ length: 20 }, () => ledger.pick(entries)).map(({ contextId, sequence }) => ({
      contextId,
      from: sequence,
      through: sequence + 2,
    }));
    const { rows = [], holes = 0 } = (await engine.patch(setOf(segments), ranges)) ?? {};
    for (const { number, bytes } of rows) stored.rows.get(1)?.set(number, bytes);
    segments = segments.map((info) => ({ ...info, holes }));
    entries = entries.filter((entry) => !isIn(ranges, entry));
    expect(await engine.holders(setOf(segments), ranges)).toEqual([]);
  }
  const scan = new PlainScan(entries, { exactMax: 5, keptMin: 20 });
  for (const query of Array.from({ length: 24 }, () => ledger.query()))
    expect(await engine.find(setOf(segments), query)).toEqual(await scan.find(query));
  expect(await engine.merge(setOf(segments), [])).toEqual(await engine.build(seed, entries));

  const rows = stored.rows.get(1) ?? new Map<number, Uint8Array>();
  const header = Header.parse(rows.get(headerRow) ?? new Uint8Array(0));
  for (const kind of [sections.vectors, sections.signs]) {
    const erased = Array.from({ length: header?.pageCount(kind) ?? 0 }, (_, page) =>
      rows.get(rowNumber(kind, page)),
    )
      .flatMap((page) => runsOfPage(kind, page ?? new Uint8Array(0)))
      .flatMap(({ count, recordBytes, records }) =>
        Array.from({ length: count }, (_, i) =>
          Buffer.from(records.subarray(i * recordBytes, (i + 1) * recordBytes)),
        ),
      )
      .filter((record) => header?.holes.includes(record.readInt32LE()));
    expect(new Set(erased.flatMap((record) => [...record.subarray(4)]))).toEqual(new Set([0]));
  }
});

async function compareWithScan(ledger: RandomLedger, sizes: EngineSizes, queryCount: number): Promise<void> {
  const preselection = { exactMax: ledger.pick([0, 5, 100_000]), keptMin: ledger.pick([1, 20]) };
  const stored = new StoredSegments();
  const engine = createEngine(stored.readRows, sizes, preselection);
  let held: Held[] = [];
  for (const entries of divided(ledger)) {
    const [info] =
      ledger.below(4) === 0
        ? [await engine.buildUnstored(seed, entries)]
        : stored.store(await engine.build(seed, entries));
    if (info !== undefined) held.push({ info, entries });
  }

  for (let round = 0; round < 2; round += 1) {
    const ranges = Array.from({ length: ledger.below(4) }, () => ledger.range());
    const holders = held.filter(({ entries }) => entries.some((entry) => isIn(ranges, entry)));
    expect(await engine.holders(setOf(infosOf(held)), ranges)).toEqual(holders.map(({ info }) => info.id));
    const inputs = held.filter(() => ledger.below(2) === 0);
    const entries = inputs.flatMap((input) => input.entries).filter((entry) => !isIn(ranges, entry));
    const merged = await engine.merge(setOf(infosOf(inputs)), ranges);
    // Equal rows show that nothing of the removed entries is left.
    expect(merged).toEqual(await engine.build(seed, entries));
    await engine.release(inputs.map(({ info }) => info.id));
    held = [
      ...held.filter((segment) => !inputs.includes(segment)),
      ...stored.store(merged).map((info) => ({ info, entries })),
    ];
  }

  const set = setOf(infosOf(held));
  const left = held.flatMap(({ entries }) => entries);
  const scan = new PlainScan(left, preselection);
  const queries = Array.from({ length: queryCount }, () => ledger.query());
  const answers = await Promise.all(queries.map((query) => engine.find(set, query)));
  for (const [i, query] of queries.entries()) {
    expect(answers[i]).toEqual(await scan.find(query));
    const words = [ledger.word(), ledger.word()];
    expect(await engine.statistics(set, query, words)).toEqual(await scan.statistics(query, words));
    const { contextId } = ledger.pick(ledger.entries);
    const sequences = left.filter((entry) => entry.contextId === contextId).map(({ sequence }) => sequence);
    expect(await engine.lastSequence(set, contextId)).toBe(Math.max(0, ...sequences));
  }
}

/** Divides the entries by their order of appending, or at random. */
function divided(ledger: RandomLedger): PlacedEntry[][] {
  const parts = Array.from({ length: 1 + ledger.below(7) }, (): PlacedEntry[] => []);
  const isRandom = ledger.below(2) === 0;
  for (const [i, entry] of ledger.entries.entries())
    parts[
      isRandom ? ledger.below(parts.length) : Math.floor((i * parts.length) / ledger.entries.length)
    ]?.push(entry);
  return parts;
}

function infosOf(held: readonly Held[]): SegmentInfo[] {
  return held.map(({ info }) => info);
}

function isIn(ranges: readonly SequenceRange[], { contextId, sequence }: PlacedEntry): boolean {
  return ranges.some(
    (range) => range.contextId === contextId && range.from <= sequence && sequence <= range.through,
  );
}
