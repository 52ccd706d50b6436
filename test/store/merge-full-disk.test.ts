/** Merges, step 8 and erasures on a disk that is full or nearly so. */

import { describe, expect, test } from "bun:test";
import { mkdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { sqliteCode } from "../../src/record/store/sqlite-failure.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { HiddenTraces, noHiddenTraces } from "./hidden-traces.ts";
import { MarkedLedger } from "./marked-ledger.ts";
import { mergingCommit, problemsOf, problemsThroughMerge } from "./merging-ledger.ts";
import { writeOlderLedger } from "./older-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { RecordedNotices } from "./recorded-notices.ts";
import { append, sampleHead, sequencesOf, wholeLog, workerUrl } from "./sample-rows.ts";
import { canMount, fillWith, mountTmpfs } from "./tmpfs.ts";

function smallDisk(sizeKiB: number) {
  const tmpfs = mountTmpfs(sizeKiB);
  const [directory, ballast] = [join(tmpfs?.path ?? "", "ledger"), join(tmpfs?.path ?? "", "ballast")];
  mkdirSync(directory);
  return {
    directory,
    fill: () => fillWith(ballast),
    free: (kiB: number) => truncateSync(ballast, statSync(ballast).size - 1024 * kiB),
    freeAll: () => rmSync(ballast),
    [Symbol.dispose]: () => tmpfs?.[Symbol.dispose](),
  };
}

/** Returns false if `work` fails for want of space. */
function fits(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (sqliteCode(error) === "SQLITE_FULL" || (error as { failure?: string }).failure === "full")
      return false;
    throw error;
  }
}

describe.skipIf(!canMount)("a full disk (needs the right to mount)", () => {
  test("stops a merge at any step, which changes no read and ends when there is space", () => {
    using disk = smallDisk(8 * 1024);
    using open = openWriter(disk.directory, "OFF");
    const reader = new SqliteReader(open.paths.ledger);
    using _ = { [Symbol.dispose]: () => reader.close() };
    for (const number of [1, 2, 3]) open.commit(mergingCommit(number));
    open.wal.drain("TRUNCATE");
    disk.fill();
    let failures = 0;
    const mergeAll = (): void => {
      while (open.writer.heap.step());
    };
    for (; !fits(mergeAll); failures += 1) {
      expect(problemsOf(reader, 3)).toEqual([]);
      disk.free(48);
    }
    expect(failures).toBeGreaterThan(4);
    disk.freeAll();
    open.commit(mergingCommit(4));
    expect(problemsThroughMerge(open, 4)).toEqual([]);
  });

  test("serves the tail that a crash left, and merges it when there is space", async () => {
    using disk = smallDisk(8 * 1024);
    const options = { directory: disk.directory, workerUrl, notices: new RecordedNotices() };
    {
      using open = openWriter(disk.directory, "OFF");
      open.commit(mergingCommit(1));
    }
    const killed = await openSqliteStore(options);
    await killed.commit(mergingCommit(2));
    await killed.abort();
    disk.fill();

    const store = await openSqliteStore(options);
    expect(await store.query("count", "SELECT count(*) FROM head WHERE latest = 0")).toEqual([[201n]]);
    expect(await store.head("c001")).toEqual(sampleHead(1, 120));
    expect(await store.read({ ...wholeLog, log: 1, key: "k1" })).toHaveLength(40);
    expect((await store.findByIds(1, ["i1", "i120"])).size).toBe(2);
    expect((await store.order()).end).toBe(320);
    await expect(store.commit(mergingCommit(3))).rejects.toMatchObject({ failure: "full" });
    disk.freeAll();
    await options.notices.cleared("disk");
    await store.commit(mergingCommit(3));
    await store.close();
    using open = openWriter(disk.directory, "OFF");
    expect(problemsThroughMerge(open, 3)).toEqual([]);
  });

  test.each([
    ["no space", 0],
    ["too little space for step 8", 160],
  ])("with %s serves a file of step 7 as it is, and upgrades it later", async (_, freeKiB) => {
    using disk = smallDisk(8 * 1024);
    const options = { directory: disk.directory, workerUrl, notices: new RecordedNotices() };
    writeOlderLedger(disk.directory, 7, [70, ...Array.from({ length: 3000 }, () => 1)]);
    disk.fill();
    disk.free(freeKiB);
    const full = await openSqliteStore(options);
    expect(await sequencesOf(full, 1)).toHaveLength(70);
    expect((await full.findByIds(1, ["i70"])).size).toBe(1);
    expect(await full.lastChanged({ prefix: "", before: undefined, limit: 1 })).toEqual([
      { contextId: "c1", head: sampleHead(1, 70) },
    ]);
    expect((await full.totals()).entries).toBe(3070);
    await expect(full.order()).rejects.toMatchObject({ failure: "full" });
    await expect(append(full, "c1", 1)).rejects.toMatchObject({ failure: "full" });
    await full.close();

    disk.freeAll();
    const store = await openSqliteStore(options);
    await append(store, "c1", 1);
    expect((await store.order()).end).toBe(3071);
    await store.close();
    using offline = openOfflineStore(disk.directory);
    expect(offline.faults()).toEqual([]);
  });

  test("fails an erasure and its wipe without a loss, until 1 MiB is free at most", () => {
    using disk = smallDisk(8 * 1024);
    using open = openWriter(disk.directory, "OFF");
    const ledger = new MarkedLedger(1);
    const hidden = new HiddenTraces(open.db, ledger);
    for (let commits = 0; commits < 10; commits += 1) open.commit(ledger.append(100));
    hidden.noteBlocks();
    open.wal.drain("TRUNCATE");
    disk.fill();
    const steps = ledger.erase(0.01);
    const erase = (): void => {
      open.wal.beforeDeletion();
      open.writer.erase(steps);
    };
    let freedKiB = 0;
    for (const work of [erase, () => Array.from(open.wipe())]) {
      const before = freedKiB;
      for (; !fits(work); freedKiB += 64) {
        expect(ledger.faults(open.db)).toEqual([]);
        disk.free(64);
      }
      expect(freedKiB).toBeWithin(before + 1, 1025);
    }
    expect([...ledger.traces(disk.directory), ...ledger.faults(open.db)]).toEqual([]);
    expect(hidden.count(disk.directory)).toEqual(noHiddenTraces);
  });
});
