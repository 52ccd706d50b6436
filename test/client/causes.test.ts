import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { readReference } from "../../src/client/causes.ts";
import type { EntryReference, LedgerClient, NewEntry } from "../../src/client/index.ts";
import { createVerifiedClient } from "../../src/client/verified-client.ts";
import { hex } from "../../src/core/hex.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { clientOf, outcome, startGuarded } from "../access/guarded-server.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { admin: ledger } = server;
const hasher = await loadHasher();
const causesName = "converge-ledger/causes";
const large = new Uint8Array(4 * 1024 * 1024 + 1);
const aboveBatch = new Uint8Array(9 * 1024 * 1024);
const wrongHash = "0".repeat(64);
const entries = (count: number): NewEntry[] => Array.from({ length: count }, () => ({ key: "k" }));
const { receipts: facts } = await ledger.appendBatch("facts", entries(65));

async function first<Item>(items: AsyncIterable<Item>): Promise<Item> {
  for await (const item of items) return item;
  throw new Error("there is no item");
}

async function storedCauses(context: string): Promise<string[][]> {
  return (await Array.fromAsync(ledger.get(context))).map(({ causes }) =>
    causes.map((cause) => `${cause.context}@${cause.sequence}`),
  );
}

test("all that the client returns for an entry names it, with its hash", async () => {
  const context = "source/a@b";
  const appended = await ledger.append(context, "k", "apple", { idempotencyKey: "1" });
  const next = await ledger.append(context, "k", "pear", { causes: [appended] });
  const again = { key: "k", payload: "apple", idempotencyKey: "1" };
  const consumed: unknown[] = [];
  await ledger.consume("worker", { prefix: context, untilCaughtUp: true }, (item) => consumed.push(item));
  const references = [
    appended,
    appended.entry,
    await first(ledger.get(context)),
    (await ledger.last(context))[0],
    await first(ledger.entries(context)),
    await first(ledger.watch(context)),
    await first(ledger.watchAll({ prefix: context })),
    await first(ledger.scan({ context })),
    (await ledger.search("apple", { context, near: false })).hits[0],
    (await ledger.search("pear", { context, near: false, around: 1 })).hits[0]?.before[0],
    (await ledger.appendBatch(context, [again])).receipts[0],
    await ledger.put(context, "k", "apple", { idempotencyKey: "1" }),
    consumed[0],
    next.entry.causes[0],
    (await ledger.why(next)).entries[1],
    { context, ...appended.entry.toJSON() },
  ] as EntryReference[];
  const named = { contextId: context, sequence: 1, contentHash: appended.entry.contentHash };
  for (const reference of references) expect(readReference(reference, "it")).toEqual(named);
  const { entry } = await ledger.append("result", "k", "", { causes: references });
  expect(entry.causes).toEqual([{ context, sequence: 1n, hash: hex(named.contentHash) }]);
  expect(entry.lamport).toBeGreaterThan(appended.entry.lamport);
});

test("every call that appends takes causes, of each entry and of the call", async () => {
  const context = "calls";
  const own = { key: "k", causes: ["facts@1"] };
  const shared = { causes: [{ context: "facts", sequence: 2 }] };
  const metadata = Object.fromEntries(entries(64).map((_, at) => [`m${at}`, ""]));
  await ledger.append(context, "k", "", { ...shared, metadata });
  await ledger.append(context, own, shared);
  await ledger.appendBatch(context, [own, { key: "k" }], shared);
  await ledger.putBatch(context, [own], shared);
  await ledger.append(context, "k", "", { causes: [] });
  await ledger.put(context, "k", large, shared);
  const [one, both] = [["facts@2"], ["facts@1", "facts@2"]];
  expect(await storedCauses(context)).toEqual([one, both, both, one, both, [], [], [], [], [], [], one]);
});

