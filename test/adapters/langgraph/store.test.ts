import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { copyFile } from "node:fs/promises";
import type { Item } from "@langchain/langgraph-checkpoint";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { LedgerStore, type LedgerStoreOptions } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient, type SearchOptions } from "../../../src/client/index.ts";
import { startGuarded } from "../../access/guarded-server.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sizedLimitMs } from "../../support/sized.ts";
import { patienceMs } from "../../support/until.ts";
import layout from "../../vectors/store-layout.json";
import { LetterEmbeddings } from "./store-embeddings.ts";

setDefaultTimeout(sizedLimitMs(4 * patienceMs));
const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url, token: await server.issue("read:*", "append:*", "erase:*") });

function open(options: Partial<LedgerStoreOptions> = {}): { store: LedgerStore; prefix: string } {
  const prefix = `${crypto.randomUUID()}/`;
  return { store: new LedgerStore({ client, prefix, ...options }), prefix };
}

const fillers = (length: number): string[] => Array.from({ length }, (_, at) => `w${at}`);
const keysOf = (items: readonly Item[]): string[] => items.map(({ key }) => key);
/** Returns the keys of the matches. */
const found = async (store: LedgerStore, query: string): Promise<string[]> =>
  keysOf((await store.search([], { query })).filter(({ score }) => score !== undefined));

/** Returns the keys of the entries that are neither erased nor records of an erasure. */
async function keptKeys(context: string): Promise<string[]> {
  const keys = await Array.fromAsync(client.get(context), ({ key }) => key);
  return keys.filter((key) => key !== "" && key !== "converge-ledger/erasure");
}

/** Stores versions of an item as the store wrote its last one, without a call for each. */
async function repeatLast(context: string, count: number): Promise<void> {
  const [last] = await client.last(context, { limit: 1 });
  const metadata = Object.fromEntries(
    Object.entries(last?.metadata ?? {}).filter(([name]) => !name.includes("/")),
  );
  const copy = (_: unknown, at: number) => ({
    key: last?.key ?? "",
    payload: last?.payload ?? "",
    metadata: { ...metadata, version: `v${at}` },
  });
  await client.putBatch(context, Array.from({ length: count }, copy));
}

test("entries have the layout that the Python store has too", async () => {
  for (const { namespace, key, value, index, embeds, context, entries } of layout.items) {
    const { store, prefix } = open(embeds ? { index: { embeddings: new LetterEmbeddings() } } : {});
    await store.put(namespace, key, value, (index ?? undefined) as false | string[] | undefined);
    const stored: unknown = await Array.fromAsync(client.get(prefix + context), (entry) => ({
      key: entry.key,
      payload: entry.json(),
      metadata: Object.fromEntries(
        Object.entries(entry.metadata).filter(([name]) => name !== "version" && !name.includes("/")),
      ),
    }));
    expect(stored).toEqual(entries);
    expect(await store.search(namespace)).toMatchObject([{ namespace, key, value }]);
  }
});

test("createdAt stays over updates by two writers, and begins again after a deletion", async () => {
  const { store, prefix } = open();
  const other = new LedgerStore({ client, prefix });
  await store.put(["a"], "k", { n: 0 });
  const first = await store.get(["a"], "k");
  await Promise.all([1, 2, 3, 4, 5, 6].map((n) => (n % 2 === 0 ? store : other).put(["a"], "k", { n })));
  const [newest] = await client.last(store.contextOf(["a"]), { limit: 1 });
  const expected = { value: newest?.json(), createdAt: first?.updatedAt, updatedAt: newest?.time };
  expect(await other.get(["a"], "k")).toMatchObject(expected);
  expect(await store.search(["a"])).toMatchObject([expected]);
  await other.delete(["a"], "k");
  await store.put(["a"], "k", { n: 7 });
  const again = await store.get(["a"], "k");
  expect(again?.createdAt).toEqual(again?.updatedAt);
});

