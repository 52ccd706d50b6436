/** A question about a user reads only the stale chats that can be theirs. */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { splitValue } from "../../src/client/split-value.ts";
import { shares } from "../../src/core/memory-shares.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { startStaleUsersJob } from "../../src/indexes/catalog/stale-users-job.ts";
import { storedSpans, traceContext, type WrittenSpan } from "../conversations/written-traces.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { appendEntries, viewOf } from "./fresh-reading.ts";
import { countOf, listOf, rowsOfUser, usageOf } from "./user-answers.ts";

const { signal } = new AbortController();
const { staleUsersBytes, smallReadBytes } = shares;
let world: CatalogWorld;

beforeEach(() => {
  world = catalogWorld();
});
afterEach(() => Object.assign(shares, { staleUsersBytes, smallReadBytes }));

function staleIds(): string[] {
  return [...world.catalogStore.tables.marks.keys()].toSorted();
}

async function idsOf(user: string, call = world.call()): Promise<string[]> {
  return (await listOf(call, { user })).conversations.map(({ id }) => id);
}

/** Stores the spans in their traces, and the pointers too unless `only` names the contexts. */
async function trace(spans: readonly WrittenSpan[], only?: RegExp): Promise<void> {
  for (const [id, entries] of await storedSpans(spans))
    if (only?.test(id) ?? true) await appendEntries(world.ledger, id, entries);
}

function span(trace: number, id: number, chat?: string, user?: unknown): WrittenSpan {
  return { trace, id, attributes: { "session.id": chat, "user.id": user, "gen_ai.operation.name": "chat" } };
}

async function readInBackground(...ids: string[]): Promise<void> {
  await world.catalog.writer.follow();
  await world.catalog.refresher.refresh(ids, { signal });
}

describe("beside other people's running chats", () => {
  beforeEach(async () => {
    for (const user of ["a", "b"])
      for (let n = 0; n < 30; n += 1) await say(world.ledger, `t/${user}`, "hi", user);
    await trace([span(1, 1, "c", "c")]);
    await viewOf(world.call());
    for (const user of ["a", "b"]) await say(world.ledger, `t/${user}`, "more", user);
    await trace([span(2, 2, "c", "c")]);
    await say(world.ledger, "t/new", "hi", "d");
  });

  test.each([
    ["list", listOf],
    ["count", countOf],
    ["usage", usageOf],
  ] as const)("a %s reads the user's chat and leaves the others", async (_, ask) => {
    await ask(world.call(), { user: "a" });
    expect(staleIds()).toEqual(expect.arrayContaining(["t/b", "t/new", "otel/shop/c"]));
    expect(staleIds()).not.toContain("t/a");
  });

  test("a tenant's list leaves them too, and examines no other tenant's", async () => {
    world.reads.length = 0;
    expect(await idsOf("d", world.call("t/*"))).toEqual(["t/new"]);
    expect(staleIds()).toEqual(expect.arrayContaining(["t/a", "t/b"]));
    expect(world.reads.filter((id) => !id.startsWith("t/"))).toEqual([]);
  });

  test("new entries are examined once for all users, and earlier traces never", async () => {
    world.reads.length = 0;
    await idsOf("stranger");
    expect(world.reads).not.toContain(traceContext(1));
    world.reads.length = 0;
    for (const user of ["x", "y", "z"]) await idsOf(user);
    expect(world.reads).toEqual([]);
    await say(world.ledger, "t/b", "again", "b");
    await idsOf("x");
    expect(new Set(world.reads)).toEqual(new Set(["t/b"]));
  });

  test("the job examines them ahead of the next question, once two have come", async () => {
    const job = startStaleUsersJob(world.catalog);
    const readsOfPass = async (): Promise<string[]> => {
      await world.catalog.writer.follow();
      world.reads.length = 0;
      for (let turns = 0; turns < 50; turns += 1) await world.clock.advance(100);
      return world.reads.splice(0);
    };
    expect(await readsOfPass()).toEqual([]);
    await idsOf("x");
    await say(world.ledger, "t/b", "once more", "b");
    expect(await readsOfPass()).toEqual([]);
    await idsOf("x");
    await say(world.ledger, "t/b", "again", "b");
    expect(await readsOfPass()).toContain("t/b");
    await idsOf("y");
    expect(world.reads).toEqual([]);
    await job.stop();
  });

  test("without room to remember, the chats are read", async () => {
    Object.assign(shares, { staleUsersBytes: 1 });
    expect(await idsOf("d")).toEqual(["t/new"]);
    expect(staleIds().length).toBeLessThanOrEqual(1);
  });
});

