/**
 * Commits that wait for a synchronous standby, and whose wait is ended from outside.
 *
 * @module
 */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { TokenState } from "../../src/gen/converge/ledger/v1/access_pb.ts";
import { clientOf, idOf } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { lacksPostgres, type PostgresServer, startPostgres } from "../support/postgres-server.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

const waitingSql = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

describe.skipIf(lacksPostgres)("a wait for the standby that is cut off (needs postgresql)", () => {
  const held = new AsyncDisposableStack();
  let primary: PostgresServer;
  let server: ServerProcess;
  let client: LedgerClient;

  const metrics = async (): Promise<string> => await (await fetch(`${server.url}/metrics`)).text();

  beforeAll(async () => {
    const folder = held.use(temporaryDirectory()).path;
    primary = held.use(await startPostgres({ settings: { client_min_messages: "error" } }));
    const url = await primary.newDatabase();
    held.use(await startPostgres({ standbyOf: primary.port }));
    server = held.use(await startServerProcess({ flags: ["--store", url, "--key-file", `${folder}/key`] }));
    client = clientOf(server);
    await primary.set("synchronous_standby_names", "*");
    await until("the standby counts", async () => (await metrics()).includes("postgres_copies 2\n"));
  });
  afterAll(() => held.disposeAsync());

  /** Makes commits wait for a standby that does not exist. */
  async function withoutStandby(): Promise<void> {
    await primary.set("synchronous_standby_names", "absent");
    const synchronousSql = "SELECT 1 FROM pg_stat_replication WHERE sync_priority > 0";
    await until("the standby counts no more", async () => (await primary.sql(synchronousSql)).length === 0);
  }

  /** Makes a call without a standby and cuts its waits off. Returns the answer, which must come only when the standby is back. */
  async function answerOf(how: string, call: () => Promise<unknown>): Promise<unknown> {
    await withoutStandby();
    const answer = call();
    const early: unknown[] = [];
    Promise.allSettled([answer]).then(([outcome]) => early.push(outcome), reportError);
    let cuts = 0;
    await until("it has waited again and again", async () => {
      cuts += (await primary.sql(`SELECT ${how}(pid) ${waitingSql} AND query NOT LIKE '%confirm_order%'`))
        .length;
      return cuts >= 4 || early.length > 0;
    });
    const answered = [...early];
    await primary.set("synchronous_standby_names", "*");
    expect(answered).toEqual([]);
    return await answer;
  }

  const firstInTwoCopies = { entry: { sequence: 1n }, durability: { copies: 2 } };
  const entries = [1, 2].map((n) => ({ key: "k", payload: `${n}`, idempotencyKey: `${n}` }));
  const revoked = { info: { state: TokenState.REVOKED } };
  /** Each prepares a call that may be repeated. */
  const calls: [string, (id: string) => Promise<() => Promise<unknown>>, object][] = [
    [
      "an append",
      async (id) => () => client.append(id, "k", "1", { minCopies: 2, idempotencyKey: "once" }),
      firstInTwoCopies,
    ],
    ["a batch", async (id) => () => client.appendBatch(id, entries), { durability: { copies: 2 } }],
    [
      "an erasure",
      async (id) => {
        await client.append(id, "k", "1");
        return () => client.erase(id, "all");
      },
      { recordSequence: 2n, pending: [] },
    ],
    [
      "a revocation",
      async (id) => {
        const { token } = await client.access.issue(id, ["read:*"]);
        return () => client.access.revoke(idOf(token));
      },
      revoked,
    ],
    [
      "a load",
      async (id) => {
        await client.append(`${id}/source`, "k", "1");
        const { snapshot } = await client.snapshot(`${id}/source`);
        return () => client.load(id, snapshot);
      },
      { latestSequence: 1n },
    ],
  ];

  test.each(calls)("does not answer %s, nor its repetition", async (name, prepare, expected) => {
    const call = await prepare(name);
    expect(await answerOf("pg_cancel_backend", call)).toMatchObject(expected);
    // A server cannot tell what it finds from a commit that is on the primary alone.
    expect(await answerOf("pg_cancel_backend", call)).toMatchObject(expected);
  });

  test("does not answer an append whose backend is terminated", async () => {
    const answer = await answerOf("pg_terminate_backend", () => client.append("terminated", "k", "1"));
    expect(answer).toMatchObject(firstInTwoCopies);
  });

  test("counts one copy if the standby is taken out of the settings", async () => {
    await withoutStandby();
    const answer = fetch(`${server.url}/converge.context.v1.ContextService/Append`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({
        contextId: "released",
        key: "k",
        payload: btoa("1".repeat(100_000)),
        minCopies: 2,
      }),
    });
    await until("it is queued", async () => /^converge_ledger_queue_bytes \d{6}/m.test(await metrics()));
    // The wait may be that of an earlier statement on its connection.
    const [[queuedAt] = []] = await primary.sql("SELECT now()::text");
    const longSql = `SELECT 1 ${waitingSql} AND query NOT LIKE '%confirm_order%'
      AND now() - greatest(query_start, '${String(queuedAt)}') > '500 ms'`;
    await until("it waits", async () => (await primary.sql(longSql)).length > 0);
    await primary.set("synchronous_standby_names", "");
    expect(await (await answer).text()).toContain("is stored, but min_copies is 2");
  });
});
