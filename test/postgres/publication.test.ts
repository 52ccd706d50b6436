/**
 * A database whose tables are all published, as for change data capture.
 *
 * @module
 */

import { SQL } from "bun";
import { expect, test } from "bun:test";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { append } from "../store/sample-rows.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

const publishSql = "CREATE PUBLICATION warehouse FOR ALL TABLES";
const withoutIdentitySql = `SELECT relname::text FROM pg_class c
  WHERE relnamespace = 'ledger'::regnamespace AND relkind IN ('r', 'p') AND relreplident <> 'f'
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indisreplident OR (indisprimary AND relreplident = 'd')))`;

/** The steps of 0.2.0, and of 0.3.0 and 0.4.0. */
const releasedSteps = [6, 9];

describePostgres("a publication for all tables", (server) => {
  const sqlAt = (url: string): Query => ((text) => server().sql(text, url)) as Query;

  test.each([0, ...releasedSteps])("stops nothing in a database that had %i steps", async (known) => {
    const url = await server().newDatabase();
    await server().sql(publishSql, url);
    if (known > 0) await migrate(sqlAt(url), true, steps.slice(0, known));
    await using opened = await openAt(url);
    await append(opened.store, "c", 2);
    const { changes } = await opened.store.changes({ after: 0, prefix: "", limit: 9 });
    expect(changes).toMatchObject([{ contextId: "c", through: 2 }]);
    expect(await server().sql(withoutIdentitySql, url)).toEqual([]);
    for (const older of releasedSteps)
      await expect(migrate(sqlAt(url), false, steps.slice(0, older))).resolves.toBeUndefined();
  });

  test("is prepared for by a step that gives up behind a long reader", async () => {
    const url = await server().newDatabase();
    await migrate(sqlAt(url), true, steps.slice(0, 9));
    await using reader = new SQL(url, { max: 1 });
    await reader.unsafe("BEGIN; LOCK ledger.pending_head IN ACCESS SHARE MODE");
    await expect(openAt(url)).rejects.toThrow("such as pg_dump; try again when it has ended");
  });
});
