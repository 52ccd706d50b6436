import { constants, Database } from "bun:sqlite";
import { describe, expect, spyOn, test } from "bun:test";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { erasureKey } from "../../src/core/erasure.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { PageFile } from "../../src/record/store/wipe/page-file.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { filesWith } from "../support/file-contents.ts";
import { RecordedDisk } from "../support/power-loss/recorded-disk.ts";
import { canRecord, recordWrites } from "../support/power-loss/recorder.ts";
import { withRepeats } from "../support/release-tier.ts";
import { sizedLimitMs } from "../support/sized.ts";
import { HiddenTraces, noHiddenTraces } from "./hidden-traces.ts";
import { MarkedLedger } from "./marked-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { append, pendingOf, sampleHead, sampleRows, sampleTombstone, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { canMount, mountTmpfs } from "./tmpfs.ts";

const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
/** In a new file, only some seeds leave plain text behind. Which ones depends on the sizes of compressed blocks. */
const plainTextSeed = 4;
const seeds = Array.from({ length: isLong ? 8 : 1 }, (_, index) => plainTextSeed + index);
const timeoutMs = sizedLimitMs(300_000);

async function openStore(directory: string) {
  const store = await openSqliteStore({ directory, workerUrl });
  return { ...store, [Symbol.asyncDispose]: () => store.close() };
}

/** Makes an empty database with 12 reserved bytes on each page, as the SQLite of macOS does. */
function createAsMacOs(directory: string): void {
  const path = join(directory, "ledger.db");
  using db = new Database(path);
  db.fileControl(constants.SQLITE_FCNTL_RESERVE_BYTES, Int32Array.of(12, 0));
  db.run("VACUUM");
  expect(readFileSync(path)[20]).toBe(12);
}

