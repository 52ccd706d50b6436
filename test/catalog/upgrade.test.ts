/** The rows of an earlier revision answer lists, counts and usage while they are replaced, and nothing that must be exact. */

import { create } from "@bufbuild/protobuf";
import { expect, spyOn, test } from "bun:test";
import { countConversations } from "../../src/answers/count/count-conversations.ts";
import { listConversations } from "../../src/answers/list.ts";
import type { ListRequest } from "../../src/answers/list/question.ts";
import { getUsageReport } from "../../src/answers/usage/report.ts";
import {
  ListConversationsRequestSchema,
  type ListConversationsResponse,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { GetUsageReportRequestSchema } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import { CatalogJob } from "../../src/indexes/catalog/catalog-job.ts";
import { decodeManifest, firstOfOutdated } from "../../src/indexes/catalog/manifest.ts";
import { CatalogProgress } from "../../src/indexes/catalog/progress.ts";
import { anonymous } from "../../src/record/access/caller.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogCall, type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say, storeTraced, traceIds } from "./chats.ts";
import { earlierMark, makeEarlier } from "./earlier-catalog.ts";
import { appendEntries, freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

const { signal } = new AbortController();
const twins = loadRecording({ scenario: "twins", name: "openai-agents" });

/** Returns the new server. The chats have changed last in the order of `ids`. */
async function upgraded(
  ids: readonly string[],
  { unrecognized = [], fill }: { unrecognized?: string[]; fill?: (old: CatalogWorld) => Promise<void> } = {},
): Promise<CatalogWorld> {
  const old = catalogWorld();
  await fill?.(old);
  for (const id of ids) {
    old.clock.wallNs += 1_000_000_000n;
    await say(old.ledger, id, `wombat ${id}`);
  }
  await viewOf(old.call());
  await makeEarlier(old.catalogStore, unrecognized);
  return restarted(old);
}

const restarted = (world: CatalogWorld): CatalogWorld => catalogWorld(world, world.catalogStore);

async function storeTwins({ ledger }: CatalogWorld): Promise<void> {
  for (const [id, entries] of twins.contexts) await appendEntries(ledger, id, entries);
}

function list(call: CatalogCall, request: Partial<ListRequest> = {}): Promise<ListConversationsResponse> {
  return listConversations(call, { ...create(ListConversationsRequestSchema), ...request });
}

async function outdatedIn(call: CatalogCall): Promise<string[]> {
  const rows = await rowsIn(await viewOf(call, { acceptsOutdated: true }));
  return rows.filter(({ line }) => line.summary.firstQuestion.startsWith(earlierMark)).map(({ id }) => id);
}

function storedText({ catalogStore }: CatalogWorld): string {
  const rows = [...catalogStore.tables.rows.values()];
  return Buffer.concat(rows.flatMap(({ body, line }) => [body, line])).toString();
}

test("a list, a count and usage read no entry, and say how many rows are outdated", async () => {
  const { call, reads, catalog } = await upgraded(["a", "b", "c"]);
  const usage = async () => (await getUsageReport(call(), create(GetUsageReportRequestSchema))).report;
  const [page, counts, report] = [await list(call()), await countConversations(call()), await usage()];
  expect([page.conversations.length, counts.all?.count, report?.totals?.conversations]).toEqual([3, 3, 3]);
  expect([reads, page.gaps, counts.gaps, report?.gaps]).toEqual([[], [], [], []]);
  for (const behind of [page.behind, counts.behind, report?.behind]) expect(behind?.outdated).toBe(3);
  expect(page.behind?.notice).toContain("3 conversations are still as the earlier version read them");
  expect(report?.notices[0]).toBe(page.behind?.notice);
  await catalog.upgrade.finish({ signal });
  expect([(await list(call())).behind, (await usage())?.behind]).toEqual([undefined, undefined]);
});

test("the progress has the outdated rows before anything has taken the catalog over", async () => {
  const { catalog, catalogStore } = await upgraded(["a", "b", "c"]);
  using tally = spyOn(catalogStore, "tally");
  const progress = new CatalogProgress(catalog);
  for (const _ of [1, 2])
    expect(await progress.measure()).toEqual({ state: "catching-up", lag: 3, percent: 0, outdated: 3 });
  expect(tally).toHaveBeenCalledTimes(1);
});

test("rows are replaced newest first and once, also across restarts", async () => {
  let world = await upgraded(["b", "d", "a", "c"]);
  await list(world.call());
  const steps = [];
  for (const _ of [1, 2, 3]) {
    world = restarted(world);
    await world.catalog.upgrade.step({ signal }, 1);
    const { outdated, percent } = await new CatalogProgress(world.catalog).measure();
    steps.push([world.reads.join(), outdated, percent, (await outdatedIn(world.call())).join("")]);
  }
  expect(steps).toEqual([
    ["c", 3, 25, "abd"],
    ["a", 2, 50, "bd"],
    ["d", 1, 75, "b"],
  ]);
});

test("a list does not wait for a step that a crash has ended, and the upgrade does not end without it", async () => {
  const world = await upgraded(["a", "b"]);
  await list(world.call());
  await world.catalog.upgrade.step({ signal: AbortSignal.abort() });
  expect([await outdatedIn(world.call()), world.reads]).toEqual([["a", "b"], []]);
  const after = restarted(world);
  await after.catalog.upgrade.finish({ signal });
  expect([storedText(after).includes(earlierMark), await after.catalogStore.countMarks()]).toEqual([
    false,
    0,
  ]);
});

test("it ends although a member has inherited the mark of an outdated row", async () => {
  const { call, catalog, catalogStore } = await upgraded([], { fill: ({ ledger }) => storeTraced(ledger) });
  await list(call());
  await catalog.upgrade.step({ signal });
  await catalog.writer.edit(async ({ keys, version }) => ({
    marks: [keys.mark(traceIds[0] ?? "", firstOfOutdated, version + 1)],
  }));
  let steps = 0;
  while (steps < 10 && (await catalog.upgrade.step({ signal }))) steps += 1;
  expect([steps < 10, await catalogStore.countMarks()]).toEqual([true, 0]);
});

test("a chat that changes is fresh, with its other half", async () => {
  const world = await upgraded(["a", "b"], { fill: storeTwins });
  const stored = (await freshRows(world.call())).find((row) => row.twins.length > 0 && row.source !== "otel");
  await appendEntries(
    world.ledger,
    stored?.id ?? "",
    twins.contexts.get(stored?.id ?? "")?.slice(0, 1) ?? [],
  );
  await say(world.ledger, "b", "again");
  expect(await outdatedIn(world.call())).toEqual(["a"]);
  expect((await list(world.call())).behind?.outdated).toBe(1);
});

test("a user's list has a changed chat in which the earlier readers saw no user", async () => {
  const world = await upgraded(["a"]);
  await viewOf(world.call());
  await makeEarlier(world.catalogStore, [], { users: [] });
  const { call, ledger } = restarted(world);
  await append(ledger, "a", { payload: JSON.stringify({ role: "assistant", content: "Hello." }) });
  const page = await list(call(), { user: "user-1" });
  expect(page.conversations.map(({ id }) => id)).toEqual(["a"]);
});

test("it finds what only today's readers take for a conversation, and reads no member twice", async () => {
  const fill = async ({ ledger }: CatalogWorld): Promise<void> => {
    await storeTraced(ledger);
    await append(ledger, "plain", { payload: "no chat" });
  };
  const world = await upgraded(["a", "new"], { unrecognized: ["new"], fill });
  await list(world.call());
  await world.catalog.upgrade.step({ signal });
  const { behind, conversations } = await list(world.call());
  expect([conversations.length, behind?.outdated]).toEqual([2, 0]);
  expect(behind?.notice).toContain("may be lacking");
  expect(await new CatalogProgress(world.catalog).measure()).toMatchObject({ state: "catching-up", lag: 1 });
  world.reads.length = 0;
  await world.catalog.upgrade.finish({ signal });
  expect([...new Set(world.reads)].sort()).toEqual(["new", "otel/shop", "plain"]);
  expect(await rowsIn(await viewOf(world.call()))).toEqual(await freshRows(world.call()));
});

test("an exact view, and a user's list by id, wait for the end", async () => {
  const options = { unrecognized: ["b"] };
  const { call } = await upgraded(["a", "b"], options);
  expect(await rowsIn(await viewOf(call()))).toEqual(await freshRows(call()));
  const page = await list((await upgraded(["a", "b"], options)).call(), { user: "user-1", byId: true });
  expect([page.conversations.map((each) => each.firstQuestion), page.behind]).toEqual([
    ["wombat a", "wombat b"],
    undefined,
  ]);
});

test("the catalog of erasures accepts no outdated row, and misses no half", async () => {
  const world = await upgraded([], { fill: storeTwins });
  const halves = (await freshRows(world.call())).filter((row) => row.twins.length > 0);
  const [stored = "", traced = ""] = halves
    .toSorted((a) => (a.source === "otel" ? 1 : -1))
    .map(({ id }) => id);
  const unaware = (): Promise<CatalogWorld> => upgraded([], { fill: storeTwins, unrecognized: [stored] });
  const exactOf = ({ catalog }: CatalogWorld) => catalog.of({ caller: anonymous, demand() {} });
  const first = await unaware();
  expect((await exactOf(first).namesakes(first.call(), traced))?.map(({ id }) => id)).toContain(stored);
  const second = await unaware();
  const call = { ...second.call(), catalog: exactOf(second) };
  expect([(await list(call)).behind, await outdatedIn(call)]).toEqual([undefined, []]);
});

test("the halves of one chat are read again without waiting for other chats", async () => {
  const world = await upgraded(["a"], { fill: storeTwins });
  const call = world.call();
  const [half] = (await freshRows(call)).filter((row) => row.twins.length > 0);
  const rows = await call.catalog.relatives(call, [half?.id ?? ""]);
  expect(rows?.map(({ isOutdated }) => isOutdated)).toEqual([undefined, undefined]);
  expect(await outdatedIn(call)).toEqual(["a"]);
});

test("an erasure leaves no text in outdated rows, and keeps the others, even as the first write", async () => {
  const world = await upgraded(["a", "b"]);
  await world.catalog.forget(() => [{ contextId: "a", from: 1, through: 1 }]);
  expect([storedText(world).includes("wombat a"), storedText(world).includes("wombat b")]).toEqual([
    false,
    true,
  ]);
  await eraseAll(world.ledger, "a");
  const page = await list(world.call());
  expect([page.conversations.map(({ id }) => id), page.behind?.outdated]).toEqual([["b"], 1]);
});

test("a tenant gets its own outdated rows, and no number of other tenants", async () => {
  const { call } = await upgraded(["one/a", "two/a", "two/b"]);
  const page = await list(call("one/*"));
  expect([page.conversations.map(({ id }) => id), page.behind?.outdated]).toEqual([["one/a"], 1]);
  expect(page.behind?.notice).toContain("at least 1 conversation is");
});

test("an upgrade has a seed of its own, and a new generation still empties the catalog", async () => {
  const world = await upgraded(["a"]);
  const seed = (): number | undefined => decodeManifest(world.catalogStore.tables.manifest)?.seed;
  const before = seed();
  await list(world.call());
  expect(seed()).not.toBe(before);
  const other = await upgraded(["a"]);
  expect(await outdatedIn(catalogWorld(other, other.catalogStore, { generation: 1 }).call())).toEqual([]);
});

test.each([true, false])("the job carries it out; on duty: %p", async (isOnDuty) => {
  const world = await upgraded(["a", "b"], { unrecognized: ["b"] });
  if (!isOnDuty) await list(world.call());
  const job = new CatalogJob(world.catalog, {
    onChange: (listener) => world.ledger.onChange(listener),
    hasOthers: false,
    isOnDuty: () => isOnDuty,
    entries: async () => (await world.store.order()).end,
    notices: { raise() {}, clear() {} },
    cpuMs: () => 0,
    cores: 2,
  });
  const running = job.start();
  for (let turns = 0; turns < 500 && job.progress.reading?.state !== "current"; turns += 1) {
    await world.clock.advance(100);
    await nextTurn();
  }
  await running.stop();
  expect([job.progress.reading?.lag, world.reads]).toEqual([0, ["a", "b"]]);
});
