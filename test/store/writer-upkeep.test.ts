import { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { copyFileSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { limits } from "../../src/core/limits.ts";
import type { Head } from "../../src/record/ledger/store-port.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { WriteAheadLog } from "../../src/record/store/write-ahead-log.ts";
import { openWriter } from "./open-writer.ts";
import { append, sampleAppend, sampleHead, sampleRows, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const walOf = (directory: string) => join(directory, "ledger.db-wal");

describe("the write-ahead log", () => {
  test("stays bounded under commits without a pause", async () => {
    using directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl });
    const commitBytes = 1_000_000;
    const log = store.newLog();
    const commits = Array.from({ length: Math.ceil((4 * limits.walBytesMax) / commitBytes) }, (_, index) => {
      const [before, latest] = [100 * index, 100 * (index + 1)];
      const from = before === 0 ? undefined : sampleHead(log, before);
      const rows = sampleRows(log, before + 1, latest, { wireBytes: commitBytes / 100 });
      return { rows, heads: [{ contextId: "c", from, to: sampleHead(log, latest) }] };
    });
    let largest = 0;
    // All are sent at once, because the writer takes a few milliseconds without a commit for a pause.
    for (const written of commits.map((commit) => store.commit(commit))) {
      expect((await written).kind).toBe("committed");
      largest = Math.max(largest, statSync(walOf(directory.path)).size);
    }
    expect(statSync(walOf(directory.path)).size).toBeLessThan(limits.walBytesMax + 2 * commitBytes);
    expect(largest).toBeGreaterThan(limits.walBytesMax / 2);
    await store.close();
  });

  test("is copied into the ledger file once the writer is idle", async () => {
    using directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl });
    const ledgerBytes = () => statSync(join(directory.path, "ledger.db")).size;
    const before = ledgerBytes();
    await append(store, "c", 20, { wireBytes: Math.floor(limits.walBytesMax / 80) });
    while (ledgerBytes() === before) await Bun.sleep(2);
    await store.close();
  });

  test("gives back what it took while somebody read the ledger, also if nothing is committed any more", async () => {
    using directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl });
    await append(store, "c", 1);
    const reader = new Database(join(directory.path, "ledger.db"), { readonly: true });
    reader.run("BEGIN");
    expect(queryOnce(reader, "SELECT total(count) FROM heap")).toEqual([[1]]);
    for (let i = 0; i < 20; i += 1)
      await append(store, "c", 10, { wireBytes: Math.floor(limits.walBytesMax / 80) });
    expect((await store.totals()).walBytes).toBeGreaterThan(2 * limits.walBytesMax);
    reader.close();
    while (((await store.totals()).walBytes ?? 0) > limits.walBytesMax / 8) await Bun.sleep(10);
    await store.close();
  });

  test.each([
    ["of this system", undefined],
    ["of macOS 13, which cannot say how much of the log waits", "3.39.5"],
  ])("tells with the SQLite %s what is not in the ledger file yet", (_, version) => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path);
    const wal = new WriteAheadLog(open.db, version);
    const log = open.newLog();
    let from: Head | undefined;
    for (const latest of [5, 300, 301, 302]) {
      open.commit(sampleAppend("c", from, log, latest));
      from = sampleHead(log, latest);
      expect(wal.pendingBytes()).toBeGreaterThan(0);
      expect(wal.pendingBytes()).toBeLessThan(limits.walBytesMax / 8);
      expect(wal.checkpoint()).toBe(0);
      expect(wal.pendingBytes()).toBe(0);
    }
  });

  test("of a crash is synced before anyone is shown what it holds", () => {
    using directory = temporaryDirectory();
    const crashed = join(directory.path, "crashed");
    {
      using open = openWriter(join(directory.path, "running"));
      open.commit(sampleAppend("c", undefined, open.newLog(), 5));
      mkdirSync(crashed);
      for (const name of ["ledger.db", "ledger.db-wal"]) {
        copyFileSync(join(directory.path, "running", name), join(crashed, name));
      }
    }
    expect(statSync(walOf(crashed)).size).toBeGreaterThan(0);
    using open = openWriter(crashed);
    expect(open.writer.heap.view.pointers.stateOf(1)?.latest).toBe(5);
    // Only the reservation of log numbers has been written since; the rest is in the ledger file.
    expect(statSync(walOf(crashed)).size).toBeLessThan(2 * 4200);
  });
});