test("a query finds the words of current versions, within index and whole labels", async () => {
  const { store } = open();
  await store.put(["u", "7"], "all", { text: "bought a red bicycle", place: "Oslo" });
  await store.put(["u", "7"], "path", { text: "a bicycle, or a bicycle bell", place: "Oslo" }, ["text"]);
  await store.put(["u", "7"], "hidden", { text: "bicycle" }, false);
  await store.put(["u", "77"], "neighbour", { text: "bicycle" });
  expect(keysOf(await store.search(["u", "7"], { query: "bicycles" }))).toEqual(["path", "all", "hidden"]);
  expect(keysOf(await store.search(["u", "7"], { query: "bicycles", offset: 1 }))).toEqual(["all", "hidden"]);
  expect(keysOf(await store.search([], { query: "bell", filter: { place: "Oslo" } }))).toEqual([
    "path",
    "all",
  ]);
  expect(await found(store, "oslo")).toEqual(["all"]);
  expect(await found(store, 'What did I buy in "the old town"?')).toEqual(["all"]);
  for (const query of ["indexed item version json", "?", " "]) expect(await found(store, query)).toEqual([]);
  for (const query of [
    `bell \ud800 ${fillers(300).join(" ")}`,
    `${fillers(300).join(" ")} bell`,
    `${fillers(3000).join(",")},bell`,
    `${String.fromCodePoint(...Array.from({ length: 5000 }, (_, at) => 0x4e_00 + at))}bell`,
  ])
    expect(await found(store, query)).toEqual(["path"]);
  await store.put(["u", "7"], "all", { text: "sold the kayak" });
  await store.put(["u", "7"], "path", { text: "bell" }, false);
  expect(await found(store, "bicycle bell")).toEqual(["neighbour"]);
});

test("items that do not match follow those that do", async () => {
  const { store } = open();
  await store.put(["a"], "indexed", { text: "bell" });
  await store.put(["a"], "hidden", { text: "bell" }, false);
  const all = await store.search([]);
  expect(all).toHaveLength(2);
  for (const query of ["*", ' "*" ** ', "?", "--", '""', "bel*", "What should I drink?"])
    expect(await store.search([], { query })).toEqual(all);
  expect(keysOf(await store.search([], { query: "* bell", limit: Infinity }))).toEqual(["indexed", "hidden"]);
});

test("all words of a long query add up, and its pages agree", async () => {
  const { store } = open();
  const texts = [
    "x x",
    ...Array.from({ length: 130 }, (_, n) => `${n % 2 ? "first" : "last"} x`),
    "first last",
    "first x",
  ];
  await store.batch(texts.map((text, at) => ({ namespace: ["a"], key: `${at}`, value: { text } })));
  const query = ["first", ...Array.from({ length: 70 }, (_, n) => "z".repeat(n)), "last"].join(" ");
  const expected = keysOf(await store.search([], { query, limit: 200 }));
  expect([expected[0], expected.at(-1), new Set(expected).size]).toEqual(["131", "0", 133]);
  const pages = [0, 40, 80, 120].map((offset) => store.search([], { query, offset, limit: 40 }));
  expect(keysOf((await Promise.all(pages)).flat())).toEqual(expected);
});

test("a copy has the times of its original", async () => {
  const { store } = open();
  const time = "2021-01-02T03:04:05.678Z";
  const imported = { kind: "plainitem", time };
  const moved = { ...imported, created: "0", updated: "5000000" };
  await client.put(store.contextOf(["a"]), "imported", {}, { metadata: imported });
  await client.put(store.contextOf(["a"]), "moved", {}, { metadata: moved });
  expect(await store.search([])).toMatchObject([
    { createdAt: new Date(0), updatedAt: new Date(5) },
    { createdAt: new Date(time), updatedAt: new Date(time) },
  ]);
  await store.put(["a"], "imported", {});
  const item = await store.get(["a"], "imported");
  expect([item?.createdAt.toISOString(), item?.updatedAt.toISOString() === time]).toEqual([time, false]);
});

