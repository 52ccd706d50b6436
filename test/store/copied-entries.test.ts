/** Entries that are loaded, or copied from another node, are stored like appended ones. */

import { expect, spyOn, test } from "bun:test";
import * as fs from "node:fs";
import { DiskRoom } from "../../src/record/store/room/disk-room.ts";
import { WriteAheadLog } from "../../src/record/store/write-ahead-log.ts";
import { moveToBlocks } from "./block-load.ts";
import { headOf, HeapModel, type ModelContext, type ModelRow } from "./heap-model.ts";
import { sampleHead, sampleRow } from "./sample-rows.ts";

const history = sampleRow(1, 1, { wireBytes: 6000 }).wire;
const entryTables = ["heap", "stretch", "finder", "block", "block_id", "block_key"];

/** Each repeats a history that does not compress by itself. */
function nextSpans(model: HeapModel, context: ModelContext, count: number): ModelRow[] {
  return model.nextRows(context, count, 1, 8).map((row) => {
    const wire = history.slice();
    wire.set(row.wire);
    return { ...row, key: "span", wire };
  });
}

function stage(model: HeapModel, rows: readonly ModelRow[]): void {
  for (let at = 0; at < rows.length; at += 129) model.commit({ rows: rows.slice(at, at + 129) });
}

/** Moves the head over `added`, of which `rows` come in the same commit. */
function publish(model: HeapModel, context: ModelContext, added: ModelRow[], rows: ModelRow[] = []): void {
  const to = sampleHead(context.log, context.rows.length + added.length);
  const heads = [{ contextId: context.contextId, from: headOf(context), to }];
  expect(model.commit({ rows, heads })).toBe("committed");
  model.grown(context, added);
}

function copy(model: HeapModel, contextId: string, count: number): ModelContext {
  const context = model.context(contextId);
  const rows = nextSpans(model, context, count);
  stage(model, rows);
  publish(model, context, rows);
  return context;
}

function rowsIn(model: HeapModel, ...tables: string[]): number {
  return tables.reduce((sum, table) => sum + model.number(`SELECT count(*) FROM ${table}`), 0);
}

function storedBytes(model: HeapModel, { log }: ModelContext): number {
  const sum = (table: string): number =>
    model.number(`SELECT total(length(wires)) FROM ${table} WHERE log = ${log}`);
  return sum("heap") + sum("block");
}

function appendedBytes(model: HeapModel, count: number): number {
  const context = model.context("appended");
  const rows = nextSpans(model, context, count);
  publish(model, context, rows, rows);
  return storedBytes(model, context);
}

function roomOf({ db, writer }: HeapModel): DiskRoom {
  return new DiskRoom(db, new WriteAheadLog(db), writer.heap);
}

/** Empties the write-ahead log, and makes the file system report so many free KiB. */
function leaveFree({ db }: HeapModel, kibibytes: number): Disposable {
  db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  return spyOn(fs, "statfsSync").mockReturnValue({
    blocks: 1e6,
    bavail: kibibytes,
    bsize: 1024,
  } as fs.StatsFs);
}

function expectIntact(model: HeapModel): void {
  for (const context of model.contexts.values()) model.expectContext(context);
  model.expectLists();
  model.expectSound();
}

test.each([6, 300])(
  "a copy of %d spans takes the room of appended ones, and can grow and be erased",
  (count) => {
    using model = new HeapModel(Infinity);
    const context = copy(model, "copy", count);
    expect(rowsIn(model, "block", "head WHERE has_blocks")).toBe(0);
    expect(rowsIn(model, "stretch")).toBe(Math.floor(count / 64));
    expect(storedBytes(model, context)).toBeLessThan(1.05 * appendedBytes(model, count));
    model.append(["copy"], 70);
    expectIntact(model);
    model.erase(context, [...context.rows]);
    expect(rowsIn(model, `heap WHERE log = ${context.log}`, `finder WHERE log = ${context.log}`)).toBe(0);
    expectIntact(model);
  },
);

test("hundreds of traces in one commit get one block each", () => {
  using model = new HeapModel(Infinity);
  const contexts = Array.from({ length: 300 }, (_, index) => model.context(`trace-${index}`)).reverse();
  const rows = contexts.flatMap((context) => nextSpans(model, context, 4));
  const heads = contexts.map(({ contextId, log }) => ({
    contextId,
    from: undefined,
    to: sampleHead(log, 4),
  }));
  model.commit({ rows, heads });
  expect(rowsIn(model, ...entryTables)).toBe(300);
  expect(model.number("SELECT max(length(wires)) FROM heap")).toBeLessThan(1.05 * history.length);
});

test("entries that are copied behind a head are compressed once it covers them, while appends go on", () => {
  using model = new HeapModel(Infinity);
  model.append(["copy"], 3);
  const context = copy(model, "copy", 400);
  const unpublished = nextSpans(model, copy(model, "other", 2), 5);
  stage(model, unpublished);
  while (model.writer.heap.hasUrgentSteps) {
    model.append(["copy"], 1);
    model.writer.heap.step();
    model.expectContext(context, 7);
  }
  expect(model.number("SELECT sum(count) FROM block")).toBe(unpublished.length);
  expect(storedBytes(model, context)).toBeLessThan(1.2 * appendedBytes(model, 400));
  expectIntact(model);
});