describe("a user who comes into another's chat is found", () => {
  beforeEach(async () => {
    await say(world.ledger, "chat", "hi", "other");
    await trace([span(1, 1, "c", "other")]);
    await viewOf(world.call());
    await say(world.ledger, "chat", "more", "other");
    await idsOf("stranger");
  });

  test.each([
    ["me", String.raw`"user\u005fid":"\u006de"`],
    ["1000", '"userId":1e3'],
    ["12345678901234567890", '"user":12345678901234567890'],
  ])("as %s in %s", async (user, member) => {
    await append(world.ledger, "chat", { payload: `{"role":"user","content":"hi",${member}}` });
    expect(await idsOf(user)).toEqual(["chat"]);
  });

  test("in a split value, whose parts come between questions", async () => {
    const message = { role: "user", content: "x".repeat(3 * 2 ** 20), user_id: "me" };
    const payload = new TextEncoder().encode(JSON.stringify(message));
    for await (const { key, payload: part, metadata } of splitValue({ key: "message", payload })) {
      await idsOf("stranger");
      await appendEntries(world.ledger, "chat", [create(EntrySchema, { key, payload: part, metadata })]);
    }
    expect(await idsOf("me")).toEqual(["chat"]);
  });

  test("in a new trace that was read before its conversation", async () => {
    await trace([span(2, 2, "c")]);
    await idsOf("stranger");
    await trace([span(2, 3, "c", "me")], /traces/);
    await readInBackground(traceContext(2));
    expect(await idsOf("me")).toEqual(["otel/shop/c"]);
  });

  test("in a late span of an old trace that was read before its conversation", async () => {
    await trace([span(1, 2, "c", 7)], /traces/);
    await readInBackground(traceContext(1));
    expect(await idsOf("7")).toEqual(["otel/shop/c"]);
  });

  test("in a late span that came while the conversation was read", async () => {
    await trace([span(2, 2, "c")]);
    let isSent = false;
    const get: CatalogWorld["ledger"]["get"] = async (request) => {
      const page = await world.ledger.get(request);
      if (isSent || request.contextId !== traceContext(2)) return page;
      isSent = true;
      await trace([span(1, 3, "c", "me")], /traces/);
      await world.catalog.writer.follow();
      await nextTurn();
      return page;
    };
    const ledger = { get, list: world.ledger.list.bind(world.ledger) };
    const { writer, refresher } = catalogWorld(world, world.catalogStore, { ledger }).catalog;
    await writer.follow();
    await refresher.refresh(["otel/shop/c"], { signal });
    expect(await idsOf("me")).toEqual(["otel/shop/c"]);
  });

  test("in a root above a shared trace", async () => {
    await trace([5, 6].map((id) => ({ ...span(5, id, `shared-${id}`), parent: 4 })));
    await viewOf(world.call());
    await trace([span(5, 4, undefined, "me")], /traces/);
    expect(await idsOf("me")).toEqual(expect.arrayContaining(["otel/shop/shared-5", "otel/shop/shared-6"]));
  });

  test("in the earlier trace of a service that joins", async () => {
    await trace([{ ...span(7, 7, "c", "me"), service: "tools" }]);
    await viewOf(world.call());
    await trace([span(8, 8, "c"), { ...span(8, 9, "c"), service: "tools", parent: 8 }]);
    await readInBackground("otel/tools/c");
    const { narrow, whole } = await rowsOfUser(world.call(), "me");
    expect(whole.map(({ id }) => id)).toContain("otel/shop/c");
    expect(narrow).toEqual(whole);
  });

  test("once an erasure has let a context become a chat", async () => {
    for (let n = 0; n < 10; n += 1) await append(world.ledger, "notes", { payload: "note" });
    await idsOf("me");
    await eraseAll(world.ledger, "notes");
    await say(world.ledger, "notes", "hi", "me");
    expect(await idsOf("me")).toEqual(["notes"]);
  });
});

test("the other half of a user's chat is waited for, although it names nobody", async () => {
  await say(world.ledger, "chats/c", "hi", "me");
  await viewOf(world.call());
  await trace([span(1, 1, "c"), span(2, 2, "d")]);
  await idsOf("me");
  expect(staleIds()).not.toContain("otel/shop/c");
  expect(staleIds()).toContain("otel/shop/d");
});

