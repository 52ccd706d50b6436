/** Small contexts are read in batches, which give the rows of single readings and hold up nobody. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { refused } from "../../src/core/reasons.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import { fetchSmall, joinSmall, readSmallRows } from "../../src/indexes/catalog/small-rows.ts";
import { smallContextMax } from "../../src/indexes/catalog/stored-small-contexts.ts";
import { feedbackContextOf, feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { ReadingThread } from "../../src/readers/threads/reading-thread.ts";
import { createReadingThreads } from "../../src/server/conversation-threads.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say, storeTraced, tracedId } from "./chats.ts";
import { appendEntries, freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

const threads = createReadingThreads(2, console);
afterAll(() => threads?.stop());

function idsOf(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `chat/${String(at).padStart(3, "0")}`);
}

async function worldOf(ids: readonly string[]): Promise<CatalogWorld> {
  threads?.forget(undefined);
  const world = catalogWorld(undefined, undefined, { threads, lanes: 4 });
  for (const id of ids) await say(world.ledger, id, `hello from ${id}`);
  return world;
}

/** Returns the tasks that bring the catalog up to date, each with its input. */
async function tasksOfView(world: CatalogWorld): Promise<{ name: string; input: unknown }[]> {
  using run = spyOn(ReadingThread.prototype, "run");
  await viewOf(world.call());
  return run.mock.calls.map(([{ name, input }]) => ({ name, input }));
}

async function expectFreshRows({ call }: CatalogWorld): Promise<void> {
  expect(await rowsIn(await viewOf(call()))).toEqual(await freshRows({ ...call(), threads: undefined }));
}

test("small contexts share their tasks, and are fetched once and stored in short transactions", async () => {
  const ids = idsOf(160);
  const world = await worldOf(ids);
  using write = spyOn(world.catalogStore, "write");
  const tasks = await tasksOfView(world);
  expect(tasks.map(({ name }) => name)).toEqual(Array.from({ length: 10 }, () => "small rows"));
  expect(world.reads.toSorted()).toEqual(ids);
  expect(write.mock.calls.flatMap(([{ rows }]) => rows?.length ?? [])).toEqual([64, 64, 32]);
  await expectFreshRows(world);
});

test("a large or traced chat gets a task of its own, and is not tried in a batch again", async () => {
  const ids = idsOf(20);
  const world = await worldOf(ids);
  await storeTraced(world.ledger);
  await say(world.ledger, "large", "x".repeat(smallContextMax.bytes));
  for (let at = 0; at <= smallContextMax.entries; at++) await say(world.ledger, "long", `message ${at}`);
  const single = (await tasksOfView(world)).flatMap(({ name, input }) => (name === "row" ? [input] : []));
  expect(new Set(single)).toEqual(new Set(["large", "long", tracedId]));
  await expectFreshRows(world);

  for (const id of [...ids, "large"]) await say(world.ledger, id, "more");
  using get = spyOn(world.ledger, "get");
  await viewOf(world.call());
  const fetched = get.mock.calls.flatMap(([{ contextId, isCheck }]) => (isCheck ? contextId : []));
  expect([fetched.includes("chat/000"), fetched.includes("large")]).toEqual([true, false]);
  await expectFreshRows(world);
});

test("among chats that do not fit, few are tried in a batch", async () => {
  const world = await worldOf([]);
  for (const id of idsOf(128)) await say(world.ledger, id, "x".repeat(smallContextMax.bytes));
  using get = spyOn(world.ledger, "get");
  await viewOf(world.call());
  expect(get.mock.calls.filter(([{ isCheck }]) => isCheck)).toHaveLength(64);
});

test("a batch gives the reading of a single task, or none", async () => {
  const world = await worldOf(["rated", "erased"]);
  const { ledger } = world;
  const thumb = JSON.stringify({ thumb: "down", note: "wrong" });
  await append(ledger, feedbackContextOf("rated"), { key: feedbackKey, payload: thumb });
  await eraseAll(ledger, "erased");
  await say(ledger, "erased", "again");
  await append(ledger, "other", { payload: "no message" });
  for (let at = 0; at < smallContextMax.entries; at++) await say(ledger, "two pages", `message ${at}`);
  const { contexts } = loadRecording({ scenario: "orders", name: "openai+genai" });
  for (const [id, entries] of contexts) await appendEntries(ledger, id, entries);
  const alone = ["rated", "erased", "other", "two pages", "missing", "otel/shop"];
  const small = await Promise.all(
    [...new Set([...alone, ...contexts.keys()])].map((id) => fetchSmall(world.call(), id)),
  );
  const readings = await readSmallRows(world.call(), joinSmall(small.filter((each) => each !== undefined)));
  expect(readings).toEqual(await Promise.all(alone.map((id) => readRow(world.call(), id))));
  expect(readings[0]?.row.line.summary.feedback).toBeDefined();
});

test("a context that cannot be fetched holds up no other", async () => {
  const ids = idsOf(40);
  const world = await worldOf(ids);
  const get = world.ledger.get.bind(world.ledger);
  using _ = spyOn(world.ledger, "get").mockImplementation((request) =>
    request.contextId === "chat/020" ? Promise.reject(refused("OVERLOADED", "no room")) : get(request),
  );
  await world.catalog.writer.follow("large");
  const { signal } = world.call();
  expect(await world.catalog.refresher.refresh(ids, { signal }).catch(String)).toContain("no room");
  expect([...world.catalogStore.tables.rows.keys()].toSorted()).toEqual(ids.toSpliced(20, 1));
});

test("no row gets the text of a context that is erased while its batch is under way", async () => {
  const world = await worldOf(idsOf(16));
  const get = world.ledger.get.bind(world.ledger);
  let erasure: Promise<void> | undefined;
  using _ = spyOn(world.ledger, "get").mockImplementation(async (request) => {
    if (request.contextId === "chat/015") await (erasure ??= eraseAll(world.ledger, "chat/000"));
    return await get(request);
  });
  using write = spyOn(world.catalogStore, "write");
  await viewOf(world.call());
  const lines = write.mock.calls.flatMap(([{ rows = [] }]) => rows.map(({ line }) => Buffer.from(line)));
  const isWritten = (id: string): boolean => lines.some((line) => line.includes(`hello from ${id}`));
  expect([isWritten("chat/000"), isWritten("chat/001")]).toEqual([false, true]);
  await expectFreshRows(world);
});
