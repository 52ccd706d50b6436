/** The catalog in the ledger file: its plans, and where it meets wipes, damage, full disks, copies and older programs. */

import { Database } from "bun:sqlite";
import { expect, spyOn, test } from "bun:test";
import { readFileSync, statfsSync, writeFileSync } from "node:fs";
import type { CatalogStore } from "../../src/record/store/catalog-store.ts";
import { openTarget } from "../../src/record/copy/places.ts";
import { CatalogWriter } from "../../src/record/store/catalog/catalog-writer.ts";
import { SqliteCatalog } from "../../src/record/store/catalog/sqlite-catalog.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { indexFaults } from "../../src/record/store/indexes/index-damage.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { filesWith } from "../support/file-contents.ts";
import { damageMiddleLeaf } from "./damaged-leaf.ts";
import {
  allRows,
  catalogRow,
  Draws,
  emptied,
  expectEmpty,
  manifest,
  rowsWithText,
  writeNext,
} from "./sample-catalog.ts";
import { append, sequencesOf, workerUrl } from "./sample-rows.ts";
import { openWriter } from "./open-writer.ts";
import { recompiledAmong } from "./recompiled-statements.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { canMount, mountTmpfs } from "./tmpfs.ts";

const title = "a title ";
const rows = rowsWithText(title);

interface OpenFile extends AsyncDisposable {
  readonly store: SqliteStore;
  readonly catalog: CatalogStore;
}

async function open(directory: string): Promise<OpenFile> {
  const store = await openSqliteStore({ directory, workerUrl, isCopy: true });
  return { store, catalog: new SqliteCatalog(store), [Symbol.asyncDispose]: () => store.close() };
}

async function openFilled(directory: string): Promise<OpenFile> {
  const file = await open(directory);
  await writeNext(file.catalog, { rows, staleKeys: [1] });
  return file;
}

function errorOf(call: Promise<unknown>): Promise<unknown> {
  return call.catch((error: unknown) => error);
}

test("no statement of a query scans a table, or is compiled again for each run", async () => {
  using directory = temporaryDirectory();
  await using file = await open(directory.path);
  const statements = new Set<string>();
  const query: SqliteStore["query"] = (action, sql, ...values) => {
    statements.add(sql);
    return file.store.query(action, sql, ...values);
  };
  const catalog = new SqliteCatalog({ ...file.store, query }, 8);
  const draws = new Draws(3);
  for (let round = 0; round < 4; round++) await writeNext(catalog, draws.write());
  for (let asked = 0; asked < 100; asked++) await catalog.rows(draws.query());
  await Promise.all([catalog.marksOf(["a"]), catalog.marksWith(1, 1), catalog.usedKeys([1])]);
  using db = new Database(dataPaths(directory.path).ledger, { readonly: true });
  const scanning = [...statements].filter((sql) => {
    using plan = db.prepare(`EXPLAIN QUERY PLAN ${sql}`);
    const steps = plan.values().map((row) => String(row[3]));
    // The result of a subquery is scanned once.
    const subqueries = steps.filter((step) => /^(CO-ROUTINE|MATERIALIZE)/.test(step));
    return steps.filter((step) => step.startsWith("SCAN")).length > subqueries.length;
  });
  expect(statements.size).toBeGreaterThan(30);
  expect(scanning).toEqual([]);
  expect(recompiledAmong(statements)).toEqual([]);
});

test("no statement of the writer is compiled again for each run", () => {
  using directory = temporaryDirectory();
  using writer = openWriter(directory.path);
  using prepared = spyOn(writer.db, "prepare");
  new CatalogWriter(writer.db, writer.wal).change({ kind: "sweep" });
  expect(recompiledAmong(prepared.mock.calls.map(([text]) => text))).toEqual([]);
});

test("a wipe leaves no bytes of replaced and deleted rows, or of their keys", async () => {
  using directory = temporaryDirectory();
  await using file = await openFilled(directory.path);
  const { store, catalog } = file;
  const key = "a-user";
  await writeNext(catalog, {
    rows: rows.map((row) => ({ ...row, keys: [Buffer.from(key).readUIntBE(0, 6)] })),
  });
  await store.wipe();
  expect([title, key].flatMap((text) => filesWith(directory.path, text))).toEqual(["ledger.db", "ledger.db"]);
  await writeNext(catalog, {
    deleted: rows.filter((_, at) => at % 2 === 0).map(({ id }) => id),
    rows: rows.filter((_, at) => at % 2 === 1).map(({ id }) => catalogRow(id)),
  });
  await store.wipe();
  expect([title, key].flatMap((text) => filesWith(directory.path, text))).toEqual([]);
});

test("an erasure and compact keep the other rows", async () => {
  using directory = temporaryDirectory();
  await using file = await openFilled(directory.path);
  const { store, catalog } = file;
  await writeNext(catalog, { deleted: ["chat/0"] });
  const { log } = await append(store, "c", 1);
  await store.erase([{ log, tombstones: [], hiddenAt: 1 }]);
  await store.compact();
  expect(await allRows(catalog, { keys: [1], withLines: true })).toHaveLength(rows.length - 1);
});

