/** The spans of a trace share a compressed block, which may be far longer than other blocks. */

import { expect, spyOn, test } from "bun:test";
import { blockBytesMax } from "../../src/record/store/entries/packed-blocks.ts";
import { longBlocksOf } from "../../src/record/store/room/erasure-costs.ts";
import { erasurePieces } from "../../src/record/store/room/erasure-pieces.ts";
import { headOf, HeapModel, type ModelContext } from "./heap-model.ts";
import { sampleHead, sampleRow, sampleTombstone, wholeLog } from "./sample-rows.ts";

const history = sampleRow(1, 1, { wireBytes: 70_000 }).wire;
const idBytesMax = 8;
const times = (count: number, bytes: number): number[] => Array.from({ length: count }, () => bytes);

/** Appends entries of these sizes in one commit. Each repeats a history that does not compress by itself. */
function appendTrace(
  model: HeapModel,
  sizes: readonly number[],
  keys: Record<number, string> = {},
): ModelContext {
  const trace = model.context("trace");
  const rows = model.nextRows(trace, sizes.length, 1, idBytesMax).map((row, index) => {
    const wire = history.slice(0, sizes[index]);
    wire.set(row.wire);
    return { ...row, key: keys[index] ?? "span", wire };
  });
  const to = sampleHead(trace.log, trace.rows.length + rows.length);
  expect(model.commit({ rows, heads: [{ contextId: "trace", from: headOf(trace), to }] })).toBe("committed");
  model.grown(trace, rows);
  return trace;
}

test.each([
  { name: "spans of any sizes", sizes: [1500, 300, 30_000, 400, 31_000], counts: [5] },
  { name: "over 64 spans", sizes: times(70, 1000), counts: [64, 6] },
  { name: "over 256 KiB", sizes: times(9, 32_768), counts: [8, 1] },
  { name: "a span of 64 KiB", sizes: [65_535, 65_535, 65_536, 2000, 2000], counts: [2, 1, 2] },
  { name: "other keys", sizes: times(6, 20_000), keys: { 2: "note", 3: "note" }, counts: [2, 1, 1, 2] },
])("the blocks of $name", ({ sizes, keys, counts }) => {
  using model = new HeapModel(Infinity);
  const trace = appendTrace(model, sizes, keys);
  expect(model.db.query("SELECT count FROM heap ORDER BY position").values().map(Number)).toEqual([
    ...counts,
  ]);
  model.expectContext(trace);
  model.mergeAll();
  model.restart();
  model.expectContext(trace);
  model.expectSound();
});

test("the history is stored once, and a page of entries does not keep the block in memory", () => {
  using model = new HeapModel(Infinity);
  const { log } = appendTrace(model, times(12, 20_000));
  expect(model.number("SELECT sum(length(wires)) FROM heap")).toBeLessThan(25_000);
  const page = model.reader.read({ ...wholeLog, log, bytesMax: 30_000 });
  expect(page.map(({ wire }) => wire.buffer.byteLength)).toEqual([20_000, 20_000]);
});

test("the spans that an erasure leaves get short blocks", () => {
  using model = new HeapModel(Infinity);
  const trace = appendTrace(model, times(30, 8000));
  model.erase(trace, trace.rows.slice(3, 5));
  expect(model.number("SELECT count(*) FROM heap")).toBe(0);
  expect(model.number("SELECT max(length(wires)) FROM block")).toBeLessThanOrEqual(blockBytesMax);
  model.expectContext(trace);
  model.expectSound();
});

test("spans that are copied with a tombstone share a block without it", () => {
  using model = new HeapModel(Infinity);
  const trace = appendTrace(model, times(30, 8000), { 0: "" });
  expect(model.number("SELECT sum(count) FROM block")).toBe(1);
  expect(model.number("SELECT count FROM heap")).toBe(29);
  model.expectContext(trace);
  model.expectSound();
});

test("a damaged long block is named, spares its neighbour, and can be erased", () => {
  using model = new HeapModel(Infinity);
  const trace = appendTrace(model, times(10, 32_768));
  const range = { ...wholeLog, log: trace.log };
  model.db.run("UPDATE heap SET wires = substr(wires, 1, 40) WHERE position = 1");
  expect(() => model.reader.read(range)).toThrow("entries 1 to 8");
  expect(model.reader.read({ ...range, after: 8 })).toHaveLength(2);
  model.erase(trace, trace.rows.slice(0, 8));
  model.expectContext(trace);
  model.expectSound();
});

/**
 * Each step erases a range of three blocks, which have 8 spans of 30 KB. The first takes 30 KB. The others share values, and so may
 * free nothing. A piece is its tombstones and its growth in spans.
 */
test.each<{ name: string; ranges: [from: number, to: number][]; bytesMax: number; pieces: number[][] }>([
  { name: "most of a block", ranges: [[1, 5]], bytesMax: Infinity, pieces: [[5, 2]] },
  {
    name: "a whole trace",
    ranges: [[1, 24]],
    bytesMax: 1,
    pieces: [
      [8, 0],
      [8, 0],
      [8, 0],
    ],
  },
  {
    name: "parts of two blocks",
    ranges: [[7, 11]],
    bytesMax: 1,
    pieces: [
      [2, 5],
      [3, 5],
    ],
  },
  {
    name: "a part and two whole blocks",
    ranges: [[3, 24]],
    bytesMax: 1,
    pieces: [
      [8, 0],
      [8, 0],
      [6, 1],
    ],
  },
  {
    name: "a growing and a freeing step",
    ranges: [
      [1, 1],
      [9, 16],
    ],
    bytesMax: Infinity,
    pieces: [
      [8, 0],
      [1, 6],
    ],
  },
])("the pieces that erase $name", ({ ranges, bytesMax, pieces }) => {
  using model = new HeapModel(Infinity);
  const spanBytes = 30_000;
  const { log, rows } = appendTrace(model, times(24, spanBytes));
  const all = rows.map(({ sequence }) => ({ ...sampleTombstone(log, sequence), freedBytes: spanBytes }));
  const asked = ranges.map(([from, to]) => ({ log, tombstones: all.slice(from - 1, to) }));
  const cut = erasurePieces(asked, bytesMax, (step) => longBlocksOf(model.db, model.writer.heap.view, step));
  const sizes = [...cut].map(({ steps, growth }) => [
    steps.flatMap(({ tombstones }) => tombstones).length,
    Math.round(growth / spanBytes),
  ]);
  // After a block with shared values, the marks of a step are a piece without tombstones.
  expect(sizes.filter(([tombstones]) => tombstones !== 0)).toEqual(pieces);
});

test("a search for the ids of a trace decompresses each block once", () => {
  using model = new HeapModel(Infinity);
  const { log, rows } = appendTrace(model, times(128, 2000));
  const ids = rows.flatMap(({ findableId }) => findableId ?? []);
  model.mergeAll();
  using decompress = spyOn(Bun, "zstdDecompressSync");
  expect(model.reader.findByIds(log, ids).size).toBe(ids.length);
  expect(decompress).toHaveBeenCalledTimes(2);
});
