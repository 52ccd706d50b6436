/**
 * The one reader of a provider's response, whether a framework has stored it or a span has it: tokens, tier, cost and finish.
 *
 * @module
 */

import { firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Finish, Message, Tokens } from "../../message.ts";
import { type ProviderHints, providerOf } from "../providers.ts";
import { tokensOf, withDetailsOf } from "../usage.ts";
import { billIn, estimateIn, gatewayBillIn } from "./cost.ts";
import { finishIn } from "./finish.ts";
import { tierIn } from "./tier.ts";

export interface ResponseFacts {
  /** Only the counts. */
  readonly tokens: Tokens | undefined;
  /** As in {@link Tokens}, but `standardTier` if the response says so. */
  readonly tier: string | undefined;
  /** The amount that the provider or a gateway has charged. */
  readonly bill: number | undefined;
  /** The cost that a library has calculated. */
  readonly estimate: number | undefined;
  readonly finish: Finish | undefined;
}

export type CallFacts = Pick<Message, "tokens" | "cost" | "finish">;

/** The objects of a response, each before those within it. */
interface Layers {
  readonly all: JsonObject[];
  readonly usages: JsonObject[];
  /** The tokens of the usages that have some. */
  readonly counts: Tokens[];
  /** Those that have a usage with tokens, or another mark of a provider's response. */
  readonly responses: Set<JsonObject>;
  /** Those in which a framework keeps the provider's further fields. */
  readonly details: JsonObject[];
}

const usageNames = ["usage_metadata", "usageMetadata", "usage"];
/** A framework's own count has fewer details than the provider's. */
const lateUsageNames = ["token_usage", "tokenUsage"];
const detailNames =
  `response_metadata provider_details provider_data providerData providerMetadata provider_metadata
  generation_info _hidden_params gateway openrouter openai azure anthropic bedrock google vertex xai perplexity`.split(
    /\s+/,
  );
/** The members in which providers and frameworks nest a response. Of a list, the first item has the usage of the whole call. */
const wrapperNames =
  `llm_output llmOutput raw response body replies message kwargs meta metadata choices candidates generations
  additional_kwargs`.split(/\s+/);
const nestedNames = [...wrapperNames, ...detailNames];
const responseTypes = /^(?:chat\.completion(?:\.chunk)?|text_completion|response)$/;
const depthMax = 8;
/** Bounds the work for a value that only looks like a response. */
const layersMax = 64;

/** `decode` parses the values that a sender has turned into text. */
export function readResponse(response: unknown, decode: (value: unknown) => unknown = same): ResponseFacts {
  const layers: Layers = { all: [], usages: [], counts: [], responses: new Set(), details: [] };
  collect(response, 0, false, layers, decode);
  const { all, usages, counts, responses, details } = layers;
  const tokens = counts.length === 0 ? undefined : counts.reduce((one, other) => withDetailsOf(one, other));
  // A model's structured answer may have members named `cost` or `service_tier` too, but it has no tokens.
  const terms = all.filter((layer) => responses.has(layer) || details.includes(layer));
  const billing = tokens === undefined ? details : [...usages, ...details];
  return {
    tokens,
    tier: tierIn(tokens === undefined ? terms : [...usages, ...terms]),
    bill: firstIn(billing, billIn) ?? firstIn(details, gatewayBillIn),
    estimate: firstIn(billing, estimateIn),
    finish: finishIn(all),
  };
}

/** Returns the facts of a stored call. An application may keep a cost beside the response. */
export function callFactsOf(response: JsonObject, hints: ProviderHints = {}): CallFacts {
  const told = readResponse(response);
  const ownCost = firstIn([response["usage"], response].filter(isJsonObject), estimateIn);
  return {
    tokens: told.tokens && billedTokens(told.tokens, told, providerOf(hints)),
    cost: told.bill ?? told.estimate ?? ownCost,
    ...(told.finish && { finish: told.finish }),
  };
}

/** Returns the counts with the terms on which they are billed. */
export function billedTokens(
  counts: Tokens,
  { tier, bill }: Pick<ResponseFacts, "tier" | "bill">,
  provider: string | undefined,
): Tokens {
  return {
    ...counts,
    ...(provider && { provider }),
    ...(tier && { tier }),
    ...(bill !== undefined && { isBilled: true }),
  };
}

function collect(
  encoded: unknown,
  depth: number,
  isDetail: boolean,
  layers: Layers,
  decode: (value: unknown) => unknown,
): void {
  if (encoded === undefined || depth === depthMax || layers.all.length === layersMax) return;
  const value = decode(encoded);
  if (Array.isArray(value)) collect(value[0], depth + 1, isDetail, layers, decode);
  if (!isJsonObject(value)) return;
  const addUsages = (names: readonly string[]): void => {
    for (const name of names) {
      const usage = decode(value[name]);
      if (!isJsonObject(usage)) continue;
      const tokens = tokensOf(usage);
      if (tokens !== undefined) {
        layers.responses.add(value);
        layers.counts.push(tokens);
      }
      if (tokens !== undefined || isDetail || depth === 0) layers.usages.push(usage);
    }
  };
  layers.all.push(value);
  if (isDetail) layers.details.push(value);
  if (isMarkedResponse(value)) layers.responses.add(value);
  addUsages(usageNames);
  for (const name of nestedNames)
    if (value[name] !== undefined)
      collect(value[name], depth + 1, detailNames.includes(name), layers, decode);
  addUsages(lateUsageNames);
}

/** A streamed response may lack its usage, and the result of a batch has it further inside. */
function isMarkedResponse({ object, id }: JsonObject): boolean {
  return responseTypes.test(firstText(object) ?? "") || /^(?:chatcmpl-|batch_req_)/.test(firstText(id) ?? "");
}

function firstIn(
  holders: readonly JsonObject[],
  read: (holder: JsonObject) => number | undefined,
): number | undefined {
  for (const holder of holders) {
    const amount = read(holder);
    if (amount !== undefined) return amount;
  }
  return undefined;
}

function same(value: unknown): unknown {
  return value;
}
