import { expect, test } from "bun:test";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { tombstoneId } from "../../src/record/store/erasure-tables.ts";
import { append, sampleTombstone } from "../store/sample-rows.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

/** The steps of version 0.5.0. */
const releasedSteps = steps.slice(0, 12);

describePostgres("what stays of erased contexts in PostgreSQL", (server) => {
  async function releasedDatabase(): Promise<string> {
    const url = await server().newDatabase();
    await migrate(((text) => server().sql(text, url)) as Query, true, releasedSteps);
    return url;
  }

  test("a retry finds a tombstone by its short id, and an earlier one by its long id", async () => {
    const url = await releasedDatabase();
    await server().sql(
      `INSERT INTO ledger.context VALUES ('old', 99, 2, 2, 1, 1, 1);
       INSERT INTO ledger.entry VALUES (99, 1, '\\x${tombstoneId("first").toHex()}', '', sha256(''), '\\x20'),
         (99, 2, 'second', 'k', '\\x${sampleTombstone(99, 2).contentHash.toHex()}', '')`,
      url,
    );
    await using opened = await openAt(url);
    const { store, postgres } = opened;
    await store.erase([{ log: 99, tombstones: [sampleTombstone(99, 2, "second")] }]);
    const lengths = await postgres.execute("SELECT length(id) FROM ledger.entry ORDER BY sequence");
    expect(lengths.flat()).toEqual([32, 15]);
    const found = await store.findByIds(99, ["first", "second", "third"]);
    expect(Array.from(found, ([id, { sequence }]) => [id, sequence])).toEqual([
      ["first", 1],
      ["second", 2],
    ]);
    const other = await append(store, "other", 1, { key: "" });
    expect((await store.findByIds(other.log, ["second"])).size).toBe(0);
  });

  test("heads take less than 200 bytes each, and released programs still accept the schema", async () => {
    const url = await releasedDatabase();
    await using opened = await openAt(url);
    const { execute } = opened.postgres;
    await execute(`INSERT INTO ledger.context
      SELECT ('otel/traces/' || md5(n::text))::bytea, n, 1, 1, 1, 1, 1, true FROM generate_series(1, 2000) n`);
    const [[bytes] = []] = await execute("SELECT pg_relation_size('ledger.context') / 2000");
    expect(Number(bytes)).toBeLessThan(200);
    await migrate(((text) => server().sql(text, url)) as Query, false, releasedSteps);
  });
});