test.each([
  ["writes tombstones", "INSERT INTO erased VALUES (1, 9, 0)"],
  ["ends an erasure", "INSERT INTO pending_erasure VALUES (1, 1); DELETE FROM pending_erasure WHERE log = 1"],
])("a program without the step opens the file, and empties the catalog when it %s", async (_, statement) => {
  using directory = temporaryDirectory();
  await (await openFilled(directory.path)).store.close();
  {
    using db = new Database(dataPaths(directory.path).ledger);
    migrate(db, "ledger.db", migrations);
    db.run(statement);
  }
  await using file = await open(directory.path);
  await expectEmpty(file.catalog);
  expect((await file.catalog.state()).version).toBe(2);
});

test("the next write finishes a clearing that a crash has cut short", async () => {
  using directory = temporaryDirectory();
  await using file = await openFilled(directory.path);
  await file.store.changeCatalog({ kind: "clear", version: 1 });
  await file.store.changeCatalog({ kind: "sweep" });
  await writeNext(file.catalog, { rows: [catalogRow("new")] });
  expect((await allRows(file.catalog, { order: "tokens" })).map(({ id }) => id)).toEqual(["new"]);
});

test("a file that is served without the step has no usable catalog", async () => {
  const db = new Database(":memory:", { safeIntegers: true });
  migrate(db, ":memory:", migrations);
  const reader = new SqliteReader(db);
  const catalog = new SqliteCatalog({
    query: async (...query) => reader.query(...query),
    changeCatalog: () => expect.unreachable(),
  });
  expect((await catalog.state()).isUsable).toBe(false);
  expect(indexFaults(db)).toEqual([]);
  reader.close();
});

test.skipIf(!canMount)(
  "the last space of the disk is for entries, erasures and a clearing (needs mount)",
  async () => {
    using disk = mountTmpfs(64 * 1024) ?? expect.unreachable();
    await using file = await openFilled(disk.path);
    const { store, catalog } = file;
    await writeNext(catalog, { rows: rows.map((row) => ({ ...row, line: new Uint8Array(30_000) })) });
    await store.wipe();
    const { bavail, bsize } = statfsSync(disk.path);
    writeFileSync(`${disk.path}/filler`, new Uint8Array(bavail * bsize - 2 ** 20));
    const write = { version: 2, manifest, rows: [catalogRow("chat/1")] };
    expect(await errorOf(catalog.write(write))).toMatchObject({ failure: "full" });
    expect(await catalog.write({ ...write, isErasure: true })).toBe(true);
    await expectEmpty(await emptied(catalog));
    await store.wipe();
    expect(filesWith(disk.path, title)).toEqual([]);
  },
);

test("a copy or a restore empties the catalog of its target", async () => {
  using directory = temporaryDirectory();
  await (await openFilled(directory.path)).store.close();
  {
    await using target = await openTarget(directory.path, { workerUrl, env: {}, passwordFile: undefined });
    await target.begin(await target.store.nodeId(), []);
  }
  expect(filesWith(directory.path, title)).toEqual([]);
  await using file = await open(directory.path);
  await expectEmpty(file.catalog);
});

test("damaged pages of the catalog cost no entry, and are named with their remedy", async () => {
  using directory = temporaryDirectory();
  await (await openFilled(directory.path)).store.close();
  const { ledger } = dataPaths(directory.path);
  const bytes = readFileSync(ledger);
  for (let at = 4096; at < bytes.length; at += 4096)
    if (bytes.subarray(at, at + 4096).includes(title)) bytes.fill(0xff, at, at + 4096);
  writeFileSync(ledger, bytes);
  {
    using db = new Database(ledger);
    expect(indexFaults(db)[0]).toMatch(/^the table catalog_row .* can be rebuilt/);
  }
  await using file = await open(directory.path);
  const { store, catalog } = file;
  const refusal = { failure: "io", message: expect.stringContaining("can be rebuilt") };
  expect(await errorOf(allRows(catalog))).toMatchObject(refusal);
  expect(await errorOf(emptied(catalog))).toMatchObject(refusal);
  const { log } = await append(store, "new", 2);
  await store.erase([{ log, tombstones: [], hiddenAt: 2 }]);
  expect(await sequencesOf(store, log)).toEqual([1, 2]);
});

// The two bodies beside a leaf are in its parent, and SQLite seeks them through the leaf.
test.each([
  ["catalog_row", 0],
  ["catalog_body", 2],
  ["catalog_row_by_tokens", 0],
])("a catalog that cannot be emptied for a damaged page of %s loses its texts", async (tree, leftMax) => {
  const text = Buffer.from(title.repeat(20));
  using directory = temporaryDirectory();
  {
    await using file = await open(directory.path);
    const small = Array.from({ length: 300 }, (_, at) =>
      catalogRow(`chats/${at}`, { body: text, line: text }),
    );
    await writeNext(file.catalog, { rows: small });
  }
  damageMiddleLeaf(directory.path, tree);
  await using file = await open(directory.path);
  expect(filesWith(directory.path, title)).not.toEqual([]);
  expect(await errorOf(emptied(file.catalog))).toMatchObject({ failure: "io" });
  expect(file.catalog.isDamaged).toBe(true);
  await file.store.wipe();
  const left = readFileSync(dataPaths(directory.path).ledger, "latin1").split(String(text)).length - 1;
  expect(left).toBeLessThanOrEqual(leftMax);
});
