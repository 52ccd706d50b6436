/** Indexes in the ledger file, where they meet wipes, damage, full disks, restarts and copies. */

import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { readFileSync, statfsSync, writeFileSync } from "node:fs";
import { restoreBackup } from "../../src/record/backup/restore-backup.ts";
import { copyLedger } from "../../src/record/copy/copy-ledger.ts";
import { verifyData } from "../../src/record/damage/verify-data.ts";
import type { IndexStore, SegmentRow } from "../../src/record/store/index-store.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { IndexWriter } from "../../src/record/store/indexes/index-writer.ts";
import { SqliteIndexes } from "../../src/record/store/indexes/sqlite-indexes.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { ReplaceableStore } from "../../src/record/store/replaceable-store.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { memoryServer, quiet } from "../backup/memory-server.ts";
import { filesWith } from "../support/file-contents.ts";
import { hasher } from "../support/ledger-world.ts";
import { sampleSegment } from "./index-store-contract.ts";
import { openWriter } from "./open-writer.ts";
import { append, sequencesOf, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { canMount, mountTmpfs } from "./tmpfs.ts";

const access = { workerUrl, env: {}, passwordFile: undefined };
const manifest = Uint8Array.of(1);
const unpublished = { version: 0, manifest: new Uint8Array(0) };

interface OpenFile extends AsyncDisposable {
  readonly store: SqliteStore;
  readonly indexes: IndexStore;
}

async function open(directory: string): Promise<OpenFile> {
  const store = await openSqliteStore({ directory, workerUrl, isCopy: true });
  return { store, indexes: new SqliteIndexes(store), [Symbol.asyncDispose]: () => store.close() };
}

/** Small rows share pages, and large ones overflow. */
function rowsOf(text: string): SegmentRow[] {
  return Array.from({ length: 120 }, (_, number) => ({
    number,
    bytes: Buffer.alloc(20 + number ** 2, text),
  }));
}

async function addIndex(directory: string): Promise<void> {
  await using file = await open(directory);
  await file.indexes.stage("words", 0, 1, rowsOf("indexed word "));
  await file.indexes.publish("words", 0, manifest);
}

async function restoredLedger(data: string): Promise<void> {
  using server = await memoryServer();
  await server.take();
  const request = { data, store: undefined, keyFile: undefined, trusted: [], progress: quiet };
  await restoreBackup(server.place, request, access, hasher);
}

async function copy(from: string, to: string): Promise<void> {
  await copyLedger(
    { from, to, keyFile: undefined, passwordFile: undefined, keepsSource: true, progress: quiet },
    access,
    hasher,
  );
}

async function expectNoIndex(directory: string): Promise<void> {
  await using file = await open(directory);
  expect([await file.indexes.state("words"), await file.indexes.segments("words")]).toEqual([
    unpublished,
    [],
  ]);
}

function errorOf(call: Promise<unknown>): Promise<unknown> {
  return call.catch((error: unknown) => error);
}

async function damageIn(directory: string): Promise<string[]> {
  const steps = await Array.fromAsync(verifyData(directory, hasher));
  return steps.flatMap((step) => (step.kind === "damage" ? [step.detail] : []));
}

test("a wipe leaves no bytes of dropped rows, also after an earlier wipe", async () => {
  using directory = temporaryDirectory();
  await using file = await open(directory.path);
  const { store, indexes } = file;
  await store.wipe();
  await Promise.all(
    [1, 2].map((segment) => indexes.stage("words", 0, segment, rowsOf(`segment ${segment}.`))),
  );
  await indexes.drop("words", 1);
  await store.wipe();
  expect(filesWith(directory.path, "segment 1.")).toEqual([]);
  expect(filesWith(directory.path, "segment 2.")).toEqual(["ledger.db"]);
});

test("a wipe leaves no bytes of overwritten rows, whether the new ones are shorter or not", async () => {
  using directory = temporaryDirectory();
  await using file = await open(directory.path);
  const { store, indexes } = file;
  await indexes.stage("words", 0, 1, rowsOf("before."));
  await store.wipe();
  const rows = rowsOf("after.").map(({ number, bytes }) => ({
    number,
    bytes: bytes.subarray(9 * (number % 2)),
  }));
  await indexes.stage("words", 0, 1, rows, "patched");
  await store.wipe();
  expect(filesWith(directory.path, "before.")).toEqual([]);
});

test("commits are synced again after a write of an index, also after one that failed", () => {
  using directory = temporaryDirectory();
  using file = openWriter(directory.path);
  const writer = new IndexWriter(file.db, file.wal);
  file.db.run(`CREATE TEMP TRIGGER refuse AFTER UPDATE ON index_state
    BEGIN SELECT raise(ABORT, 'refused'); END`);
  writer.write({ kind: "publish", index: "words", version: 0, manifest });
  expect(file.number("PRAGMA synchronous")).toBe(2);
  expect(() => writer.write({ kind: "publish", index: "words", version: 1, manifest })).toThrow("refused");
  expect([file.number("PRAGMA synchronous"), file.db.inTransaction]).toEqual([2, false]);
});

test("the index store of a server outlives a restart of its storage", async () => {
  using directory = temporaryDirectory();
  const storage = new ReplaceableStore();
  const indexes = new SqliteIndexes(storage.store);
  for (const version of [0, 1]) {
    await using file = await open(directory.path);
    storage.attach(file.store);
    expect(await indexes.publish("words", version, manifest)).toBe(true);
    storage.detach();
    expect(await errorOf(indexes.state("words"))).toMatchObject({ failure: "closed" });
  }
});

test("a file that is served without the step has no index", async () => {
  const db = new Database(":memory:", { safeIntegers: true });
  migrate(db, ":memory:", migrations.slice(0, 9));
  const reader = new SqliteReader(db);
  const indexes = new SqliteIndexes({
    query: async (...query) => reader.query(...query),
    writeIndex: () => expect.unreachable(),
  });
  expect(await indexes.state("words")).toEqual(unpublished);
  reader.close();
});

test.skipIf(!canMount)("an index leaves the last space of the disk to entries (needs mount)", async () => {
  using disk = mountTmpfs(43 * 1024) ?? expect.unreachable();
  await using file = await open(disk.path);
  const { store, indexes } = file;
  const rows = sampleSegment(1, Array<number>(100).fill(50_000));
  expect(await errorOf(indexes.stage("words", 0, 1, rows))).toMatchObject({ failure: "full" });
  const { bavail, bsize } = statfsSync(disk.path);
  expect(bavail * bsize).toBeGreaterThan(30 * 2 ** 20);
  expect((await append(store, "c", 50, { wireBytes: 100_000 })).latest).toBe(50);
  expect(await indexes.publish("words", 0, manifest)).toBe(true);
  await indexes.drop("words", 1);
  expect(await indexes.segments("words")).toEqual([]);
});

test("a restore and a copy have no index, even if the target had one", async () => {
  using directory = temporaryDirectory();
  const [source, target] = [`${directory.path}/source`, `${directory.path}/target`];
  await restoredLedger(source);
  await expectNoIndex(source);
  await addIndex(source);
  await copy(source, target);
  await expectNoIndex(target);
  await addIndex(target);
  await copy(source, target);
  expect(filesWith(target, "indexed word")).toEqual([]);
  await expectNoIndex(target);
});

test("damaged pages of an index cost no entry, and a copy leaves them behind", async () => {
  using directory = temporaryDirectory();
  const [source, target] = [`${directory.path}/source`, `${directory.path}/target`];
  await restoredLedger(source);
  await addIndex(source);
  const { ledger } = dataPaths(source);
  const bytes = readFileSync(ledger);
  for (let at = 4096; at < bytes.length; at += 4096)
    if (bytes.subarray(at, at + 4096).includes("indexed word")) bytes.fill(0xff, at, at + 4096);
  writeFileSync(ledger, bytes);
  expect((await damageIn(source))[0]).toMatch(/^the table index_row .* can be rebuilt/);
  await copy(source, target);
  expect(await damageIn(target)).toEqual([]);

  await using file = await open(source);
  const { store, indexes } = file;
  const refusal = { failure: "io", message: expect.stringContaining("can be rebuilt") };
  expect(await errorOf(indexes.read("words", [{ segment: 1, number: 5 }]))).toMatchObject(refusal);
  expect(await errorOf(indexes.drop("words", 1))).toMatchObject(refusal);
  expect(await sequencesOf(store, (await append(store, "new", 2)).log)).toEqual([1, 2]);
});
