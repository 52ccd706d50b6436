/**
 * Langfuse has usage and cost as JSON objects. Its own members do not overlap: `input` lacks what `input_cache_read` has.
 * Some of its integrations pass on the provider's object instead.
 *
 * @module
 */

import { isJsonObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { decodedAttribute } from "./attributes.ts";

const names = { usage: "langfuse.observation.usage_details", cost: "langfuse.observation.cost_details" };

const members = {
  input: /input|^prompt_?tokens$/i,
  output: /output|^completion_?tokens$/i,
  total: /^total(?:_?tokens)?$/i,
  cached: /cache_?read|cached/i,
  cacheWritten: /cache_?(?:creation|write)/i,
  reasoning: /reasoning/i,
};

/** Returns undefined if the span has no member of that part. */
export function langfuseSum(
  attributes: JsonObject,
  details: "usage" | "cost",
  part: keyof typeof members,
): number | undefined {
  const all = decodedAttribute(attributes, names[details]);
  if (!isJsonObject(all)) return undefined;
  const amounts = Object.entries(all).flatMap(([name, value]) => {
    const amount = members[part].test(name) ? Number(scalarText(value)) : Number.NaN;
    return amount >= 0 && amount < 1e15 ? [amount] : [];
  });
  return amounts.length === 0 ? undefined : amounts.reduce((sum, amount) => sum + amount);
}
