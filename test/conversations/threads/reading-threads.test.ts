/** Reading threads meet rights, erasures, the memory of calls, ended calls and crashes. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { listFeedback } from "../../../src/answers/feedback/service.ts";
import { streamConversation } from "../../../src/answers/transcript/stream-conversation.ts";
import { shares } from "../../../src/core/memory-shares.ts";
import { refused } from "../../../src/core/reasons.ts";
import { readRow, rowTask } from "../../../src/indexes/catalog/read-row.ts";
import { entryUrl } from "../../../src/indexes/search/index/engine-worker.ts";
import { keptOutlineOf } from "../../../src/readers/kept-outlines.ts";
import { runTask } from "../../../src/readers/threads/reading-task.ts";
import { ReadingThreads } from "../../../src/readers/threads/reading-threads.ts";
import { readingThreadCount } from "../../../src/server/conversation-threads.ts";
import { type CatalogCall, type CatalogWorld, catalogWorld } from "../../catalog/catalog-world.ts";
import { eraseAll, say } from "../../catalog/chats.ts";
import { storeEntries } from "../../catalog/entries-call.ts";
import { rowsIn, viewOf } from "../../catalog/fresh-reading.ts";
import { decodedBy, transcriptOf } from "../../catalog/shown-chats.ts";
import { append } from "../../support/ledger-world.ts";
import { contextsOfChat, conversationIdOf, type LongChat } from "../long-chat.ts";
import { LedgerPort } from "../../../src/readers/ledger-port.ts";
import { until } from "../../support/until.ts";
import { linksDerivation } from "../../../src/answers/causes/linked-conversation.ts";
import { feedbackContextOf } from "../../../src/readers/feedback/contexts.ts";

const chat: LongChat = { name: "long", form: "json", turns: 12, sentences: 30 };
const id = conversationIdOf(chat);
const contexts = contextsOfChat(chat);
const traceIds = [...contexts.keys()].filter((each) => each !== id);
const lastTraceId = traceIds.at(-1) ?? "";

const workers: Worker[] = [];
const warnings: string[] = [];
const threads = new ReadingThreads(2, startWorker, { warn: (text) => warnings.push(text) });
afterAll(() => threads.stop());

function startWorker(): Worker {
  const worker = new Worker(entryUrl("server/conversation-thread-entry.ts"));
  workers.push(worker);
  return worker;
}

async function storedWorld(): Promise<CatalogWorld> {
  threads.forget(undefined);
  const world = catalogWorld(undefined, undefined, { threads });
  await storeEntries(world.ledger, contexts);
  return world;
}

/** Returns a call whose read of a context runs `onRead`, and never ends. */
function stuckCall(world: CatalogWorld, onRead: () => void, contextId = lastTraceId): CatalogCall {
  const call = world.call();
  const get = call.ledger.get.bind(call.ledger);
  call.ledger.get = (request) => (request.contextId === contextId ? new Promise(onRead) : get(request));
  return call;
}

test("the main thread decodes nothing for a list, a user's list, a transcript or feedback", async () => {
  const { call } = await storedWorld();
  const decoded = await decodedBy(async () => {
    await viewOf(call(), { users: ["nobody"] });
    expect((await rowsIn(await viewOf(call()))).map((row) => row.id)).toEqual([id]);
    expect(Bun.inspect(await transcriptOf(call(), id))).toContain("bed 11");
    expect(await listFeedback(call(), id)).toEqual([]);
  });
  expect(decoded).toBe(0);
});

test("chats are spread over the threads, and the halves of one share theirs", () => {
  const names = Array.from({ length: 20 }, (_, at) => `chat-${at}`);
  expect(new Set(names.map((name) => threads.of(`langgraph/${name}`))).size).toBe(2);
  for (const name of names) expect(threads.of(`otel/shop/${name}`)).toBe(threads.of(`langgraph/${name}`));
});

test("a question about a member finds the kept readers of its chat", async () => {
  const world = await storedWorld();
  const transcript = await transcriptOf(world.call(), id);
  const elsewhere = traceIds.find((each) => threads.of(each) !== threads.of(id)) ?? expect.unreachable();
  using get = spyOn(world.ledger, "get");
  expect(await transcriptOf(world.call(), elsewhere)).toEqual(transcript);
  const read = get.mock.calls.flatMap(([{ contextId, isCheck }]) => (isCheck ? [] : contextId));
  expect(read).not.toContain(lastTraceId);
});

test("a tenant gets nothing of a kept trace that it may not read, and a refusal stays the same", async () => {
  const world = await storedWorld();
  await transcriptOf(world.call(), id);
  const shown = Bun.inspect(await transcriptOf(world.call("otel/garden/*", ...traceIds.slice(0, -1)), id));
  expect([shown.includes("bed 10"), shown.includes("bed 11")]).toEqual([true, false]);
  const refusalOf = (call: CatalogCall): Promise<unknown> =>
    readRow(call, id).catch(({ code, message, facts }: Record<string, unknown>) => ({
      code,
      message,
      facts,
    }));
  const stranger = world.call("other/*");
  expect(await refusalOf(stranger)).toHaveProperty("code", "PERMISSION_DENIED");
  expect(await refusalOf(stranger)).toEqual(await refusalOf({ ...stranger, threads: undefined }));
});

test("an erasure takes the readers of its chat out of the thread", async () => {
  const world = await storedWorld();
  await transcriptOf(world.call(), id);
  expect(await keptOutlineOf(world.call(), lastTraceId)).toBeDefined();
  await eraseAll(world.ledger, traceIds[0] ?? "");
  expect(await keptOutlineOf(world.call(), lastTraceId)).toBeUndefined();
});