test("a new half with the prefix is waited for, although only the new half outside names the user", async () => {
  await say(world.ledger, "chats/c", "hi", "me");
  await trace([span(1, 1, "c"), span(2, 2, "d")]);
  await listOf(world.call(), { user: "me", prefix: "otel/shop/" });
  expect(staleIds()).not.toContain("otel/shop/c");
  expect(staleIds()).toContain("otel/shop/d");
});

test("a user with many chats waits for their other halves, and for no others", async () => {
  for (let n = 0; n < 70; n += 1) await say(world.ledger, `chats/c${n}`, "hi", "me");
  await viewOf(world.call());
  await trace([span(1, 1, "c9"), span(2, 2, "d")]);
  await idsOf("me");
  expect(staleIds()).not.toContain("otel/shop/c9");
  expect(staleIds()).toContain("otel/shop/d");
});

test.each([
  { scenario: "history", name: "langgraph-python-msgpack" },
  { scenario: "layouts", name: "python" },
  { scenario: "layouts", name: "javascript" },
  { scenario: "chat", name: "ai-sdk" },
  { scenario: "history", name: "claude-python-subagent" },
  { scenario: "history", name: "pydantic-ai-steps" },
  { scenario: "history", name: "adk" },
  { scenario: "history", name: "openai-agents" },
  { scenario: "refunds", name: "mastra" },
])("a stranger reads no row of a running chat: $scenario, $name", async (name) => {
  const { contexts } = loadRecording(name);
  const halfOf = (entries: readonly unknown[]): number => Math.ceil(entries.length / 2);
  for (const [id, entries] of contexts)
    await appendEntries(world.ledger, id, entries.slice(0, halfOf(entries)));
  await viewOf(world.call());
  for (const [id, entries] of contexts) await appendEntries(world.ledger, id, entries.slice(halfOf(entries)));
  await world.catalog.writer.follow();
  const stale = staleIds();
  expect(stale).not.toEqual([]);
  expect(await idsOf("stranger")).toEqual([]);
  expect(staleIds()).toEqual(stale);
});

test("a stale chat whose first entry needs the turn of large reads is examined", async () => {
  await say(world.ledger, "mine", "hello", "me");
  await viewOf(world.call());
  Object.assign(shares, { smallReadBytes: 1000 });
  await say(world.ledger, "large", "fern ".repeat(400), "other");
  expect([await idsOf("me"), staleIds()]).toEqual([["mine"], ["large"]]);
});

test("chats that were read make room for new findings, and those of stale chats stay", async () => {
  await say(world.ledger, "mine", "hello", "me");
  await viewOf(world.call());
  Object.assign(shares, { staleUsersBytes: 10_000 });
  await say(world.ledger, "stale", "hello", "other");
  await idsOf("me");
  world.reads.length = 0;
  for (let n = 0; n < 30; n += 1) {
    await say(world.ledger, `passing-${n}`, "hello", "other");
    expect([await idsOf("me"), staleIds()]).toEqual([["mine"], [`passing-${n}`, "stale"]]);
    await readInBackground(`passing-${n}`);
  }
  expect(world.reads).not.toContain("stale");
  await say(world.ledger, "stale", "me too", "me");
  expect((await idsOf("me")).toSorted()).toEqual(["mine", "stale"]);
});

test("a question that is asked again examines nothing that came after its first call", async () => {
  await say(world.ledger, "talking", "hello", "other");
  await viewOf(world.call(), { users: ["me"] });
  const { manifest, version } = (await world.catalog.writer.snapshot()) ?? expect.unreachable();
  for (const id of ["talking", "new"]) await say(world.ledger, id, "me too", "me");
  world.reads.length = 0;
  await viewOf(world.call(), { users: ["me"], waitToken: `${manifest.seed}v${version}` });
  expect(world.reads).toEqual([]);
  expect((await idsOf("me")).toSorted()).toEqual(["new", "talking"]);
});

test("a target from before a failover makes no finding outlast its context's next change", async () => {
  const { writer, staleUsers } = world.catalog;
  const mayBeOfB = async (targetAhead: number): Promise<boolean[]> => {
    const { version } = (await writer.follow()) ?? expect.unreachable();
    await staleUsers.follow();
    const marks = await world.catalogStore.marksOf(["t/chat"]);
    return await staleUsers.mayBeOf(["b"], marks, signal, version + targetAhead);
  };
  await say(world.ledger, "t/chat", "hi", "a");
  expect(await mayBeOfB(100)).toEqual([false]);
  await say(world.ledger, "t/chat", "hello", "b");
  expect(await mayBeOfB(0)).toEqual([true]);
});
