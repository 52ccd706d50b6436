/**
 * A synchronous standby that was away, and is promoted without what the primary had.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { commitArguments, commitSql } from "../../src/record/store/postgres/commit-statement.ts";
import { sampleAppend } from "../store/sample-rows.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, failureOf, ledgerWorld } from "../support/ledger-world.ts";
import { lacksPostgres, type PostgresServer, startPostgres } from "../support/postgres-server.ts";
import { until } from "../support/until.ts";
import { openAt, type Opened } from "./with-postgres.ts";

/** As a commit whose wait for the standby was cut off. */
const unawaited = `${commitSql}, set_config('synchronous_commit', 'local', true)`;

async function withStandbyAway(
  use: (primary: PostgresServer, opened: Opened, failOver: () => Promise<void>) => Promise<void>,
): Promise<void> {
  await using primary = await startPostgres();
  const url = await primary.newDatabase();
  await using standby = await startPostgres({ standbyOf: primary.port });
  await primary.set("synchronous_standby_names", "*");
  await using opened = await openAt(url.replace("@", `@127.0.0.1:${standby.port},`));
  await opened.store.commit({ rows: [], heads: [] });
  await standby.stop();
  await use(primary, opened, async () => {
    await primary.stop();
    await standby.start();
    await standby.promote();
  });
}

describe.skipIf(lacksPostgres)("a standby that lags (needs postgresql)", () => {
  test("what the primary alone shows is neither acknowledged to a retry, nor signed, nor logged", () =>
    withStandbyAway(async (primary, { postgres, store }, failOver) => {
      const elsewhere = ledgerWorld();
      await append(elsewhere.ledger, "c", { idempotencyKey: "k" });
      for (const commit of elsewhere.store.commits)
        await postgres.execute(unawaited, "p", 1, ...commitArguments(commit));
      const { ledger } = ledgerWorld({
        store: new FaultyStore({ ...store, query: async () => [] }),
        others: postgres,
      });
      const failures = Promise.all([
        failureOf(append(ledger, "c", { idempotencyKey: "k" })),
        failureOf(ledger.integrity.checkpoint({ kind: "context", contextId: "c" })),
        failureOf(ledger.integrity.checkpoint({ kind: "node" })),
      ]);
      const waiting =
        "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND now() - query_start > '2 s'";
      await until("they wait", async () => (await primary.sql(waiting)).length > 0);
      await failOver();
      expect((await failures).map(({ code }) => code)).toEqual(["UNAVAILABLE", "UNAVAILABLE", "UNAVAILABLE"]);
      await until("it is connected", () => postgres.reading.primary);
      expect([await store.signedHead("c"), await store.head("")]).toEqual([undefined, undefined]);
    }));

  test("positions that the primary alone has are not handed out, while contexts are still listed by last change", () =>
    withStandbyAway(async (primary, { postgres, store }, failOver) => {
      const values = commitArguments(sampleAppend("c", undefined, store.newLog(), 1));
      await postgres.execute(unawaited, "p", 1, ...values);
      const page = store.changes({ after: 0, prefix: "", limit: 9 });
      const waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
      await until("it waits", async () => (await primary.sql(waiting)).length > 0);
      expect(await store.lastChanged({ prefix: "", before: undefined, limit: 9 })).toHaveLength(1);
      await failOver();
      expect(await page).toEqual({ changes: [], searched: 0, end: 0 });
    }));

  test("a new generation begins if the primary had stopped waiting for it", () =>
    withStandbyAway(async (primary, { postgres, store }, failOver) => {
      await primary.set("synchronous_standby_names", "");
      await until("it knows", () => postgres.durability.copies === 1);
      await failOver();
      await until("it is connected", () => postgres.reading.primary);
      expect((await store.signedHead(""))?.generation).toBeGreaterThan(1);
    }));
});