test("a long number of Python keeps its digits through a read, a put and a filter", async () => {
  const { store } = open();
  const json = '{"id":9007199254740993}';
  await client.append(store.contextOf(["a"]), { key: "k", payload: json, metadata: { kind: "plainitem" } });
  const { value = {} } = (await store.get(["a"], "k")) ?? {};
  await store.put(["a"], "k", value);
  expect((await client.last(store.contextOf(["a"]), { limit: 1 }))[0]?.text()).toBe(json);
  const count = async (id: unknown): Promise<number> => (await store.search([], { filter: { id } })).length;
  const conditions = [value["id"], 9_007_199_254_740_993n, { $gt: 2 ** 53 }, 2 ** 53];
  expect(await Promise.all(conditions.map(count))).toEqual([1, 1, 1, 0]);
});

test.each(["shop1", ""])("the prefix %j is refused", (prefix) => {
  expect(() => open({ prefix })).toThrow(`prefix is "${prefix}": end it with a slash`);
});

test("an update leaves no old vector behind, and other models are not compared", async () => {
  const index = { embeddings: new LetterEmbeddings(), fields: ["text"] };
  const { store, prefix } = open({ index });
  await store.put(["a"], "k", { text: "aaa" });
  await store.put(["a"], "l", { text: "abb" });
  await store.put(["a"], "zeros", { text: "zz" });
  await store.put(["a"], "k", { text: "aaa" }, false);
  const scored = async (from: LedgerStore, offset = 0) =>
    (await from.search(["a"], { query: "a", offset })).map(({ key, score }) => [key, score !== undefined]);
  expect(await scored(store)).toEqual([
    ["l", true],
    ["k", false],
    ["zeros", false],
  ]);
  expect(await scored(store, 2)).toEqual([["zeros", false]]);
  const other = new LedgerStore({ client, prefix, index, vectorModel: "other" });
  expect((await scored(other)).filter(([, has]) => has)).toEqual([]);
});

test("many superseded versions hide no other item, and one deletion erases them", async () => {
  const { store } = open();
  await store.put(["a"], "old", { text: "a bicycle" });
  await store.put(["a"], "busy", { text: "bicycle bicycle" });
  await repeatLast(store.contextOf(["a"]), process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 10_000 : 420);
  await store.put(["a"], "busy", { text: "a kayak" });
  expect(await found(store, "bicycle")).toEqual(["old"]);
  expect(keysOf(await store.search(["a"]))).toEqual(["busy", "old"]);
  await store.delete(["a"], "busy");
  expect(await keptKeys(store.contextOf(["a"]))).toEqual(["old"]);
});

test("an incomplete index gives the same answer, or an error", async () => {
  const { store, prefix } = open();
  const puts = Array.from({ length: 112 }, (_, n) => ({
    namespace: ["a", `${n % 3}`],
    key: `${n}`,
    value: { n, text: "bell ".repeat(1 + (n % 7)) },
  }));
  await store.batch(puts);
  await store.put(["a", "0"], "6", { n: 6, text: "kayak" });
  const withGaps = (hasGap: (options: SearchOptions) => boolean): LedgerStore => {
    const search = async (options: SearchOptions) =>
      hasGap(options)
        ? { hits: [], complete: false, gaps: ["the index lags"], nextPageToken: "" }
        : await client.search(options);
    return new LedgerStore({ client: { ...client, search } as LedgerClient, prefix, indexWaitMs: 0 });
  };
  const asked = { filter: { n: { $gte: 5 } }, offset: 3, limit: 100 };
  const expected = await store.search(["a"], asked);
  expect(expected).toHaveLength(100);
  expect(await withGaps(() => true).search(["a"], asked)).toEqual(expected);
  const ranked = { ...asked, query: "bell" };
  const cut = withGaps(({ where }) => where?.["meta.version"] === undefined);
  expect(await cut.search(["a"], ranked)).toEqual(await store.search(["a"], ranked));
  await expect(withGaps(() => true).search(["a"], ranked)).rejects.toThrow(
    "would miss items (the index lags)",
  );
});

test("items of one millisecond have one order on every path", async () => {
  const { store } = open();
  const keys = Array.from({ length: 40 }, (_, at) => `${59 - at}`);
  await store.batch(keys.map((key) => ({ namespace: ["a", key], key, value: { text: "tea" } })));
  const expected = keysOf(await store.search(["a"], { limit: 40 }));
  expect(expected).toContainAllValues(keys);
  for (const limit of [3, 40]) {
    const paged: Item[] = [];
    for (let offset = 0; offset < 40; offset += limit)
      paged.push(...(await store.search(["a"], { filter: { text: "tea" }, offset, limit })));
    expect(keysOf(paged)).toEqual(expected);
  }
});

