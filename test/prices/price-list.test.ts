import { expect, test } from "bun:test";
import { calcPrice, waitForUpdate } from "@pydantic/genai-prices";
import fc from "fast-check";
import manifest from "../../package.json";
import { providerOf } from "../../src/readers/formats/providers.ts";
import type { Tokens } from "../../src/readers/message.ts";
import { moneyText, spendNote } from "../../src/core/money.ts";
import { checkedPrice, ownPricesOf } from "../../src/readers/prices/own-price.ts";
import { listedTariffs } from "../../src/readers/prices/price-list.ts";
import { listDate, type PricedStep, Pricer } from "../../src/readers/prices/pricer.ts";
import { spendOf } from "../../src/readers/prices/spend-sum.ts";
import { sized } from "../support/sized.ts";

const pricer = new Pricer(listedTariffs);
const noonMs = Date.UTC(2026, 9, 1, 12);
const providers = (await waitForUpdate()) ?? [];

function callOf(model: string, tokens: Tokens = { input: 1000, output: 100 }, timeMs = noonMs): PricedStep {
  return { kind: "model", model, tokens, timeMs, cost: undefined };
}

test("the list's date is that of the pinned version", () => {
  expect([manifest.dependencies["@pydantic/genai-prices"], listDate]).toEqual(["0.1.13", "2026-10-15"]);
});

test("an estimate equals the library's for any model, time and counts", () => {
  const models = providers
    .flatMap(({ id: provider, models }) =>
      models.map(({ id, prices }) => ({ provider, id, rates: JSON.stringify(prices) })),
    )
    .filter(({ rates }) => rates.includes("_mtok"));
  const intricate = models.filter(({ rates }) => /tiers|constraint|audio|reasoning|requests|1h/.test(rates));
  const model = fc.oneof(fc.constantFrom(...models), fc.constantFrom(...intricate));
  const count = fc.oneof(fc.constant(0), fc.nat(1000), fc.nat(200_000));
  const halfHourMs = 1_800_000;
  const time = fc.nat(40_000).map((halfHours) => Date.UTC(2025, 0) + halfHours * halfHourMs);
  const counts = fc.record({
    plain: count,
    read: count,
    written: count,
    hour: count,
    heard: count,
    heardAgain: count,
    said: count,
    thought: count,
    spoken: count,
    searches: fc.nat(3),
  });
  const property = fc.property(model, time, counts, ({ provider, id }, timeMs, parts) => {
    const cached = parts.read + parts.heardAgain;
    const cacheWritten = parts.written + parts.hour;
    const input = parts.plain + parts.heard + cached + cacheWritten;
    const output = parts.said + parts.thought + parts.spoken;
    const extras = {
      writtenForAnHour: parts.hour,
      audioInput: parts.heard + parts.heardAgain,
      audioCached: parts.heardAgain,
      audioOutput: parts.spoken,
      webSearches: parts.searches,
    };
    const usage = {
      input_tokens: input,
      output_tokens: output,
      cache_read_tokens: cached,
      cache_write_tokens: cacheWritten,
      cache_write_1h_tokens: parts.hour,
      input_audio_tokens: extras.audioInput,
      cache_audio_read_tokens: parts.heardAgain,
      output_audio_tokens: parts.spoken,
      output_reasoning_tokens: parts.thought,
      web_searches: parts.searches,
    };
    const expected = calcPrice(usage, id, { providerId: provider, timestamp: new Date(timeMs) });
    fc.pre(expected !== null && input + output > 0);
    const tokens = { input, output, cached, cacheWritten, reasoning: parts.thought, extras, provider };
    expect(pricer.costOf(callOf(id, tokens, timeMs))).toBeCloseTo(expected.total_price, 10);
  });
  fc.assert(property, { numRuns: sized(1000, 30_000) });
});

test("a tier begins above its number of tokens", () => {
  const costOf = (input: number): number | undefined =>
    pricer.costOf(callOf("gemini-2.5-pro", { input, output: 0 }));
  expect([costOf(200_000), costOf(200_001)]).toEqual([0.25, 0.5000025]);
});

