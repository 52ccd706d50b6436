import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import {
  type AgentInputItem,
  MemorySession,
  type SessionHistoryTransaction,
  setTracingDisabled,
} from "@openai/agents";
import * as fc from "fast-check";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sizedLimitMs } from "../../support/sized.ts";
import vectors from "../../vectors/openai-session.json";
import { answer, compacting } from "./compacting.ts";
import {
  beforeMarker,
  cli,
  messages,
  newSession,
  numbered,
  recordingReads,
  type Session,
} from "./sessions.ts";

setDefaultTimeout(sizedLimitMs(120_000));
setTracingDisabled(true);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const ownEntries = (entries: unknown) =>
  JSON.parse(JSON.stringify(entries).replaceAll("OWN", "javascript")) as typeof vectors.written.entries;
const entriesOf = async (session: Session) => Array.fromAsync(ledger.get(await session.getContextId()));

test("random calls have the answers of the SDK's MemorySession", async () => {
  const callId = fc.constantFrom("c1", "c2");
  const call = fc.record(
    { type: fc.constant("function_call" as const), callId, name: fc.constant("f"), arguments: fc.string() },
    { noNullPrototype: true },
  );
  const message = fc
    .constantFrom("a", "b", "é😀\ud800")
    .map((content) => ({ role: "user" as const, content }));
  const items = fc.array(fc.oneof(call, message), { maxLength: 4 });
  type Step = (session: Session | MemorySession, history: AgentInputItem[]) => Promise<unknown>;
  const step = <Args>(args: fc.Arbitrary<Args>, make: (args: Args) => Step) => args.map(make);
  const transact =
    (operationId: string, transaction: SessionHistoryTransaction): Step =>
    (session) =>
      session.applyHistoryTransaction({ operationId, transaction }).catch(() => "refused");
  const id = fc.constantFrom("1", "2", "3", "4");
  const calls = fc.oneof(
    { weight: 3, arbitrary: step(items, (added) => (session) => session.addItems(added)) },
    { weight: 2, arbitrary: fc.constant<Step>((session) => session.popItem()) },
    step(fc.integer({ min: -1, max: 6 }), (limit) => (session) => session.getItems(limit)),
    fc.constant<Step>((session) => session.clearSession()),
    step(fc.tuple(id, items), ([operationId, added]) => async (session, history) => {
      const apply = transact(operationId, { type: "append_items", items: added });
      return [await apply(session, history), await apply(session, history)];
    }),
    step(
      fc.tuple(id, fc.oneof(fc.nat(3), items), items),
      ([operationId, suffix, replacement]) =>
        (session, history) => {
          const expectedSuffix = typeof suffix === "number" ? history.slice(history.length - suffix) : suffix;
          return transact(operationId, { type: "replace_suffix", expectedSuffix, replacement })(
            session,
            history,
          );
        },
    ),
    step(
      fc.tuple(callId, call),
      ([replaced, replacement]) =>
        (session) =>
          session.applyHistoryMutations({
            mutations: [{ type: "replace_function_call", callId: replaced, replacement }],
          }),
    ),
  );
  const steps = fc.oneof(
    { weight: 5, arbitrary: calls },
    { weight: 2, arbitrary: fc.record({ isAutomatic: fc.boolean(), meanwhile: items }) },
    fc.constantFrom("erase" as const, "copy" as const),
  );
  await fc.assert(
    fc.property(fc.array(fc.tuple(steps, fc.boolean()), { minLength: 15, maxLength: 25 }), async (drawn) => {
      const [sessionId, theirs] = [crypto.randomUUID(), new MemorySession()];
      let prefix = "openai/";
      const open = (): Session => new LedgerSession({ client: ledger, sessionId, prefix });
      let writers: [Session, Session] = [open(), open()];
      for (const [next, swaps] of drawn) {
        const [ours, other] = (writers = swaps ? [writers[1], writers[0]] : writers);
        const history = await theirs.getItems();
        if (next === "erase") {
          await Promise.all([ours.erase(), theirs.clearSession()]);
          writers = [open(), open()];
        } else if (next === "copy") {
          await cli(
            server.url,
            ["import", "--prefix", "c"],
            await cli(server.url, ["dump", prefix + sessionId]),
          );
          prefix = `c${prefix}`;
          writers = [open(), open()];
        } else if (typeof next === "function")
          expect(await next(ours, history)).toEqual(await next(theirs, history));
        else {
          // The SDK's own session would lose what is added meanwhile, so there it is added afterwards.
          const added: AgentInputItem[] = [];
          for (const [session, meanwhile] of [
            [ours, () => other.addItems(next.meanwhile)],
            [theirs, () => added.push(...next.meanwhile)],
          ] as const) {
            const wrapper = compacting(session, meanwhile);
            await (next.isAutomatic ? answer(wrapper, "Hi") : wrapper.runCompaction({ force: true }));
          }
          await theirs.addItems(added);
        }
        expect(await open().getItems()).toEqual(await theirs.getItems());
      }
    }),
    { numRuns: process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 200 : 8 },
  );
});

