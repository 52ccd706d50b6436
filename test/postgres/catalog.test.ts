import { SQL } from "bun";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import type { CatalogStore } from "../../src/record/store/catalog-store.ts";
import { openTarget } from "../../src/record/copy/places.ts";
import { postgresCatalog } from "../../src/record/store/postgres/catalog.ts";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { testCatalogStoreContract } from "../store/catalog-store-contract.ts";
import { allRows, emptied, expectEmpty, manifest, rowsWithText, writeNext } from "../store/sample-catalog.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

/** The statements of 0.4.0. */
const older = {
  beat: "SELECT ledger.beat('older', '{}', false, 9)",
  erase: "SELECT ledger.erase('{}', '{}')",
  leave: "SELECT ledger.forget('older')",
};

describePostgres("the catalog in PostgreSQL", (server) => {
  let url: string;
  let opened: Opened;
  let catalog: CatalogStore;
  const execute: Query = (...statement) => opened.postgres.execute(...statement);
  beforeAll(async () => {
    url = await server().newDatabase();
    opened = await openAt(url);
    ({ catalog } = opened.postgres);
    await execute("CREATE PUBLICATION everything FOR ALL TABLES");
  });
  afterAll(() => opened.store.close());

  describe("keeps the contract:", () =>
    testCatalogStoreContract(() => postgresCatalog(execute, { sorted: 12, walked: 30 })));

  describe("with rows and marks", () => {
    const rows = rowsWithText("a title ");
    beforeEach(async () => {
      await execute(older.leave);
      await execute("UPDATE ledger.catalog_state SET older_erasure_at = '-infinity'");
      await writeNext(await emptied(catalog), { rows, staleKeys: [1] });
    });

    async function expectEmptyFiles(): Promise<void> {
      const sizes = "SELECT pg_relation_size('ledger.catalog_row'), pg_relation_size('ledger.catalog_mark')";
      expect(await execute(sizes)).toEqual([[0n, 0n]]);
    }

    async function expectTruncatedAndUnusable(): Promise<void> {
      const { version, isUsable } = await catalog.state();
      expect([isUsable, await catalog.write({ version, manifest, rows })]).toEqual([false, false]);
      await expectEmpty(catalog);
      await expectEmptyFiles();
    }

    test("lets programs without its step use the database", async () => {
      await expect(migrate(execute, false, steps.slice(0, 9))).resolves.toBeUndefined();
    });

    test("is not sampled, and is rewritten by compact", async () => {
      await execute("ANALYZE ledger.catalog_row, ledger.catalog_mark");
      expect(
        await execute("SELECT 1 FROM pg_stats WHERE tablename IN ('catalog_row', 'catalog_mark')"),
      ).toEqual([]);
      const ids = rows.map(({ id }) => id);
      await writeNext(catalog, { deleted: ids, unmarked: ids });
      await opened.store.compact();
      await expectEmptyFiles();
    });

    test("stays when a server of this version erases, or comes back after it was taken for gone", async () => {
      await opened.store.erase([]);
      await execute("SELECT ledger.beat('current', '{}', false, $1)", steps.length);
      await execute("SELECT ledger.forget('current')");
      expect(await catalog.state()).toMatchObject({ manifest, isUsable: true });
      expect(await allRows(catalog)).toHaveLength(rows.length);
    });

    test("is truncated once when an older server comes, and is usable when that has left", async () => {
      const { version } = await catalog.state();
      await execute(older.beat);
      await execute(older.beat);
      await expectTruncatedAndUnusable();
      await execute(older.leave);
      expect(await catalog.state()).toMatchObject({ version: version + 1, isUsable: true });
    });

    test("is truncated by the erasure of an older server that is not listed, after a write under way", async () => {
      const { version } = await (await emptied(catalog)).state();
      await using writer = new SQL(url, { max: 1 });
      const inTransaction = postgresCatalog(((text, ...values) =>
        writer.unsafe(text, values).values()) as Query);
      await writer.unsafe("BEGIN");
      expect(await inTransaction.write({ version, manifest, rows })).toBe(true);
      const erasing = execute(older.erase);
      while ((await writer.unsafe("SELECT 1 FROM pg_locks WHERE NOT granted")).length === 0)
        await Bun.sleep(5);
      await writer.unsafe("COMMIT");
      await erasing;
      await expectTruncatedAndUnusable();
    });

    test("is cleared beside a long reader, which fails no heartbeat of an older server", async () => {
      await using reader = new SQL(url, { max: 1 });
      await reader.unsafe("BEGIN; LOCK ledger.catalog_row IN ACCESS SHARE MODE");
      await expectEmpty(await emptied(catalog));
      await execute(older.beat);
      await reader.unsafe("COMMIT");
      await execute(older.beat);
      await expectTruncatedAndUnusable();
    });

    test("is truncated when a copy or a restore begins in its database", async () => {
      await using target = await openTarget(url, { workerUrl, env: {}, passwordFile: undefined });
      await target.begin(await target.store.nodeId(), []);
      await expectEmpty(catalog);
      await expectEmptyFiles();
    });
  });
});