test("an item that is updated during a search is found", async () => {
  const { store, prefix } = open();
  await store.put(["a"], "k", { text: "bell", n: 0 });
  const search = async (options: SearchOptions) => {
    const result = await client.search(options);
    await store.put(["a"], "k", { text: "bell", n: 1 });
    return result;
  };
  const overtaken = new LedgerStore({ client: { ...client, search } as LedgerClient, prefix });
  for (const options of [{ query: "bell" }, { filter: { text: "bell" } }])
    expect(await overtaken.search(["a"], options)).toMatchObject([{ value: { n: 1 } }]);
});

test("a deletion erases texts, versions and the key, and an emptied namespace is not listed", async () => {
  const { store } = open();
  for (const n of [1, 2, 3])
    for (const key of ["k", "l"]) await store.put(["a", "b"], key, { text: `t${n}` }, ["text"]);
  await store.put(["c"], "k", {});
  await store.delete(["a", "b"], "k");
  expect(await keptKeys(store.contextOf(["a", "b"]))).toEqual(Array.from({ length: 6 }, () => "l"));
  expect(await store.listNamespaces()).toEqual([["a", "b"], ["c"]]);
  await store.delete(["a", "b"], "l");
  expect(await store.listNamespaces({ maxDepth: 1, limit: 1 })).toEqual([["c"]]);
  await store.delete(["never"], "k");
  await expect(client.describe(store.contextOf(["never"]))).rejects.toThrow();
});

test("a deletion erases the texts of a put that broke off", async () => {
  const { store } = open();
  const context = store.contextOf(["a"]);
  await store.put(["a"], "k", { text: "secret" }, ["text"]);
  await client.erase(context, { from: 2n, to: 2n });
  await store.delete(["a"], "k");
  expect(await keptKeys(context)).toEqual([]);
});

test("an unreadable item is named, and can be deleted", async () => {
  const { store } = open();
  for (const payload of ["{", "null"]) {
    await client.append(store.contextOf(["a"]), { key: "k", payload, metadata: { kind: "plainitem" } });
    await expect(store.search([])).rejects.toThrow(/the item "k" of .* is no readable JSON object/);
  }
  await store.delete(["a"], "k");
  expect(await store.search([])).toEqual([]);
});

test("many namespaces are listed only as far as needed", async () => {
  const { store, prefix } = open();
  const used = [["a"], ["b", "0"], ["b", "z"], ["b0"]];
  await store.batch(used.map((namespace) => ({ namespace, key: "k", value: {} })));
  // The listing has 5,000 further ids, which need not exist: no answer below depends on their items.
  const real = await Array.fromAsync(client.list({ prefix }));
  const all = real.flatMap((info) =>
    info.contextId.endsWith("/z/")
      ? [
          info,
          ...Array.from({ length: 5000 }, (_, at) => ({
            ...info,
            contextId: `${info.contextId}${10_000 + at}/`,
          })),
        ]
      : [info],
  );
  let listed = 0;
  const list: LedgerClient["list"] = async function* ({ startAfter = "", limit } = {}) {
    const page = all.filter(({ contextId }) => contextId > startAfter).slice(0, limit);
    listed += page.length;
    yield* await Promise.resolve(page);
  };
  const counting = new LedgerStore({ client: { ...client, list }, prefix });
  expect([await counting.listNamespaces({ offset: 1, limit: 2 }), listed]).toEqual([used.slice(1, 3), 1000]);
  expect([await counting.listNamespaces({ maxDepth: 1 }), listed]).toEqual([[["a"], ["b"], ["b0"]], 2001]);
  expect(await counting.listNamespaces({ suffix: ["b0"] })).toEqual([["b0"]]);
});

