/**
 * The costs that providers, gateways and libraries report, in US dollars.
 *
 * @module
 */

import { asList, asObject, type JsonObject } from "../../../core/json-values.ts";

const amountMax = 1e15;
/** xAI's unit. */
const ticksPerDollar = 1e10;
/** OpenRouter's fee for a call with the customer's own key is at most this part of the provider's charge. */
const feeShareMax = 0.1;

/** Takes a usage object, or a framework's copy of a provider's fields. */
export function billIn(holder: JsonObject): number | undefined {
  const { cost, cost_in_usd_ticks, costInUsdTicks, estimated_cost } = holder;
  const ticks = amountOf(cost_in_usd_ticks ?? costInUsdTicks);
  if (ticks !== undefined) return ticks / ticksPerDollar;
  // Pydantic AI puts its own estimate into the usage, as a string.
  const charged = typeof cost === "number" ? amountOf(cost) : undefined;
  if (charged !== undefined) return charged + upstreamCostOf(holder, charged);
  // Perplexity has a sum of parts, and DeepInfra calls its charge an estimate.
  const { total_cost, totalCost } = asObject(cost);
  return amountOf(total_cost ?? totalCost ?? estimated_cost);
}

/** Takes the metadata of Vercel's AI Gateway, or an object with the headers of LiteLLM's proxy. */
export function gatewayBillIn({
  cost,
  marketCost,
  routing,
  generationId,
  headers,
}: JsonObject): number | undefined {
  if (routing === undefined && generationId === undefined)
    return amountOf(asObject(headers)["x-litellm-response-cost"]);
  const charged = amountOf(cost);
  return charged !== undefined && usesOwnKey(asObject(routing))
    ? charged + (amountOf(marketCost) ?? 0)
    : charged;
}

export function estimateIn({ cost, costUSD, response_cost }: JsonObject): number | undefined {
  return amountOf(cost ?? costUSD ?? response_cost);
}

/** Takes a number, or its text. */
export function amountOf(reported: unknown): number | undefined {
  const amount = typeof reported === "string" && reported.trim() !== "" ? Number(reported) : reported;
  return typeof amount === "number" && amount >= 0 && amount < amountMax ? amount : undefined;
}

/** With the customer's own key, a gateway's `cost` is only its fee. Otherwise it includes the provider's charge. */
function upstreamCostOf(holder: JsonObject, charged: number): number {
  const details = asObject(holder["cost_details"] ?? holder["costDetails"] ?? holder);
  const upstream = amountOf(details["upstream_inference_cost"] ?? details["upstreamInferenceCost"]) ?? 0;
  const hasOwnKey = holder["is_byok"] ?? holder["isByok"] ?? charged <= feeShareMax * upstream;
  return hasOwnKey === true ? upstream : 0;
}

function usesOwnKey({ attempts, modelAttempts }: JsonObject): boolean {
  return [attempts, ...asList(modelAttempts).map((model) => asObject(model)["providerAttempts"])]
    .flatMap(asList)
    .map(asObject)
    .some(({ success, credentialType }) => success === true && credentialType === "byok");
}