test.each(vectors.read)("layout: $name", async ({ entries, history }) => {
  const session = newSession(ledger);
  const values = ownEntries(entries).map(({ json, ...entry }) => ({
    ...entry,
    payload: JSON.stringify(json),
  }));
  await ledger.appendBatch(await session.getContextId(), values);
  for (let limit = 1; limit <= history.length + 1; limit++)
    expect(await session.getItems(limit)).toEqual(messages(...history.slice(-limit)));
  for (const item of messages(...history).toReversed()) expect(await session.popItem()).toEqual(item);
  expect(await session.getItems()).toEqual([]);
});

test.each(vectors.reAppended)("after a fork: $name", async ({ entries, history }) => {
  const session = newSession(ledger);
  const contextId = await session.getContextId();
  const stamp = { contextId, time: "2026-12-24T18:30:00.000Z", hash: "0".repeat(64) };
  const lines = ownEntries(entries).map((entry, at) =>
    JSON.stringify({ ...entry, ...stamp, sequence: at + 1 }),
  );
  await cli(server.url, ["import"], lines.join("\n"));
  expect(await session.getItems()).toEqual(messages(...history));
  const shown = (await ledger.conversation(contextId)).messages.filter(({ dropped }) => !dropped);
  expect(shown.map(({ parts: [part] }) => (part?.kind === "text" ? part.text : "")).toSorted()).toEqual(
    history.toSorted(),
  );
  for (const item of messages(...history).toReversed()) expect(await session.popItem()).toEqual(item);
  expect(await session.getItems()).toEqual([]);
});

test.each([
  ["pop", (session: Session) => session.popItem(), ["a", "new"]],
  ["clear", (session: Session) => session.clearSession(), []],
  [
    "replacement",
    (session: Session) => session.replaceHistoryWithCompaction(messages("summary")),
    ["a", "new", "newer"],
  ],
])("a %s names no entries that have taken the place of lost ones", async (name, change, history) => {
  await using promoted = await startServerProcess();
  const survivor = createLedgerClient({ url: promoted.url });
  await newSession(ledger, name).addItems(messages("a"));
  await cli(promoted.url, ["import"], await cli(server.url, ["dump", `openai/${name}`]));
  await newSession(ledger, name).addItems(messages("lost", "too", "and this"));
  await newSession(survivor, name).addItems(messages("new", "newer"));
  let current = ledger;
  const failing = new Proxy(ledger, {
    get: (_, member) => Reflect.get(member === "append" ? (current = survivor) : current, member) as unknown,
  });
  await change(newSession(failing, name)).catch((error: unknown) =>
    expect(String(error)).toContain("were removed"),
  );
  expect(await newSession(survivor, name).getItems()).toEqual(messages(...history));
});

test("layout: calls write the entries of the vector, in their order even if they are not awaited", async () => {
  const session = newSession(ledger);
  const calls: Record<string, (items: AgentInputItem[]) => Promise<unknown>> = {
    add: (items) => session.addItems(items),
    replace: (items) => session.replaceHistoryWithCompaction(items),
    pop: () => session.popItem(),
    clear: () => session.clearSession(),
  };
  await Promise.all(
    vectors.written.calls.map(async ([name = "", ...texts]) => calls[name]?.(messages(...texts))),
  );
  expect((await entriesOf(session)).map((entry) => entry.toJSON())).toMatchObject(
    ownEntries(vectors.written.entries).map(({ metadata, ...entry }) =>
      entry.key === "marker" ? entry : Object.assign(entry, { metadata }),
    ),
  );
});