test("a refused refresh does not stop those of other namespaces", async () => {
  const prefix = `${crypto.randomUUID()}/`;
  const owner = new LedgerStore({ client, prefix, ttl: { defaultTtl: 600 } });
  // A search has the newest first, so these refusals come before the refresh of "own".
  await owner.put(["a"], "own", {});
  await owner.batch(
    Array.from({ length: 40 }, (_, at) => ({ namespace: ["shared"], key: `${at}`, value: {} })),
  );
  const token = await server.issue(`read:${prefix}*`, `append:${prefix}a/*`);
  const reader = new LedgerStore({ url, token, prefix, ttl: { refreshOnRead: true } });
  const realNow = Date.now;
  using clock = spyOn(Date, "now");
  clock.mockImplementation(() => realNow() + 60_000);
  using warn = spyOn(console, "warn").mockImplementation(() => {});
  expect(await reader.search([], { limit: 50 })).toHaveLength(41);
  expect(warn).toHaveBeenCalledTimes(1);
  const [newest] = await client.last(owner.contextOf(["a"]), { limit: 1 });
  expect(newest?.metadata["kind"]).toBe("refresheditem");
});

test("a token without erase hides the item and is told so; a later deletion erases it", async () => {
  const { store, prefix } = open();
  const token = await server.issue(`read:${prefix}a/*`, `append:${prefix}a/*`);
  const limited = new LedgerStore({ url, token, prefix });
  await store.put(["ab"], "foreign", { text: "bell" });
  for (const key of ["k", "l"]) await limited.put(["a"], key, { text: "bell" });
  await expect(limited.delete(["a"], "k")).rejects.toThrow(/is deleted, but .* a token that may erase/);
  await new LedgerStore({ url, token, prefix, erase: false }).delete(["a"], "l");
  expect(await limited.get(["a"], "k")).toBeNull();
  expect([await found(limited, "bell"), await limited.search([]), await limited.listNamespaces()]).toEqual([
    [],
    [],
    [],
  ]);
  await store.delete(["a"], "k");
  expect(await keptKeys(store.contextOf(["a"]))).toEqual(["l", "l"]);
});

test("foreign entries and contexts are ignored, and kept", async () => {
  const { store, prefix } = open();
  await store.put(["a"], "k", { text: "bell" });
  for (const context of [`${prefix}a/`, `${prefix}a/x`, `${prefix}b/`])
    await client.append(context, "k", "bell");
  expect((await store.get(["a"], "k"))?.value).toEqual({ text: "bell" });
  expect([await found(store, "bell"), keysOf(await store.search([]))]).toEqual([["k"], ["k"]]);
  expect(await store.listNamespaces()).toEqual([["a"]]);
  await store.delete(["a"], "k");
  expect(await keptKeys(`${prefix}a/`)).toEqual(["k"]);
});

test("a value over 4 MiB is read, filtered, found by its last word, and erased with its parts", async () => {
  const { store } = open();
  const value = { topic: "x", text: `${"-".repeat(4_300_000)} zebra` };
  await store.put(["a"], "big", value);
  const [item] = await store.search(["a"], { query: "zebra", filter: { topic: "x" } });
  expect(item?.value["text"] === value.text).toBe(true);
  expect(keysOf(await store.search(["a"]))).toEqual(["big"]);
  await store.delete(["a"], "big");
  expect(await keptKeys(store.contextOf(["a"]))).toEqual([]);
});

test("filters compare lists and objects by their contents, and see through shared hashes", async () => {
  const { store } = open();
  const many = Object.fromEntries(
    Array.from({ length: 80 }, (_, at) => [`f${at}`, `${"x".repeat(70)}${at}`]),
  );
  await store.put(["a"], "k", { tags: ["x"], owner: { id: 7 }, ...many });
  const count = async (filter: object): Promise<number> => (await store.search([], { filter })).length;
  const filters = [
    { tags: ["x"], owner: { id: 7 } },
    many,
    { tags: [] },
    { owner: { id: 8 } },
    { f1: many["f2"] },
  ];
  expect(await Promise.all(filters.map(count))).toEqual([1, 1, 0, 0, 0]);
});

