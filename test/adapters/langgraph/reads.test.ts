/**
 * How much the store and the checkpointer fetch, and that they have the same answers from a server without `latest`.
 *
 * @module
 */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { emptyCheckpoint } from "@langchain/langgraph-checkpoint";
import { LedgerSaver, LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { itemKinds } from "../../../src/adapters/langgraph/store/layout.ts";
import { createLedgerClient, type LedgerClient, type SearchOptions } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

function open(): { store: LedgerStore; prefix: string; fetched: () => number } {
  let fetched = 0;
  const latest: LedgerClient["latest"] = async (options) => {
    const page = await client.latest(options);
    fetched += page.entries.length;
    return page;
  };
  const search = async (options: SearchOptions) => {
    const result = await client.search(options);
    fetched += result.hits.length;
    return result;
  };
  const scan = (): never => expect.unreachable("all versions are read");
  const prefix = `${crypto.randomUUID()}/`;
  const store = new LedgerStore({ client: { ...client, latest, search, scan } as LedgerClient, prefix });
  return { store, prefix, fetched: () => fetched };
}

async function keysOf(store: LedgerStore, options: Parameters<LedgerStore["search"]>[1]): Promise<string[]> {
  return (await store.search(["a"], options)).map(({ key }) => key);
}

test("pages fetch each item once, until one expires", async () => {
  const { store, fetched } = open();
  const keys = Array.from({ length: 30 }, (_, n) => String(n));
  await store.batch(
    keys.map((key, n) => ({ namespace: ["a"], key, value: { n }, options: { ttl: n === 27 ? 5 : 0 } })),
  );
  const paged = async () =>
    (await Promise.all([0, 10, 20].map((offset) => keysOf(store, { offset })))).flat();
  expect([await paged(), fetched()]).toEqual([keys.toReversed(), 30]);
  expect([await keysOf(store, { filter: { n: { $gt: 3, $lte: 5 } } }), fetched()]).toEqual([["5", "4"], 32]);
  const later = Date.now() + 6 * 60_000;
  using _ = spyOn(Date, "now").mockReturnValue(later);
  expect(await paged()).toEqual(keys.toSpliced(27, 1).toReversed());
});

test.each([{}, { query: "tea" }, { filter: { text: "tea" } }])(
  "%j fetches no old versions",
  async (options) => {
    const { store, fetched } = open();
    for (const key of ["drink", "profile"]) await store.put(["a"], key, { text: "tea" });
    const context = store.contextOf(["a"]);
    for (const { key, payload, metadata } of await client.last(context, { limit: 1 })) {
      const copy = (_: unknown, at: number) => ({
        key,
        payload,
        metadata: { ...metadata, version: `v${at}` },
      });
      await client.putBatch(context, Array.from({ length: 200 }, copy));
    }
    expect((await keysOf(store, options)).toSorted()).toEqual(["drink", "profile"]);
    expect(fetched()).toBeLessThan(20);
  },
);

test("the server rules out no item that a filter matches", async () => {
  const { store, prefix } = open();
  const values = [
    0,
    1,
    2.5,
    10,
    "3",
    "007",
    " 4",
    "",
    "x",
    true,
    false,
    null,
    [1],
    [0, 9],
    { n: 1 },
    '["a", 0]',
  ];
  await store.batch(values.map((n, at) => ({ namespace: ["a"], key: String(at), value: { n, "n.n": 1 } })));
  const latest: LedgerClient["latest"] = (options) =>
    client.latest({ ...options, where: { "meta.kind": itemKinds } });
  const unfiltered = { ...client, latest };
  const conditions = [1, ...["$ne", "$gt", "$gte", "$lt", "$lte"].map((name) => ({ [name]: 1 }))];
  for (const filterRules of ["postgres", "in-memory"] as const)
    for (const filter of [...conditions.map((n) => ({ n })), { "n.n": 1 }]) {
      const keysFrom = (asked: LedgerClient): Promise<string[]> =>
        keysOf(new LedgerStore({ client: asked, prefix, filterRules }), { filter, limit: 20 });
      expect(await keysFrom(client)).toEqual(await keysFrom(unfiltered));
    }
});

test("search, like get, returns the previous version after the newest is erased", async () => {
  const { store } = open();
  for (const n of [1, 2]) await store.put(["a"], "k", { n });
  expect(await store.search(["a"])).toMatchObject([{ value: { n: 2 } }]);
  await client.eraseValue(store.contextOf(["a"]), 2n, { reason: "request" });
  expect(await store.search(["a"])).toMatchObject([{ value: { n: 1 } }]);
});

test("a list with a filter reads only the threads that may match", async () => {
  const prefix = `${crypto.randomUUID()}/`;
  const read = new Set<string>();
  const get: LedgerClient["get"] = (context, options) => {
    read.add(context.slice(prefix.length));
    return client.get(context, options);
  };
  const saver = new LedgerSaver({ client: { ...client, get }, prefix });
  const first = Array.from({ length: 16 }, (_, n) => `a${10 + n}`);
  const threads = [
    ...first.map((id) => [id, { user: "bo" }] as const),
    ["handed-over", { user: "ann" }],
    ["handed-over", { user: "bo" }],
    ["large", { user: "ann", text: "-".repeat(4_200_000) }],
    ["nobody", {}],
    ["other", { user: "bo" }],
  ] as const;
  for (const [thread_id, more] of threads)
    await saver.put({ configurable: { thread_id } }, emptyCheckpoint(), {
      source: "loop",
      step: 0,
      parents: {},
      ...more,
    });
  read.clear();
  const found = await Array.fromAsync(saver.list({}, { filter: { user: "ann" } }));
  expect(found.map(({ config }) => String(config.configurable?.["thread_id"]))).toEqual([
    "handed-over",
    "large",
  ]);
  expect([...read]).toEqual([...first, "handed-over", "large"]);
});
