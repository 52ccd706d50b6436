/** What gateways, their clients and exports write adds no call, turn or answer. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { tokensOf } from "../../src/readers/formats/usage.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { bike, chatOf, dog, forBike, forDog, model, rolesOf, said } from "./span-trees.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

const responseId = "chatcmpl-Zq8Lr2Vx7Kd4Nw9Tb3Hy";
const named = { "gen_ai.request.model": "gpt-4o" };
const answered = { ...model("", [bike], forBike).attributes, ...named };
const root: WrittenSpan = { id: 1, end: 900 };

function usage(input: number, output: number): Record<string, number> {
  return { "gen_ai.usage.input_tokens": input, "gen_ai.usage.output_tokens": output };
}

async function read(...spans: WrittenSpan[]): Promise<Conversation> {
  const inChat = spans.map((span) => ({ ...span, attributes: { "session.id": "chat", ...span.attributes } }));
  return await conversationIn(await storedSpans(inChat), "otel/shop/chat");
}

/** Returns the input tokens of each call. */
function callsOf(conversation: Conversation): (number | "failed" | undefined)[] {
  return stepsOf(conversation)
    .filter(({ kind }) => kind === "model")
    .map(({ error, message }) => (error === undefined ? message.tokens?.input : "failed"));
}

test("a span with only a model is a call only in a trace that has no better one", async () => {
  const routing = { id: 2, end: 3, parent: 1, attributes: named };
  const call = { id: 10, end: 800, parent: 1, attributes: { ...answered, ...usage(900, 30) } };
  expect(callsOf(await read(root, routing, call))).toEqual([900]);
  expect(callsOf(await read(root, routing))).toEqual([undefined]);
});

test("a failure with 0 tokens is the failure without tokens around it", async () => {
  const { attributes = {} } = model("", [bike]);
  const client = { id: 10, end: 800, parent: 1, attributes, error: "400" };
  const gateway = {
    ...client,
    id: 20,
    end: 700,
    scope: "gateway",
    attributes: { ...attributes, ...usage(0, 0) },
  };
  expect(callsOf(await read(root, client, gateway))).toEqual(["failed"]);
});

test.each([
  ["has answered", undefined, ["failed", 900], true],
  ["has answered after an attempt without text", undefined, ["failed", 900], false],
  ["has failed too", "502", ["failed", "failed"], true],
] as const)(
  "a gateway's fallback that %s comes after the failed attempt",
  async (_, error, calls, hasText) => {
    const { attributes: asked = {} } = model("", [bike]);
    const attributes = error === undefined ? { ...answered, ...usage(900, 30) } : asked;
    const outcome = { attributes, ...(error && { error }) };
    const atGateway = { parent: 10, service: "gateway" };
    const conversation = await read(
      root,
      { id: 10, end: 800, parent: 1, ...outcome },
      {
        id: 20,
        end: 300,
        ...atGateway,
        attributes: hasText ? asked : { ...named, "gen_ai.operation.name": "chat" },
        error: "429",
      },
      { id: 310, end: 790, ...atGateway, ...outcome },
    );
    expect(callsOf(conversation)).toEqual([...calls]);
    expect(rolesOf(conversation)).toBe("user assistant assistant");
    expect(stepsOf(conversation).at(-1)?.error).toBe(error);
  },
);

test.each([
  ["within", 10],
  ["beside", 1],
])("a span with the same response id %s a call has that call's true counts", async (_, parent) => {
  const same = { ...answered, "gen_ai.response.id": responseId };
  const client = { id: 10, end: 800, parent: 1, attributes: { ...same, ...usage(870, 80) } };
  const gateway = {
    id: 20,
    end: 700,
    parent,
    scope: "gateway",
    attributes: { ...same, ...usage(1000, 100) },
  };
  const conversation = await read(root, client, gateway);
  expect([callsOf(conversation), chatOf(conversation)]).toEqual([[1000], [bike, forBike]]);
});

test.each([
  ["has the answer", forBike],
  ["runs in the background", undefined],
])("fetches belong to their call, which %s", async (_, answer) => {
  const ofResponse = { ...named, "gen_ai.response.id": responseId };
  const call = { ...model("", [bike], answer).attributes, ...ofResponse, ...usage(900, 30) };
  const fetches = [answer, forBike, forBike].map((text, at) => ({
    trace: 2 + at,
    id: 1000 * (at + 1),
    attributes: {
      ...ofResponse,
      "gen_ai.operation.name": "fetch_response",
      "gen_ai.output.messages": text && JSON.stringify([said("assistant", text)]),
    },
  }));
  const conversation = await read({ ...root, attributes: call }, ...fetches);
  expect([callsOf(conversation), chatOf(conversation)]).toEqual([[900], [bike, forBike]]);
});

