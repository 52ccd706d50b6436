import { afterAll, expect, test } from "bun:test";
import { readUIMessageStream, type UIMessage, type UIMessageChunk } from "ai";
import { type Chunk, doneEvent, textOf } from "../../../src/adapters/ai-sdk/chunks.ts";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const streams = createResumableStreamContext({ client: ledger });

const start = { type: "start", messageId: "answer" };
const end = [{ type: "finish" }, doneEvent];
const text = (delta: string): Chunk[] => [
  { type: "text-start", id: "text" },
  { type: "text-delta", id: "text", delta },
  { type: "text-end", id: "text" },
];
const sse = (chunks: readonly Chunk[]): string => chunks.map(textOf).join("");
const streamOf = <T>(items: readonly T[]): ReadableStream<T> =>
  new ReadableStream({
    start(controller) {
      for (const item of items) controller.enqueue(item);
      controller.close();
    },
  });
const record = (id: string, chunks: readonly Chunk[], messages?: UIMessage[]): Promise<void> =>
  streams.record(id, undefined, { messages })({ stream: streamOf(chunks.map(textOf)) });
const resumed = async (id: string): Promise<string> =>
  await (await streams.resumeResponse(id, { lastMessageId: "" })).text();
const beginning: UIMessage = { id: "answer", role: "assistant", parts: [{ type: "text", text: "one" }] };

test("a replay joins the streams of one message, with one start and one end", async () => {
  await record("joined", [
    start,
    ...text("one"),
    { type: "finish", messageMetadata: { step: 1 } },
    doneEvent,
  ]);
  await record("joined", [{ type: "start", messageId: "other" }, ...text("other"), ...end]);
  await record("joined", [start, ...text("two"), { type: "error", errorText: "no credit" }, doneEvent]);
  await record("joined", []);
  await record("joined", [start, ...text("three"), ...end]);
  const metadata = { type: "message-metadata", messageMetadata: { step: 1 } };
  expect(await resumed("joined")).toBe(
    sse([start, ...text("one"), metadata, ...text("two"), ...text("three"), ...end]),
  );
});

test("the end of a stream is stored although the next has begun", async () => {
  const [held, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const slow: LedgerClient = {
    ...ledger,
    put: (...given) => (held.resolve(), released.promise.then(() => ledger.put(...given))),
  };
  const { readable, writable } = new TransformStream<string, string>({}, {}, { highWaterMark: 10 });
  const writer = writable.getWriter();
  const stored = createResumableStreamContext({ client: slow }).record("late")({ stream: readable });
  await writer.write(textOf(start));
  await held.promise;
  for (const chunk of [...text("one"), ...end]) await writer.write(textOf(chunk));
  await writer.close();
  await record("late", [start, ...text("two"), ...end]);
  released.resolve();
  await stored;
  expect(await resumed("late")).toBe(sse([start, ...text("one"), ...text("two"), ...end]));
});

test("with the messages of the request, the SDK rebuilds every kind of part and calls no tool that has a result", async () => {
  const call = (toolCallId: string) => ({ type: "tool-pay", toolCallId, input: { sum: 1 } }) as const;
  const providerMetadata = { model: { signature: "s" } };
  const message: UIMessage = {
    id: "answer",
    role: "assistant",
    metadata: { model: "m" },
    parts: [
      { type: "step-start" },
      { type: "reasoning", id: "r", text: "think", state: "done", providerMetadata },
      { type: "text", text: "one", state: "done" },
      { type: "source-url", sourceId: "s", url: "https://example.com/" },
      { type: "file", mediaType: "text/plain", url: "data:,a" },
      { type: "data-weather", id: "w", data: "rain" },
      { ...call("a"), state: "output-available", output: "paid", callProviderMetadata: providerMetadata },
      { ...call("b"), state: "output-error", errorText: "no" },
      { ...call("c"), state: "output-denied", approval: { id: "1", approved: false, reason: "no" } },
      { ...call("d"), state: "approval-responded", approval: { id: "2", approved: true, signature: "s" } },
      { ...call("e"), type: "dynamic-tool", toolName: "find", state: "output-available", output: null },
    ],
  };
  await record("parts", [start, ...text("two"), ...end], [message]);
  const lines = (await resumed("parts")).matchAll(/^data: (\{.*)$/gm);
  const events = Array.from(lines, ([, json = ""]) => JSON.parse(json) as UIMessageChunk);
  const rebuilt = await Array.fromAsync(
    readUIMessageStream({ stream: streamOf(events), terminateOnError: true }),
  );
  expect(rebuilt.at(-1)).toEqual({
    ...message,
    parts: [...message.parts, { type: "text", text: "two", state: "done" }],
  });
  const toRun = events.flatMap((event) => (event.type === "tool-input-available" ? [event.toolCallId] : []));
  expect(toRun).toEqual(["c", "d"]);
});

test("an ended continuation is replayed to a page that has only the parts before it", async () => {
  await record("count", [start, ...text("two"), ...end], [beginning]);
  const statusWith = async (lastPartCount: string | null): Promise<number> =>
    (await streams.resumeResponse("count", { lastMessageId: "answer", lastPartCount })).status;
  expect(await Promise.all(["1", "2", null].map(statusWith))).toEqual([200, 204, 204]);
});

test("an answer to a question begins anew, also under an id that was used", async () => {
  await record("again", [start, ...text("one"), ...end]);
  await record("again", [start, ...text("two"), ...end], [{ id: "question", role: "user", parts: [] }]);
  expect(await resumed("again")).toBe(sse([start, ...text("two"), ...end]));
});

test("an erased beginning is an error without a start, so the page keeps its message", async () => {
  await record("erased", [start, ...text("two"), ...end], [beginning]);
  await ledger.erase("streams/erased", 1);
  expect(await resumed("erased")).toBe(
    sse([{ type: "error", errorText: "The beginning of the answer is erased." }, doneEvent]),
  );
});

test("a stream whose last batch is erased does not pass for finished", async () => {
  // This text fills a batch.
  const first = [start, ...text("x".repeat(300_000))].slice(0, 3);
  await record("tail", [...first, ...text("secret"), ...end]);
  const [last] = await ledger.last("streams/tail", { key: "chunks", limit: 1 });
  await ledger.erase("streams/tail", last?.sequence ?? 0);
  expect(await resumed("tail")).toEndWith(sse([{ type: "abort", reason: "deleted" }, doneEvent]));
});

test.each(["before", "after"])(
  "an earlier stream that is erased %s its continuation is an error",
  async (when) => {
    const id = `expired-${when}`;
    await record(id, [start, ...text("one"), ...end]);
    const [last] = await ledger.last(`streams/${id}`, { limit: 1 });
    const expire = (): Promise<unknown> =>
      ledger.erase(`streams/${id}`, { from: 1n, to: last?.sequence ?? 0n });
    if (when === "before") await expire();
    await record(id, [start, ...text("two"), ...end]);
    if (when === "after") await expire();
    expect(await resumed(id)).toBe(
      sse([{ type: "error", errorText: "The beginning of the answer is erased." }, doneEvent]),
    );
    const fresh = [{ type: "start", messageId: "next" }, ...text("three"), ...end];
    await record(id, fresh);
    expect(await resumed(id)).toBe(sse(fresh));
  },
);

test("a replay finds the beginning of its message behind any number of other streams", async () => {
  await record("far", [start, ...text("one"), ...end]);
  for (const messageId of "abcdef") await record("far", [{ type: "start", messageId }, ...end]);
  await record("far", [start, ...text("two"), ...end]);
  expect(await resumed("far")).toBe(sse([start, ...text("one"), ...text("two"), ...end]));
});
