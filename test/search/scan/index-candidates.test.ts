/** Dumps, counts and reads of the newest entries give the same answers with the index as without, and read less. */

import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { limits } from "../../../src/core/limits.ts";
import { latestEntries } from "../../../src/answers/latest/latest.ts";
import { noPrices } from "../../../src/readers/prices/pricer.ts";
import { countEntries } from "../../../src/answers/scan/count.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import { type ScanCall, scanEntries, type ScannedEntry } from "../../../src/answers/scan/scan.ts";
import type { FieldFilter, Selection } from "../../../src/indexes/search/selection.ts";
import { type IndexServer, IndexWorld, never } from "../../derived/index-world.ts";
import { erase } from "../../erasure/erasing.ts";
import { append, appendBatch, appendMany } from "../../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { appendSplit, damage, selection, withSilentNode } from "./scanning.ts";

const rare = selection({ filters: [{ field: "json.v", values: ["rare"] }] });
const rareEntry = { key: "item", payload: '{"v":"rare"}' };
const placeOf = ({ contextId, entry }: ScannedEntry): string => `${contextId}@${entry.sequence}`;

function plainCall({ ledger, derived }: IndexServer): ScanCall {
  return {
    pool: new ScanPool(derived.parts.clock),
    ledger,
    prices: noPrices,
    holder: undefined,
    signal: never,
  };
}

function indexedCall(server: IndexServer, costEntries = 0): ScanCall {
  return {
    ...plainCall(server),
    index: {
      costEntries,
      locate: (part, conditions, signal) => server.index.locate({ ...conditions, contexts: [part] }, signal),
    },
  };
}

async function dumped(call: ScanCall, selection: Selection): Promise<string[]> {
  const batches = scanEntries(call, { selection, keepParts: false, allowGaps: true, resumeToken: "" });
  return (await Array.fromAsync(batches)).flatMap(({ entries, gaps }) => [...entries.map(placeOf), ...gaps]);
}

/** The calls take turns, so each gets the tokens of the other. */
async function counted(
  calls: readonly ScanCall[],
  selection: Selection,
  countEntriesMax = 1e6,
): Promise<number> {
  const request = { selection, groupBy: [], sums: [], timeZone: "", allowGaps: true };
  for (let pageToken = "", count = 0; ;)
    for (const call of calls) {
      const page = await countEntries(call, { ...request, pageToken }, { ...limits, countEntriesMax });
      count += page.tally.total.count;
      pageToken = page.nextPageToken;
      if (pageToken === "") return count;
    }
}

/** Returns the entries, gaps and tokens of all pages. */
async function latest(
  call: ScanCall,
  selection: Selection,
  newestFirst = false,
  limit = 100,
): Promise<string[]> {
  const request = {
    selection,
    among: [],
    newestFirst,
    withoutPayloads: true,
    limit,
    offset: 0,
    allowGaps: true,
  };
  const answer: string[] = [];
  for (let pageToken = ""; ; answer.push(pageToken)) {
    const page = await latestEntries(call, { ...request, pageToken });
    answer.push(...page.entries.map(placeOf), ...page.gaps);
    pageToken = page.nextPageToken;
    if (pageToken === "") return answer;
  }
}

async function expectPlainAnswers(server: IndexServer, selection: Selection, costEntries = 0): Promise<void> {
  const [plain, indexed] = [plainCall(server), indexedCall(server, costEntries)];
  expect(await dumped(indexed, selection)).toEqual(await dumped(plain, selection));
  const count = await counted([plain], selection);
  expect([await counted([indexed], selection, 25), await counted([plain, indexed], selection, 90)]).toEqual([
    count,
    count,
  ]);
  for (const newestFirst of [false, true])
    expect(await latest(indexed, selection, newestFirst, 2)).toEqual(
      await latest(plain, selection, newestFirst, 2),
    );
}

