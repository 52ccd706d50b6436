import { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import {
  readdirSync,
  rmSync,
  type StatsFs,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import { migrations } from "../../src/record/store/migrations.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { preciseCode } from "../../src/record/store/write-hindrance.ts";
import { openWriter } from "./open-writer.ts";
import { RecordedNotices } from "./recorded-notices.ts";
import { append, sampleHead, sampleRows, sequencesOf, workerUrl } from "./sample-rows.ts";
import { canMount, fillWith, mountTmpfs, type Tmpfs } from "./tmpfs.ts";

/** Of the write-ahead log, before the file that is its index has to grow: so many frames, each a page and what is told of it. */
const indexedBytes = 4062 * (4096 + 24);

describe("a full disk", () => {
  test.skipIf(!canMount)(
    "fails commits and nothing else, until there is space (needs the right to mount)",
    async () => {
      using tmpfs = mountTmpfs(6 * 1024);
      const directory = join(tmpfs?.path ?? "", "ledger");
      const ballast = join(tmpfs?.path ?? "", "ballast");
      writeFileSync(ballast, new Uint8Array(3 * 1024 * 1024));
      const store = await openSqliteStore({ directory, workerUrl });
      const appendTen = () => append(store, "c", 10, { wireBytes: 10_000, id: "x" });

      let acknowledged = 0;
      let failure: unknown;
      while (failure === undefined) {
        const head = await appendTen().catch((error: unknown) => {
          failure = error;
        });
        acknowledged = head?.latest ?? acknowledged;
      }
      expect(failure).toBeInstanceOf(StoreError);
      expect(failure).toMatchObject({ failure: "full" });
      expect((failure as Error).message).toMatch(/^Cannot commit: free space on the file system/);
      expect(acknowledged).toBeGreaterThan(50);

      for (let attempt = 0; attempt < 3; attempt += 1) {
        expect(await appendTen().catch((error: unknown) => error)).toMatchObject({ failure: "full" });
        expect((await store.head("c"))?.latest).toBe(acknowledged);
      }
      const log = (await store.head("c"))?.log ?? 0;
      expect((await sequencesOf(store, log)).length).toBe(acknowledged);
      expect((await store.totals()).entries).toBe(acknowledged);

      rmSync(ballast);
      expect((await appendTen()).latest).toBe(acknowledged + 10);
      await store.close();

      const again = await openSqliteStore({ directory, workerUrl });
      expect((await sequencesOf(again, log)).length).toBe(acknowledged + 10);
      await again.close();
    },
  );

  test.skipIf(!canMount)(
    "is told, and the ledger read, by a store that is opened on it; it writes again once there is space (needs the right to mount)",
    async () => {
      using tmpfs = mountTmpfs(4 * 1024);
      const { directory, ballast } = await closedLedger(tmpfs);
      fillWith(ballast);

      const notices = new RecordedNotices();
      const store = await openSqliteStore({ directory, workerUrl, notices });
      expect(notices.raised.get("disk")).toMatchObject({
        ok: false,
        detail: expect.stringMatching(/no space/),
      });
      const log = (await store.head("c"))?.log ?? 0;
      expect(await sequencesOf(store, log)).toEqual([1, 2, 3]);
      expect(await failureOf(append(store, "c", 1))).toMatchObject({ failure: "full" });
      expect(store.newLog()).toBeGreaterThan(log);

      rmSync(ballast);
      await notices.cleared("disk");
      expect((await append(store, "c", 1)).latest).toBe(4);
      await store.close();
      expect(readdirSync(directory)).not.toContain("ledger.db-wal");
    },
  );

  test.skipIf(!canMount).each([
    ["lacks inodes alone", "full", ({ files, ffree }: StatsFs) => `rw,nr_inodes=${files - ffree}` as const],
    ["is read-only", "io", () => "ro" as const],
  ])(
    "is like a file system that %s: a closed ledger is read without making a file (needs the right to mount)",
    async (_, failure, without) => {
      using tmpfs = mountTmpfs(4 * 1024);
      const { directory } = await closedLedger(tmpfs);
      const before = readdirSync(directory);
      const stats = statfsSync(directory);
      tmpfs?.remount(without(stats));
      const notices = new RecordedNotices();
      const store = await openSqliteStore({ directory, workerUrl, notices });
      const log = (await store.head("c"))?.log ?? 0;
      expect(await sequencesOf(store, log)).toEqual([1, 2, 3]);
      expect(await failureOf(append(store, "c", 1))).toMatchObject({ failure });
      expect(readdirSync(directory)).toEqual(before);
      tmpfs?.remount(`rw,nr_inodes=${stats.files}`);
      await notices.cleared("disk");
      expect((await append(store, "c", 1)).latest).toBe(4);
      await store.close();
    },
  );

  test.skipIf(!canMount)(
    "keeps what a crash left in the write-ahead log, which is synced before it is read (needs the right to mount)",
    async () => {
      using tmpfs = mountTmpfs(4 * 1024);
      const { directory, ballast } = await closedLedger(tmpfs);
      const killed = await openSqliteStore({ directory, workerUrl });
      await append(killed, "c", 20, { wireBytes: 10_000 });
      await killed.abort();
      fillWith(ballast);

      const store = await openSqliteStore({ directory, workerUrl });
      const log = (await store.head("c"))?.log ?? 0;
      expect((await sequencesOf(store, log)).length).toBe(23);
      expect(await failureOf(append(store, "c", 40, { wireBytes: 10_000 }))).toMatchObject({
        failure: "full",
      });
      await store.close();
      rmSync(ballast);
      const again = await openSqliteStore({ directory, workerUrl });
      expect((await append(again, "c", 1)).latest).toBe(24);
      await again.close();
    },
  );

  test.skipIf(!canMount)(
    "is no reason to say that nothing was written once the commit is in the write-ahead log (needs the right to mount)",
    async () => {
      using tmpfs = mountTmpfs(32 * 1024);
      const directory = join(tmpfs?.path ?? "", "ledger");
      const ballast = join(tmpfs?.path ?? "", "ballast");
      let before = 0;
      {
        // It neither checks for room nor copies the log.
        using open = openWriter(directory);
        const add = async (count: number): Promise<void> => {
          const from = before === 0 ? undefined : sampleHead(1, before);
          const rows = sampleRows(1, before + 1, before + count, { wireBytes: 10_000 });
          open.commit({ rows, heads: [{ contextId: "c", from, to: sampleHead(1, before + count) }] });
          before += count;
        };
        while (statSync(open.paths.wal).size < indexedBytes - 200_000) await add(10);

        fillWith(ballast);
        let failure: unknown;
        do {
          truncateSync(ballast, statSync(ballast).size - 8 * 1024);
          failure = await failureOf(add(30));
        } while (failure instanceof StoreError && failure.failure === "full");
        expect(failure).toMatchObject({ failure: "unknown" });
      }

      const again = await openSqliteStore({ directory, workerUrl });
      expect((await again.head("c"))?.latest).toBe(before + 30);
      await again.close();
    },
  );

  test.skipIf(!canMount)(
    "lets nobody touch the write-ahead log of another store, which may be adding to it (needs the right to mount)",
    async () => {
      using tmpfs = mountTmpfs(4 * 1024);
      const { directory, ballast } = await closedLedger(tmpfs);
      const store = await openSqliteStore({ directory, workerUrl });
      await append(store, "c", 1);
      fillWith(ballast);
      // Room for a commit, and not for a new ledger.
      truncateSync(ballast, statSync(ballast).size - 16 * 1024);
      const changed = () => statSync(join(directory, "ledger.db-wal"), { bigint: true }).mtimeNs;
      const before = changed();
      expect(await failureOf(openSqliteStore({ directory, workerUrl }))).toMatchObject({ kind: "locked" });
      expect(changed()).toBe(before);
      await store.close();
    },
  );

  test.skipIf(!canMount).each(["SQLITE_IOERR_WRITE", "SQLITE_CANTOPEN"])(
    "is known behind %s, by which SQLite tells of quotas and inodes as well as of broken disks (needs the right to mount)",
    (code) => {
      using tmpfs = mountTmpfs(128);
      const directory = tmpfs?.path ?? "";
      const error = Object.assign(new Error("disk I/O error"), { code });
      expect(preciseCode(error, directory)).toBe(code);
      fillWith(join(directory, "ballast"));
      expect(preciseCode(error, directory)).toBe("ENOSPC");
      expect(readdirSync(directory)).toEqual(["ballast"]);
    },
  );

  test.skipIf(!canMount).each([
    ["newer than this program", "INSERT INTO migration VALUES (99, 'later', 'x', 0)", "newer-schema", /99/],
    [
      "older",
      "DELETE FROM migration WHERE version >= 5",
      "no-space",
      new RegExp(`version 4 and must be brought to ${migrations.length} `),
    ],
  ])("opens no ledger whose schema is %s (needs the right to mount)", async (_, change, kind, message) => {
    using tmpfs = mountTmpfs(4 * 1024);
    const { directory, ballast } = await closedLedger(tmpfs);
    const db = new Database(join(directory, "ledger.db"), { readwrite: true });
    db.run(change);
    db.close();
    fillWith(ballast);
    expect(await failureOf(openSqliteStore({ directory, workerUrl }))).toMatchObject({
      kind,
      message: expect.stringMatching(message),
    });
  });
});

/** Makes a ledger of three entries and closes it. */
async function closedLedger(tmpfs: Tmpfs | undefined): Promise<{ directory: string; ballast: string }> {
  const path = tmpfs?.path ?? "";
  const directory = join(path, "ledger");
  const store = await openSqliteStore({ directory, workerUrl });
  await append(store, "c", 3);
  await store.close();
  return { directory, ballast: join(path, "ballast") };
}

const failureOf = (attempt: Promise<unknown>): Promise<unknown> => attempt.catch((error: unknown) => error);
