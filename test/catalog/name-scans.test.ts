/** The searches for users on a reading thread. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { ReadingThread } from "../../src/readers/threads/reading-thread.ts";
import { ReadCache } from "../../src/record/ledger/read-cache.ts";
import { createReadingThreads } from "../../src/server/conversation-threads.ts";
import { catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { storeEntries } from "./entries-call.ts";
import { ForkingChat } from "./forking-chats.ts";
import { viewOf } from "./fresh-reading.ts";
import { listOf } from "./user-answers.ts";

const threads = createReadingThreads(1, console);
afterAll(() => threads?.stop());

test("the few new entries of several chats take one task, and each large range its own", async () => {
  const { ledger, call, catalogStore } = catalogWorld(undefined, undefined, { threads });
  const small = Array.from({ length: 10 }, (_, at) => `small-${at}`);
  for (const id of [...small, "many", "long"]) await say(ledger, id, "hello", "other");
  await viewOf(call());
  for (const id of small) await say(ledger, id, "more", id === "small-7" ? "me" : "other");
  for (let turn = 0; turn < 40; turn += 1) await say(ledger, "many", "more", "other");
  await say(ledger, "long", "fern ".repeat(20_000), "other");
  for (const id of ["many", "long"]) await say(ledger, id, "me too", "me");
  using run = spyOn(ReadingThread.prototype, "run");
  const { conversations } = await listOf(call(), { user: "me" });
  expect(conversations.map(({ id }) => id).toSorted()).toEqual(["long", "many", "small-7"]);
  expect([...catalogStore.tables.marks.keys()].toSorted()).toEqual(small.toSpliced(7, 1));
  const sizes = run.mock.calls.flatMap(([{ name, input }]) =>
    name === "names" ? (input as unknown[]).length : [],
  );
  expect(sizes.toSorted((a, b) => a - b)).toEqual([1, 1, 10]);
});

test("a user who comes after an erasure is found, and the erased one is not", async () => {
  const { ledger, call } = catalogWorld(undefined, undefined, { threads });
  await say(ledger, "other", "hello", "other");
  await viewOf(call());
  await say(ledger, "chat", "hello", "gone");
  await listOf(call(), { user: "stranger" });
  await eraseAll(ledger, "chat");
  await say(ledger, "chat", "hello", "me");
  expect((await listOf(call(), { user: "gone" })).conversations).toEqual([]);
  expect((await listOf(call(), { user: "me" })).conversations.map(({ id }) => id)).toEqual(["chat"]);
});

test("the spans that a search for users reads displace nothing in the ledger's cache", async () => {
  const { ledger, call } = catalogWorld(undefined, undefined, { threads });
  await say(ledger, "other", "hello", "other");
  await viewOf(call());
  using nominate = spyOn(ReadCache.prototype, "nominate");
  for (const [contextId, entry] of new ForkingChat("traced", 1).next()) {
    await storeEntries(ledger, [[contextId, [entry]]]);
    await listOf(call(), { user: "stranger" });
  }
  expect(nominate.mock.calls.filter(([{ id }]) => id.startsWith("otel/traces/"))).toHaveLength(0);
});
