import { afterAll, expect, test } from "bun:test";
import * as fc from "fast-check";
import { SegmentError, type SegmentSet } from "../../../src/indexes/derived/segments.ts";
import { DatabaseError } from "../../../src/record/ledger/store-port.ts";
import { pack, unpack } from "../../../src/indexes/search/index/engine-worker-packing.ts";
import { EngineCrashError, startEngineWorker } from "../../../src/indexes/search/index/engine-worker.ts";

const url = new URL("./echo-engine-worker.ts", import.meta.url);

const engine = startEngineWorker(async (index, rows) => {
  if (index === "away") throw new DatabaseError("closed", "the database does not answer");
  return rows.map(({ segment }) => (segment === 0 ? undefined : new Uint8Array(segment).fill(segment)));
}, url);
afterAll(() => engine.close());

function setOf(index: string, ...ids: number[]): SegmentSet {
  return { index, seed: 1, segments: ids.map((id) => ({ id, entries: 1, bytes: 1, firstMs: 0, lastMs: 0 })) };
}

function errorOf(call: Promise<unknown>): Promise<unknown> {
  return call.catch((error: unknown) => error);
}

test("entries arrive and rows return, and the caller keeps its arrays", async () => {
  const block = Uint8Array.from({ length: 9 }, (_, n) => n);
  const wires = [block.subarray(5), block.subarray(0, 0), block.subarray(1, 3)];
  const built = await engine.build(
    1,
    wires.map((wire, n) => ({ contextId: String(n), wire })),
  );
  expect(built?.rows).toEqual(wires.map((bytes, number) => ({ number, bytes })));
  expect(block).toHaveLength(9);
});

test("rows are read on the main thread, and each has a buffer of its own", async () => {
  expect((await engine.merge(setOf("words", 2, 3), []))?.rows).toEqual([
    { number: 2, bytes: Uint8Array.of(2, 2) },
    { number: 3, bytes: Uint8Array.of(3, 3, 3) },
  ]);
});

test("a share selects on the main thread", async () => {
  const share = { version: "7", select: async (ids: readonly string[]) => ids.map((id) => id === "b") };
  expect(await engine.statistics(setOf("words"), { contexts: [], share }, ["a", "b"])).toEqual({
    entries: 7,
    length: 0,
    frequencies: [0, 1],
  });
});

test("errors keep their kind", async () => {
  const missing = await errorOf(engine.merge(setOf("words", 1, 0), []));
  expect(missing).toBeInstanceOf(SegmentError);
  expect(missing).toMatchObject({ segment: 0 });
  const away = await errorOf(engine.merge(setOf("away", 1), []));
  expect(away).toBeInstanceOf(DatabaseError);
  expect(away).toMatchObject({ failure: "closed", message: "the database does not answer" });
  const ranking = { kind: "newest", before: undefined } as const;
  const query = { contexts: [], required: [], fromMs: undefined, throughMs: undefined, ranking, limit: 1 };
  expect(await errorOf(engine.find(setOf("words"), query))).toMatchObject({
    name: "RangeError",
    message: "too far",
  });
});

test("a crash rejects all open calls, and the next call starts another thread", async () => {
  await engine.lastSequence(setOf("words"), "c");
  const open = [engine.holders(setOf("words"), []), engine.buildUnstored(1, [])];
  for (const error of await Promise.all(open.map(errorOf))) {
    expect(error).toBeInstanceOf(EngineCrashError);
    expect(error).toMatchObject({ message: "the thread of the search index has ended: a mistake" });
  }
  expect(await engine.lastSequence(setOf("words"), "c")).toBe(1);
});

test("closing rejects open and later calls", async () => {
  const other = startEngineWorker(async () => [], url);
  const open = errorOf(other.holders(setOf("words"), []));
  await other.close();
  expect(await open).toMatchObject({ failure: "closed" });
  expect(await errorOf(other.build(1, []))).toMatchObject({ failure: "closed" });
});

test("no thread starts before there is work", async () => {
  const unused = startEngineWorker(async () => [], new URL("./missing.ts", import.meta.url));
  await unused.release([1]);
  expect(await errorOf(unused.build(1, []))).toBeInstanceOf(EngineCrashError);
  await unused.close();
});

test("packed values are unpacked as they were", async () => {
  const bytes = fc.uint8Array().map((array) => array.subarray(1));
  const plain = fc.oneof(fc.string(), fc.double(), fc.boolean(), fc.constant(undefined), fc.int8Array());
  const field = fc.oneof(bytes, plain);
  const record = fc.record({ a: field, b: field }, { requiredKeys: ["a"], noNullPrototype: true });
  const list = fc.oneof(fc.array(field), fc.array(record), fc.array(fc.oneof(record, field)));
  const value = fc.oneof(field, list, fc.record({ list, record }, { noNullPrototype: true }));
  const noFunction = (): never => expect.unreachable();
  await fc.assert(
    fc.property(fc.array(value), fc.boolean(), (values, copies) => {
      const packed = structuredClone(pack(values, noFunction));
      expect(unpack(packed, { copies, functionOf: noFunction })).toEqual(values);
    }),
  );
});
