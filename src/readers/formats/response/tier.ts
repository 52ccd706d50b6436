/**
 * The tier that has served a call, in the words of the price list.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { enumWordOf } from "./enum-word.ts";

export const standardTier = "";

const standardNames = /^(?:default|standard(?:_only)?|auto|on_demand|none|(?:\w+_)?unspecified)$/;
/** LangChain counts the tokens of these tiers under their names. */
const countedTiers = ["priority", "flex"];

/** The first object that names a tier decides, and likewise for the speed. Returns undefined if none names either. */
export function tierIn(holders: readonly JsonObject[]): string | undefined {
  let tier: string | undefined;
  let speed: string | undefined;
  let isBatch = false;
  for (const holder of holders) {
    const { service_tier, serviceTier, traffic_type, trafficType, input_token_details, id } = holder;
    tier ??=
      tierNamed(traffic_type ?? trafficType) ??
      tierNamed(service_tier ?? asObject(serviceTier)["type"] ?? serviceTier) ??
      countedTiers.find((name) => name in asObject(input_token_details));
    speed ??= enumWordOf(holder["speed"] ?? asObject(holder["performanceConfig"])["latency"]);
    // OpenAI's results of a batch name the standard tier.
    isBatch ||= firstText(id)?.startsWith("batch_req_") === true;
  }
  if (isBatch) return "batch";
  if (speed !== "fast" && speed !== "optimized")
    return tier ?? (speed === "standard" ? standardTier : undefined);
  return tier && tier !== "fast" ? `${tier}+fast` : "fast";
}

function tierNamed(value: unknown): string | undefined {
  const word = enumWordOf(value);
  if (word === undefined) return undefined;
  return standardNames.test(word) ? standardTier : word.replace(/^(?:on_demand|service_tier)_/, "");
}
