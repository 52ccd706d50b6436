/** Polls that accept stale rows, and the size of backlog from which the entries answer. The catalog's reads are held up. */

import { beforeEach, expect, test } from "bun:test";
import { ledgerWorld } from "../support/ledger-world.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { until } from "../support/until.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { viewOf } from "./fresh-reading.ts";
import { countOf, listOf, usageOf } from "./user-answers.ts";

const poll = { allowStale: true };

let world: CatalogWorld;
let gate: PromiseWithResolvers<void> | undefined;
let held: PromiseWithResolvers<void>;

beforeEach(() => {
  const inner = ledgerWorld();
  const get: CatalogWorld["ledger"]["get"] = async (request) => {
    if (gate !== undefined) held.resolve();
    await gate?.promise;
    return await inner.ledger.get(request);
  };
  gate = undefined;
  world = catalogWorld(inner, undefined, { ledger: { get, list: (range) => inner.ledger.list(range) } });
});

function holdReads(): void {
  [gate, held] = [Promise.withResolvers(), Promise.withResolvers()];
}

/** Lets the time pass once the question waits for a read. */
async function after<Answer>(ms: number, answer: Promise<Answer>): Promise<Answer | "still waiting"> {
  await held.promise;
  await world.clock.advance(ms);
  return await outcomeOf(answer);
}

async function runningChats(): Promise<void> {
  for (const id of ["a/1", "a/2", "b/1"]) await say(world.ledger, id, `hello from ${id}`);
  await viewOf(world.call());
  for (const id of ["a/1", "a/2", "b/1"]) await say(world.ledger, id, "more");
  holdReads();
}

test("a poll of the list gets the stored rows, and counts those that are behind", async () => {
  await runningChats();
  expect(await after(50, listOf(world.call(), poll))).toMatchObject({
    conversations: [{ turns: 1 }, { turns: 1 }, { turns: 1 }],
    behind: { changed: 3 },
  });
});

test("so does a poll of the count", async () => {
  await runningChats();
  const counts = await after(50, countOf(world.call(), poll));
  expect(counts).toMatchObject({ all: { count: 3 }, behind: { changed: 3 } });
});

test("so does a poll of usage", async () => {
  await runningChats();
  const report = await after(50, usageOf(world.call(), poll));
  expect(report).toMatchObject({ totals: { conversations: 3 }, behind: { changed: 3 } });
});

test("a tenant is told only of its own", async () => {
  await runningChats();
  expect(await after(50, listOf(world.call("b/*"), poll))).toMatchObject({ behind: { changed: 1 } });
});

test("a poll that has caught up is exact", async () => {
  await runningChats();
  gate = undefined;
  const { conversations, behind } = await listOf(world.call(), poll);
  expect([conversations.map(({ turns }) => turns), behind]).toEqual([[2, 2, 2], undefined]);
});

test("a poll leaves a crowd to the job, but not a tenant's few chats", async () => {
  const ids = ["b/1", ...Array.from({ length: 9 }, (_, n) => `a/${n}`)];
  for (const id of ids) await say(world.ledger, id, "hello");
  await viewOf(world.call());
  for (const id of ids) await say(world.ledger, id, "more");
  expect(await listOf(world.call(), poll)).toMatchObject({ behind: { changed: 10 } });
  expect((await listOf(world.call("b/*"), poll)).behind).toBeUndefined();
});

test("a poll has no erased text", async () => {
  await runningChats();
  await eraseAll(world.ledger, "a/2");
  const page = await after(50, listOf(world.call(), poll));
  expect(page).toMatchObject({ conversations: [{ id: "a/1" }, { id: "b/1" }] });
  expect(Bun.inspect(page, { depth: 9 })).not.toContain("hello from a/2");
});

test.each([{}, { user: "new" }])("a poll without any stored row waits: %j", async (filters) => {
  if ("user" in filters) await runningChats();
  await say(world.ledger, "c/1", "hello", "new");
  holdReads();
  const page = listOf(world.call(), { ...poll, ...filters });
  expect(await after(50, page)).toBe("still waiting");
  gate?.resolve();
  const { conversations, behind } = await page;
  expect([conversations.map(({ id }) => id), behind]).toEqual([["c/1"], undefined]);
});

test("the default list waits for a small backlog, and reads no entries beside the catalog", async () => {
  await runningChats();
  const page = listOf(world.call(), {});
  expect(await after(1000, page)).toBe("still waiting");
  gate?.resolve();
  expect((await page).conversations.map(({ turns }) => turns)).toEqual([2, 2, 2]);
});

test("in a large backlog the entries answer it, also a poll", async () => {
  await runningChats();
  await world.catalog.writer.markStale(Array.from({ length: 1000 }, (_, n) => `imported/${n}`));
  const page = listOf(world.call(), poll);
  expect(await after(50, page)).toBe("still waiting");
  await until("the ordinary wait has begun", () => world.clock.pending > 0);
  await world.clock.advance(200);
  gate?.resolve();
  const { conversations, behind } = await page;
  expect([conversations.map(({ turns }) => turns), behind]).toEqual([[2, 2, 2], undefined]);
  expect(world.catalogStore.tables.marks.size).toBeGreaterThanOrEqual(1000);
});
