import { SQL } from "bun";
import { expect, spyOn, test } from "bun:test";
import type { Deadlines } from "../../src/record/store/postgres/database.ts";
import { Postgres, type PostgresStore } from "../../src/record/store/postgres/postgres-store.ts";
import { PrimaryFinder } from "../../src/record/store/postgres/primary.ts";
import { patienceMs, until } from "../support/until.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { describePostgres, type Opened } from "./with-postgres.ts";

const lostMs = 120_000;

/** Moves the process's clock by `stepMs` whenever the watchdog looks for the primary. `skipped` resolves after so many looks. */
function skipAtEachLook(stepMs: number): Disposable & { skipped(looks: number): Promise<void> } {
  const [now, { look }] = [performance.now.bind(performance), PrimaryFinder.prototype];
  const spies = new DisposableStack();
  let looks = 0;
  spies.use(spyOn(performance, "now")).mockImplementation(() => now() + looks * stepMs);
  spies.use(spyOn(PrimaryFinder.prototype, "look")).mockImplementation(function (this: PrimaryFinder) {
    looks += 1;
    // A look gives up on a slow answer, and two such looks would skip past the deadline.
    return until("the primary has answered", () => look.call(this));
  });
  return {
    async skipped(wanted) {
      await until("the watchdog has looked", () => looks >= wanted, patienceMs + wanted * stepMs);
    },
    [Symbol.dispose]: () => spies.dispose(),
  };
}

async function openWith(url: string, deadlines: Deadlines): Promise<Opened> {
  const postgres = new Postgres({ address: { url, env: {} }, mayCreate: true, deadlines });
  const store = await postgres.open();
  return { postgres, store, [Symbol.asyncDispose]: () => store.close() };
}

/** Holds the lock that `compact` takes. */
async function lockEntries(url: string): Promise<AsyncDisposable> {
  const client = new SQL(url, { max: 1 });
  await client.unsafe("BEGIN; LOCK TABLE ledger.entry");
  return client;
}

/** Pages of one moment would share a statement, unless only their lengths are read. */
function read(store: PostgresStore, log: number): Promise<unknown> {
  return store
    .read({ log, after: 0, through: 1, entriesMax: 1, bytesMax: 1, lengthsOnly: true })
    .catch((error: Error) => error.message);
}

describePostgres("a long lock", (server) => {
  const waiting = async (url: string, condition = "true"): Promise<unknown[]> => {
    const text = `SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND ${condition}`;
    return (await server().sql(text, url)).flat();
  };

  test("makes calls fail, and costs no connection", async () => {
    const url = await server().newDatabase();
    await using opened = await openWith(url, { patienceMs: 200, lostMs });
    {
      await using _ = await lockEntries(url);
      for (const logs of [[1, 2, 3], [4]])
        for (const answer of await Promise.all(logs.map((log) => read(opened.store, log))))
          expect(answer).toContain("waits for a lock");
      const pids = await until("three statements wait", async () => {
        const found = await waiting(url);
        return found.length === 3 && found;
      });
      using clock = skipAtEachLook(lostMs / 2);
      await clock.skipped(4);
      expect(new Set(await waiting(url))).toEqual(new Set(pids));
      expect(opened.postgres.reading.reconnects).toBe(0);
    }
    await until("reads work again", async () => Array.isArray(await read(opened.store, 1)));
  });

  test.skipIf(lacksPgBouncer)(
    "behind a pooler keeps no backend of a lost connection (needs pgbouncer)",
    async () => {
      const url = await server().newDatabase();
      await using pooler = await startPgBouncer(url);
      await using opened = await openWith(pooler.url, { patienceMs: 60_000, lostMs: 500 });
      await using lock = await lockEntries(url);
      const reading = read(opened.store, 1);
      const [first] = await until("it waits", async () => {
        const pids = await waiting(url);
        return pids.length > 0 && pids;
      });
      await until(
        "it waits in another backend",
        async () => (await waiting(url, `pid <> ${Number(first)}`)).length > 0,
      );
      expect(await waiting(url)).not.toContain(first);
      await lock[Symbol.asyncDispose]();
      expect(await reading).toEqual([]);
    },
  );

  test("keeps no backend of a server that has ended", async () => {
    const url = await server().newDatabase();
    const { store } = await openWith(url, { patienceMs: 60_000, lostMs: 60_000 });
    await using _ = await lockEntries(url);
    const reading = read(store, 1);
    await until("it waits", async () => (await waiting(url)).length === 1);
    await store.abort();
    expect(await reading).toContain("does not answer");
    await until("it has left", async () => (await waiting(url)).length === 0);
  });
});
