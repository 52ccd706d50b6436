import { afterEach, beforeEach, expect, jest, spyOn, test } from "bun:test";
import { statSync } from "node:fs";
import { limits } from "../../src/core/limits.ts";
import type { Head } from "../../src/record/ledger/store-port.ts";
import { CommitLoad } from "../../src/record/store/heap/commit-load.ts";
import { startUpkeep } from "../../src/record/store/writer-upkeep.ts";
import { type OpenWriter, openWriter } from "./open-writer.ts";
import { sampleAppend, sampleHead } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Returns a function that commits so many entries to one context. */
function appenderOf(open: OpenWriter): (count: number) => void {
  const log = open.newLog();
  let head: Head | undefined;
  return (count) => {
    const latest = (head?.latest ?? 0) + count;
    open.commit(sampleAppend("busy", head, log, latest));
    head = sampleHead(log, latest);
  };
}

test("one large commit does not make a load heavy, but many do", () => {
  const load = new CommitLoad();
  load.committed(100, 100);
  expect([load.isLight, load.isHeavy]).toEqual([true, false]);
  for (let commit = 0; commit < 20; commit += 1) load.committed(60, 60);
  expect([load.isLight, load.isHeavy]).toEqual([false, true]);
});

test("under a light load the pages of a merge are copied in small checkpoints", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF", 3000);
  const appends = Array.from({ length: 3000 }, (_, i) => sampleAppend(`c${i}`, undefined, open.newLog(), 1));
  const append = appenderOf(open);
  // The commits that follow bring the average down, and the last begins the pass.
  open.commit({
    rows: appends.slice(100).flatMap(({ rows }) => rows),
    heads: appends.slice(100).flatMap(({ heads }) => heads),
  });
  for (const commit of appends.slice(0, 100)) open.commit(commit);
  open.wal.checkpoint();
  const checkpoint = spyOn(open.wal, "checkpoint");
  const upkeep = startUpkeep(open.writer, open.wal, () => {});
  let largest = 0;
  for (let commit = 0; commit < 60; commit += 1) {
    append(24);
    upkeep.committed();
    largest = Math.max(largest, open.wal.pendingBytes());
  }
  upkeep.stop();
  expect(checkpoint).toHaveBeenCalled();
  expect(largest).toBeLessThan(limits.walBytesMax / 4);
});

test("small commits are copied in short checkpoints, but not after each one", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const append = appenderOf(open);
  const checkpoint = spyOn(open.wal, "checkpoint");
  const upkeep = startUpkeep(open.writer, open.wal, () => {});
  let largest = 0;
  for (let commit = 0; commit < 600; commit += 1) {
    append(1);
    upkeep.committed();
    largest = Math.max(largest, open.wal.pendingBytes());
  }
  upkeep.stop();
  expect(largest).toBeLessThan(limits.walBytesMax / 4);
  expect(checkpoint.mock.calls.length).toBeLessThan(6);
});

test("the pages of background work are copied in a short checkpoint, after the commit that has waited for them", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const append = appenderOf(open);
  open.wal.checkpoint();
  const checkpoint = spyOn(open.wal, "checkpoint");
  const upkeep = startUpkeep(open.writer, open.wal, () => {});
  const afterCommits = (commits: number): number => {
    for (let commit = 0; commit < commits; commit += 1) {
      append(1);
      upkeep.committed();
    }
    return checkpoint.mock.calls.length;
  };
  const afterBackgroundWork = (segment: number): number => {
    const insert = "INSERT INTO index_row (name, segment, number, bytes) VALUES ('words', ?, 0, zeroblob(?))";
    open.db.run(insert, [segment, limits.walBytesMax / 16]);
    upkeep.wrote();
    return checkpoint.mock.calls.length;
  };
  expect([afterCommits(10), afterBackgroundWork(1), afterCommits(1)]).toEqual([0, 0, 1]);
  expect([afterBackgroundWork(2), afterCommits(1), afterCommits(10)]).toEqual([1, 1, 2]);
  upkeep.stop();
});

test("the write-ahead log keeps its length in a short pause, and is emptied in a long one", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const append = appenderOf(open);
  const appendUntil = (bytes: number): void => {
    do append(500);
    while (open.wal.pendingBytes() < bytes);
  };
  appendUntil(limits.walBytesMax / 2);
  open.wal.checkpoint();
  appendUntil(limits.walBytesMax / 8);
  const length = statSync(open.paths.wal).size;
  const upkeep = startUpkeep(open.writer, open.wal, () => {});
  jest.advanceTimersByTime(100);
  expect([open.wal.pendingBytes(), statSync(open.paths.wal).size]).toEqual([0, length]);
  jest.advanceTimersByTime(2000);
  expect(statSync(open.paths.wal).size).toBe(0);
  upkeep.stop();
});
