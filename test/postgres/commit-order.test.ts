import { SQL } from "bun";
import { expect, test } from "bun:test";
import { orderFault } from "../../src/record/damage/order-audit.ts";
import type { Commit, Store } from "../../src/record/ledger/store-port.ts";
import { headsPerPass } from "../../src/record/store/postgres/commit-order.ts";
import { commitArguments, commitSql } from "../../src/record/store/postgres/commit-statement.ts";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { migrate, steps } from "../../src/record/store/postgres/schema.ts";
import { entriesInOrder } from "../store/entries-in-order.ts";
import { append, sampleAppend } from "../store/sample-rows.ts";
import { until } from "../support/until.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

/** Returns the statement that makes the heads of contexts PREFIX1 to PREFIXcount, without their entries. */
function manyHeads(prefix: string, count: number, latest = 1): string {
  return `INSERT INTO ledger.context SELECT ('${prefix}' || n)::bytea, hashtextextended('${prefix}', n) >> 12, ${latest}, 1, n, 1, 1
    FROM generate_series(1, ${count}) n`;
}

/** Writes a commit of another process in a transaction that stays open until `end`. */
async function beginCommit(url: string, commit: Commit): Promise<{ end(how: string): Promise<void> }> {
  const client = new SQL(url, { max: 1 });
  await client.unsafe("BEGIN");
  await client.unsafe(commitSql, [crypto.randomUUID(), 1, ...commitArguments(commit)]);
  return {
    async end(how) {
      await client.unsafe(how);
      await client.close();
    },
  };
}

