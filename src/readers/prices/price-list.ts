/**
 * The built-in price list, from `@pydantic/genai-prices`. It is large, so import this module only on demand. The library has no code
 * that uses the network.
 *
 * @module
 */

import {
  calcPrice,
  type ConditionalPrice,
  findProvider,
  type ModelInfo,
  type ModelPrice,
} from "@pydantic/genai-prices";
import { providerOf } from "../formats/providers.ts";
import { type Rates, ratesOf, type Tariff } from "./tariff.ts";

/** The library finds most makers by the model's name, but not these. */
const makers: readonly (readonly [model: RegExp, provider: string])[] = [
  [/^(?:text-embedding-(?:3|ada)|chatgpt-|codex-|computer-use|ft:)/, "openai"],
  [/^embed-/, "cohere"],
  [/^sonar/, "perplexity"],
  [/^(?:arn:aws|(?:[a-z-]+\.)?(?:anthropic|amazon|meta|mistral|cohere|deepseek|openai|qwen)\.)/, "aws"],
  [/^claude.*@|(?:^|\/)publishers\/[\w-]+\/models\//, "google"],
  [/^accounts\/fireworks\//, "fireworks"],
  [/^@cf\//, "cloudflare"],
];
/** Ollama's tags, files of weights, and open models whose names begin like those that their makers serve. */
const selfHosted = /:|gguf|distill|^gpt-oss/;
const prefixed = /^([\w.-]+)[:/](.+)$/;
/** Each prefix takes a search of the list. An ARN of Bedrock has eight parts. */
const namePartsMax = 10;

/** Takes a name in lower case. The first tariff that applies at a time is the one in force. */
export function listedTariffs(model: string, provider: string | undefined): Tariff[] {
  if (model.split(/[:/]/).length > namePartsMax) return [];
  const prices = (provider === undefined ? findByName(model) : findAt(provider, model))?.prices;
  if (prices === undefined) return [];
  if (!Array.isArray(prices)) return [tariffOf({ prices })];
  // The first price also applies whenever no other does.
  return prices.map((each, at) => tariffOf(at === 0 ? { prices: each.prices } : each)).reverse();
}

/** Returns the provider that a model's name implies. */
export function makerOf(model: string): string | undefined {
  return unlistedMakerOf(model) ?? findProvider({ modelId: model })?.id;
}

function unlistedMakerOf(model: string): string | undefined {
  return makers.find(([pattern]) => pattern.test(model))?.[1];
}

function findByName(model: string): ModelInfo | undefined {
  const maker = unlistedMakerOf(model);
  if (maker !== undefined) return findAt(maker, model);
  const [, prefix, rest] = prefixed.exec(model) ?? [];
  if (rest === undefined) return selfHosted.test(model) ? undefined : calcPrice({}, model)?.model;
  const provider = providerOf({ name: prefix, model: rest });
  return provider === undefined ? findByName(rest) : findAt(provider, rest);
}

/** Gateways put the provider before the model's name. */
function findAt(providerId: string, model: string): ModelInfo | undefined {
  if (findProvider({ providerId }) === undefined) return undefined;
  const found = calcPrice({}, model, { providerId })?.model;
  const rest = prefixed.exec(model)?.[2];
  return found ?? (rest === undefined ? undefined : findAt(providerId, rest));
}

function tariffOf({ constraint, prices }: ConditionalPrice): Tariff {
  return {
    isOwn: false,
    fromMs: constraint?.type === "start_date" ? Date.parse(constraint.start_date) : -Infinity,
    hours:
      constraint?.type === "time_of_date"
        ? { startMs: timeOfDayMs(constraint.start_time), endMs: timeOfDayMs(constraint.end_time) }
        : undefined,
    tiers: tiersOf(prices),
  };
}

function timeOfDayMs(time: string): number {
  return Date.parse(`1970-01-01T${time}`);
}

/** A model without any rate is free. One that is billed by hours or pages has no price for tokens. */
function tiersOf(prices: ModelPrice): Rates[] {
  const keys = Object.keys(prices);
  if (keys.length > 0 && !keys.some((key) => key.endsWith("_mtok"))) return [];
  const tiers = Object.values(prices).flatMap((price) => (typeof price === "object" ? price.tiers : []));
  const starts = new Set([-1, ...tiers.map(({ start }) => start)]);
  return [...starts]
    .sort((one, other) => other - one)
    .map((start) => ratesOf(start, (key) => rateAbove(prices[key], start)));
}

function rateAbove(price: ModelPrice[string], inputTokens: number): number | undefined {
  if (typeof price !== "object") return price;
  return price.tiers.findLast(({ start }) => start <= inputTokens)?.price ?? price.base;
}
