/** Who shares the readers of a conversation, and which readers are kept. */

import { afterEach, expect, spyOn, test } from "bun:test";
import { ampleMemoryBytes, divideMemory, shares } from "../../src/core/memory-shares.ts";
import { sampleEntries } from "../../src/readers/conversation.ts";
import { largeReads } from "../../src/readers/large-reads.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import { abridgersOf } from "../../src/readers/abridgement.ts";
import { readLean, readWhole } from "../../src/readers/shared-reading.ts";
import { contextsOfChat, conversationIdOf, type LongChat, saidIn } from "../conversations/long-chat.ts";
import { changePayload, damageOf } from "../erasure/erasing.ts";
import { append } from "../support/ledger-world.ts";
import { ageCaches } from "../support/upkeep.ts";
import { type CatalogCall, type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { storeEntries } from "./entries-call.ts";
import { viewOf } from "./fresh-reading.ts";
import { decodedBy, halvesOf, shown, shownAfresh } from "./shown-chats.ts";
import { refused } from "../../src/core/reasons.ts";
import { ConversationReader } from "../../src/readers/formats/conversation-reader.ts";
import { ReadCache } from "../../src/record/ledger/read-cache.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { gauge } from "../../src/core/memory-gauge.ts";

afterEach(() => divideMemory(ampleMemoryBytes));

const long: LongChat = { name: "long", form: "json", turns: 12, sentences: 30 };
const longId = conversationIdOf(long);
const longContexts = contextsOfChat(long);
const traceIds = [...longContexts.keys()].filter((id) => id !== longId);
const text = "fern ".repeat(4000);

async function shownWorld(): Promise<CatalogWorld> {
  const world = catalogWorld();
  await storeEntries(world.ledger, longContexts);
  await shown(world.call(), longId);
  return world;
}

async function isKept({ catalog }: CatalogWorld, id: string): Promise<boolean> {
  using loan = await catalog.refresher.readers.borrow(id, { mayWait: true });
  return loan.readers !== undefined;
}

async function whole(call: CatalogCall, ...ids: string[]): Promise<void> {
  using port = new LedgerPort(call);
  await readWhole(port, ids, { isShown: true });
}

test("the catalog and show decode a turn once between them", async () => {
  const world = catalogWorld();
  await say(world.ledger, "chat", text);
  await shown(world.call(), "chat");
  for (const order of [
    ["list", "show"],
    ["show", "list"],
  ]) {
    await say(world.ledger, "chat", "more");
    const decoded: number[] = [];
    for (const ask of order)
      decoded.push(
        await decodedBy(() => (ask === "list" ? viewOf(world.call()) : shown(world.call(), "chat"))),
      );
    expect(decoded).toEqual([1, 0]);
  }
});

test("a tenant goes on with the kept readers, and neither sees nor spoils a member that it may not read", async () => {
  const world = await shownWorld();
  const tenant = world.call("otel/garden/*", "feedback/*", ...traceIds.slice(0, -1));
  expect(await decodedBy(() => whole(tenant, longId))).toBe(0);
  const [half] = await halvesOf(tenant, longId);
  expect(half?.members.filter(({ isWithheld }) => isWithheld)).toHaveLength(1);
  expect(JSON.stringify(half?.messages.flatMap(({ parts }) => parts))).not.toContain("bed 11");
  expect(await shown(tenant, longId)).toEqual(await shownAfresh(tenant, longId));
  await expect(whole(world.call("other/*"), longId)).rejects.toHaveProperty("code", "PERMISSION_DENIED");
  expect(await decodedBy(() => whole(world.call(), longId))).toBe(0);
  expect(await shown(world.call(), longId)).toEqual(await shownAfresh(world.call(), longId));
});

test("a reading that is cut takes no member from kept readers without confirming it", async () => {
  const world = catalogWorld();
  await storeEntries(world.ledger, longContexts);
  const progress = new ReadProgress(abridgersOf.brief());
  {
    using port = new LedgerPort(world.call());
    using loan = await port.borrow(longId);
    await readConversation(port.reads(longId, { progress }), longId);
    loan.keep({ detail: "brief", progress }, "shown");
  }
  Object.assign(shares, { conversationBytes: progress.kept.bytes });
  await append(world.ledger, traceIds[0] ?? "", { payload: "past the limit" });
  using port = new LedgerPort(world.call("otel/garden/*", ...traceIds.slice(0, -1)));
  const { conversation } = await readLean(port, longId, { cutsAtLimit: true });
  const said = JSON.stringify(conversation?.messages.flatMap(({ parts }) => parts));
  expect([said.includes("bed 10"), said.includes("bed 11")]).toEqual([true, false]);
});

test("both halves of a stored and traced chat are kept", async () => {
  const world = catalogWorld();
  await storeEntries(world.ledger, longContexts);
  for (let turn = 0; turn < long.turns; turn += 1)
    for (const said of saidIn(long, turn))
      await append(world.ledger, "chats/long", { payload: JSON.stringify({ ...said, padding: text }) });
  const ids = (await halvesOf(world.call(), longId)).map(({ id }) => id);
  expect(ids).toEqual(["chats/long", longId]);
  expect(await decodedBy(() => whole(world.call(), ...ids))).toBe(0);
});

test("the limit is for all halves together, also if they are kept", async () => {
  const world = catalogWorld();
  for (const id of ["a", "b"]) await say(world.ledger, id, text);
  await whole(world.call(), "a", "b");
  Object.assign(shares, { conversationBytes: 1.5 * text.length });
  await expect(whole(world.call(), "a", "b")).rejects.toHaveProperty(
    "facts.reason",
    "CONVERSATION_TOO_LARGE",
  );
});

test("a second borrower waits, until its own call ends", async () => {
  const world = catalogWorld();
  await storeEntries(world.ledger, longContexts);
  const once = await decodedBy(() => whole({ ...world.call(), readers: undefined }, longId));
  expect(await decodedBy(() => Promise.all([1, 2, 3].map(() => whole(world.call(), longId))))).toBe(once);
  using _ = await world.catalog.refresher.readers.borrow(longId, { mayWait: true });
  const ended = new AbortController();
  const waiting = whole({ ...world.call(), signal: ended.signal }, longId);
  ended.abort(new Error("gone"));
  await expect(waiting).rejects.toThrow("gone");
});

test("a loan counts in the memory of its call, and a large one takes the turn", async () => {
  const world = await shownWorld();
  let held = 0;
  using port = new LedgerPort({ ...world.call(), hold: (bytes) => void (held += bytes) });
  const { kept } = await readLean(port, longId);
  expect(held).toBeGreaterThanOrEqual(kept.bytes);
  Object.assign(shares, { smallReadBytes: kept.bytes - 1 });
  using large = new LedgerPort(world.call());
  await readLean(large, longId);
  expect(large.hasTurn).toBe(true);
});

test("the holder of the turn does not wait for a borrower that waits for the turn", async () => {
  const world = await shownWorld();
  await say(world.ledger, "other", text);
  Object.assign(shares, { smallReadBytes: 1000 });
  using port = new LedgerPort(world.call());
  await readWhole(port, ["other"]);
  const waiting = whole(world.call(), longId);
  expect((await readWhole(port, [longId]))[0]?.conversation?.id).toBe(longId);
  port.release();
  await waiting;
  await Promise.all([whole(world.call(), "other", longId), whole(world.call(), longId, "other")]);
  using _ = await largeReads.take({});
});

test("abridged readers do not answer show, whose readers then serve the catalog", async () => {
  const world = catalogWorld();
  Object.assign(shares, { smallReadBytes: 10_000 });
  for (const _ of [1, 2]) {
    await say(world.ledger, "chat", text);
    await viewOf(world.call());
  }
  expect(await isKept(world, "chat")).toBe(true);
  expect(await shown(world.call(), "chat")).toEqual(await shownAfresh(world.call(), "chat"));
  await say(world.ledger, "chat", "more");
  expect(await decodedBy(() => viewOf(world.call()))).toBe(1);
  expect(await decodedBy(() => shown(world.call(), "chat"))).toBe(0);
});

test("an erasure drops the readers of its chat, also on loan, and no others", async () => {
  const world = await shownWorld();
  const { readers } = world.catalog.refresher;
  for (const id of ["erased", "other"]) {
    await say(world.ledger, id, text);
    await shown(world.call(), id);
  }
  {
    using loans = new DisposableStack();
    for (const id of ["erased", "other"]) loans.use(await readers.borrow(id, { mayWait: true }));
    await eraseAll(world.ledger, "erased");
    await eraseAll(world.ledger, traceIds[3] ?? "");
  }
  expect(await Promise.all(["erased", longId, "other"].map((id) => isKept(world, id)))).toEqual([
    false,
    false,
    true,
  ]);
});

test("a text that was read before its damage was found is not shown afterwards", async () => {
  const world = catalogWorld();
  for (const said of [text, ...Array<string>(sampleEntries).fill("more"), "tulip", "last"])
    await say(world.ledger, "chat", said);
  changePayload(world.store, "tulip", "julip");
  await shown(world.call(), "chat");
  expect(await damageOf(world.ledger, "chat")).not.toEqual([]);
  expect(await shown(world.call(), "chat")).toBe("ENTRY_DAMAGED");
  world.store.editPage = (page) => page;
  expect(await damageOf(world.ledger, "chat")).toEqual([]);
  expect(await shown(world.call(), "chat")).toEqual(await shownAfresh(world.call(), "chat"));
});

test("a page that was read before an erasure does not get into kept readers", async () => {
  const world = catalogWorld();
  await say(world.ledger, "chat", text);
  using port = new LedgerPort(world.call());
  await Array.fromAsync(port.entries("chat", 0n));
  await eraseAll(world.ledger, "chat");
  await readWhole(port, ["chat"], { isShown: true });
  expect(await isKept(world, "chat")).toBe(false);
});

test("a chat is kept once it has grown again, and an import displaces none", async () => {
  const world = catalogWorld();
  Object.assign(shares, { keptReadersBytes: 2 ** 20 + 3 * text.length });
  const kept: boolean[] = [];
  for (const _ of [1, 2, 3, 4]) {
    await say(world.ledger, "live", text);
    await viewOf(world.call());
    kept.push(await isKept(world, "live"));
  }
  expect(kept).toEqual([false, true, true, true]);
  for (const id of ["a", "b"]) await say(world.ledger, id, id === "a" ? text : "x".repeat(2 ** 20 - 60));
  for (const id of ["b", "c"]) await say(world.ledger, id, text);
  await viewOf(world.call());
  expect(await Promise.all(["live", "a", "b"].map((id) => isKept(world, id)))).toEqual([true, false, false]);
});

test("the chat that was used longest ago makes room", async () => {
  const world = catalogWorld();
  Object.assign(shares, { keptReadersBytes: 2.5 * text.length });
  for (const id of ["a", "b", "c"]) await say(world.ledger, id, text);
  for (const id of ["a", "b", "a", "c"]) await shown(world.call(), id);
  await world.clock.advance(3_600_000);
  expect(await Promise.all(["a", "b", "c"].map((id) => isKept(world, id)))).toEqual([true, false, true]);
});

test("unused readers expire, those of a long chat later, and the chat is then read afresh", async () => {
  const world = await shownWorld();
  for (const id of ["ended", "running"]) await say(world.ledger, id, text);
  for (const _ of [1, 2, 3, 4]) await say(world.ledger, "large", "x".repeat(900_000));
  for (const id of ["ended", "running", "large"]) await shown(world.call(), id);
  ageCaches(2);
  await shown(world.call(), "running");
  ageCaches(2);
  const kept = await Promise.all(["ended", "running", "large"].map((id) => isKept(world, id)));
  expect(kept).toEqual([false, true, true]);
  ageCaches(31);
  const { readers } = world.catalog.refresher;
  expect(readers.isEmpty).toBe(true);
  expect(traceIds.filter((id) => readers.traceOf(id) !== undefined)).toEqual([]);
  expect(await decodedBy(() => shown(world.call(), "ended"))).toBe(1);
  expect(await isKept(world, "ended")).toBe(true);
});

test("readers on loan do not expire", async () => {
  const world = await shownWorld();
  {
    using _ = await world.catalog.refresher.readers.borrow(longId, { mayWait: true });
    ageCaches(31);
  }
  expect(await isKept(world, longId)).toBe(true);
});

test("an unchanged trace is confirmed without a read of the store", async () => {
  const world = await shownWorld();
  await whole(world.call(), longId);
  using read = spyOn(ReadCache.prototype, "read");
  await whole(world.call(), longId);
  expect(new Set(read.mock.calls.map(([{ id }]) => id))).toEqual(new Set([longId]));
});

test("a trace with another last entry is not confirmed, also after the true one was", async () => {
  const world = await shownWorld();
  const [traceId = ""] = traceIds;
  const { last } = world.catalog.refresher.readers.traceOf(traceId) ?? expect.unreachable();
  using port = new LedgerPort(world.call());
  const other = { ...last, contentHash: new Uint8Array(32) };
  for (const [entry, size] of [
    [last, 1],
    [other, 0],
    [last, 1],
  ] as const)
    expect((await port.unchangedAmong(new Map([[traceId, entry]]))).size).toBe(size);
});

test("an erasure takes effect although the call that met its record broke off", async () => {
  const world = await shownWorld();
  world.catalog.refresher.readers.forget = () => {};
  await eraseAll(world.ledger, traceIds.at(-1) ?? "");
  {
    using add = spyOn(ConversationReader.prototype, "add");
    const pause = (): Promise<void> | undefined =>
      add.mock.calls.length > 0 ? Promise.reject(refused("OVERLOADED", "not now")) : undefined;
    await expect(whole({ ...world.call(), pause }, longId)).rejects.toThrow("not now");
  }
  expect(await shown(world.call(), longId)).toEqual(await shownAfresh(world.call(), longId));
});

test.each([
  [60_000, true],
  [3_600_000, false],
])("a chat whose last message is %d ms old is kept after its first reading: %p", async (ageMs, expected) => {
  const world = catalogWorld();
  await say(world.ledger, "chat", text.repeat(4));
  using _ = spyOn(Date, "now").mockReturnValue(Number(world.clock.nowNs() / 1_000_000n) + ageMs);
  await viewOf(world.call());
  expect(await isKept(world, "chat")).toBe(expected);
});

test("the beginning of a kept thread is not read again, until an erasure", async () => {
  const { head, contexts } = loadRecording({ scenario: "chat", name: "langgraph" });
  const world = catalogWorld();
  world.catalog.refresher.readers.forget = () => {};
  await storeEntries(world.ledger, contexts);
  await append(world.ledger, head.context, { payload: text });
  await whole(world.call(), head.context);
  using get = spyOn(world.ledger, "get");
  await whole(world.call(), head.context);
  expect(get.mock.calls.map(([{ afterSequence }]) => afterSequence > 0n)).toEqual([true]);
  await expect(whole(world.call("other"), head.context)).rejects.toHaveProperty("code", "PERMISSION_DENIED");
  await eraseAll(world.ledger, head.context);
  using port = new LedgerPort(world.call());
  expect((await readLean(port, head.context)).conversation).toBeUndefined();
});

test("near the memory limit the readers have an eighth of their room", async () => {
  const world = catalogWorld();
  Object.assign(shares, { keptReadersBytes: 12 * text.length });
  using _ = spyOn(gauge, "hasSpareRoom").mockReturnValue(false);
  for (const id of ["a", "b"]) {
    await say(world.ledger, id, text);
    await shown(world.call(), id);
  }
  expect([await isKept(world, "a"), await isKept(world, "b")]).toEqual([false, true]);
});
