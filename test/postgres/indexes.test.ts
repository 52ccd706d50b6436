import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { openTarget } from "../../src/record/copy/places.ts";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { postgresIndexes } from "../../src/record/store/postgres/indexes.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { readSegment, sampleSegment, testIndexStoreContract } from "../store/index-store-contract.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

const manifest = Uint8Array.of(1);
const rows = sampleSegment(1, [0, 10, 50_000]);

describePostgres("indexes in PostgreSQL", (server) => {
  let url: string;
  let opened: Opened;
  beforeAll(async () => {
    url = await server().newDatabase();
    opened = await openAt(url);
  });
  afterAll(() => opened.store.close());

  describe("keep the contract:", () => testIndexStoreContract(() => opened.postgres.indexes));

  test("do not keep programs without their step from the database", async () => {
    const query = ((text) => server().sql(text, url)) as Query;
    for (const known of [6, 8])
      await expect(migrate(query, false, steps.slice(0, known))).resolves.toBeUndefined();
  });

  test("answer a statement that is sent again as the first time", async () => {
    const { execute } = opened.postgres;
    const indexes = postgresIndexes((...statement) =>
      execute(...statement).then(() => execute(...statement)),
    );
    expect(await indexes.stage("twice", 0, 1, rows)).toBe(true);
    expect(await indexes.publish("twice", 0, manifest)).toBe(true);
    expect(await indexes.state("twice")).toEqual({ version: 1, manifest });
  });

  test("are not compressed, not sampled, and rewritten by compact", async () => {
    const { indexes, execute } = opened.postgres;
    await indexes.stage("stored", 0, 1, [{ number: 0, bytes: new Uint8Array(500_000) }]);
    await execute("ANALYZE ledger.index_row");
    expect(await execute("SELECT pg_column_size(bytes) FROM ledger.index_row WHERE name = 'stored'")).toEqual(
      [[500_000]],
    );
    expect(
      await execute("SELECT 1 FROM pg_stats WHERE tablename = 'index_row' AND attname = 'bytes'"),
    ).toEqual([]);
    await indexes.drop("stored", 1);
    const { bytesBefore, bytesAfter } = await opened.store.compact();
    expect(bytesBefore - bytesAfter).toBeGreaterThan(400_000);
  });

  test.skipIf(lacksPgBouncer)("work behind a pooler of transactions (needs pgbouncer)", async () => {
    await using pooler = await startPgBouncer(url);
    await using behind = await openAt(pooler.url);
    const { indexes } = behind.postgres;
    const segment = Number.MAX_SAFE_INTEGER;
    expect([
      await indexes.stage("pooled", 0, segment, rows),
      await indexes.publish("pooled", 0, manifest),
    ]).toEqual([true, true]);
    expect(await readSegment(indexes, "pooled", segment, rows)).toEqual(rows.map(({ bytes }) => bytes));
    await indexes.drop("pooled", segment);
    expect([await indexes.state("pooled"), await indexes.segments("pooled")]).toEqual([
      { version: 1, manifest },
      [],
    ]);
  });

  test("are deleted when a copy or a restore begins in their database", async () => {
    const { indexes } = opened.postgres;
    await indexes.stage("target", 0, 1, rows);
    await indexes.publish("target", 0, manifest);
    await using target = await openTarget(url, { workerUrl, env: {}, passwordFile: undefined });
    await target.begin(await target.store.nodeId(), []);
    expect([(await indexes.state("target")).version, await indexes.segments("target")]).toEqual([0, []]);
  });
});