test("writers that pop at once get different items", async () => {
  const items = numbered(12);
  await newSession(ledger, "contended").addItems(items);
  const drain = async (): Promise<AgentInputItem[]> => {
    const session = newSession(createLedgerClient({ url: server.url }), "contended");
    const popped = [];
    for (let item = await session.popItem(); item !== undefined; item = await session.popItem())
      popped.push(item);
    return popped;
  };
  const popped = (await Promise.all([drain(), drain(), drain()])).flat();
  expect(popped).toHaveLength(items.length);
  expect(popped).toEqual(expect.arrayContaining(items));
});

test("a transaction whose suffix another writer takes first is refused", async () => {
  const other = newSession(ledger, "suffix");
  await other.addItems(messages("a", "b"));
  const session = newSession(
    beforeMarker(ledger, () => other.popItem()),
    "suffix",
  );
  const transaction = {
    type: "replace_suffix",
    expectedSuffix: messages("b"),
    replacement: messages("c"),
  } as const;
  await expect(session.applyHistoryTransaction({ operationId: "1", transaction })).rejects.toThrow(
    "no longer ends",
  );
  expect(await other.getItems()).toEqual(messages("a"));
});

test.each([
  ["1,001 items", numbered(1001)],
  ["an item over 4 MiB", messages("first", "x".repeat(4 << 20), "last")],
])("an add of %s is whole or absent", async (sessionId, items) => {
  const session = newSession(ledger, sessionId);
  const killed = newSession(
    beforeMarker(ledger, () => Promise.reject(new Error("killed"))),
    sessionId,
  );
  await expect(killed.addItems(items)).rejects.toThrow("killed");
  expect(await session.getItems()).toEqual([]);
  await session.addItems(items);
  expect(Bun.deepEquals(await session.getItems(), items)).toBe(true);
});

test("a limit reads only the end, and a compacted session only the compaction and later entries", async () => {
  const read: bigint[] = [];
  const session = newSession(recordingReads(ledger, read));
  await session.addItems(numbered(100));
  await session.popItem();
  expect(await session.getItems(5)).toEqual(numbered(99).slice(-5));
  expect(read.splice(0).length).toBeLessThan(25);
  await session.replaceHistoryWithCompaction(messages("summary"));
  await session.addItems(messages("next"));
  read.length = 0;
  expect(await session.getItems()).toEqual(messages("summary", "next"));
  expect(new Set(read)).toEqual(new Set([102n, 103n, 104n]));
});

test("erase destroys cleared items too, and the session can be used again", async () => {
  const session = newSession(ledger);
  await session.erase();
  await session.addItems(messages("a", "b"));
  await session.popItem();
  await session.clearSession();
  expect((await entriesOf(session)).filter(({ erased }) => erased === undefined)).toHaveLength(4);
  await session.erase();
  expect((await entriesOf(session)).filter(({ erased }) => erased !== undefined)).toHaveLength(4);
  await session.addItems(messages("c", "d", "e"));
  expect(await session.popItem()).toEqual(messages("e")[0]);
  await ledger.erase(await session.getContextId(), 6);
  expect(await session.getItems()).toEqual(messages("d"));
});

test("odd ids have sessions of their own", async () => {
  const ids = ["a/b", "a%2Fb", "..", "😀\n", `${"x".repeat(3000)}1`, `${"x".repeat(3000)}2`];
  for (const id of ids) await newSession(ledger, id).addItems(messages(id));
  for (const id of ids) expect(await newSession(ledger, id).getItems()).toEqual(messages(id));
  expect(await new LedgerSession({ client: ledger, sessionId: "a/b", prefix: "p/" }).getContextId()).toBe(
    "p/a%2Fb",
  );
});

test("bad input is refused before anything is stored", async () => {
  const session = newSession(ledger);
  const image: AgentInputItem = {
    type: "function_call_result",
    name: "draw",
    callId: "1",
    status: "completed",
    output: { type: "image", image: { data: Buffer.from("png") } },
  };
  expect(() => newSession(ledger, "")).toThrow("sessionId is empty");
  await expect(session.getItems(1.5)).rejects.toThrow("limit is 1.5");
  await expect(session.addItems([...messages("a"), "b" as never])).rejects.toThrow("items[1] is not an item");
  await expect(session.addItems([image])).rejects.toThrow("bytes in the field data");
  await expect(session.applyHistoryTransaction({ operationId: " " } as never)).rejects.toThrow("operationId");
  expect(await entriesOf(session)).toEqual([]);
});
