import { expect, test } from "bun:test";
import { SegmentError } from "../../../src/indexes/derived/segments.ts";
import { startEngineWorker } from "../../../src/indexes/search/index/engine-worker.ts";
import type { SourceEntry } from "../../../src/indexes/search/index/engine-port.ts";
import type { Candidate, IndexQuery } from "../../../src/indexes/search/index-port.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { rowNumber, sections } from "../../../src/indexes/search/segments/format.ts";
import { runsOfPage, VectorPagesWriter } from "../../../src/indexes/search/segments/format/vector-pages.ts";
import { VectorKernel } from "../../../src/indexes/search/segments/query/vector-kernel.ts";
import type { Vector } from "../../../src/core/vector.ts";
import { everything, IndexWorld, never } from "../../derived/index-world.ts";
import { erase } from "../../erasure/erasing.ts";
import { append } from "../../support/ledger-world.ts";
import { RandomLedger } from "./random-ledger.ts";
import { queryOf, seed, setOf, sourceEntry, StoredSegments, vectorMetadata } from "./stored-segments.ts";

const random = new RandomLedger(1, 0, 0);

function vector(...values: number[]): Vector {
  return { model: "m", values: Int8Array.from(values) };
}

function randomVector(dimensions: number): Vector {
  return { model: "m", values: new Int8Array(dimensions).map(() => random.below(256)) };
}

function nearest(query: Vector, changes: Partial<IndexQuery> = {}): IndexQuery {
  return queryOf([], { ranking: { kind: "vector", vector: query }, ...changes });
}

function embedded(contextId: string, count: number): (SourceEntry & { readonly vector: Vector })[] {
  return Array.from({ length: count }, (_, i) => ({
    ...sourceEntry(contextId, i + 1, 1000, "text"),
    vector: randomVector(256),
  }));
}

function scoresOf(candidates: readonly Candidate[]): number[][] {
  return candidates.map(({ sequence, score }) => [sequence, score]);
}

test.each([1, 15, 16, 17, 384, 4096])(
  "both builds of the kernel compare %i dimensions exactly",
  (dimensions) => {
    const stored = [new Int8Array(dimensions).fill(-128), randomVector(dimensions).values.fill(7, 0, 1)];
    const query = randomVector(dimensions).values.fill(-128, dimensions >> 1);
    const dot = (a: Int8Array, b: Int8Array): number =>
      a.reduce((sum, value, i) => sum + value * (b[i] ?? 0), 0);
    const expected = {
      [sections.vectors]: stored.map(
        (each) => dot(each, query) / Math.sqrt(dot(each, each) * dot(query, query)),
      ),
      [sections.signs]: stored.map(
        (each) => each.filter((value, i) => value > 0 !== (query[i] ?? 0) > 0).length,
      ),
    };
    for (const kernel of [new VectorKernel("simd"), new VectorKernel("scalar")]) {
      for (const kind of [sections.vectors, sections.signs]) {
        const writer = new VectorPagesWriter(kind);
        for (const [ordinal, values] of stored.entries()) writer.add(dimensions, ordinal + 5, values);
        for (const run of writer.finish().pages.flatMap((page) => runsOfPage(kind, page)))
          kernel.compare(query, kind, run);
        expect([...kernel.ordinals.subarray(0, 2), ...kernel.scores.subarray(0, 2)]).toEqual([
          5,
          6,
          ...expected[kind],
        ]);
      }
    }
  },
);

test("in a Worker, a vector finds those of its model and length, and an operator's embedding replaces the words", async () => {
  const engine = startEngineWorker(async () => []);
  const own = (sequence: number, stored: Vector): SourceEntry =>
    sourceEntry("c", sequence, 1000, "needle", "", vectorMetadata(stored));
  const info = await engine.buildUnstored(seed, [
    own(1, vector(3, 4)),
    own(2, vector(-9, 0)),
    own(3, vector(1, 0, 0)),
    own(4, { ...vector(1, 0), model: "other" }),
    own(5, vector(0, 0)),
    { ...own(6, vector(0, 1)), vector: { model: "m", values: Int8Array.of(1, 5, 0).subarray(1) } },
  ]);
  const set = setOf(info === undefined ? [] : [info]);
  const queries = [
    nearest(vector(2, 0)),
    nearest(vector(0, 0)),
    nearest(randomVector(5000)),
    queryOf(["needl"]),
  ];
  const [found = [], zeros, tooLong, byWord = []] = await Promise.all(
    queries.map((query) => engine.find(set, query)),
  );
  await engine.close();
  expect(scoresOf(found)).toEqual([
    [6, 1],
    [1, 0.6],
    [2, -1],
  ]);
  expect([zeros, tooLong]).toEqual([[], []]);
  expect(byWord.map(({ sequence }) => sequence).toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5]);
});

test("a search in one context reads that context's vectors alone, and none the second time", async () => {
  const stored = new StoredSegments();
  const engine = createEngine(stored.readRows);
  const set = setOf(stored.store(await engine.build(seed, [...embedded("a", 600), ...embedded("b", 3)])));
  const query = nearest(randomVector(256), { contexts: [{ id: "b", isPrefix: false }] });
  for (let i = 0; i < 2; i += 1) expect(await engine.find(set, query)).toHaveLength(3);
  expect(stored.calls.flat().filter(({ number }) => number >= rowNumber(sections.vectors, 0))).toHaveLength(
    1,
  );

  stored.rows.get(1)?.get(rowNumber(sections.vectors, 0))?.fill(1, 100, 104);
  expect(await engine.find(set, nearest(randomVector(256))).catch((error: unknown) => error)).toBeInstanceOf(
    SegmentError,
  );
});

test("signs choose among very many vectors, and another tenant's vectors do not count", async () => {
  const stored = new StoredSegments();
  const sizes = { cacheBytes: 1e6, vectorCacheBytes: 0, windowPostings: 1024 };
  const engine = createEngine(stored.readRows, sizes, { exactMax: 600, keptMin: 1 });
  const [own, other] = [embedded("a", 600), embedded("b", 600)];
  const shared = setOf(stored.store(await engine.build(seed, [...own, ...other])));
  const alone = setOf(stored.store(await engine.build(seed, own)));
  const query = nearest(randomVector(256), { contexts: [{ id: "a", isPrefix: true }], limit: 3 });
  expect(await engine.find(shared, query)).toEqual(await createEngine(stored.readRows).find(alone, query));

  stored.calls.length = 0;
  const found = await engine.find(shared, nearest(other[76]?.vector ?? vector(), { limit: 1 }));
  expect(found).toMatchObject([{ contextId: "b", sequence: 77, score: 1 }]);
  const vectorRows = stored.calls.flat().filter(({ number }) => number >> 20 === sections.vectors + 1);
  expect(vectorRows.length).toBeLessThan(10);
});

test("a vector is found before and after it is indexed, and not after its erasure", async () => {
  const server = new IndexWorld().start();
  const found = async (): Promise<number[][]> =>
    scoresOf((await server.index.find(nearest(vector(1, 0), { contexts: everything }), never)).candidates);
  await append(server.ledger, "c", { metadata: vectorMetadata(vector(3, 4)) });
  await server.catchUp();
  await append(server.ledger, "c", { metadata: vectorMetadata(vector(5, 0)) });
  expect(await found()).toEqual([
    [2, 1],
    [1, 0.6],
  ]);
  await server.catchUp();
  expect(await found()).toEqual([
    [2, 1],
    [1, 0.6],
  ]);
  await erase(server.ledger, "c", 2);
  expect(await found()).toEqual([[1, 0.6]]);
});