test.each([Infinity, 20_000])(
  "a task counts in the pool of its call, which has %d bytes",
  async (bytesMax) => {
    const world = await storedWorld();
    let [held, peak] = [0, 0];
    const hold = (bytes: number): void => {
      peak = Math.max(peak, (held += bytes));
      if (bytes > 0 && held > bytesMax) throw refused("OVERLOADED", "no room");
    };
    const [{ status }] = await Promise.allSettled([readRow({ ...world.call(), hold }, id)]);
    expect([status, peak > 20_000, held]).toEqual([
      bytesMax === Infinity ? "fulfilled" : "rejected",
      true,
      0,
    ]);
  },
);

test("a transcript that waits for its client stays counted, and holds up no other reading", async () => {
  const world = await storedWorld();
  for (const letter of "abc") await say(world.ledger, "chat", letter.repeat(200_000));
  const call = world.call();
  using probe = call.pool.open(undefined, call.signal);
  const responses = streamConversation(call, "chat");
  await responses.next();
  expect(shares.scansBytes - probe.freeBytes).toBeGreaterThan(600_000);
  expect(await transcriptOf(call, "chat")).toHaveLength(3);
  await responses.return();
  expect(probe.freeBytes).toBe(shares.scansBytes);
});

test("a large read holds nothing of its call's pool while it waits for its turn", async () => {
  const world = await storedWorld();
  for (const large of ["a/large", "b/large"])
    for (const letter of "abcdefghij") await say(world.ledger, large, letter.repeat(1_000_000));
  const ended = new AbortController();
  const hasTurn = Promise.withResolvers<void>();
  const stuck = {
    ...stuckCall(world, () => hasTurn.resolve(), feedbackContextOf("a/large")),
    signal: ended.signal,
  };
  const first = listFeedback(stuck, "a/large").catch(() => {});
  await hasTurn.promise;
  let [held, peak] = [0, 0];
  const hold = (bytes: number): unknown => (peak = Math.max(peak, (held += bytes)));
  const second = runTask(linksDerivation, { ...world.call(), hold }, "b/large", "b/large");
  await until("the second read has given its memory back", () => peak > 0 && held === 0);
  ended.abort();
  await first;
  expect((await second)?.value.messages).toHaveLength(10);
});

test("a call that ends gives its readers to the next", async () => {
  const world = await storedWorld();
  const ended = new AbortController();
  const call = { ...stuckCall(world, () => ended.abort(new Error("gone"))), signal: ended.signal };
  expect(await readRow(call, id).catch(String)).toBe("Error: gone");
  expect((await readRow(world.call(), id)).row.members).toHaveLength(contexts.size);
});

test("a crash fails the open tasks as unavailable, and the next one starts another thread", async () => {
  const world = await storedWorld();
  const call = stuckCall(world, () => workers.forEach((worker) => worker.terminate()));
  expect(await readRow(call, id).catch((error: unknown) => error)).toHaveProperty("code", "UNAVAILABLE");
  expect(warnings).toContain("a thread that reads conversations has ended: it exited");
  expect((await readRow(world.call(), id)).row.members).toHaveLength(contexts.size);
  await threads.stop();
});

test("after a Worker has failed to start, no other is started, and the caller's thread reads", async () => {
  let starts = 0;
  const startMissing = (): Worker => {
    starts += 1;
    return new Worker(entryUrl("server/missing-entry.ts"));
  };
  const world = await storedWorld();
  const call = { ...world.call(), threads: new ReadingThreads(1, startMissing, { warn() {} }) };
  expect(await readRow(call, id).catch((error: unknown) => error)).toHaveProperty("code", "UNAVAILABLE");
  expect((await readRow(call, id)).row.members).toHaveLength(contexts.size);
  expect(starts).toBe(1);
});

test("an input that cannot be cloned fails only its own task", async () => {
  const world = await storedWorld();
  const tasks = [Symbol("id") as never, id].map((input) => runTask(rowTask, world.call(), id, input));
  expect((await Promise.allSettled(tasks)).map(({ status }) => status)).toEqual(["rejected", "fulfilled"]);
});

test("a trace whose service is a number that cannot be cloned is still outlined", async () => {
  const world = await storedWorld();
  const span = Buffer.from(contexts.get(lastTraceId)?.[0]?.payload ?? []).toString();
  const payload = span.replace('"service.name":"garden"', '"service.name":12345678901234567891');
  await append(world.ledger, lastTraceId, { key: "span", payload });
  await transcriptOf(world.call(), id);
  using port = new LedgerPort(world.call());
  expect((await port.outlines().trace(lastTraceId)).spans.map(({ service }) => service)).toContain(
    "unknown_service",
  );
});

test("a call is told the processor time of its task", async () => {
  const world = await storedWorld();
  const times: number[] = [];
  await readRow({ ...world.call(), onThreadTime: (ms) => times.push(ms) }, id);
  expect(times.some((ms) => ms !== 0)).toBe(true);
});

test.each([
  { mib: 256, cores: 8, wanted: undefined, count: 0 },
  { mib: 256, cores: 8, wanted: 2, count: 0 },
  { mib: 512, cores: 8, wanted: undefined, count: 1 },
  { mib: 2048, cores: 8, wanted: undefined, count: 2 },
  { mib: 16_384, cores: 1, wanted: undefined, count: 1 },
  { mib: 16_384, cores: 4, wanted: undefined, count: 3 },
  { mib: 16_384, cores: 32, wanted: undefined, count: 4 },
  { mib: 16_384, cores: 32, wanted: 8, count: 8 },
  { mib: 16_384, cores: 32, wanted: 0, count: 0 },
])("the number of threads: %j", ({ mib, cores, wanted, count }) => {
  expect(readingThreadCount(wanted, mib * 2 ** 20, cores)).toBe(count);
});
