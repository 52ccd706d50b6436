// The events are those of OpenAI's provider for the Responses API.
import { afterAll, expect, test } from "bun:test";
import { generateId, type UIMessageChunk } from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const store = createChatStore({ url: server.url, userId: "user" });

const item = (itemId: string): { providerMetadata: { openai: { itemId: string } } } => ({
  providerMetadata: { openai: { itemId } },
});
const said = (type: "text" | "reasoning", id: string): UIMessageChunk[] => [
  { type: `${type}-start`, id, ...item(id) },
  { type: `${type}-delta`, id, delta: "words" },
  { type: `${type}-end`, id },
];
const called = (id: string, providerExecuted = false): UIMessageChunk[] => [
  {
    type: "tool-input-available",
    toolCallId: "call",
    toolName: "find",
    input: {},
    providerExecuted,
    ...item(id),
  },
  { type: "tool-output-available", toolCallId: "call", output: "found", providerExecuted },
];
const step: UIMessageChunk = { type: "start-step" };
const stop: UIMessageChunk = { type: "abort" };

/** Answers a question with the events, and returns that answer as the next request's history has it, and as it is loaded. */
async function answerAfter(...events: UIMessageChunk[]): Promise<Record<"given" | "loaded", string[]>> {
  const id = generateId();
  let given: string[] = [];
  for (const text of ["q1", "q2"]) {
    const message = { id: text, role: "user", parts: [{ type: "text", text }] };
    const response = await store.respond({ id, message }, (history) => {
      given = outlineOf(history);
      return new ReadableStream({
        start(stream) {
          for (const event of text === "q1" ? events : []) stream.enqueue(event);
          stream.close();
        },
      });
    });
    await response.text();
  }
  return { given, loaded: outlineOf(await store.load(id)) };
}

/** Returns the item id of each part of the first answer, or else its type. */
function outlineOf(messages: readonly { role: string; parts: readonly { type: string }[] }[]): string[] {
  const parts = messages.find(({ role }) => role === "assistant")?.parts ?? [];
  return parts
    .filter(({ type }) => type !== "step-start")
    .map((part) => /"itemId":"(\w+)"/.exec(JSON.stringify(part))?.[1] ?? part.type);
}

test.each<[string, UIMessageChunk]>([
  ["a stop", stop],
  ["a failure", { type: "error", errorText: "lost" }],
])("after %s the model gets the last step without its items, which stay stored", async (_, ending) => {
  const first = [step, ...said("reasoning", "rs_1"), ...called("fc_1")];
  const last = [...said("reasoning", "rs_2"), ...called("ws_2", true), ...said("text", "msg_2")];
  expect(await answerAfter(...first, step, ...last, ending)).toEqual({
    given: ["rs_1", "fc_1", "text"],
    loaded: ["rs_1", "fc_1", "rs_2", "ws_2", "msg_2"],
  });
});

test("a call of the application's tool stays without its item", async () => {
  const { given } = await answerAfter(step, ...said("reasoning", "rs_1"), ...called("fc_1"), stop);
  expect(given).toEqual(["tool-find"]);
});

test("an answer that reached its limit while it reasoned is left out", async () => {
  const limit: UIMessageChunk = { type: "finish", finishReason: "length" };
  expect(await answerAfter(step, ...said("reasoning", "rs_1"), limit)).toEqual({
    given: [],
    loaded: ["rs_1"],
  });
});

test.each<[string, UIMessageChunk[]]>([
  ["a finished answer", [{ type: "finish", finishReason: "stop" }]],
  ["the step before a stopped one", [step, stop]],
])("%s keeps its items", async (_, ending) => {
  const { given } = await answerAfter(
    step,
    ...said("reasoning", "rs_1"),
    ...said("text", "msg_1"),
    ...ending,
  );
  expect(given).toEqual(["rs_1", "msg_1"]);
});

test("a stopped step without items keeps its reasoning only if something follows it", async () => {
  const providerMetadata = { anthropic: { signature: "s" } };
  const start: UIMessageChunk = { type: "reasoning-start", id: "0", providerMetadata };
  const thought: UIMessageChunk[] = [step, start, { type: "reasoning-end", id: "0" }];
  const words: UIMessageChunk[] = [
    { type: "text-start", id: "1" },
    { type: "text-delta", id: "1", delta: "words" },
  ];
  expect((await answerAfter(...thought, ...words, stop)).given).toEqual(["reasoning", "text"]);
  expect((await answerAfter(...thought, stop)).given).toEqual([]);
});