test("a mistake is refused before its batch changes anything", async () => {
  const { store } = open();
  const good = { namespace: ["a"], key: "k", value: {} };
  for (const [bad, message] of [
    [
      { ...good, namespace: Array.from({ length: 600 }, () => "a") },
      "more than 1024: use fewer or shorter labels",
    ],
    [{ ...good, namespace: ["a.b"] }, "periods"],
    [{ ...good, key: "k".repeat(8193) }, "more than 8192"],
    [{ ...good, key: 7 }, "the key is of type number"],
    [{ ...good, value: { n: 1n } }, "value.n is a bigint"],
    [{ ...good, value: { list: [new Map([[1, 2]])] } }, "value.list[0] is of type Map"],
    [{ ...good, value: { tags: new Set(["x"]) } }, "value.tags is of type Set"],
    [{ ...good, value: { failure: new Error("x") } }, "value.failure is of type Error"],
    [{ ...good, value: { n: Number.NaN } }, "value.n is NaN"],
    [{ namespacePrefix: [], filter: { n: { $in: new Set([1]) } } }, "filter.n.$in is of type Set"],
    [{ namespacePrefix: [], filter: { n: new Date(Number.NaN) } }, "an invalid Date"],
    [{ ...good, value: ["x"] }, "is no JSON object"],
    [{ ...good, options: { ttl: Number.NaN } }, "ttl is NaN"],
    [{ ...good, index: "text" }, "give a list of paths"],
    [{ namespacePrefix: [], filter: { n: { $regex: "x" } } }, 'the operator "$regex"'],
    [{ namespacePrefix: [], limit: -1 }, "limit is -1"],
  ] as const)
    await expect(store.batch([good, bad as never])).rejects.toThrow(message);
  expect(await store.search([])).toEqual([]);
  await expect(store.search([], { filters: { n: 1 } } as never)).rejects.toThrow("filter?");
  await expect(store.listNamespaces({ max_depth: 1 } as never)).rejects.toThrow("maxDepth");
  expect(() => open({ ttl: { defaultTtl: "5" } } as never)).toThrow("give a number of minutes");
  expect(() => open({ filterRules: "sql" } as never)).toThrow('give "postgres" or "in-memory"');
});

test.skipIf(Bun.which("node") === null)(
  "the example remembers through kill -9 of the server (needs node)",
  async () => {
    using folder = temporaryDirectory();
    await linkPackages(folder.path);
    await copyFile(`${projectRoot}/examples/langgraph-store.mjs`, `${folder.path}/example.mjs`);
    const run = async (...said: string[]): Promise<string> => {
      await using own = await startServerProcess({ data: `${folder.path}/data` });
      const env = { PATH: process.env["PATH"], LEDGER_URL: own.url };
      const printed = await Bun.spawn(["node", "example.mjs", ...said], {
        cwd: folder.path,
        env,
      }).stdout.text();
      await own.kill();
      return printed;
    };
    expect(await run("I bought a bicycle", "I like tea")).toBe("Noted.\nNoted.\n");
    expect(await run("I like tea", "What did I buy?", "Any tea?")).toBe(
      "Noted.\nYou said: I bought a bicycle\nYou said: I like tea\n",
    );
  },
);

test("a pending erasure is thrown after all versions are erased", async () => {
  const { store, prefix } = open();
  const pending = [{ node: "n-1", why: "no answer" }] as never;
  const erase: LedgerClient["erase"] = async (...given) => ({ ...(await client.erase(...given)), pending });
  for (const key of "klklkl") await store.put(["a"], key, { text: "secret" });
  const deletions = ["k", "l"].map((key) => ({ namespace: ["a"], key, value: null }));
  await expect(new LedgerStore({ client: { ...client, erase }, prefix }).batch(deletions)).rejects.toThrow(
    /not confirmed for .* on n-1/,
  );
  const context = store.contextOf(["a"]);
  const kinds = await Array.fromAsync(client.get(context), ({ metadata }) => metadata["kind"]);
  expect(kinds.filter((kind) => kind !== undefined)).toEqual(["deleteditem", "deleteditem"]);
  await store.delete(["a"], "k");
  expect(await keptKeys(context)).toEqual(["l"]);
});
