import { expect, test } from "bun:test";
import { SQL } from "bun";
import { verifyStore } from "../../src/record/damage/verify-data.ts";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { commitStatement } from "../../src/record/store/postgres/commit-statement.ts";
import { SharingRule } from "../../src/record/store/values/sharing-rule.ts";
import { summaryOf } from "../store/heap-model.ts";
import { historiesOf, photoNamed, spanRow, traceOf } from "../store/repeating-rows.ts";
import { wholeLog } from "../store/sample-rows.ts";
import {
  type CountedStore,
  eraseRows,
  expectWhole,
  storeTraces,
  testSharedValues,
} from "../store/shared-values-contract.ts";
import { noValues, valuesInDatabase } from "../store/value-counts.ts";
import { hasher } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

const photo = photoNamed("photo", 150_000);

describePostgres("shared values in PostgreSQL:", (server) => {
  async function open(): Promise<
    Opened & CountedStore & { url: string; sql(text: string): Promise<unknown[][]> }
  > {
    const url = await server().newDatabase();
    const sql = (text: string): Promise<unknown[][]> => server().sql(text, url);
    return { ...(await openAt(url)), url, sql, counts: () => valuesInDatabase(sql) };
  }

  /** Returns the arguments of a query that commits a row as another process. */
  function commitOf(row: NewRow): [sql: string, values: Parameters<Opened["postgres"]["execute"]>[1][]] {
    const { sql, values } = commitStatement(traceOf([row]), new SharingRule());
    return [sql, ["other", 1, ...values]];
  }

  testSharedValues(open);

  test("the stored form stays as it is", async () => {
    await using opened = await open();
    const [row] = historiesOf("pinned", 3)
      .map((history) => spanRow(7, 1, history + photo))
      .slice(2) as [NewRow];
    await opened.store.commit(traceOf([row]));
    const rows =
      await opened.sql(`SELECT (SELECT length(wire) || ' ' || shared_bytes FROM ledger.entry), count(*)::int,
      md5(string_agg(parent || int2send(number) || child || coalesce(chunk, ''), '' ORDER BY parent, number))
      FROM ledger.shared_part JOIN ledger.shared_value ON hash = child`);
    expect([...rows]).toMatchSnapshot();
    expect(await opened.store.misplacedIds(7)).toEqual([]);
  });

  test("a commit that is sent again after an erasure brings no value back", async () => {
    await using opened = await open();
    const row = spanRow(7, 1, photo);
    const [sql, values] = commitOf(row);
    for (let times = 0; times < 2; times += 1) await opened.postgres.execute(sql, ...values);
    await expectWhole(opened.store, [row]);
    await eraseRows(opened.store, [row]);
    await opened.postgres.execute(sql, ...values);
    expect(await opened.counts()).toEqual(noValues);
  });

  const someoneWaits = (opened: { sql(text: string): Promise<unknown[][]> }): Promise<unknown> =>
    until(
      "one waits for the other",
      async () => (await opened.sql("SELECT 1 FROM pg_locks WHERE NOT granted")).length > 0,
    );

  test("an erasure waits for an open commit that relies on its values, and leaves them", async () => {
    await using opened = await open();
    const erased = await storeTraces(opened.store, [`a ${photo}`]);
    const row = spanRow(7, 1, `b ${photo}`);
    await using other = new SQL(opened.url, { max: 1 });
    await other.unsafe("BEGIN");
    await other.unsafe(...commitOf(row));
    const erasing = eraseRows(opened.store, erased);
    await someoneWaits(opened);
    await other.unsafe("COMMIT");
    await erasing;
    await expectWhole(opened.store, [row]);
    expect((await opened.counts()).strays).toBe(0);
  });

  test("a commit waits for an open deletion of its values, and stores them again", async () => {
    await using opened = await open();
    await storeTraces(opened.store, [`a ${photo}`]);
    await using other = new SQL(opened.url, { max: 1 });
    await other.unsafe("BEGIN");
    await other.unsafe("DELETE FROM ledger.entry");
    const storing = storeTraces(opened.store, [`b ${photo}`]);
    await someoneWaits(opened);
    await other.unsafe("COMMIT");
    await expectWhole(opened.store, await storing);
    expect((await opened.counts()).strays).toBe(0);
  });

  test("servers that write, read and erase the same values at once lose none and leave none", async () => {
    await using opened = await open();
    await using second = await openAt(opened.url);
    await using third = await openAt(opened.url);
    const work = async ({ store }: Opened): Promise<void> => {
      for (let round = 0; round < 12; round += 1) {
        const rows = await storeTraces(store, [photoNamed(`${round % 2}`) + photo]);
        await expectWhole(store, rows);
        await eraseRows(store, rows);
      }
    };
    await Promise.all([opened, second, third].map(work));
    expect(await opened.counts()).toEqual(noValues);
  });

  test("a changed chunk shows in its entries, and the next entry that has it heals them", async () => {
    await using opened = await open();
    const { store } = opened;
    const rows = await storeTraces(store, [`a ${photo}`]);
    await opened.sql("UPDATE ledger.shared_value SET chunk = set_byte(chunk, 9, 0) WHERE length(chunk) > 9");
    const read = await store.read({ ...wholeLog, log: (rows[0] as NewRow).log });
    expect(summaryOf(read)).not.toBe(summaryOf(rows));
    await expectWhole(store, [...rows, ...(await storeTraces(store, [`b ${photo}`]))]);
  });

  test("verification counts stray values and references, on every page", async () => {
    await using opened = await open();
    const { store } = opened;
    await storeTraces(store, [`a ${photo}`, `b ${photo}`]);
    const found = async (): Promise<string[]> =>
      (await Array.fromAsync(verifyStore(store, hasher))).flatMap((step) =>
        step.kind === "damage" && step.detail.includes("shared values") ? [step.detail] : [],
      );
    expect(await found()).toEqual([]);
    for (const change of [
      "ALTER TABLE ledger.shared_part DROP CONSTRAINT shared_part_child_fkey",
      "INSERT INTO ledger.shared_value SELECT substr(sha256(int4send(n)), 1, 21), 'x' FROM generate_series(1, 5000) n",
      "INSERT INTO ledger.shared_part SELECT ledger.entry_parent(999, n), 0, child FROM generate_series(1, 3000) n, (SELECT child FROM ledger.shared_part LIMIT 1) one",
      "INSERT INTO ledger.shared_part SELECT substr(sha256('gone'), 1, 21), 0, child FROM ledger.shared_part LIMIT 1",
      "INSERT INTO ledger.shared_part SELECT ledger.entry_parent(log, sequence), 99, 'missing' FROM ledger.entry",
    ])
      await opened.sql(change);
    expect(await found()).toEqual([
      "shared values that nothing refers to: 5000",
      "references to shared values that are missing: 2",
      "references to shared values from an entry or a list that is missing: 3001",
    ]);
  });

  test("compact leaves no erased value in the files of its tables", async () => {
    await using opened = await open();
    const rows = await storeTraces(opened.store, [photo]);
    const size = async (): Promise<number> =>
      Number(
        (
          await opened.sql(
            "SELECT pg_table_size('ledger.shared_value') + pg_table_size('ledger.shared_part')",
          )
        )[0]?.[0],
      );
    await eraseRows(opened.store, rows);
    expect(await size()).toBeGreaterThan(150_000);
    await until(
      "the tables are empty",
      async () => (await opened.store.compact()) && (await size()) <= 16_384,
    );
  });

  test("nothing is shared beside an older program, and none comes in afterwards", async () => {
    await using opened = await open();
    const { store, sql } = opened;
    const arrive = (): Promise<unknown> => sql("SELECT ledger.beat('older', NULL, false, 18, '')");
    await arrive();
    const rows = await storeTraces(store, [`a ${photo}`]);
    expect(await opened.counts()).toEqual(noValues);
    await sql("SELECT ledger.forget('older')");
    rows.push(...(await storeTraces(store, [`b ${photo}`])));
    expect((await opened.counts()).values).toBeGreaterThan(0);
    await expectWhole(store, rows);
    await expect(arrive()).rejects.toThrow("it has shared values");
    const { log, wire } = rows[1] as NewRow;
    const olderRead = await sql(`SELECT md5(wire) FROM ledger.page(${log}, NULL, 0, 1, false, 1, 1)`);
    expect(olderRead[0]?.[0]).toBe(Bun.MD5.hash(wire, "hex"));
    await using newer = await openAt(opened.url);
    await expectWhole(newer.store, rows);
  });
});
