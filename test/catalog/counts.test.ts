/** Counts of steps give the same answers from the catalog and from entries. */

import { describe, expect, test } from "bun:test";
import { rowOf } from "../../src/indexes/catalog/stored-rows.ts";
import { type Counts, countsOf } from "../../src/core/counts.ts";
import { limits } from "../../src/core/limits.ts";
import { Tally, totalRow } from "../../src/core/tally.ts";
import { countEntries, type CountRequest } from "../../src/answers/scan/count.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import type { Selection } from "../../src/indexes/search/selection.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { damage, selection } from "../search/scan/scanning.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll } from "./chats.ts";
import { appendEntries } from "./fresh-reading.ts";

const world = catalogWorld();
for (const name of [
  { scenario: "orders", name: "openai+genai" },
  { scenario: "ferry", name: "gemini" },
  { scenario: "ferry-fork", name: "gemini" },
  { scenario: "chat", name: "claude" },
])
  for (const [contextId, entries] of loadRecording(name).contexts)
    await appendEntries(world.ledger, contextId, entries);

const request: CountRequest = {
  selection: selection(),
  groupBy: ["step.conversation", "step.user", "step.kind", "hour"],
  sums: ["step.total_tokens", "step.duration_ms", "step.cost"],
  timeZone: "Asia/Kolkata",
  allowGaps: false,
  pageToken: "",
};

function live(call: ScanCall): ScanCall {
  return { ...call, catalog: undefined };
}

function where(field: string, ...values: string[]): { selection: Selection } {
  return { selection: selection({ filters: [{ field, values }] }) };
}

/** Each part goes to the next of the calls, and all further ones to the last. */
async function count(
  calls: readonly ScanCall[],
  parts: Partial<CountRequest> = {},
  countEntriesMax: number = limits.countEntriesMax,
): Promise<Counts> {
  const asked = { ...request, ...parts };
  const tally = new Tally(asked.sums.length);
  const told = new Set<string>();
  for (let [part, pageToken] = [0, ""]; part === 0 || pageToken !== ""; part += 1) {
    const call = calls[part] ?? calls.at(-1) ?? expect.unreachable();
    const page = await countEntries(call, { ...asked, pageToken }, { ...limits, countEntriesMax });
    tally.add(totalRow, page.tally.total);
    for (const { values, totals } of page.tally.groups()) tally.addGroup(values, totals);
    for (const text of [...page.notices, ...page.gaps]) told.add(text);
    pageToken = page.nextPageToken;
  }
  return countsOf(tally, { medians: [], p95s: [], ...asked }, [...told].sort());
}

const all = await count([live(world.call())]);
const { groups: times } = await count([world.call()], { groupBy: ["step.time"] });
const middleNs = BigInt(Date.parse(times[times.length >> 1]?.group["step.time"] ?? "")) * 1_000_000n;
const valuesOf = (field: string): string[] => [
  ...new Set(all.groups.flatMap(({ group }) => group[field] ?? [])),
];

test.each<[string, Partial<CountRequest>]>([
  ["all", {}],
  [
    "traces without their main context",
    { selection: selection({ contexts: { id: "otel/traces/", isPrefix: true } }) },
  ],
  ["users", where("step.user", ...valuesOf("step.user"))],
  ["conversations", where("step.conversation", ...valuesOf("step.conversation").slice(-2))],
  ["errors", where("step.status", "error")],
  ["a period", { selection: selection({ untilNs: middleNs + 1n }) }],
  ["fields of entries", { groupBy: ["key", "context", "day"] }],
])("%s", async (_, parts) => {
  const expected = await count([live(world.call())], parts);
  expect(expected.count).toBeGreaterThan(0);
  expect(await count([world.call()], parts)).toEqual(expected);
  expect(await count([world.call()], parts, 1)).toEqual(expected);
});

test("a count goes on when the catalog comes or goes between its parts", async () => {
  const call = world.call();
  expect(await count([call, call, live(call), call], {}, 1)).toEqual(all);
  expect(await count([live(call), call], {}, 1)).toEqual(all);
});