test("putBatch begins a new batch at the bounds on causes and on bytes", async () => {
  const options = { causes: facts.slice(0, 64) };
  expect(await outcome(ledger.appendBatch("many", entries(65), options))).toBe("BATCH_TOO_LARGE");
  expect(await ledger.putBatch("many", entries(65), options)).toHaveLength(65);
  const half = { key: "k", payload: large.subarray(0, large.length - 1000) };
  expect(await ledger.putBatch("many", [half, half], options)).toHaveLength(2);
});

test("no part of a value is stored if its causes are refused", async () => {
  const writer = clientOf(server, await server.issue("append:parts"));
  for (const [client, causes, reason] of [
    [ledger, ["facts@99"], "CAUSE_UNKNOWN"],
    [writer, ["facts@1"], "CAUSE_UNKNOWN"],
    [ledger, [{ context: "facts", sequence: 1, hash: wrongHash }], "CAUSE_DIFFERS"],
    [ledger, facts, "CAUSES_TOO_MANY"],
  ] as const) {
    expect(await outcome(client.put("parts", "k", aboveBatch, { causes }))).toBe(reason);
    expect(await outcome(client.put("parts", "k", "small", { causes }))).toBe(reason);
  }
  expect(await ledger.last("parts")).toEqual([]);
});

test("context and causes are no fields, so a copy of an entry is as it was", async () => {
  const { entry } = await ledger.append("original", "k", "text", { causes: ["facts@1"] });
  for (const fields of [entry, facts[0] ?? {}])
    expect(Object.keys(fields).join()).not.toMatch(/context|causes/);
  await ledger.appendBatch(
    "copy",
    [entry, { ...entry }, { ...entry, causes: entry.causes }].map(withoutAuthor),
  );
  expect(await storedCauses("copy")).toEqual([[], [], ["facts@1"]]);

  function withoutAuthor(copy: NewEntry): NewEntry {
    return Object.assign(copy, { metadata: { [causesName]: entry.metadata[causesName] ?? "" } });
  }
});

test("a program may store fields of its own as context and causes", async () => {
  const { entry } = await ledger.append("labelled", "k", "text");
  const receipt = await ledger.put("labelled", "k", "text");
  const own = { context: "mine", causes: ["rain"] };
  for (const fields of [entry, receipt]) expect({ ...Object.assign(fields, own) }).toMatchObject(own);
});

test("the filter on causes takes entries, and refuses a value that names none", async () => {
  const source = await ledger.append("filtered", "k", "source");
  await ledger.append("filtered", "k", "result", { causes: [source] });
  for (const cause of [source, source.entry, ["facts@2", source]]) {
    const found = await Array.fromAsync(ledger.scan({ context: "filtered", where: { cause } }));
    expect(found.map(({ entry }) => entry.text())).toEqual(["result"]);
  }
  expect(await outcome(ledger.count({ where: { cause: "filtered" } }))).toBe("CAUSE_INVALID");
  expect(await ledger.count({ where: { cause: 1 } }).catch(String)).toContain("where.cause is a number");
});

test("an entry is printed with references in place of hashes", async () => {
  const { entry } = await ledger.append("printed", "k", "text", { causes: ["facts@1"] });
  expect(entry.toJSON().causes).toEqual(["facts@1"]);
  for (const text of [JSON.stringify(entry), inspect(entry), Bun.inspect(entry)]) {
    expect(text).toMatch(/causes"?: ?\[ ?["']facts@1["'] ?\]/);
    expect(text).not.toContain(causesName);
  }
  expect(JSON.stringify(entry.causes)).toContain('"sequence":1,');
});

test.each<[unknown, string]>([
  ["facts@1", "causes is not a list"],
  [["facts"], 'causes[0] is the text "facts"'],
  [["facts@1", undefined], "causes[1] is undefined"],
  [[5n], "is a bigint"],
  [[["facts@1"]], "is a list"],
  [[Promise.resolve()], "not awaited"],
  [[{ ...facts[0] }], "has no context"],
  [[{ kind: "reset", contextId: "facts", sequence: 1n }], "notice of a reset"],
  [[{ context: "facts", sequence: 0 }], "has no sequence"],
  [[{ context: "facts", sequence: 2n ** 60n }], "has no sequence"],
  [[{ context: "facts", sequence: 1, hash: "ab" }], "not 32 bytes"],
  [[facts[0], { context: "facts", sequence: 1, hash: wrongHash }], "two hashes"],
])("a wrong value is a TypeError: %#", async (causes, text) => {
  const error = await ledger
    .append("wrong", "k", "", { causes: causes as [] })
    .catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(TypeError);
  expect(String(error)).toContain(text);
});