test("a move keeps the subtrees that appends behind the copy have completed", () => {
  using model = new HeapModel(Infinity);
  model.append(["copy"], 3);
  copy(model, "copy", 20);
  model.append(["copy"], 300);
  model.mergeAll();
  expect([rowsIn(model, "block"), rowsIn(model, "subtree")]).toEqual([0, 1]);
  expectIntact(model);
});

test("the reserve for erasure grows with the blocks that a move has joined", () => {
  using model = new HeapModel(Infinity);
  model.append(["copy"], 3);
  copy(model, "copy", 60);
  const room = roomOf(model);
  {
    using _ = leaveFree(model, 8192);
    room.look();
    model.mergeAll();
  }
  expect(rowsIn(model, "block")).toBe(0);
  using _ = leaveFree(model, 40);
  expect(room.look()).toBe(roomOf(model).look() ?? expect.unreachable());
});

test.each([
  { lacking: "the write-ahead log", freeKiB: 900, entries: 60, leftByCompact: 60 },
  { lacking: "the reserve", freeKiB: 1000, entries: 20, leftByCompact: 0 },
])("a move waits while there is no room for $lacking", ({ freeKiB, entries, leftByCompact }) => {
  using model = new HeapModel(Infinity);
  model.db.run("CREATE TABLE ballast AS SELECT zeroblob(12000000)");
  model.append(["copy"], 3);
  copy(model, "copy", entries);
  roomOf(model);
  const unmoved = (): number => model.number("SELECT total(count) FROM block");
  {
    using _ = leaveFree(model, freeKiB);
    model.mergeAll();
    expect(unmoved()).toBe(entries);
    Array.from(model.writer.heap.repack());
    expect(unmoved()).toBe(leftByCompact);
  }
  Array.from(model.writer.heap.repack());
  expect(unmoved()).toBe(0);
  expectIntact(model);
});

test.each(["a discard", "a crash"])("nothing of an unpublished copy outlasts %s", (end) => {
  using model = new HeapModel(Infinity);
  const context = model.context("copy");
  stage(model, nextSpans(model, context, 300));
  if (end === "a discard") while (model.writer.discard(context.log, 0));
  else for (model.restart(); model.writer.discardOrphans(););
  expect(rowsIn(model, ...entryTables, "staging")).toBe(0);
});

test("what a head leaves of a copy can be discarded", () => {
  using model = new HeapModel(Infinity);
  const context = model.context("copy");
  const rows = nextSpans(model, context, 200);
  stage(model, rows);
  publish(model, context, rows.slice(0, 70));
  while (model.writer.discard(context.log, 0));
  expect(rowsIn(model, "heap WHERE last > 70", "block WHERE last > 70")).toBe(0);
  expectIntact(model);
});

test("when digests are rebuilt, copied blocks move no head", () => {
  using model = new HeapModel(Infinity);
  copy(model, "whole", 70);
  model.append(["extended"], 3);
  copy(model, "extended", 70);
  model.append(["extended"], 1);
  while (model.writer.heap.hasUrgentSteps) model.writer.heap.step();
  stage(model, nextSpans(model, model.context("unpublished"), 5));
  model.db.run("UPDATE digest SET records = x'00'");
  model.restart();
  model.expectLists();
  model.append(["whole", "extended"], 1);
  model.mergeAll();
  expectIntact(model);
});

test("a copy goes on although its pointers are damaged", () => {
  using model = new HeapModel(Infinity);
  const context = model.context("copy");
  const rows = nextSpans(model, context, 20);
  stage(model, rows.slice(0, 10));
  model.db.run("UPDATE stretch SET pointers = zeroblob(900)");
  stage(model, rows.slice(10));
  model.mergeAll();
  publish(model, context, rows);
  expectIntact(model);
});

test("compacting compresses what an older release has copied, and leaves tombstones where they are", () => {
  using model = new HeapModel(Infinity);
  const long = copy(model, "long", 400);
  const erased = copy(model, "erased", 20);
  for (const { log } of [long, erased, copy(model, "short", 6)]) moveToBlocks(model, log);
  model.erase(erased, erased.rows.slice(5, 8));
  for (const _ of model.writer.heap.repack()) model.expectContext(long, 50);
  expect(model.number("SELECT sum(count) FROM block")).toBe(3);
  expect(storedBytes(model, long)).toBeLessThan(1.2 * appendedBytes(model, 400));
  model.restart();
  expectIntact(model);
});

test("a retry of an entry with a damaged id still fails after compacting", () => {
  using model = new HeapModel(Infinity);
  const { log } = copy(model, "copy", 1);
  moveToBlocks(model, log);
  model.db.run("UPDATE block SET wires = unhex('0a026631' || hex(substr(wires, 5)))");
  Array.from(model.writer.heap.repack());
  expect(() => model.reader.findByIds(log, ["e1"])).toThrow("damaged");
});

test("an id is found to repeat between an entry with a key and one without", () => {
  using model = new HeapModel(Infinity);
  const log = model.newLog();
  model.commit({ rows: [sampleRow(log, 1, { id: "a" }), sampleRow(log, 2, { id: "a", key: "" })] });
  expect(model.reader.repeatedId(log, "")).toEqual({ kind: "found", id: "a" });
});