describe("a wipe", () => {
  test.each(["new", "released"])(
    "handles the reserved bytes of a %s file of macOS",
    (kind) => {
      using directory = temporaryDirectory();
      const ledger = new MarkedLedger(1);
      createAsMacOs(directory.path);
      if (kind === "released") ledger.writeReleased(directory.path, 2000);
      using open = openWriter(directory.path, "OFF");
      open.commit(ledger.append(2000));
      while (open.writer.heap.step());
      open.writer.erase(ledger.erase(0.4));
      expect(ledger.traces(directory.path)).not.toEqual([]);
      Array.from(open.wipe());
      expect(ledger.traces(directory.path)).toEqual([]);
      expect(ledger.faults(open.db)).toEqual([]);
    },
    timeoutMs,
  );

  test.each(seeds.flatMap((seed) => withRepeats([["new", seed]], [["released", seed]])))(
    "removes what secure_delete leaves in a %s file, with commits between its steps (seed %i)",
    (kind, seed) => {
      using directory = temporaryDirectory();
      const ledger = new MarkedLedger(seed);
      if (kind === "released") ledger.writeReleased(directory.path, 20_000);
      using open = openWriter(directory.path, "OFF");
      do open.commit(ledger.append(500));
      while (ledger.live.size < 20_000);
      const hidden = new HiddenTraces(open.db, ledger);
      for (const share of [0.4, 0.01, 0.7]) {
        // Pointers are then in all of stretch, head and digest.
        while (open.writer.heap.step());
        open.commit(ledger.append(500));
        hidden.noteBlocks();
        open.writer.erase(ledger.erase(share));
        if (share === 0.4) {
          open.wal.drain("TRUNCATE");
          if (kind === "released" || seed === plainTextSeed)
            expect(ledger.traces(directory.path)).not.toEqual([]);
          expect(hidden.count(directory.path).pointers).toBeGreaterThan(0);
        }
        // As another program might, so that the wipe does not learn which pages were written.
        if (share === 0.7 && kind === "new") open.db.run("PRAGMA wal_checkpoint(TRUNCATE)");
        for (const _ of open.wipe()) open.commit(ledger.append(20));
        open.commit(ledger.append(500));
        expect(ledger.traces(directory.path)).toEqual([]);
        expect(hidden.count(directory.path)).toEqual(noHiddenTraces);
      }
      expect(ledger.faults(open.db)).toEqual([]);
    },
    timeoutMs,
  );

  test.each(["the write-ahead log", "free pages"])(
    "removes compressed blocks and hashes from %s",
    (place) => {
      using directory = temporaryDirectory();
      using open = openWriter(directory.path, "OFF");
      const ledger = new MarkedLedger(3);
      const hidden = new HiddenTraces(open.db, ledger);
      if (place === "free pages")
        open.db.run("PRAGMA secure_delete = OFF; UPDATE erasure_state SET has_remnants = 1");
      open.commit(ledger.append(1500));
      while (open.writer.heap.step());
      open.commit(ledger.append(100));
      hidden.noteBlocks();
      open.writer.erase(ledger.erase(1));
      open.db.run("PRAGMA secure_delete = ON");
      if (place === "free pages") open.wal.drain("TRUNCATE");
      expect(Math.min(...Object.values(hidden.count(directory.path)))).toBeGreaterThan(100);
      // Keys are not compressed, and have no mark that spaces follow.
      expect(filesWith(directory.path, `>${" ".repeat(46)}<mark`)).not.toEqual([]);
      Array.from(open.wipe());
      expect(ledger.traces(directory.path)).toEqual([]);
      expect(hidden.count(directory.path)).toEqual(noHiddenTraces);
    },
  );

  test("reads only pages that were written since the last one", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    const ledger = new MarkedLedger(1);
    open.commit(ledger.append(3000));
    Array.from(open.wipe());
    open.writer.erase(ledger.erase(0.001));
    using read = spyOn(PageFile.prototype, "read");
    Array.from(open.wipe());
    expect(read.mock.calls.length).toBeWithin(1, open.number("PRAGMA page_count") / 5);
  });

  test("deletes a log that was replaced, and keeps the locks of the file", async () => {
    using directory = temporaryDirectory();
    await using store = await openStore(directory.path);
    const from = await append(store, "c", 600, { key: "<mark 1 00001>" });
    const log = store.newLog();
    await store.commit({
      rows: sampleRows(log, 1, 600),
      heads: [{ contextId: "c", from, to: sampleHead(log, 600) }],
    });
    await store.wipe();
    // A program that finds no lock takes itself for the last one, and deletes the write-ahead log.
    const program = `const db = new (require("bun:sqlite").Database)("ledger.db"); db.run("SELECT * FROM totals"); db.close()`;
    expect(Bun.spawnSync([process.execPath, "-e", program], { cwd: directory.path }).success).toBe(true);
    expect(readdirSync(directory.path)).toContain("ledger.db-wal");
    expect(new MarkedLedger(1).traces(directory.path)).toEqual([]);
  });

  test(
    "says that a reader is in its way, and succeeds once that has gone",
    () => {
      using directory = temporaryDirectory();
      using open = openWriter(directory.path, "OFF");
      const ledger = new MarkedLedger(1);
      open.commit(ledger.append(100));
      using reader = new Database(open.paths.ledger, { readonly: true });
      reader.run("BEGIN; SELECT * FROM totals");
      open.writer.erase(ledger.erase(1));
      expect(() => Array.from(open.wipe())).toThrow("another program reads ledger.db in a long transaction");
      reader.run("COMMIT");
      Array.from(open.wipe());
      expect(ledger.traces(directory.path)).toEqual([]);
    },
    timeoutMs,
  );

  test("takes a reference to an impossible page for damage, and not for a full disk", () => {
    using directory = temporaryDirectory();
    new MarkedLedger(2).writeReleased(directory.path, 400);
    let page: number;
    {
      using open = openWriter(directory.path, "OFF");
      page = open.number("SELECT pageno FROM dbstat WHERE pagetype = 'internal' AND name = 'entry'");
    }
    const path = join(directory.path, "ledger.db");
    const bytes = readFileSync(path);
    // The page's rightmost child.
    bytes.writeUInt32BE(0xffff_ffff, 4096 * (page - 1) + 8);
    writeFileSync(path, bytes);
    using open = openWriter(directory.path, "OFF");
    expect(() => Array.from(open.wipe())).toThrow("some pages are damaged");
  });

  test(
    "loses no entry that a damaged file still had",
    () => {
      using source = temporaryDirectory();
      const ledger = new MarkedLedger(2);
      ledger.writeReleased(source.path, 400);
      const firstPage = 30;
      let schemaPages: number[];
      {
        using open = openWriter(source.path, "OFF");
        open.writer.erase(ledger.erase(0.3));
        using pages = open.db.prepare(
          "SELECT pageno - 1 FROM dbstat WHERE name IN ('sqlite_schema', 'compatible_migration')",
        );
        schemaPages = pages.values().flat().map(Number);
      }
      const random = new SeededRandom(1);
      let refused = 0;
      for (let round = 0; round < (isLong ? 3000 : 60); round += 1) {
        using directory = temporaryDirectory();
        const bytes = readFileSync(join(source.path, "ledger.db"));
        // The headers of pages, and the list of free ones.
        const page =
          round % 4 === 0
            ? bytes.readUInt32BE(32) - 1
            : firstPage + random.below(bytes.length / 4096 - firstPage);
        // Without these the file does not open.
        if (schemaPages.includes(page)) continue;
        const at = 4096 * page + random.below(16);
        bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.below(8)), at);
        writeFileSync(join(directory.path, "ledger.db"), bytes);
        using open = openWriter(directory.path, "OFF");
        const lost = ledger.lost(open.db);
        try {
          Array.from(open.wipe());
        } catch (error) {
          expect(String(error)).toMatch(/some pages are damaged|malformed/);
          refused += 1;
        }
        expect(ledger.lost(open.db)).toEqual(lost);
      }
      expect(refused).toBeGreaterThan(10);
    },
    timeoutMs,
  );

  test.skipIf(!canRecord)(
    "and a compaction survive a power failure at any moment (needs Linux and gcc)",
    async () => {
      using scratch = temporaryDirectory();
      const directory = join(scratch.path, "ledger");
      mkdirSync(directory);
      const command = [process.execPath, join(import.meta.dir, "wipe-program.ts"), directory];
      const ledger = new MarkedLedger(1);
      ledger.append(600);
      ledger.erase(0.6);
      const disk = new RecordedDisk();
      const random = new SeededRandom(1);
      for (const record of await recordWrites({ scratch: scratch.path, directory, command })) {
        disk.apply(record);
        if (disk.marked === 0 || !("BM".includes(record.operation) || random.chance(0.01))) continue;
        // With all that was written it is a killed process.
        for (const share of [0, 0.5, 1]) {
          using left = temporaryDirectory();
          for (const [name, bytes] of disk.files(() => random.chance(share)))
            writeFileSync(join(left.path, name), bytes);
          if (disk.marked === 2) expect(ledger.traces(left.path)).toEqual([]);
          using open = openWriter(left.path, "OFF");
          Array.from(open.wipe());
          expect([...ledger.faults(open.db), ...ledger.traces(left.path)]).toEqual([]);
        }
      }
      expect(disk.marked).toBe(2);
    },
    timeoutMs,
  );
});

