/**
 * Compares with InMemoryStore. Two writers take turns, and continue on an imported dump. Left out are times, the order of the items that match no query, which LangGraph does not specify, and
 * namespaces without items, which InMemoryStore goes on listing. A search with a large limit reads the items, and pages use the index.
 */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import {
  type BaseStore,
  InMemoryStore,
  type Item,
  type Operation,
  type SearchItem,
} from "@langchain/langgraph-checkpoint";
import * as fc from "fast-check";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { cli } from "../../conversations/erasing.ts";
import { isReleaseTier } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { testSeed } from "../../support/test-seed.ts";
import { patienceMs } from "../../support/until.ts";
import { LetterEmbeddings } from "./store-embeddings.ts";

const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
setDefaultTimeout((isLong ? 40 : 4) * patienceMs);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const newPrefix = (): string => `${crypto.randomUUID()}/`;

const label = fc.constantFrom("a", "a", "a", "ab", "a-b", "a/b", "B", "%", "é");
const labels = (minLength: number) => fc.array(label, { minLength, maxLength: 2, size: "max" });
const namespace = fc.oneof(fc.constantFrom(["a"], ["a", "a"], ["a", "ab", "a"]), labels(1));
const key = fc.constantFrom("k", "k", "", "a/b", "parts:1", "ü".repeat(100));
const scalar = fc.constantFrom(0, 1, 2.5, "1", "x", "x", "", true, null);
const value = fc.record(
  {
    note: fc.constantFrom("tea", "green tea", "a red bicycle", "nuts"),
    n: scalar,
    s: scalar,
    list: fc.array(scalar, { maxLength: 2 }),
  },
  { requiredKeys: ["note"] },
);
const longMessage = [...Array.from({ length: 70 }, (_, n) => `filler${"z".repeat(n)}`), "nuts"].join(" ");
const wordQuery = fc.constantFrom("", "", "tea", "green bicycle", "dessert?", longMessage);
const condition = fc.oneof(
  scalar,
  fc.dictionary(fc.constantFrom("$eq", "$ne", "$gt", "$gte", "$lt", "$lte"), scalar, { maxKeys: 2 }),
  fc.dictionary(fc.constantFrom("$in", "$nin"), fc.array(scalar, { maxLength: 4 }), { maxKeys: 1 }),
);
const filter = fc.dictionary(fc.constantFrom("n", "s"), condition, { maxKeys: 2 });
const page = { limit: fc.integer({ min: 0, max: 6 }), offset: fc.constantFrom(0, 0, 1, 2) };
const matchCondition = fc.record({
  matchType: fc.constantFrom("prefix", "suffix"),
  path: fc.array(fc.oneof(label, fc.constant("*")), { maxLength: 2 }),
});
const operation = fc.oneof(
  { weight: 5, arbitrary: fc.record({ namespace, key, value, index: fc.constantFrom(undefined, ["note"]) }) },
  fc.record({ namespace, key, value: fc.constant(null) }),
  fc.record({ namespace, key }),
  { weight: 3, arbitrary: fc.record({ namespacePrefix: labels(0), filter, query: wordQuery, ...page }) },
  fc.record({
    matchConditions: fc.array(matchCondition, { maxLength: 2 }),
    maxDepth: fc.constantFrom(undefined, 1, 2),
    ...page,
  }),
) as fc.Arbitrary<Operation>;

const contentOf = (item: Item | null): string =>
  JSON.stringify(item && [item.namespace, item.key, item.value]);

