// The store beside an erasure, a full ledger, and an application that does unusual things.
import { afterAll, describe, expect, test } from "bun:test";
import { Code, ConnectError } from "@connectrpc/connect";
import { generateId, isToolUIPart, type UIMessage, type UIMessageChunk } from "ai";
import { type ChatStoreOptions, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { until, within } from "../../../support/until.ts";
import { type StoredChat, storedChat, textsOf } from "./stored-chat.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const userId = "user";
const newChat = (options: Partial<ChatStoreOptions> = {}): StoredChat =>
  storedChat({ client: ledger, userId, ...options });
const message = { id: "q1", role: "user", parts: [{ type: "text", text: "q1" }] };

/** Has the events, and never ends. */
const streamOf = (...events: UIMessageChunk[]): ReadableStream<UIMessageChunk> =>
  new ReadableStream({ start: (stream) => events.forEach((event) => stream.enqueue(event)) });

/** Returns a chat whose producer has died after the word "secret". */
async function abandonedChat(): Promise<StoredChat> {
  const chat = newChat();
  await ledger.putBatch(await chat.store.contextOf(chat.id), [
    { key: "message", metadata: { node: "a".repeat(16) }, payload: message },
    {
      key: "start",
      metadata: { node: "b".repeat(16), parent: "a".repeat(16) },
      payload: { silenceMs: 15_000, messageId: "a1" },
    },
    {
      key: "chunks",
      metadata: { producer: "2", batch: "1" },
      payload: [
        { type: "text-start", id: "0" },
        { type: "text-delta", id: "0", delta: "secret" },
      ],
    },
  ]);
  expect(textsOf(await chat.store.load(chat.id))).toEqual(["q1", "secret"]);
  return chat;
}

describe("an erasure", () => {
  test("a stop does not store the words that were erased while it waited", async () => {
    const { store, id } = await abandonedChat();
    const client: LedgerClient = {
      ...ledger,
      async *watch(context, options) {
        await ledger.erase(context, { from: 3n, to: 3n });
        return yield* ledger.watch(context, options);
      },
    };
    await createChatStore({ client, userId }).stop(id);
    expect(await store.state(id)).toMatchObject({ messages: [message], status: "ready" });
  });

  test("of an earlier message changes the version, so a page that returns does not keep the message", async () => {
    const chat = newChat();
    await chat.say("q1", "a1");
    await chat.say("q2", "a2");
    const { version } = await chat.store.state(chat.id);
    await ledger.erase(await chat.store.contextOf(chat.id), { from: 1n, to: 1n });
    expect((await chat.store.state(chat.id)).version).not.toBe(version);
  });

  test("of a chat with an open run works while the ledger refuses new entries", async () => {
    const { store, id } = await abandonedChat();
    const putBatch = (): Promise<never> => Promise.reject(new ConnectError("full", Code.ResourceExhausted));
    await createChatStore({ client: { ...ledger, putBatch }, userId }).delete(id);
    expect(await store.load(id)).toEqual([]);
  });
});

describe("maxMessageBytes", () => {
  const long = "word ".repeat(400);

  test("does not count what the server has written in an answer", async () => {
    const chat = newChat({ maxMessageBytes: 1000 });
    chat.assistant.willReply([long, { tool: "pay", input: {} }], ["paid"], ["a2"]);
    const page = await chat.open();
    await page.sendMessage({ text: "q1" });
    await page.decide(true);
    await page.sendMessage({ text: "q2" });
    expect(textsOf(await chat.store.load(chat.id))).toEqual(["q1", `${long}paid`, "q2", "a2"]);
  });

  test("counts the output of a page's tool", async () => {
    const chat = newChat({ maxMessageBytes: 1000 });
    chat.assistant.willReply([{ tool: "locate", input: {} }]);
    const page = await chat.open();
    await page.sendMessage({ text: "q1" });
    const waiting = page.held;
    await page.locate(long);
    expect(page.error?.message).toContain("the limit is 1000");
    expect(await chat.store.load(chat.id)).toEqual(waiting);
  });
});

describe("the application", () => {
  test("an answer that goes on after the end of a merged stream can still be stopped", async () => {
    const { store, id } = newChat();
    const response = await store.respond({ id, message }, () =>
      streamOf(
        { type: "start" },
        { type: "finish", finishReason: "stop" },
        { type: "start-step" },
        { type: "tool-input-available", toolCallId: "call", toolName: "weather", input: {} },
      ),
    );
    await until("the call is stored", async () => (await store.load(id))[1]?.parts.length === 2);
    const resumed = await store.resume(id);
    await store.stop(id);
    expect((await store.state(id)).ending).toBe("stopped");
    for (const page of [response, resumed]) expect(await page.text()).toContain('"abort"');
  });

  test("an onError that throws does not keep the answer running", async () => {
    const { store, id } = newChat({
      onError(error) {
        throw error;
      },
    });
    const response = await store.respond({ id, message }, () => Promise.reject(new Error("no key")));
    expect(await within("the response ends", response.text())).toContain("An error occurred.");
    expect((await store.state(id)).ending).toBe("failed");
  });

  test("the model is aborted if one of its events cannot be stored", async () => {
    const stored: Promise<unknown>[] = [];
    const { store, id } = newChat({ waitUntil: (work) => void stored.push(work) });
    const signals: AbortSignal[] = [];
    await store.respond({ id, message }, (_, signal) => {
      signals.push(signal);
      return streamOf({ type: "data-row", data: 1n });
    });
    await Promise.all(stored);
    expect([(await store.state(id)).ending, signals[0]?.aborted]).toEqual(["failed", true]);
  });

  test("the page gets a masked error also from an SDK that shows errors by default, as 6.0.50 does", async () => {
    const { store, id } = newChat();
    const response = await store.respond({ id, message }, () => ({
      toUIMessageStream: ({ onError = () => "key sk-1" }: { onError?: () => string }) =>
        streamOf({ type: "error", errorText: onError() }),
    }));
    expect(await response.text()).toContain('"errorText":"An error occurred."');
  });

  test("a denial that comes only with the next question is the result of its call", async () => {
    const chat = newChat();
    chat.assistant.willReply([{ tool: "pay", input: {} }], ["a2"]);
    const page = await chat.open();
    await page.sendMessage({ text: "q1" });
    const id = page.lastMessage?.parts.find(isToolUIPart)?.approval?.id ?? "";
    await page.addToolApprovalResponse({ id, approved: false });
    let history: UIMessage[] = [];
    const body = { id: chat.id, messages: [...page.held, { ...message, id: generateId() }] };
    const response = await chat.store.respond(body, (given) => chat.assistant.answer((history = given)));
    expect(await response.text()).toContain("a2");
    // Version 6 of the SDK gives the model a result only for this state.
    expect(history[1]?.parts.find(isToolUIPart)?.state).toBe("output-denied");
  });
});
