import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { commitArguments, commitSql } from "../../src/record/store/postgres/commit-statement.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { append, sampleAppend, sampleHead, sampleRows, sequencesOf } from "../store/sample-rows.ts";
import { testStoreContract } from "../store/store-contract.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

const tables = [
  "context",
  "entry",
  "subtree",
  "signed",
  "damaged",
  "staging",
  "replaced",
  "erased",
  "pending_head",
  "ordered_head",
  "change",
];

test("the steps of the schema are as they were released", () => {
  expect(steps.map((sql) => Bun.SHA256.hash(sql, "hex"))).toMatchSnapshot();
});

describePostgres("the store in PostgreSQL", (server) => {
  describe("keeps the contract:", () => {
    let opened: Opened;
    beforeAll(async () => {
      opened = await openAt(await server().newDatabase());
    });
    afterAll(() => opened.store.close());
    testStoreContract(
      async (use) => {
        await opened.postgres.execute(tables.map((table) => `DELETE FROM ledger.${table};`).join(""));
        await opened.postgres.execute("UPDATE ledger.erasure_state SET bytes = 0");
        await opened.postgres.execute("UPDATE ledger.order_state SET last_position = 0");
        await use(opened.store);
      },
      { hasOtherWriters: true },
    );
  });

  test("is made and migrated by one of several processes that start together", async () => {
    const url = await server().newDatabase();
    await using all = new AsyncDisposableStack();
    const opened = await Promise.all([1, 2, 3].map(async () => all.use(await openAt(url))));
    expect(new Set(opened.map(({ store }) => store.newLog())).size).toBe(3);
    const next = [...steps, "CREATE TABLE ledger.later (); INSERT INTO ledger.later DEFAULT VALUES;"];
    await Promise.all(opened.map(({ postgres }) => migrate(unwrapped(postgres.execute), true, next)));
    expect(await server().sql("SELECT count(*)::int FROM ledger.later", url)).toEqual([[1]]);
    await expect(openAt(url)).rejects.toThrow(`its schema is version ${next.length}`);
  });

  test("answers a commit that is sent again as the first time, and ignores one that comes after the next", async () => {
    await using opened = await openAt(await server().newDatabase());
    const send = async (number: number, contextId: string, log: number): Promise<unknown> => {
      const values = commitArguments(sampleAppend(contextId, undefined, log, 1));
      return (await opened.postgres.execute(commitSql, "p", number, ...values))[0]?.[0];
    };
    expect([await send(1, "c", 7), await send(1, "c", 7)]).toEqual([[], []]);
    expect([await send(3, "c", 8), await send(3, "c", 8)]).toEqual([[8n], [8n]]);
    await send(2, "late", 9);
    expect(await opened.store.totals()).toMatchObject({ contexts: 1, entries: 1 });
  });

  test("returns unlogged contexts with the generation of their signed heads", async () => {
    await using opened = await openAt(await server().newDatabase());
    const { store } = opened;
    for (const contextId of ["a", "b"]) await append(store, contextId, 1);
    const signed = [{ contextId: "b", generation: 7, size: 1, root: new Uint8Array(32) }];
    await store.commit({ rows: [], heads: [], signed });
    expect((await store.unlogged(9)).map(({ generation }) => generation)).toEqual([0, 7]);
  });

  test("lets only the process write whose turn it is, until it has written, passes or stands still", async () => {
    const url = await server().newDatabase();
    await using a = await openAt(url);
    await using b = await openAt(url);
    const { log } = await append(a.store, "c", 1);
    const writes = async ({ store }: Opened, latest: number): Promise<boolean> =>
      !("moved" in (await store.commit(sampleAppend("c", sampleHead(log, latest - 1), log, latest))));
    expect(await b.postgres.takeTurn("c", 9)).toEqual(sampleHead(log, 1));
    const turn = a.postgres.takeTurn("c", 9);
    expect([await writes(a, 2), await writes(b, 2)]).toEqual([false, true]);
    expect(await turn).toEqual(sampleHead(log, 2));
    expect(await writes(b, 3)).toBe(false);
    a.postgres.passTurn("c");
    await until(
      "nobody waits",
      async () => (await a.postgres.execute("SELECT waiting FROM ledger.context"))[0]?.[0] === null,
    );
    await b.postgres.takeTurn("c", 1);
    await a.postgres.takeTurn("c", 1);
    expect(await writes(a, 3)).toBe(true);
  });

  test("tells other processes of every context that it has written, however many and long their ids are", async () => {
    const url = await server().newDatabase();
    await using a = await openAt(url);
    await using b = await openAt(url);
    const heard = new Set<string>();
    const nothing = async (): Promise<void> => {};
    b.postgres.tell({
      changed: (id) => heard.add(id),
      poll: nothing,
      damageChanged: nothing,
      erased() {},
      reconnected() {},
      rolledBack() {},
    });
    await until("it listens", async () => (await append(a.store, "c", 1)) && heard.has("c"));
    const ids = Array.from({ length: 30 }, (_, i) => `${i}\0.#"{`.padEnd(500, "é"));
    const commits = ids.map((id) => sampleAppend(id, undefined, a.store.newLog(), 1));
    await a.store.commit({
      rows: commits.flatMap(({ rows }) => rows),
      heads: commits.flatMap(({ heads }) => heads),
    });
    await until("all are heard", () => heard.size > ids.length);
    expect(heard).toEqual(new Set(["c", ...ids]));
  });

  test("deletes what a process that is gone has staged, and nothing of one that is there", async () => {
    const url = await server().newDatabase();
    await using a = await openAt(url);
    const gone = await openAt(url);
    const [kept, left] = [a.store.newLog(), gone.store.newLog()];
    await a.store.commit({ rows: sampleRows(kept, 1, 2), heads: [] });
    await gone.store.commit({ rows: sampleRows(left, 1, 600), heads: [] });
    await gone.store.close();
    await a.postgres.serve({
      name: "n",
      publicKeys: [new Uint8Array(32)],
      retired: [],
      keyFile: "",
      describe: () => "{}",
    });
    await until("the rows are gone", async () => (await sequencesOf(a.store, left)).length === 0);
    expect(await sequencesOf(a.store, kept)).toEqual([1, 2]);
    const heads = [{ contextId: "c", from: undefined, to: sampleHead(left, 600) }];
    await expect(a.store.commit({ rows: [], heads })).rejects.toMatchObject({ failure: "closed" });
  });

  test("reads few pages of tables that have grown since their plans and statistics were made", async () => {
    await using opened = await openAt(await server().newDatabase());
    const { execute } = opened.postgres;
    const calls = [
      "page(1, NULL, 0, 99999, true, 5, 9999)",
      "page(1, 'rare', 0, 99999, false, 5, 9999)",
      "page(1, 'k', 0, 99999, true, 5, 9999)",
      "by_ids_or_erased('{1}', '{none}')",
      "heads('{z}')",
      "contexts('', 'z', 5)",
      `hashes('{"(1,0,29000,5)"}')`,
    ];
    const pagesRead = async (call: string): Promise<number> => {
      const lines = await execute<[string]>(`EXPLAIN (ANALYZE, BUFFERS) SELECT * FROM ledger.${call}`);
      return Number(/shared hit=(\d+)/.exec(lines.join("\n"))?.[1]);
    };
    await append(opened.store, "c", 1, { id: "x" });
    await append(opened.store, "c", 1, { key: "" });
    await execute("ANALYZE ledger.entry, ledger.context");
    for (const call of calls) await pagesRead(call);
    await execute(`INSERT INTO ledger.entry SELECT 1, n, int4send(n), CASE WHEN n > 9000 THEN 'k'::bytea ELSE '' END, sha256(''), '' FROM generate_series(1, 30000) n;
      INSERT INTO ledger.context SELECT int4send(n), n, 1, 1, 1, 1, 1 FROM generate_series(1, 30000) n`);
    for (const call of calls)
      expect([call, Math.min(await pagesRead(call), await pagesRead(call)) < 25]).toEqual([call, true]);
  });
});

/** Throws what the client has thrown. */
function unwrapped(query: Opened["postgres"]["execute"]): typeof query {
  return (text) =>
    query<never>(text).catch((error: unknown) => Promise.reject((error as Error).cause as Error));
}