test("fresh rows need no entry, and a backlog hands its token to the next part", async () => {
  const call = world.call();
  const ledger = {
    get: () => expect.unreachable(),
    list: () => expect.unreachable(),
    listRecent: () => expect.unreachable(),
    describe: () => expect.unreachable(),
  };
  const view: typeof call.catalog.view = async (reading, { waitToken, ...asked }) =>
    waitToken === "w1"
      ? await call.catalog.view(reading, asked)
      : { kind: "backlog", waitToken: "w1", examined: 1, isLarge: true };
  expect(await count([{ ...call, ledger, catalog: { ...call.catalog, view } }])).toEqual(all);
});

test("a damaged conversation fails only the counts that are about it", async () => {
  const own = catalogWorld();
  const say = (id: string, content: string, user?: string): Promise<unknown> =>
    append(own.ledger, id, { payload: JSON.stringify({ role: "user", content, user_id: user }) });
  await say("a/whole", "hello", "u-1");
  await say("a/torn", "hello", "u-2");
  await say("a/torn", "unreadable", "u-2");
  await say("b/unknown", "unreadable", "u-3");
  damage(own, "unreadable");
  for (const call of [own.call(), live(own.call())]) {
    await expect(count([call])).rejects.toThrow('the steps of "a/torn" are missing');
    await expect(count([call], where("step.user", "u-2"))).rejects.toThrow('"a/torn"');
    expect(await count([call], { allowGaps: true })).toMatchObject({ count: 2, notices: { length: 2 } });
    const ofUser = await count([call], where("step.user", "u-1"));
    expect([ofUser.count, ofUser.notices]).toEqual([1, [expect.stringContaining("is unknown")]]);
    for (const parts of [
      where("step.conversation", "whole"),
      { selection: selection({ contexts: { id: "a/w", isPrefix: true } }) },
    ]) {
      const counts = await count([call], parts);
      expect([counts.count, counts.notices]).toEqual([1, undefined]);
    }
  }
});

test.each(recordingFiles("twins"))("a chat that is stored and traced counts once: $name", async (file) => {
  const { head, contexts } = loadRecording<{ log: { modelCalls: { input: number }[] } }>(file);
  const own = catalogWorld();
  for (const [contextId, entries] of contexts)
    for (const entry of entries) {
      own.clock.wallNs = entry.appendedAtNs;
      await appendEntries(own.ledger, contextId, [entry]);
    }
  const call = own.call();
  const parts = { groupBy: ["step.conversation", "step.user"], sums: ["step.input_tokens"] };
  const counts = await count([call], parts);
  const logged = head.log.modelCalls.reduce((sum, { input }) => sum + input, 0);
  expect(counts.groups).toMatchObject([
    { group: { "step.conversation": head.context }, sums: { "step.input_tokens": logged } },
  ]);
  expect(await count([live(call)], parts)).toEqual(counts);
  expect(await count([call, live(call)], parts, 1)).toEqual(counts);
  for (const id of contexts
    .keys()
    .filter((each) => each.split("/").at(-1) === head.context.split("/").at(-1)))
    expect(await count([call], { ...parts, ...where("step.conversation", id) })).toEqual(counts);
  const traces = { selection: selection({ contexts: { id: "otel/", isPrefix: true } }) };
  expect(await count([call], traces)).toEqual(await count([live(call)], traces));
});

test.each([
  ["a/fork", "b/"],
  ["a/fork", "z/"],
  ["c/fork", "b/"],
  ["y/fork", "z/"],
])("the copy %s of a traced thread in %s adds nothing", async (forkId, folder) => {
  const { head, contexts } = loadRecording({ scenario: "twins", name: "langchain+openinference" });
  const own = catalogWorld();
  for (const [id, entries] of contexts)
    await appendEntries(own.ledger, id.startsWith("otel/") ? id : folder + id, entries);
  const parts = { groupBy: [], sums: ["step.input_tokens"] };
  const expected = await count([own.call()], parts);
  await appendEntries(own.ledger, forkId, contexts.get(head.context) ?? []);
  for (const call of [own.call(), live(own.call())]) expect(await count([call], parts, 1)).toEqual(expected);
});

