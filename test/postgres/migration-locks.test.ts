import { SQL } from "bun";
import { expect, test } from "bun:test";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { until } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

const stepsOf050 = 12;
const locksSql = `SELECT relation::regclass::text, granted FROM pg_locks
  WHERE mode = 'AccessExclusiveLock' AND relation IN ('ledger.process'::regclass, 'ledger.entry'::regclass)`;

describePostgres("the upgrade from 0.5.0", (server) => {
  test("locks no entries while it waits for a commit that has begun", async () => {
    const url = await server().newDatabase();
    const query = ((text) => server().sql(text, url)) as Query;
    await migrate(query, true, steps.slice(0, stepsOf050));
    await using commit = new SQL(url, { max: 1 });
    await commit.unsafe("BEGIN; SELECT FROM ledger.process");
    // An attempt gives up after 2 s.
    const upgraded = until("the steps are applied", () => migrate(query, true).then(() => true));
    const locks = await until("the upgrade waits", async () => {
      const found = await server().sql(locksSql, url);
      return found.some(([, isGranted]) => isGranted === false) && found;
    });
    await commit.unsafe("COMMIT");
    await upgraded;
    expect(locks).toEqual([["ledger.process", false]]);
  });
});