/** Returns the answer, and the number of entries and contexts that the ledger has given out for it. */
async function withReads<Answer>(
  call: ScanCall,
  ask: (call: ScanCall) => Promise<Answer>,
): Promise<{ answer: Answer; entries: number; contexts: number }> {
  const reads = { entries: 0, contexts: 0 };
  const ledger: ScanCall["ledger"] = {
    async get(request) {
      const result = await call.ledger.get(request);
      reads.entries += result.entries.length;
      return result;
    },
    async list(range) {
      const page = await call.ledger.list(range);
      reads.contexts += page.contexts.length;
      return page;
    },
    describe(contextId) {
      reads.contexts += 1;
      return call.ledger.describe(contextId);
    },
    listRecent: (range) => call.ledger.listRecent(range),
  };
  const answer = await ask({ ...call, ledger });
  return { answer, ...reads };
}

const long = "x".repeat(200);
const anyContext = fc.constantFrom("a/1", "a/2", "a/é", "b");
const anyPayload = fc.constantFrom(
  ...[
    '"rare"',
    '"other"',
    "1",
    "1.0",
    '"1"',
    "12345678901234567891",
    "null",
    '["other","rare"]',
    `"${long}"`,
  ].map((value) => `{"v":${value}}`),
  '{"n":NaN,"v":"rare"}',
  JSON.stringify({ v: '{"w":"rare"}' }),
  JSON.stringify({ many: Array.from({ length: 300 }, (_, at) => at), v: "rare" }),
  "rare",
  '{"userId":"Customer-42","said":"the other one"}',
  "commit 8187117c0ffee1234567 of customer 42 in C++ for ABC-1234",
  "ÉCOLES 東京都 running",
);
const anyText = fc.constantFrom(
  ...[
    "rare",
    "rare other",
    "k1",
    "v",
    "the",
    "???",
    "*",
    "user",
    "runs école",
    "c++",
    "東京",
    "8187117c",
    "ABC1234",
  ],
  ...['"customer-42"', '"other one" rare', '"user id"', '"東京都"', '"one other"', '"rare" "k2"'],
);
const anyChange = fc.record({
  kind: fc.constantFrom("append", "append", "append", "append", "append", "fill", "index", "erase"),
  contextId: anyContext,
  key: fc.constantFrom("k1", "k2", "k3"),
  payload: anyPayload,
  tag: fc.constantFrom("rare", long),
});
const anyFilter = fc.constantFrom<FieldFilter>(
  ...[["rare"], ["1"], ["1e0", "null"], ["12345678901234567891"], ["rare", long]].map((values) => ({
    field: "json.v",
    values,
  })),
  { field: "json.v", operator: "!=", values: ["rare"] },
  { field: "json.v.w", values: ["rare"] },
  { field: "meta.tag", values: ["rare"] },
  { field: "meta.tag", values: [long] },
  { field: "key", values: ["k1"] },
  { field: "key", values: ["k1", "k2"] },
);
const anyQuestion = fc.record({
  text: fc.oneof(fc.constant(""), anyText),
  filters: fc.array(anyFilter, { maxLength: 2 }),
  contexts: fc.constantFrom(
    { id: "", isPrefix: true },
    { id: "a/", isPrefix: true },
    { id: "b", isPrefix: false },
  ),
  since: fc.option(fc.nat(20), { freq: 2 }),
  until: fc.option(fc.integer({ min: 20, max: 40 }), { freq: 2 }),
  costEntries: fc.constantFrom(0, 0, 30),
});

test(
  "after any appends and erasures, and with any part of them indexed, the answers are those of a plain scan",
  async () => {
    const stepNs = 600_000n;
    const property = fc.property(
      fc.constantFrom(["*"], ["*"], ["a/*"], ["a/1", "b"], []),
      fc.array(anyChange, { minLength: 25, maxLength: 40 }),
      fc.array(anyQuestion, { minLength: 3, maxLength: 3 }),
      async (patterns, changes, questions) => {
        const world = new IndexWorld();
        const server = world.start({ definition: { patterns } });
        const beganNs = world.clock.wallNs;
        for (const { kind, contextId, key, payload, tag } of changes) {
          world.clock.wallNs += stepNs;
          await append(server.ledger, contextId, { key, payload, metadata: [["tag", tag]] });
          if (kind === "fill") await appendMany(server.ledger, contextId, 100);
          if (kind === "index") await server.catchUp();
          if (kind === "erase")
            await erase(server.ledger, contextId, (await server.ledger.describe(contextId)).head.latest);
        }
        const timeOf = (step: number | null): bigint | undefined =>
          step === null ? undefined : beganNs + BigInt(step) * stepNs;
        for (const { since, until, costEntries, ...parts } of questions)
          await expectPlainAnswers(
            server,
            selection({ ...parts, sinceNs: timeOf(since), untilNs: timeOf(until) }),
            costEntries,
          );
      },
    );
    await fc.assert(property, { numRuns: sized(10, 100) });
  },
  sizedLimitMs(30_000),
);

