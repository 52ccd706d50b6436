/** Erasure and compacting keep few rows for a short context, and change nothing that a reader sees. */

import { expect, test } from "bun:test";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { headOf, HeapModel, type ModelContext, summaryOf } from "./heap-model.ts";
import { sampleHead, wholeLog } from "./sample-rows.ts";

function repack(model: HeapModel): void {
  Array.from(model.writer.heap.repack());
}

function rowsIn(model: HeapModel, ...tables: string[]): number[] {
  return tables.map((table) => model.number(`SELECT count(*) FROM ${table}`));
}

/** Appends each entry in a commit of its own, and erases all but the last. */
function withErased(model: HeapModel, contextIds: readonly string[], entries: number): void {
  for (let entry = 0; entry <= entries; entry += 1) model.append(contextIds, 1);
  for (const context of contextIds.map((id) => model.context(id)))
    model.erase(context, context.rows.slice(0, entries));
}

/** Returns the log of logs, with commits of these sizes. */
function logOfLogs(model: HeapModel, sizes: readonly number[], bytes = 120): ModelContext {
  for (const size of sizes) model.append([""], size, 500, bytes);
  return model.context("");
}

test.each([1, 2, 20, 62])(
  "an erasure of %d entries leaves no stretch, and the context grows on",
  (entries) => {
    using model = new HeapModel(Infinity);
    withErased(model, ["a"], entries);
    expect(rowsIn(model, "stretch", "finder")).toEqual([0, 0]);
    expect(model.number("SELECT length(pointers) FROM head")).toBe(4 + 14);
    model.expectContext(model.context("a"));
    model.append(["a"], 70);
    model.mergeAll();
    model.expectContext(model.context("a"));
    model.expectSound();
  },
);

test("a load behind the head of a short context leaves no stretch", () => {
  using model = new HeapModel(Infinity);
  model.append(["a"], 2);
  const context = model.context("a");
  const rows = model.nextRows(context, 3);
  model.commit({ rows });
  model.commit({ heads: [{ contextId: "a", from: headOf(context), to: sampleHead(context.log, 5) }] });
  model.grown(context, rows);
  expect(rowsIn(model, "stretch", "finder")).toEqual([0, 0]);
  model.expectContext(context);
});

test("compacting moves the incomplete stretches of an older file to their heads, and joins tombstones", () => {
  using model = new HeapModel(Infinity);
  const ids = Array.from({ length: 130 }, (_, index) => `c${index}`);
  withErased(model, ids, 3);
  for (const { log } of model.contexts.values()) model.writer.heap.merger.settle(log);
  model.append(["c0"], 1);
  expect(rowsIn(model, "stretch", "block")).toEqual([130, 3 * 130]);
  repack(model);
  expect(rowsIn(model, "stretch", "finder", "block")).toEqual([0, 0, 130]);
  for (const context of model.contexts.values()) model.expectContext(context);
  model.expectSound();
});

test("compacting leaves the log of logs one block for each stretch", () => {
  using model = new HeapModel(Infinity);
  const context = logOfLogs(model, [...Array<number>(70).fill(1), 25, 25, 25, 25, 22]);
  model.expectContext(context);
  repack(model);
  expect(rowsIn(model, "heap")).toEqual([3]);
  model.expectContext(context);
});

test.each([1, 2, 3, 4])("the log of logs reads the same after every step of compacting, seed %d", (seed) => {
  using model = new HeapModel(Infinity);
  const random = new SeededRandom(seed);
  const sizes = (count: number): number[] => Array.from({ length: count }, () => 1 + random.below(10 * seed));
  const bytes = seed % 2 === 0 ? 24 : 900;
  for (let round = 0; round < 2; round += 1) {
    logOfLogs(model, sizes(15), bytes);
    for (const _ of model.writer.heap.repack()) model.expectContext(logOfLogs(model, sizes(1), bytes), 9);
    model.restart();
  }
  model.db.run("UPDATE stretch SET pointers = zeroblob(900) WHERE number = 1");
  model.writer.heap.planRepair({ log: model.context("").log, sequence: 65 });
  model.mergeAll();
  model.expectContext(model.context(""));
  model.expectSound();
});

test("compacting leaves damaged blocks as they are, and joins their neighbours", () => {
  using model = new HeapModel(Infinity);
  const { log, rows } = logOfLogs(model, Array<number>(64).fill(1));
  withErased(model, ["a"], 5);
  model.db.run(`UPDATE heap SET frame = zeroblob(7) WHERE log = ${log} AND last = 10`);
  model.db.run("UPDATE block SET frame = zeroblob(7) WHERE last = 3");
  repack(model);
  expect(rowsIn(model, `heap WHERE log = ${log}`, "block")).toEqual([3, 3]);
  expect(summaryOf(model.reader.read({ ...wholeLog, log, through: 64 }))).toBe(summaryOf(rows));
  expect(model.faults()).toEqual([`the block of entries 10 to 10 of log ${log} is malformed`]);
});

test("a damaged last stretch does not keep earlier entries from being erased", () => {
  using model = new HeapModel(Infinity);
  for (let commit = 0; commit < 20; commit += 1) model.append(["a"], 10);
  const context = model.context("a");
  model.writer.heap.merger.settle(context.log);
  model.db.run("UPDATE stretch SET pointers = zeroblob(900) WHERE number = 3");
  model.erase(context, context.rows.slice(0, 1));
  expect(rowsIn(model, "stretch WHERE number = 3", "block WHERE key = x'' OR key IS NULL")).toEqual([1, 1]);
});