test("the option cause, which would link nothing, is a TypeError", async () => {
  const options = { cause: "facts@1", minCopies: 0 };
  await expect(ledger.append("wrong", "k", "", options)).rejects.toThrow("did you mean causes?");
  await expect(ledger.put("wrong", "k", "", options)).rejects.toThrow("did you mean causes?");
});

test("any context id can be written in a reference", async () => {
  const place = fc.record({ contextId: fc.string({ minLength: 1 }), sequence: fc.integer({ min: 1 }) });
  await fc.assert(
    fc.property(place, (named) => {
      expect(readReference(`${named.contextId}@${named.sequence}`, "it")).toEqual(named);
    }),
    { seed: 35 },
  );
});

test("why returns the graph, its states and its bounds", async () => {
  const hidden = await ledger.append("hidden", "k", "secret");
  const erased = await ledger.append("graph", "k", "gone");
  const fact = await ledger.append("graph", "fact", "it rains", { causes: [hidden, erased] });
  const act = await ledger.append("graph", "act", "stay in", { causes: [fact] });
  await ledger.erase("graph", 1, { reason: "asked" });
  const result = await clientOf(server, await server.issue("read:graph")).why(act);
  const { time, lamport, contentHash } = act.entry;
  expect(result).toMatchObject({
    entries: [
      {
        context: "graph",
        sequence: 3n,
        state: "stored",
        depth: 0,
        links: [1],
        time,
        lamport,
        hash: hex(contentHash),
      },
      {
        key: "fact",
        excerpt: "it rains",
        by: fact.entry.metadata["converge-ledger/by"],
        links: [2, 3],
        more: false,
      },
      { context: "hidden", state: "forbidden", time: undefined, lamport: undefined, excerpt: "" },
      { state: "erased", depth: 2, erased: { reason: "asked" } },
    ],
    complete: true,
    depth: 100,
    limit: 200,
  });
  expect(JSON.stringify(result)).toContain('"sequence":3,');
  expect(await ledger.why(hidden, { effects: true, depth: 1 })).toMatchObject({
    entries: [{ links: [1] }, { key: "fact", more: true }],
    complete: false,
    gaps: expect.arrayContaining([expect.stringContaining("depth of 1")]),
  });
  await expect(ledger.why(act, { limit: 0 })).rejects.toThrow(
    "limit is 0: give a whole number from 1 to 10000",
  );
});

describe("the verifying client", () => {
  const options = { keys: [], hasher };
  const causes = [...facts.slice(0, 1), "facts@2"];

  test("accepts the causes that it sent", async () => {
    const entry = await createVerifiedClient(ledger, options).append("verified", { key: "k" }, { causes });
    expect(entry.toJSON().causes).toEqual(["facts@1", "facts@2"]);
  });

  test.each([
    ["dropped", causes, ["facts@1"]],
    ["added", [], ["facts@1"]],
    ["replaced", causes, ["facts@1", "facts@3"]],
    ["given another hash", [{ context: "facts", sequence: 1, hash: wrongHash }], ["facts@1"]],
  ])("notices a cause that was %s", async (_, sent, stored) => {
    const append = (context: string, entry: NewEntry, how: object) =>
      ledger.append(context, { ...entry, causes: stored }, how);
    const verified = createVerifiedClient({ ...ledger, append } as LedgerClient, options);
    await expect(verified.append("verified", { key: "k", causes: sent })).rejects.toMatchObject({
      fault: "entry-changed",
    });
  });
});
