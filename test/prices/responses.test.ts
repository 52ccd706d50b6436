/** A provider's response gives the same facts whether it is stored or traced. */

import { expect, test } from "bun:test";
import { answerFactsOf } from "../../src/readers/formats/message-of.ts";
import { messagesOf } from "../../src/readers/formats/pydantic-ai/messages.ts";
import type { Message } from "../../src/readers/message.ts";
import { type CostedStep, withCopiedUsage } from "../../src/readers/twins/counted-usage.ts";
import {
  conversationIn,
  storedSpans,
  traceContext,
  type WrittenSpan,
} from "../conversations/written-traces.ts";
import written from "./library-responses.json";

const usage = { prompt_tokens: 100, completion_tokens: 20 };
const ofClaude = { input_tokens: 100, output_tokens: 20 };
const ofGemini = { promptTokenCount: 100, candidatesTokenCount: 20 };
const said = {
  "openinference.span.kind": "LLM",
  "llm.model_name": "model-1",
  "llm.input_messages.0.message.role": "user",
  "llm.input_messages.0.message.content": "Where is it?",
  "llm.output_messages.0.message.role": "assistant",
  "llm.output_messages.0.message.content": "On its way.",
};
const counted = { "llm.token_count.prompt": 100, "llm.token_count.completion": 20 };

async function answerIn(...spans: WrittenSpan[]): Promise<Message> {
  const { messages } = await conversationIn(await storedSpans(spans), traceContext(1));
  return messages.find(({ role }) => role === "assistant") ?? expect.unreachable();
}

function traced(response: unknown, attributes: object = {}): Promise<Message> {
  return answerIn({
    id: 1,
    attributes: { ...said, "output.value": JSON.stringify(response), ...attributes },
  });
}

function factsOf({ tokens, cost, finish }: Pick<Message, "tokens" | "cost" | "finish">): object {
  const { input: _, output: __, extras, ...terms } = tokens ?? {};
  const kinds = Object.entries({ ...extras, ...extras?.visual, visual: 0 }).filter(([, count]) => count > 0);
  return { ...terms, ...Object.fromEntries(kinds), cost, finish };
}

const billed = (cost: number): object => ({ cost, isBilled: true });
const viaVercel = (credentialType: string, cost: string): object => ({
  usage,
  providerMetadata: {
    gateway: {
      cost,
      marketCost: "0.5",
      routing: { modelAttempts: [{ providerAttempts: [{ credentialType, success: true }] }] },
    },
  },
});