describePostgres("the order over all contexts in PostgreSQL", (server) => {
  const sqlAt = (url: string): Query => ((text) => server().sql(text, url)) as Query;

  test.each([3, 2 * headsPerPass + 1])(
    "has a commit after the %d that overtook it, and never one that is rolled back",
    async (count) => {
      const url = await server().newDatabase();
      await using a = await openAt(url);
      await using b = await openAt(url);
      const slow = await beginCommit(url, sampleAppend("slow", undefined, a.store.newLog(), 2));
      const failing = await beginCommit(url, sampleAppend("failing", undefined, a.store.newLog(), 1));
      await server().sql(manyHeads("fast", count), url);
      const early = await entriesInOrder(a.store);
      expect([early.length, new Set(early).size]).toEqual([count, count]);
      expect(await orderFault(b.store)).toBeUndefined();
      await failing.end("ROLLBACK");
      await slow.end("COMMIT");
      await append(b.store, "slow", 1);
      await server().sql(manyHeads("later", count), url);
      expect(await orderFault(a.store)).toBeUndefined();
      const all = await entriesInOrder(b.store);
      expect(all.slice(0, count + 3)).toEqual([...early, "slow@1", "slow@2", "slow@3"]);
      expect([all.length, new Set(all).size]).toEqual([2 * count + 3, 2 * count + 3]);
    },
  );

  async function followWhileWriting(urls: readonly string[]): Promise<void> {
    await using all = new AsyncDisposableStack();
    const stores: Store[] = [];
    for (const url of urls) stores.push(all.use(await openAt(url)).store);
    const total = 30 * stores.length;
    const write = async (store: Store): Promise<void> => {
      for (let written = 0; written < 30;) {
        const contextId = `c${written % 4}`;
        const from = await store.head(contextId);
        const commit = sampleAppend(contextId, from, from?.log ?? store.newLog(), (from?.latest ?? 0) + 1);
        if (!("moved" in (await store.commit(commit)))) written += 1;
      }
    };
    const follow = async (store: Store): Promise<string[]> => {
      const seen: string[] = [];
      await until("all entries have come", async () => {
        expect(await orderFault(store)).toBeUndefined();
        return seen.push(...(await entriesInOrder(store, { after: seen.length }))) >= total;
      });
      return seen;
    };
    const [seen] = await Promise.all([Promise.all(stores.map(follow)), ...stores.map(write)]);
    const [first = []] = seen;
    expect(seen).toEqual(stores.map(() => first));
    expect(first).toHaveLength(total);
    for (const [contextId, entries] of Map.groupBy(first, (entry) => entry.slice(0, 2)))
      expect(entries).toEqual(entries.map((_, index) => `${contextId}@${index + 1}`));
  }

  test("is the same at servers that write and follow at once", async () => {
    const url = await server().newDatabase();
    await followWhileWriting([url, url, url]);
  });

  test.skipIf(lacksPgBouncer)("is the same behind a pooler (needs pgbouncer)", async () => {
    const url = await server().newDatabase();
    await using pooler = await startPgBouncer(url);
    await followWhileWriting([pooler.url, url]);
  });

  test("has the entries from before its step once, and lets programs without the step in", async () => {
    const url = await server().newDatabase();
    await migrate(sqlAt(url), true, steps.slice(0, 6));
    await server().sql(manyHeads("old", 2 * headsPerPass, 2), url);
    const underWay = await beginCommit(url, sampleAppend("under way", undefined, 1, 1));
    const opening = openAt(url);
    const waiting = "SELECT 1 FROM pg_locks WHERE NOT granted";
    await until("the step waits", async () => (await server().sql(waiting)).length > 0);
    await underWay.end("COMMIT");
    await using opened = await opening;
    const { store, postgres } = opened;
    await postgres.execute("SELECT ledger.advance_order(10)");
    // One context has positions by now, and one has none.
    await postgres.execute("UPDATE ledger.context SET latest = 3 WHERE id IN ('old1', 'old999')");
    await append(store, "new", 1);
    const total = 4 * headsPerPass + 4;
    expect((await store.order()).end).toBe(total);
    const all = await entriesInOrder(store);
    expect(new Set(all).size).toBe(total);
    expect(all.filter((entry) => /^old(?:1|999)@/.test(entry)).toSorted()).toEqual(
      ["old1", "old999"].flatMap((id) => [`${id}@1`, `${id}@2`, `${id}@3`]),
    );
    // The check of version 0.2.0.
    const known = "SELECT step FROM ledger.migration UNION SELECT step FROM ledger.optional_migration";
    expect(await server().sql(known, url)).toHaveLength(6);
    await migrate(sqlAt(url), true, steps.slice(0, 6));
  });

  test("is advanced by a server without followers", async () => {
    const url = await server().newDatabase();
    await using opened = await openAt(url);
    const claim = {
      name: "n",
      publicKeys: [new Uint8Array(32)],
      retired: [],
      keyFile: "",
      describe: () => "{}",
    };
    await opened.postgres.serve(claim);
    await append(opened.store, "c", 1);
    const pending = "SELECT 1 FROM ledger.pending_head";
    await until("no head is pending", async () => (await server().sql(pending, url)).length === 0);
    expect(await server().sql("SELECT last_position::int FROM ledger.order_state", url)).toEqual([[1]]);
  });

  test("costs few pages beside a long transaction, and no write while nothing is new", async () => {
    const url = await server().newDatabase();
    await using opened = await openAt(url);
    const { store, postgres } = opened;
    const pagesRead = async (call: string): Promise<number> => {
      const lines = await postgres.execute<[string]>(
        `EXPLAIN (ANALYZE, BUFFERS) SELECT * FROM ledger.${call}`,
      );
      return Number(/shared hit=(\d+)/.exec(lines.join("\n"))?.[1]);
    };
    const reads = [
      "last_changed('', 'z', 99999, '', 5)",
      "last_changed('few', 'fex', 99999, '', 5)",
      "changes(19000, 20000, 8192, '', 'z', 5)",
    ];
    await server().sql(`${manyHeads("few", 3)}; ANALYZE`, url);
    for (const call of ["advance_order(9)", ...reads]) await pagesRead(call);
    const long = await beginCommit(url, sampleAppend("long", undefined, store.newLog(), 1));
    await server().sql(manyHeads("many", 20_000), url);
    expect((await store.order()).end).toBe(20_003);
    await append(store, "c", 1);
    for (const call of ["advance_order(9)", ...reads])
      expect([call, (await pagesRead(call)) < 100]).toEqual([call, true]);
    await store.order();
    const versions = `SELECT xmin::text, xmax::text FROM ledger.order_state
      UNION ALL SELECT xmin::text, xmax::text FROM ledger.gate`;
    const before = await server().sql(versions, url);
    expect(await entriesInOrder(store, { prefix: "c" })).toEqual(["c@1"]);
    expect(await server().sql(versions, url)).toEqual(before);
    await long.end("ROLLBACK");
  });

  test("keeps the positions that it has handed out through a crash", async () => {
    await server().set("wal_writer_delay", "10s");
    const url = await server().newDatabase();
    await using opened = await openAt(url);
    const { store } = opened;
    const slow = await beginCommit(url, sampleAppend("slow", undefined, store.newLog(), 1));
    await append(store, "fast", 1);
    await store.order();
    await slow.end("COMMIT");
    const { id } = await store.order();
    await server().stop("immediate");
    await server().start();
    expect(await server().sql("SELECT last_position::int FROM ledger.order_state", url)).toEqual([[2]]);
    expect([await entriesInOrder(store), (await store.order()).id]).toEqual([["fast@1", "slow@1"], id]);
  });

  test("goes on in a restored dump, whose xids are of another server, with the id of the new generation", async () => {
    const url = await server().newDatabase();
    await using opened = await openAt(url);
    const { store, postgres } = opened;
    await append(store, "a", 1);
    const before = await store.order();
    await append(store, "a", 1);
    await postgres.execute(`UPDATE ledger.pending_head SET xid = '4000000001';
      UPDATE ledger.order_state SET next_xid = '4000000000', started_at = '2020-01-01'`);
    await postgres.beginGeneration([]);
    await append(store, "a", 1);
    expect(await entriesInOrder(store)).toEqual(["a@1", "a@2", "a@3"]);
    await append(store, "b", 1);
    expect(await entriesInOrder(store, { after: 3 })).toEqual(["b@1"]);
    expect((await store.order()).id).not.toEqual(before.id);
    await using other = await openAt(await server().newDatabase());
    expect((await other.store.order()).id).not.toEqual(before.id);
  });
});