test("a span without an end encloses its children", async () => {
  const run = { "openinference.span.kind": "CHAIN", "input.value": bike, "output.value": forBike };
  const call = { id: 10, end: 800, parent: 1, attributes: answered };
  expect(chatOf(await read({ id: 1, restNs: 0, attributes: run }, call))).toEqual([bike, forBike]);
});

function turnsWith(outputs: readonly string[], kept: string): WrittenSpan[] {
  return [[bike], [bike, kept, dog]].map((history, at) => ({
    trace: at + 1,
    id: 1000 * (at + 1),
    attributes: { ...model("", history).attributes, "gen_ai.completion": outputs[at] },
  }));
}

test("the member of an unknown output that the next request repeats is the answer, in later calls too", async () => {
  const outputs = [forBike, forDog].map((words) =>
    JSON.stringify({ route: "Sent to the east.", said: words }),
  );
  expect(chatOf(await read(...turnsWith(outputs, forBike)))).toEqual([bike, forBike, dog, forDog]);
  const [first = "", second = ""] = outputs;
  expect(chatOf(await read(...turnsWith(outputs, first)))).toEqual([bike, first, dog, second]);
});

test.each(["null", '"None"', "undefined", '{"completion":null,"reasoning":null}'])(
  "%s is no answer of a failed call",
  async (output) => {
    const attributes = { ...model("", [bike]).attributes, "gen_ai.completion": output };
    expect(chatOf(await read({ ...root, attributes, error: "400" }))).toEqual([bike]);
  },
);

test("a person's message that begins like a summary is a turn", async () => {
  const pasted = "Summary of the conversation so far: my bike was lost. What now?";
  const conversation = await read(
    { trace: 1, id: 1000, ...model("", [pasted], forBike) },
    { trace: 2, id: 2000, ...model("", [pasted, forBike, dog], forDog) },
  );
  expect(rolesOf(conversation)).toBe("user assistant user assistant");
});

test.each<[object]>([
  [{ inputTokens: 10_000, outputTokens: 100, cacheReadTokens: 8000, thinkingTokens: 40 }],
  [{ PromptTokens: 10_000, CompletionTokens: 100, Details: { CacheHitTokens: 8000, ReasoningTokens: 40 } }],
  [{ input: 2000, output: 100, cacheRead: 8000, reasoning: 40, totalTokens: 10_100 }],
  [{ tokens_in: 2000, tokens_out: 100, CacheReadInputTokens: 8000, thought_tokens: 40, max_tokens: 500 }],
  [
    {
      input_tokens: 10_000,
      output_tokens: 100,
      details: { cache_read_input_tokens: 8000, thinking_tokens: 40 },
    },
  ],
])("the members of the usage %j are read by their words", (counts) => {
  expect(tokensOf(counts)).toEqual({ input: 10_000, output: 100, cached: 8000, reasoning: 40 });
});

test.each<[string, object, object]>([
  [
    "a cache that only the provider's own usage has",
    {
      inputTokens: 205,
      inputTokenDetails: { noCacheTokens: 205 },
      outputTokens: 22,
      raw: { cached_tokens: 192 },
    },
    { input: 205, output: 22, cached: 192 },
  ],
  [
    "the provider's own usage before the framework's",
    { raw: { candidatesTokenCount: 20 }, inputTokens: { total: 100 }, outputTokens: { total: 320 } },
    { input: 100, output: 320 },
  ],
  [
    "OpenAI's writes to the cache",
    { input_tokens: 1000, output_tokens: 20, cached_input_tokens: 0, cache_write_input_tokens: 900 },
    { input: 1000, output: 20, cacheWritten: 900 },
  ],
  [
    "as many cached as reasoning tokens",
    { inputTokens: 100, outputTokens: 20, totalTokens: 184, reasoningTokens: 64, cachedInputTokens: 64 },
    { input: 100, output: 84, cached: 64, reasoning: 64 },
  ],
  [
    "Cohere's billed units",
    { billedUnits: { inputTokens: 5, outputTokens: 20 }, tokens: { inputTokens: 205, outputTokens: 22 } },
    { input: 205, output: 22 },
  ],
  [
    "numbers of images",
    { input_tokens: 9, output_tokens: 100, generated_images: 1, prompt_tokens_details: { image_count: 2 } },
    { input: 9, output: 100 },
  ],
])("a usage with %s has its true counts", (_, counts, tokens) => {
  expect(tokensOf(counts) as unknown).toEqual(tokens);
});