test("among many contexts, a rare value costs little more than its own contexts", async () => {
  const server = new IndexWorld().start();
  const ids = Array.from({ length: 1300 }, (_, at) => `c/${1000 + at}`);
  await Promise.all(ids.map((id, at) => append(server.ledger, id, { payload: `{"late":${at >= 1000}}` })));
  for (const id of ["c/1001", "c/2200"]) await append(server.ledger, id, rareEntry);
  await server.catchUp();
  await append(server.ledger, "c/2250", rareEntry);
  const answer = ["c/1001@2", "c/2200@2", "c/2250@2"];
  const call = indexedCall(server);
  expect(await withReads(call, (each) => counted([each], rare))).toEqual({
    answer: 3,
    entries: 3,
    contexts: 4,
  });
  expect(await withReads(call, (each) => dumped(each, rare))).toEqual({ answer, entries: 6, contexts: 8 });
  expect(await withReads(call, (each) => latest(each, rare))).toEqual({ answer, entries: 9, contexts: 4 });
  expect(await counted([call], selection({ filters: [{ field: "json.late", values: ["true"] }] }))).toBe(300);
  expect(await dumped({ ...call, ledger: withSilentNode(server.ledger) }, rare)).toEqual([
    ...answer,
    expect.stringContaining("n-2"),
  ]);
});

test.each([
  ['"customer-42"', 1],
  ['"anna@example.org"', 1],
  ["kettles refund", 2],
  ["8187117c", 1],
  ["ABC1234", 1],
])("a count of the words %s reads only the entries that have them", async (text, count) => {
  const server = new IndexWorld().start();
  await appendMany(server.ledger, "other", 200);
  const texts = [
    "Customer-42 has a kettle",
    "refund anna@example.org",
    "commit 8187117c0ffee12345",
    "ABC-1234",
  ];
  for (const [at, payload] of texts.entries()) await append(server.ledger, `c/${at}`, { payload });
  await server.catchUp();
  expect(await withReads(indexedCall(server), (call) => counted([call], selection({ text })))).toMatchObject({
    answer: count,
    entries: count,
  });
});

test("in a long context only candidates are read, and the newest entry of their keys decides", async () => {
  const server = new IndexWorld().start();
  for (const key of ["replaced", "current"]) {
    await append(server.ledger, "c", { ...rareEntry, key });
    await appendMany(server.ledger, "c", 99);
  }
  await append(server.ledger, "c", { key: "replaced", payload: '{"v":"other"}' });
  await server.catchUp();
  const call = indexedCall(server);
  expect(await withReads(call, (each) => counted([each], rare))).toMatchObject({ answer: 2, entries: 4 });
  expect(await withReads(call, (each) => latest(each, rare))).toMatchObject({
    answer: ["c@101"],
    entries: 6,
  });
  await erase(server.ledger, "c", 201);
  expect(await latest(call, rare)).toEqual(["c@1", "c@101"]);
});

test("a small selection does not ask the index, and a common value gets no candidates from it", async () => {
  const server = new IndexWorld().start();
  await appendBatch(
    server.ledger,
    "c",
    Array.from({ length: 100 }, () => rareEntry),
  );
  await server.catchUp();
  const ranges = spyOn(server.engine, "ranges");
  await expectPlainAnswers(server, rare, 1000);
  expect(ranges).not.toHaveBeenCalled();
  expect(await withReads(indexedCall(server), (call) => counted([call], rare))).toEqual({
    answer: 100,
    entries: 100,
    contexts: 1,
  });
  expect(await Promise.all(ranges.mock.results.map(({ value }) => value))).toEqual([undefined]);
});