test.each<[string, object, object]>([
  [
    "OpenRouter",
    { usage: { ...usage, cost: 0.5, is_byok: false, cost_details: { upstream_inference_cost: 0.5 } } },
    billed(0.5),
  ],
  [
    "OpenRouter with an own key",
    { usage: { ...usage, cost: 0.25, is_byok: true, cost_details: { upstream_inference_cost: 5 } } },
    billed(5.25),
  ],
  [
    "OpenRouter in the AI SDK",
    {
      usage,
      providerMetadata: { openrouter: { usage: { cost: 0, costDetails: { upstreamInferenceCost: 5 } } } },
    },
    billed(5),
  ],
  ["a free call", { usage: { ...usage, cost: 0 } }, billed(0)],
  ["Vercel's gateway", viaVercel("system", "0.25"), billed(0.25)],
  ["Vercel's gateway with an own key", viaVercel("byok", "0"), billed(0.5)],
  ["Perplexity", { usage: { ...usage, cost: { request_cost: 0.005, total_cost: 0.006 } } }, billed(0.006)],
  ["xAI", { usage: { ...usage, cost_in_usd_ticks: 37_756_000 } }, billed(0.0037756)],
  ["LiteLLM", { usage, _hidden_params: { response_cost: 0.5 } }, { cost: 0.5 }],
  [
    "LiteLLM's proxy",
    { usage, response_metadata: { headers: { "x-litellm-response-cost": "0.5" } } },
    billed(0.5),
  ],
  [
    "OpenAI",
    { usage, service_tier: "flex", choices: [{ finish_reason: "length" }] },
    { tier: "flex", finish: "length" },
  ],
  ["OpenAI's standard tier", { usage, service_tier: "default", metadata: { service_tier: "gold" } }, {}],
  [
    "OpenAI's refusal",
    { usage, choices: [{ finish_reason: "stop", message: { refusal: "No." } }] },
    { finish: "refused" },
  ],
  [
    "OpenAI's batch",
    { id: "batch_req_1", response: { body: { usage, service_tier: "default" } } },
    { tier: "batch" },
  ],
  [
    "OpenAI's Responses",
    {
      object: "response",
      usage: ofClaude,
      status: "incomplete",
      incomplete_details: { reason: "content_filter" },
    },
    { finish: "filtered" },
  ],
  [
    "OpenAI's images",
    {
      usage: {
        ...ofClaude,
        input_tokens_details: { image_tokens: 60 },
        output_tokens_details: { image_tokens: 20 },
      },
    },
    { imageInput: 60, imageOutput: 20 },
  ],
  [
    "Anthropic",
    { usage: { ...ofClaude, service_tier: "standard", speed: "fast" }, stop_reason: "tool_use" },
    { tier: "fast", finish: "tool_calls" },
  ],
  [
    "Anthropic's batch",
    { usage: { ...ofClaude, service_tier: "batch", speed: "standard" }, stop_reason: "refusal" },
    { tier: "batch", finish: "refused" },
  ],
  [
    "Bedrock",
    {
      usage: {
        inputTokens: 70,
        outputTokens: 20,
        cacheWriteInputTokens: 30,
        cacheDetails: [
          { ttl: "1h", inputTokens: 10 },
          { ttl: "5m", inputTokens: 20 },
        ],
      },
      serviceTier: { type: "priority" },
      stopReason: "guardrail_intervened",
    },
    { cacheWritten: 30, writtenForAnHour: 10, tier: "priority", finish: "filtered" },
  ],
  [
    "Vertex AI",
    {
      usageMetadata: {
        ...ofGemini,
        trafficType: "ON_DEMAND_FLEX",
        promptTokensDetails: [
          ["TEXT", 10],
          ["AUDIO", 40],
          ["IMAGE", 20],
          ["DOCUMENT", 5],
          ["VIDEO", 25],
        ].map(([modality, tokenCount]) => ({ modality, tokenCount })),
        candidatesTokensDetails: [{ modality: "IMAGE", tokenCount: 20 }],
      },
      candidates: [{ finishReason: "MAX_TOKENS" }],
    },
    { tier: "flex", audioInput: 40, imageInput: 25, videoInput: 25, imageOutput: 20, finish: "length" },
  ],
  [
    "Gemini's blocked prompt",
    { usageMetadata: { ...ofGemini, trafficType: "ON_DEMAND" }, promptFeedback: { blockReason: "OTHER" } },
    { finish: "filtered" },
  ],
  [
    "LangChain, whose own count lacks details",
    {
      usage_metadata: { ...ofClaude, input_token_details: { priority: 60, priority_cache_read: 40 } },
      response_metadata: {
        finish_reason: "stopstop",
        token_usage: { ...usage, cost: 0.5, completion_tokens_details: { image_tokens: 9 } },
      },
    },
    { ...billed(0.5), cached: 40, imageOutput: 9, tier: "priority", finish: "stop" },
  ],
  [
    "a tier that is no word",
    { usage, service_tier: "<b>gold</b>", finish_reason: "tired" },
    { finish: "other" },
  ],
])("%s", async (_, response, expected) => {
  expect(factsOf(answerFactsOf({ ...response }))).toEqual(expected);
  expect(factsOf(await traced(response))).toEqual(expected);
});

test("a model's structured answer is no bill and no tier", async () => {
  expect(factsOf(await traced({ cost: 12, service_tier: "priority", usage: { cost: 3 } }, counted))).toEqual(
    {},
  );
});

test.each([{ speed: "fast" }, { service_tier: "priority" }, { speed: "fast", usage: { cost: 3 } }])(
  "%j is no bill and no tier beside a usage from elsewhere",
  async (answer) => {
    const attributes = { "mlflow.chat.tokenUsage": JSON.stringify(ofClaude) };
    for (const facts of [await traced(answer, attributes), answerFactsOf({ usage, metadata: answer })]) {
      expect(facts.tokens?.input).toBe(100);
      expect(factsOf(facts)).toEqual({});
    }
  },
);