test("the step of erasure finds the records of a released file", async () => {
  using directory = temporaryDirectory();
  new MarkedLedger(1).writeReleased(directory.path, 100);
  {
    using db = new Database(join(directory.path, "ledger.db"));
    db.run("UPDATE entry SET key = CAST(? AS BLOB) WHERE log = 2 AND sequence = 3", [erasureKey]);
  }
  await using store = await openStore(directory.path);
  expect(await pendingOf(store)).toEqual(["c2@3"]);
});

test("compact() leaves a damaged file as it is, and a wipe does not recommend it", async () => {
  using directory = temporaryDirectory();
  const path = join(directory.path, "ledger.db");
  {
    await using store = await openStore(directory.path);
    for (let i = 0; i < 60; i += 1) await append(store, "c", 1, { wireBytes: 100 });
  }
  const bytes = readFileSync(path);
  const tableLeaf = 13;
  let page = bytes.length - 4096;
  while (bytes[page] !== tableLeaf || bytes.readUInt16BE(page + 3) < 10) page -= 4096;
  bytes.writeUInt16BE(1, page + 3);
  writeFileSync(path, bytes);
  await using store = await openStore(directory.path);
  expect(await store.compact().catch(String)).toMatch(/it is damaged .*restore a backup/);
  expect(await store.wipe().catch(String)).toMatch(/erased bytes; restore a backup/);
  expect(readFileSync(path).includes(bytes.subarray(page, page + 4096))).toBe(true);
});

test("the id of a tombstone is not misplaced", async () => {
  using directory = temporaryDirectory();
  const store = await openStore(directory.path);
  const { log } = await append(store, "c", 2, { id: "x" });
  await store.erase([{ log, tombstones: [sampleTombstone(log, 1, "x")] }]);
  await store.close();
  using offline = openOfflineStore(directory.path);
  expect(await offline.misplacedIds(log)).toEqual([2]);
});

test.each([
  [300, 3000],
  [2000, 500],
  [50_000, 50],
])("the space of erased entries of %i bytes is used again", async (wireBytes, count) => {
  using directory = temporaryDirectory();
  await using store = await openStore(directory.path);
  const size = () => store.wipe().then(() => statSync(join(directory.path, "ledger.db")).size);
  const { log } = await append(store, "c", count, { wireBytes });
  const before = await size();
  await store.erase([
    { log, tombstones: Array.from({ length: count }, (_, i) => sampleTombstone(log, i + 1)) },
  ]);
  await append(store, "c", count, { wireBytes });
  expect(((await size()) - before) / count).toBeLessThan(200);
});

test.skipIf(!canMount)(
  "compact() refuses without room, and leaves no file (needs the right to mount)",
  async () => {
    using tmpfs = mountTmpfs(12 * 1024);
    const directory = join(tmpfs?.path ?? "", "it's");
    await using store = await openStore(directory);
    const { log } = await append(store, "c", 5, { wireBytes: 1_000_000 });
    const files = readdirSync(directory);
    expect(await store.compact().catch((error: unknown) => error)).toMatchObject({
      failure: "full",
      message: expect.stringMatching(/needs 1\d MiB of free space/),
    });
    await store.erase([{ log, tombstones: [1, 2, 3].map((sequence) => sampleTombstone(log, sequence)) }]);
    expect((await store.compact()).bytesAfter).toBeLessThan(2_300_000);
    expect(readdirSync(directory)).toEqual(files);
  },
);
