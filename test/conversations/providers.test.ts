/** The usage objects and content blocks of providers, as all formats read them. */

import { expect, test } from "bun:test";
import { messageOf } from "../../src/readers/formats/message-of.ts";
import { partsOf } from "../../src/readers/formats/parts.ts";
import { tokensOf } from "../../src/readers/formats/usage.ts";
import { contentsOf } from "../../src/readers/formats/words.ts";
import { jsonOf } from "../../src/readers/message.ts";

const writing = {
  Anthropic: {
    input_tokens: 10,
    cache_read_input_tokens: 60,
    cache_creation_input_tokens: 30,
    output_tokens: 20,
  },
  LiteLLM: {
    prompt_tokens: 100,
    cache_read_input_tokens: 60,
    cache_creation_input_tokens: 30,
    completion_tokens: 20,
  },
  Bedrock: {
    inputTokens: 10,
    cacheReadInputTokens: 60,
    cacheWriteInputTokens: 30,
    outputTokens: 20,
    totalTokens: 120,
  },
  Strands: {
    inputTokens: 100,
    cacheReadInputTokens: 60,
    cacheWriteInputTokens: 30,
    outputTokens: 20,
    totalTokens: 120,
  },
  LangChain: {
    input_tokens: 100,
    output_tokens: 20,
    input_token_details: { cache_read: 60, cache_creation: 30 },
  },
  "Pydantic AI": { input_tokens: 100, output_tokens: 20, cache_read_tokens: 60, cache_write_tokens: 30 },
  "the AI SDK": { inputTokens: { total: 100, cacheRead: 60, cacheWrite: 30 }, outputTokens: { total: 20 } },
};
const reasoning = {
  OpenAI: {
    input_tokens: 100,
    output_tokens: 20,
    total_tokens: 120,
    output_tokens_details: { reasoning_tokens: 5 },
  },
  xAI: {
    prompt_tokens: 100,
    completion_tokens: 15,
    total_tokens: 120,
    completion_tokens_details: { reasoning_tokens: 5 },
  },
  Gemini: {
    promptTokenCount: 90,
    toolUsePromptTokenCount: 10,
    candidatesTokenCount: 15,
    thoughtsTokenCount: 5,
  },
};

test.each(Object.entries(writing))("the input of %s includes the cache once", (_, usage) => {
  expect(tokensOf(usage)).toEqual({ input: 100, output: 20, cached: 60, cacheWritten: 30 });
});

test.each(Object.entries(reasoning))("the output of %s includes the reasoning once", (_, usage) => {
  expect(tokensOf(usage)).toEqual({ input: 100, output: 20, reasoning: 5 });
});

test("LangChain's summary is not the user's", () => {
  const message = { type: "human", content: "So far", additional_kwargs: { lc_source: "summarization" } };
  expect(messageOf(message)?.role).toBe("summary");
});

test("the blocks of Bedrock and Genkit are parts", () => {
  const parts = partsOf([
    { reasoningContent: { reasoningText: { text: "Dry soil" } } },
    { cachePoint: { type: "default" } },
    { toolUse: { toolUseId: "a", name: "water", input: { bed: 1 } } },
    { toolResult: { toolUseId: "a", status: "error", content: [{ text: "No hose" }] } },
    { toolResult: { toolUseId: "b", content: [{ json: { litres: 2 } }] } },
    { image: { format: "png", source: { bytes: "AAAA" } } },
    { toolRequest: { ref: "c", name: "weed", input: {} } },
    { toolResponse: { ref: "c", name: "weed", output: 3 } },
  ]);
  expect(parts).toEqual([
    { kind: "reasoning", text: "Dry soil" },
    { kind: "call", id: "a", name: "water", arguments: jsonOf({ bed: 1 }) },
    { kind: "result", callId: "a", value: jsonOf("No hose"), isError: true },
    { kind: "result", callId: "b", value: jsonOf({ litres: 2 }), isError: false },
    { kind: "file", mediaType: "image/png", base64: "AAAA" },
    { kind: "call", id: "c", name: "weed", arguments: jsonOf({}) },
    { kind: "result", callId: "c", name: "weed", value: jsonOf(3), isError: false },
  ]);
});

test.each([
  { type: "tool-water", toolCallId: "a", state: "output-denied", approval: { reason: "It rains" } },
  { type: "tool-result", toolCallId: "a", output: { type: "execution-denied", reason: "It rains" } },
])("the AI SDK's denial in $type is a rejection", (block) => {
  expect(partsOf(block).at(-1)).toMatchObject({
    value: jsonOf("It rains"),
    isError: false,
    isRejected: true,
  });
});

test("the contents of a call have all its arguments", () => {
  const input = { id: "quince", data: { status: "ripe" } };
  const parts = partsOf({ type: "tool_use", id: "a", name: "pick", input });
  expect(contentsOf([{ parts }], "1")).toEqual([
    { value: [["pick", input]], messageId: "1", isInstruction: false },
  ]);
});