test.each([
  { object: "chat.completion", service_tier: "flex" },
  { generations: [[{ generation_info: { service_tier: "flex" } }]] },
])("the response %j tells its tier without a usage", async (response) => {
  expect((await traced(response, counted)).tokens?.tier).toBe("flex");
});

test.each<[object, string | undefined]>([
  [{ "openai.response.service_tier": "flex" }, "flex"],
  [{ "openai.request.service_tier": "priority", "openai.response.service_tier": "default" }, undefined],
  [{ "llm.invocation_parameters": '{"service_tier":"flex"}' }, "flex"],
  [{ "ai.response.providerMetadata": '{"openai":{"serviceTier":"priority"}}' }, "priority"],
])("the attributes %j tell the tier %p", async (attributes, tier) => {
  expect((await traced("On its way.", { ...counted, ...attributes })).tokens?.tier).toBe(tier);
});

test("a bill wins over an instrumentation's estimate, also in the span around it", async () => {
  const response = { usage: { ...usage, cost: 0.5 } };
  const estimated = { ...counted, "llm.cost.total": 9 };
  expect((await traced(response, estimated)).cost).toBe(0.5);
  const [withBill, withEstimate] = [{ ...counted, "output.value": JSON.stringify(response) }, estimated];
  for (const [outer, inner] of [
    [withBill, withEstimate],
    [withEstimate, withBill],
  ]) {
    const spans = [
      { id: 1, end: 9, scope: "framework", attributes: { ...said, ...outer } },
      { id: 2, end: 8, parent: 1, scope: "client", attributes: { ...said, ...inner } },
    ];
    expect((await answerIn(...spans)).cost).toBe(0.5);
  }
});

test("a bill wins over Pydantic AI's estimate", () => {
  const response = { kind: "response", parts: [], usage: { ...ofClaude, cost: "9" } };
  const costWith = (provider_details: object): unknown =>
    messagesOf({ ...response, provider_details })[0]?.cost;
  expect([costWith({}), costWith({ cost: 0.25, is_byok: true, upstream_inference_cost: 5 })]).toEqual([
    9, 5.25,
  ]);
});

test("a traced call takes the bill and the tier that only its stored copy has", () => {
  const tokens = { input: 100, output: 20 };
  const completed = (copy: CostedStep, standIn: CostedStep): unknown =>
    withCopiedUsage(new Map([[copy, standIn]])).get(standIn);
  const withBill = { cost: 0.5, tokens: { ...tokens, isBilled: true } } as const;
  expect(completed(withBill, { cost: 9, tokens })).toEqual(withBill);
  expect(completed({ cost: 9, tokens }, withBill)).toBeUndefined();
  expect(completed({ tokens: { ...tokens, tier: "flex" } }, { tokens })).toEqual({
    tokens: { ...tokens, tier: "flex" },
  });
});

test("a run's billed total is not added to the traced costs of its calls", () => {
  const tokens = { input: 100, output: 20 };
  const standIns = new Map<CostedStep, CostedStep>([
    [
      { tokens, isCostInTotal: true },
      { tokens, cost: 1 },
    ],
    [
      { tokens: { ...tokens, isBilled: true }, cost: 2 },
      { tokens, cost: 1 },
    ],
  ]);
  expect(withCopiedUsage(standIns).size).toBe(0);
});

/** Pydantic AI 2.81, ADK 2.17, google-genai 3.12 and openai 3.76 wrote these from one response of OpenRouter, and one of Vertex AI. */
test.each(Object.entries(written))("the form of %s", async (name, value) => {
  const message =
    typeof value === "string"
      ? await answerIn({ id: 1, attributes: { ...said, "output.value": value } })
      : (messagesOf(value)[0] ?? expect.unreachable());
  const own = name.includes("open") ? billed(5.25) : { audioInput: 40, imageOutput: 20 };
  expect(factsOf(message)).toMatchObject({ tier: "flex", finish: "length", ...own });
});