/** Returns a check of the store's answer, from the state of both stores before the batch. */
async function checkFor(
  op: Operation,
  memory: BaseStore,
  store: BaseStore,
): Promise<(answer: unknown) => void> {
  if ("value" in op) return (answer) => expect(answer).toBeNull();
  if ("namespace" in op) {
    const expected = contentOf(await memory.get(op.namespace, op.key));
    return (answer) => expect(contentOf(answer as Item | null)).toBe(expected);
  }
  if ("namespacePrefix" in op) {
    const everything = { filter: op.filter ?? {}, query: op.query ?? "", limit: 2000 };
    const items = await store.search(op.namespacePrefix, everything);
    const words = everything.query.split(" ");
    const matches = items.map((item) =>
      String(item.value["note"])
        .split(" ")
        .some((word) => words.includes(word)),
    );
    expect(items.map(({ score }) => score !== undefined)).toEqual(matches);
    expect(matches).toEqual(matches.toSorted((a, b) => Number(b) - Number(a)));
    const all = items.map(contentOf);
    expect(all.toSorted()).toEqual(
      (await memory.search(op.namespacePrefix, everything)).map(contentOf).toSorted(),
    );
    return (answer) =>
      expect((answer as Item[]).map(contentOf)).toEqual(all.slice(op.offset).slice(0, op.limit));
  }
  const copy = new InMemoryStore();
  await copy.batch(await memory.search([], { limit: 1000 }));
  const [expected] = await copy.batch([op]);
  return (answer) => expect(answer).toEqual(expected);
}

test("random batches get the answers of InMemoryStore", async () => {
  const batches = fc.array(fc.array(operation, { minLength: 1, maxLength: 4 }), {
    minLength: 25,
    maxLength: 25,
  });
  await fc.assert(
    fc.property(batches, async (all) => {
      const open = (prefix: string): LedgerStore =>
        new LedgerStore({ client, prefix, filterRules: "in-memory" });
      const [memory, prefix] = [new InMemoryStore(), newPrefix()];
      let [store, other] = [open(prefix), open(prefix)];
      for (const [turn, batch] of all.entries()) {
        if (turn === 15) {
          const before = await store.search([], { limit: 1000 });
          const { out } = await cli(server.url, ["dump", `${prefix}*`]);
          await cli(server.url, ["import", "--prefix", "copy/"], { input: out });
          [store, other] = [open(`copy/${prefix}`), open(`copy/${prefix}`)];
          expect(await store.search([], { limit: 1000 })).toEqual(before);
        }
        const checks = await Promise.all(batch.map((op) => checkFor(op, memory, store)));
        const answers = await (turn % 2 === 0 ? store : other).batch(batch);
        for (const [at, check] of checks.entries()) check(answers[at]);
        await memory.batch(batch);
      }
    }),
    { numRuns: isLong ? 150 : isReleaseTier ? 5 : 2, seed: testSeed(34), endOnFailure: true },
  );
});

test("with embeddings, random items get the scores of InMemoryStore for every form of path", async () => {
  const text = fc.string({ unit: fc.constantFrom(..."abcdefgh".split("")), minLength: 1, maxLength: 8 });
  const paths = [
    "title",
    "parts[*].text",
    "parts[-1].text",
    "parts[0]",
    "{title,inner.note}",
    "inner.*",
    "$",
    "no",
  ];
  const put = fc.record({
    value: fc.record({
      title: text,
      parts: fc.array(fc.record({ text }), { maxLength: 3 }),
      inner: fc.record({ note: text }),
    }),
    index: fc.oneof(
      fc.constantFrom(undefined, false as const),
      fc.subarray(paths, { minLength: 1, maxLength: 2 }),
    ),
  });
  await fc.assert(
    fc.property(fc.array(put, { minLength: 12, maxLength: 12 }), text, async (puts, query) => {
      const index = { dims: 8, embeddings: new LetterEmbeddings() };
      const stores = [new InMemoryStore({ index }), new LedgerStore({ client, prefix: newPrefix(), index })];
      const [expected = [], found = []]: SearchItem[][] = await Promise.all(
        stores.map(async (store) => {
          await Promise.all(puts.map((each, at) => store.put(["a"], `${at}`, each.value, each.index)));
          return await store.search(["a"], { query, limit: 20 });
        }),
      );
      // Vectors are stored with 8 bits, so close scores may change places.
      const scores = found.map(({ score = -2 }) => score);
      expect(scores).toEqual(scores.toSorted((a, b) => b - a));
      expect(found).toHaveLength(expected.length);
      for (const item of expected)
        expect(found.find((each) => each.key === item.key)?.score ?? -2).toBeCloseTo(item.score ?? -2, 1.7);
    }),
    { numRuns: isLong ? 100 : 8, seed: testSeed(34), endOnFailure: true },
  );
});