test("since takes steps that are dated far ahead of their append, or has a notice", async () => {
  const own = catalogWorld();
  const { head, contexts } = loadRecording({ scenario: "chat", name: "claude" });
  const sinceNs = BigInt(Date.UTC(2020, 0)) * 1_000_000n;
  own.clock.wallNs = sinceNs / 2n;
  await appendEntries(own.ledger, head.context, contexts.get(head.context) ?? []);
  const call = own.call();
  for (const groupBy of [["step.kind"], ["step.kind", "key"]]) {
    const expected = await count([call], { groupBy });
    for (const isPrefix of [true, false]) {
      const selected = selection({ sinceNs, contexts: { id: head.context, isPrefix } });
      expect(await count([call], { groupBy, selection: selected })).toEqual(expected);
    }
  }
  const { notices } = await count([live(call)], { selection: selection({ sinceNs }) });
  expect(notices).toEqual([expect.stringContaining("after their append")]);
});

describe("the traced half that stands in for a stored one", () => {
  const { head, contexts } = loadRecording({ scenario: "twins", name: "langchain+openinference" });
  const traceIds = [...contexts.keys()].filter((id) => id.includes("/traces/"));
  const [lateId = "", ...earlyIds] = traceIds.toReversed();

  function standInIdIn({ catalogStore }: CatalogWorld): string | undefined {
    const stored = catalogStore.tables.rows.get(head.context) ?? expect.unreachable();
    return rowOf({ ...stored, rank: 0n }).standIn?.id;
  }

  async function expectAsFromEntries(call: ScanCall, parts?: Partial<CountRequest>): Promise<void> {
    expect(await count([call], parts)).toEqual(await count([live(call)], parts));
  }

  /** Returns a world whose catalog has met the last trace after the rest. */
  async function tracedWorld(): Promise<[world: CatalogWorld, tracedId: string]> {
    const own = catalogWorld();
    for (const [id, entries] of contexts) if (id !== lateId) await appendEntries(own.ledger, id, entries);
    await count([own.call()]);
    await appendEntries(own.ledger, lateId, contexts.get(lateId) ?? []);
    await count([own.call()]);
    return [own, standInIdIn(own) ?? expect.unreachable()];
  }

  function damageRow({ catalogStore: { tables } }: CatalogWorld, id: string): void {
    tables.rows.set(id, { ...(tables.rows.get(id) ?? expect.unreachable()), body: new Uint8Array(9) });
  }

  test("counts as the entries do, within the selection and the caller's rights", async () => {
    const [own, tracedId] = await tracedWorld();
    await expectAsFromEntries(own.call(), { groupBy: ["context", "step.source", "step.error", "step.user"] });
    await expectAsFromEntries(own.call(), where("step.source", "langgraph"));
    await expectAsFromEntries(own.call(), {
      selection: selection({ contexts: { id: head.context, isPrefix: true } }),
    });
    await expectAsFromEntries(own.call(`${head.context}*`));
    await expectAsFromEntries(own.call(`${head.context}*`, tracedId, ...earlyIds));
  });

  test("counts once if its own row is damaged", async () => {
    const [own, tracedId] = await tracedWorld();
    damageRow(own, tracedId);
    await expectAsFromEntries(own.call());
  });

  test.each([false, true])(
    "goes with the erasure of a trace (its own row is damaged: %p)",
    async (isDamaged) => {
      const [own, tracedId] = await tracedWorld();
      if (isDamaged) damageRow(own, tracedId);
      await eraseAll(own.ledger, lateId);
      expect(standInIdIn(own)).toBeUndefined();
    },
  );
});