const onBedrock = "us.anthropic.claude-sonnet-4-5-20250929-v1:0";

test.each([
  ["openai:gpt-4o", "", "gpt-4o", "openai"],
  ["openai/GPT-4o", "litellm", "gpt-4o", "openai"],
  ["gpt-4o", "strands-agents", "gpt-4o", "openai"],
  ["gpt-4o", "azure.ai.openai", "gpt-4o", "azure"],
  ["text-embedding-3-small", "openai.embedding", "text-embedding-3-small", "openai"],
  ["models/gemini-2.5-pro", "gcp.gemini", "gemini-2.5-pro", "google"],
  ["publishers/google/models/gemini-2.5-pro", "", "gemini-2.5-pro", "google"],
  [
    "projects/p/locations/us/publishers/google/models/gemini-2.5-pro",
    "vertex_ai",
    "gemini-2.5-pro",
    "google",
  ],
  ["google-gla:gemini-2.5-pro", "", "gemini-2.5-pro", "google"],
  ["deepseek-chat", "openai", "deepseek-chat", "deepseek"],
  ["deepseek/deepseek-r1", "openrouter", "deepseek/deepseek-r1", "openrouter"],
  ["openrouter/deepseek/deepseek-r1", "", "deepseek/deepseek-r1", "openrouter"],
  ["openai/gpt-oss-120b", "groq.chat", "openai/gpt-oss-120b", "groq"],
  [onBedrock, "", onBedrock, "aws"],
  [`bedrock/${onBedrock}`, "", onBedrock, "aws"],
  ["claude-sonnet-4-5-20250929", "aws.bedrock", onBedrock, "aws"],
])("%s from %p has the price of %s at %s", (model, name, listedModel, providerId) => {
  const options = { providerId, timestamp: new Date(noonMs) };
  const expected = calcPrice({ input_tokens: 1000, output_tokens: 100 }, listedModel, options);
  const tokens = { input: 1000, output: 100, provider: providerOf({ name, model }) };
  expect(pricer.costOf(callOf(model, tokens))).toBeCloseTo(expected?.total_price ?? NaN, 12);
});

test.each([
  ["deepseek-r1", { name: "ollama" }],
  ["deepseek-r1", { name: "openai", address: "http://localhost:11434/v1/" }],
  ["deepseek-r1", { name: "vllm" }],
  ["deepseek-r1:7b", {}],
  ["deepseek-r1-distill-qwen-7b", {}],
  ["ollama_chat/deepseek-r1", {}],
  ["openai/gpt-oss-120b", {}],
  ["whisper-1", {}],
  ["", {}],
])("%p with %j has no price", (model, hints) => {
  expect(pricer.costOf(callOf(model, { input: 9, output: 9, provider: providerOf(hints) }))).toBeUndefined();
});

test("a sum tells free, estimated and unknown calls apart", () => {
  const [estimated, unknown] = [callOf("gpt-4o"), callOf("support-7b")];
  const free = { ...estimated, cost: 0 };
  const told = (...steps: PricedStep[]): string[] =>
    [moneyText, spendNote].map((text) => text(spendOf(pricer, steps)));
  expect(told(free)).toEqual(["$0.00", ""]);
  expect(told(unknown)).toEqual(["–", "the call has no price"]);
  expect(told(free, estimated, unknown)).toEqual([
    "~$0.0035+",
    `partly estimated with the price list of ${listDate}; 1 of 3 calls has no price`,
  ]);
});

test("a call that reports 0 tokens has no price", () => {
  expect(pricer.costOf(callOf("gpt-4o", { input: 0, output: 0 }))).toBeUndefined();
});

test.each(["openrouter/acme/support-7b", "publishers/acme/models/support-7b"])(
  "an own price covers %s",
  (model) => {
    const price = checkedPrice({ model: "support-7b", input: 1, output: 1 });
    expect(ownPricesOf(new Map([[price.model, [price]]]), model, undefined)).toEqual([price]);
  },
);