test("a split value matches by its fields, its type and its words", async () => {
  const server = new IndexWorld().start();
  await appendSplit(
    server.ledger,
    "c",
    "k",
    { text: " ".repeat(4_500_000), v: "rare" },
    { "content-type": "application/json" },
  );
  await server.catchUp();
  const filters = [...rare.filters, { field: "meta.content-type", values: ["application/json"] }];
  expect(await dumped(indexedCall(server), selection({ filters }))).toEqual(["c@6"]);
  for (const text of ["rare", '"rare"'])
    expect(await dumped(indexedCall(server), selection({ text }))).toEqual(["c@6"]);
});

test("an entry that was damaged when it was indexed is a gap, and is found after its repair", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await append(server.ledger, "a", rareEntry);
  await append(server.ledger, "b");
  const { editPage } = world.store;
  damage(world, "rare");
  await server.catchUp();
  expect(await dumped(indexedCall(world.start()), rare)).toEqual([expect.stringContaining("damaged")]);
  world.store.editPage = editPage;
  expect(await dumped(indexedCall(world.start()), rare)).toEqual(["a@1"]);
});

test.each<[string, (wire: Uint8Array) => Uint8Array]>([
  ["could not be decoded", () => Uint8Array.of(0x0a, 0x7f)],
  [
    "had another value",
    (wire) => Buffer.from(Buffer.from(wire).toString("latin1").replace("rare", "rarf"), "latin1"),
  ],
])("the only entry of a batch is found after its repair, although it %s", async (_, damaged) => {
  const world = new IndexWorld();
  const server = world.start();
  await append(server.ledger, "a", rareEntry);
  const { editPage } = world.store;
  world.store.editPage = (page) => page.map((row) => ({ ...row, wire: damaged(row.wire) }));
  await server.catchUp();
  world.store.editPage = editPage;
  expect(await dumped(indexedCall(world.start()), rare)).toEqual(["a@1"]);
});

const doubts: Record<string, (world: IndexWorld, server: IndexServer) => unknown> = {
  "an entry is marked as damaged": ({ store }) =>
    spyOn(store, "damaged").mockResolvedValue([{ log: 99, sequence: 1 }]),
  "the index has lost rows": ({ indexStore }) => spyOn(indexStore, "read").mockResolvedValue([undefined]),
  "the engine fails": (_, { engine }) => spyOn(engine, "ranges").mockRejectedValue(new Error("crashed")),
  "an earlier version wrote a segment": (_, { derived }) =>
    derived.writer.edit(async (edit) => {
      const manifest = edit.manifest ?? expect.unreachable();
      await edit.publish({
        ...manifest,
        segments: manifest.segments.map((each) => ({ ...each, revision: 2 })),
      });
    }),
};

test.each(Object.entries(doubts))("all entries are read if %s", async (_, cause) => {
  const world = new IndexWorld();
  const server = world.start();
  await appendMany(server.ledger, "c", 49);
  await append(server.ledger, "c", rareEntry);
  await server.catchUp();
  await cause(world, server);
  expect(await withReads(indexedCall(server), (call) => counted([call], rare))).toMatchObject({
    answer: 1,
    entries: 50,
  });
});

test("a count that skips entries notices a replaced history", async () => {
  const [first, second] = [new IndexWorld().start(), new IndexWorld().start()];
  for (const [at, server] of [first, second].entries()) {
    await append(server.ledger, "c", { ...rareEntry, key: `history ${at}` });
    await appendMany(server.ledger, "c", 100);
    await append(server.ledger, "c", rareEntry);
    await server.catchUp();
  }
  const count = counted([indexedCall(first), indexedCall(second)], rare, 1);
  await expect(count).rejects.toMatchObject({ facts: { reason: "HISTORY_REPLACED" } });
});
