/**
 * Langfuse has usage and cost as JSON objects. Its own members do not overlap: `input` lacks what `input_cache_read` has.
 * Some of its integrations pass on the provider's object instead.
 *
 * @module
 */

import { isJsonObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { parsed } from "../../../core/payload.ts";

const members = {
  input: /input|^prompt_?tokens$/i,
  output: /output|^completion_?tokens$/i,
  total: /^total(?:_?tokens)?$/i,
  cached: /cache_?read|cached/i,
};

/** Returns undefined if the span has no member of that part. */
export function langfuseSum(
  attributes: JsonObject,
  details: "usage" | "cost",
  part: keyof typeof members,
): number | undefined {
  const text = scalarText(attributes[`langfuse.observation.${details}_details`]);
  const all = text === undefined ? undefined : parsed(text);
  const amounts = Object.entries(isJsonObject(all) ? all : {}).flatMap(([name, value]) => {
    const amount = members[part].test(name) ? Number(scalarText(value)) : Number.NaN;
    return amount >= 0 && amount < 1e15 ? [amount] : [];
  });
  return amounts.length === 0 ? undefined : amounts.reduce((sum, amount) => sum + amount);
}
