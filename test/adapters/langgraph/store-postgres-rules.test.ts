/** Filters and expiry as in PostgresStore. python/tests/store/test_postgres.py compares the same rules with a real one. */

import { afterAll, afterEach, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { LedgerStore, type LedgerStoreOptions } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const open = (options: Partial<LedgerStoreOptions> = {}): LedgerStore =>
  new LedgerStore({ client, prefix: `${crypto.randomUUID()}/`, ...options });

const realNow = Date.now;
let minutesAhead = 0;
const clock = spyOn(Date, "now").mockImplementation(() => realNow() + minutesAhead * 60_000);
afterEach(() => void (minutesAhead = 0));
afterAll(() => clock.mockRestore());

async function storedKeys(store: LedgerStore): Promise<string[]> {
  const entries = await Array.fromAsync(client.get(store.contextOf(["a"])));
  return entries.filter(({ metadata }) => "kind" in metadata).map(({ key }) => key);
}

const noon = "2026-02-01T12:00:00.000Z";

test.each<[unknown, unknown[], unknown[]]>([
  [
    { $gte: "2026-02-01", $lt: "2026-06-01" },
    ["2026-02-01", noon],
    [undefined, null, "2026-01-05", "2026-07-09"],
  ],
  [{ $gte: new Date(noon) }, [noon, Date.parse(noon)], ["2026-02-01T11:00:00.000Z", 5]],
  [
    { $gt: new Date(noon) },
    ["2026-02-01T12:00:00.000001+00:00", "2026-02-01 13:00:00", "2026-02-01T08:00:00-05:00", "2026-02-02"],
    ["2026-02-01T13:00:00+02:00", "2026-02-01T12:00:00Z", "2026-02-31", "x"],
  ],
  [new Date(noon), [noon, "2026-02-01T13:00:00+01:00"], ["2026-02-01"]],
  [{ $gt: "\uffee" }, ["😀"], ["x"]],
  [{ $gt: "" }, ["0", "x"], [""]],
  [{ $gt: "9" }, [10, "10", "x"], [9, "8"]],
  [{ $lt: 10 }, [9, "9"], [undefined, null, 10, "x"]],
  [{ $ne: true }, [false, null], [undefined, true]],
  [{ $nin: ["x"] }, ["y"], [undefined, "x"]],
  [{ $exists: false }, [undefined], [null, 0]],
  [{ $exists: true }, [null, 0], [undefined]],
])("the condition %j finds its values", async (condition, matching, others) => {
  const store = open();
  await store.batch(
    [...others, ...matching].map((f, at) => ({ namespace: ["a"], key: `${at}`, value: { f } })),
  );
  const found = await store.search([], { filter: { f: condition } });
  expect(found.map(({ value }): unknown => value["f"])).toEqual(matching.toReversed());
});

test("an expired item is hidden from every read, and a sweep erases all its versions", async () => {
  const store = open({ ttl: { defaultTtl: 100 } });
  await store.put(["a"], "k", { text: "old bell" }, undefined, { ttl: 0 });
  await store.put(["a"], "k", { text: "bell" }, ["text"]);
  await store.put(["b"], "forever", { text: "bell" }, undefined, { ttl: 0 });
  minutesAhead = 70;
  expect(await store.get(["a"], "k")).not.toBeNull();
  expect(await store.sweepExpiredItems()).toBe(0);
  minutesAhead = 140;
  expect(await store.get(["a"], "k")).toBeNull();
  for (const options of [{}, { query: "bell" }, { limit: 2000 }])
    expect((await store.search([], options)).map(({ key }) => key)).toEqual(["forever"]);
  expect(await store.listNamespaces()).toEqual([["b"]]);
  expect(await store.sweepExpiredItems()).toBe(1);
  expect(await storedKeys(store)).toEqual([]);
});

test("reads refresh a TTL if the store says so, and frequent ones share an entry", async () => {
  const store = open({ ttl: { refreshOnRead: true } });
  await store.put(["a"], "k", {}, undefined, { ttl: 1000 });
  minutesAhead = 700;
  await store.get(["a"], "k");
  minutesAhead = 1400;
  expect(await store.search(["a"])).toHaveLength(1);
  await store.get(["a"], "k");
  expect(await storedKeys(store)).toHaveLength(3);
  minutesAhead = 2100;
  expect(await store.sweepExpiredItems()).toBe(0);
  minutesAhead = 2800;
  expect(await store.get(["a"], "k")).toBeNull();
});

test("a store with an interval sweeps by itself", async () => {
  const store = open({ ttl: { defaultTtl: 0.001, sweepIntervalMinutes: 0.001 } });
  await store.put(["a"], "k", {});
  await until("the item is erased", async () => (await storedKeys(store)).length === 0);
  await store.stop();
});
