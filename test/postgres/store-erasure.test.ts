import { expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { erasureKey } from "../../src/core/erasure.ts";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { erase } from "../../src/record/store/postgres/erasure.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { MarkedLedger } from "../store/marked-ledger.ts";
import {
  append,
  pendingOf,
  sampleHead,
  sampleRows,
  sampleTombstone,
  sequencesOf,
} from "../store/sample-rows.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

describePostgres("erasure in the store in PostgreSQL", (server) => {
  /** Returns a database of the five steps before erasure, with a record, statistics and a server. */
  async function releasedDatabase(): Promise<string> {
    const url = await server().newDatabase();
    await migrate(((text) => server().sql(text, url)) as Query, true, steps.slice(0, 5));
    await server().sql(
      `INSERT INTO ledger.context VALUES ('old', 99, 1, 1, 1, 1, 1); INSERT INTO ledger.entry VALUES (99, 1, NULL, '${erasureKey}', '', '');
       INSERT INTO ledger.process VALUES ('p', now(), now() + '1 hour', '{"name":"older"}'); ANALYZE ledger.entry`,
      url,
    );
    return url;
  }

  test("finds released records, and lets older programs in until there is a tombstone", async () => {
    const url = await releasedDatabase();
    await using opened = await openAt(url);
    const { store, postgres } = opened;
    await postgres.serve({
      name: "n",
      publicKeys: [new Uint8Array(32)],
      retired: [],
      keyFile: "",
      describe: () => '{"name":"new"}',
    });
    const stepsThatOlderOnesSee = () => postgres.execute("SELECT step FROM ledger.migration");
    expect(await pendingOf(store)).toEqual(["old@1"]);
    await store.erase([{ log: 99, tombstones: [], done: 1 }]);
    expect(await stepsThatOlderOnesSee()).toHaveLength(5);
    // A sample's wire repeats one byte, which could be an id of one letter.
    const { log } = await append(store, "c", 2, { id: "xy" });
    await store.erase([{ log, tombstones: [sampleTombstone(log, 1, "xy")] }]);
    expect(await stepsThatOlderOnesSee()).toHaveLength(6);
    await using again = await openAt(url);
    expect(await again.store.misplacedIds(log)).toEqual([2]);
  });

  test("is told to every process, also without a notification", async () => {
    const url = await server().newDatabase();
    await using a = await openAt(url);
    await using b = await openAt(url);
    const heard: unknown[] = [];
    const listened: unknown[] = [];
    b.postgres.onErased((id) => listened.push(id));
    const nothing = async (): Promise<void> => {};
    b.postgres.tell({
      erased: (id) => heard.push(id),
      changed() {},
      poll: nothing,
      damageChanged: nothing,
      reconnected() {},
      rolledBack() {},
    });
    const { log } = await append(a.store, "c", 2);
    await b.store.erase([{ log, tombstones: [sampleTombstone(log, 1)] }]);
    expect(heard).toEqual(["c"]);
    await erase(a.postgres.execute, [{ log, tombstones: [sampleTombstone(log, 2)] }]);
    await until("it is heard", () => heard.length > 1);
    expect(heard).toEqual(["c", "c"]);
    expect(listened).toEqual(heard);
  });

  test("leaves nothing in statistics and replaced logs after a wipe, and in no table's file after compacting", async () => {
    await using opened = await openAt(await releasedDatabase());
    const { store } = opened;
    const { execute } = opened.postgres;
    const ledger = new MarkedLedger(1);
    await store.commit(ledger.append(2000));
    const from = await append(store, "loaded", 300, { key: "<mark 9 00001>" });
    await store.commit({
      rows: sampleRows(50, 1, 300),
      heads: [{ contextId: "loaded", from, to: sampleHead(50, 300) }],
    });
    await execute("ANALYZE ledger.entry");
    const sampled = async (): Promise<string[]> => {
      const rows = await execute<[Buffer]>(
        "SELECT unnest(histogram_bounds::text::bytea[]) FROM pg_stats WHERE tablename = 'entry'",
      );
      return ledger.tracesIn(Buffer.concat(rows.flat()));
    };
    await store.erase(ledger.erase(0.5));
    expect(await sampled()).not.toEqual([]);
    await store.wipe();
    expect(await sampled()).toEqual([]);
    expect(await execute("SELECT 1 FROM ledger.entry WHERE log = $1", from.log)).toEqual([]);
    expect(await sequencesOf(store, 50)).toHaveLength(300);
    const folder = join(
      server().data,
      String(await execute("SELECT pg_relation_filepath('ledger.entry')")),
      "..",
    );
    // A transaction of the background work that is older than the erasure keeps its rows.
    await until("the files are clean", async () => {
      await store.compact();
      await execute("VACUUM FULL pg_statistic");
      await execute("CHECKPOINT");
      return readdirSync(folder).every(
        (name) => ledger.tracesIn(readFileSync(join(folder, name))).length === 0,
      );
    });
  }, 60_000);
});
