import { expect, test } from "bun:test";
import { providerOf } from "../../src/readers/formats/providers.ts";
import { extrasOf, tokensOf } from "../../src/readers/formats/usage.ts";
import type { Tokens } from "../../src/readers/message.ts";
import { moneyText, spendNote } from "../../src/core/money.ts";
import { ModelFinder } from "../../src/readers/prices/list/model-finder.ts";
import { checkedPrice, ownPricesOf } from "../../src/readers/prices/own-price.ts";
import { builtInProviders, listedTariffs } from "../../src/readers/prices/price-list.ts";
import { builtInDate as listDate } from "../../src/readers/prices/list/built-in-version.ts";
import { type PricedStep, Pricer } from "../../src/readers/prices/pricer.ts";
import { spendOf } from "../../src/readers/prices/spend-sum.ts";

const pricer = new Pricer(listedTariffs);
const noonMs = Date.UTC(2026, 9, 1, 12);

function callOf(model: string, tokens: Tokens = { input: 1000, output: 100 }, timeMs = noonMs): PricedStep {
  return { kind: "model", model, tokens, timeMs, cost: undefined };
}

/** A call and its cost by Python's genai-prices, as scripts/update-price-list.ts has recorded them. */
type LibraryCall = [
  provider: string,
  model: string,
  seconds: number,
  tier: string,
  usage: Record<string, number>,
  cost: number,
];

test("an estimate equals the library's for every model, and for random times, tiers and counts", async () => {
  const packed = await Bun.file(`${import.meta.dir}/library-costs.json.zst`).bytes();
  const calls = JSON.parse(Bun.zstdDecompressSync(packed).toString()) as LibraryCall[];
  const differing = calls.filter(([provider, model, seconds, tier, usage, cost]) => {
    const counts =
      tokensOf({ ...usage, reasoning_tokens: usage["output_reasoning_tokens"] }) ?? expect.unreachable();
    const estimate = pricer.costOf(
      callOf(model, { ...counts, provider, tier: tier || undefined }, 1000 * seconds),
    );
    return !(Math.abs((estimate ?? NaN) - cost) < 1e-10);
  });
  expect(differing).toEqual([]);
  // The others are not billed by tokens, or no name finds them.
  const finder = new ModelFinder(builtInProviders);
  const compared = new Set(calls.map(([provider, model]) => finder.find(model.toLowerCase(), provider)));
  expect(compared.size).toBeGreaterThan(0.97 * builtInProviders.flatMap(({ models }) => models).length);
});

test.each([
  ["gpt-5.4", { tier: "flex" }, []],
  ["gpt-5.4", { tier: "scale" }, ["@scale"]],
  ["gpt-5.4", { tier: "flex", provider: "azure" }, ["@flex"]],
  ["claude-opus-4-8", { tier: "fast" }, []],
  ["claude-opus-4-8", { tier: "priority+fast" }, ["@priority+fast"]],
  ["gpt-4", { cached: 5 }, ["cached"]],
  ["gpt-4o", { extras: extrasOf({ imageInput: 5 }) }, []],
  ["gpt-4o", { extras: extrasOf({ imageOutput: 5, audioInput: 5 }) }, ["audio_input", "image_output"]],
  ["gpt-image-1", { extras: extrasOf({ imageOutput: 5 }) }, []],
])("%s with %j lacks the rates %j", (model, facts, missingRates) => {
  const call = callOf(model, { input: 1000, output: 100, ...facts }, Date.UTC(2026, 11, 1));
  expect(spendOf(pricer, [call])).toMatchObject({ estimatedCalls: 1, missingRates });
});

test("a tier is named before the day from which the list has its rates", () => {
  const spend = spendOf(pricer, [callOf("gpt-5.4", { input: 1000, output: 0, tier: "flex" })]);
  expect([spend.total, spendNote(spend)]).toEqual([
    0.0025,
    `estimated with the price list of ${listDate}; no rate for the tier flex`,
  ]);
});

test("a sum names the same few tiers in any order of its calls", () => {
  const calls = "a b c d e f g h".split(" ").map((tier) => callOf("gpt-4o", { input: 1, output: 1, tier }));
  for (const steps of [calls, calls.toReversed()])
    expect(spendOf(pricer, steps).missingRates).toEqual(["@a", "@b", "@c", "@d", "@e"]);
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
  ["gpt-4.1", "api.openai.com", "gpt-4.1", "openai"],
  ["gpt-4.1", "127.0.0.1:8080", "gpt-4.1", "openai"],
  ["openai/gpt-oss-120b", "api.groq.com", "openai/gpt-oss-120b", "groq"],
  ["deepseek/deepseek-r1", "openrouter", "deepseek/deepseek-r1", "openrouter"],
  ["openrouter/deepseek/deepseek-r1", "", "deepseek/deepseek-r1", "openrouter"],
  ["openai/gpt-oss-120b", "groq.chat", "openai/gpt-oss-120b", "groq"],
  [onBedrock, "", onBedrock, "aws"],
  [`bedrock/${onBedrock}`, "", onBedrock, "aws"],
  ["claude-sonnet-4-5-20250929", "aws.bedrock", onBedrock, "aws"],
])("%s from %p has the price of %s at %s", (model, name, listedModel, providerId) => {
  const expected = pricer.costOf(callOf(listedModel, { input: 1000, output: 100, provider: providerId }));
  const tokens = { input: 1000, output: 100, provider: providerOf({ name, model }) };
  expect(pricer.costOf(callOf(model, tokens))).toBeCloseTo(expected ?? NaN, 12);
});

test.each([
  ["deepseek-r1", { name: "ollama" }],
  ["deepseek-r1", { name: "openai", address: "http://localhost:11434/v1/" }],
  ["deepseek-r1", { name: "vllm" }],
  ["deepseek-r1", { name: "localhost:11434" }],
  ["deepseek-r1", { name: "ollama", caller: "ollama" }],
  ["deepseek-r1:7b", {}],
  ["deepseek-r1-distill-qwen-7b", {}],
  ["ollama_chat/deepseek-r1", {}],
  ["openai/gpt-oss-120b", {}],
  ["whisper-1", {}],
  ["", {}],
])("%p with %j has no price", (model, hints) => {
  expect(pricer.costOf(callOf(model, { input: 9, output: 9, provider: providerOf(hints) }))).toBeUndefined();
});

test("a program that reports its own name names no provider", () => {
  expect(providerOf({ name: "shop", caller: "shop" })).toBeUndefined();
  expect(providerOf({ name: "vllm", caller: "shop" })).toBe("vllm");
  expect(providerOf({ name: "openrouter", caller: "openrouter" })).toBe("openrouter");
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
