/**
 * Langfuse has usage and cost as JSON objects. Its own members do not overlap: `input` lacks what `input_cache_read` has.
 * Some of its integrations pass on the provider's object instead.
 *
 * @module
 */

import { asObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { decodedAttribute } from "./attributes.ts";
import { type Counts, noCounts } from "./sent-counts.ts";
import { type Count, countNamed, isNamedWhole, partNamed, type Side, sideNamed } from "../vocabulary.ts";

type Member = readonly [name: string, amount: number];

const names = { usage: "langfuse.observation.usage_details", cost: "langfuse.observation.cost_details" };

export function langfuseCountsOf(attributes: JsonObject): Counts {
  if (attributes[names.usage] === undefined) return noCounts;
  const members = membersOf(attributes, "usage");
  const counts: Partial<Record<Count, number>> = {};
  const firstNames: Partial<Record<Count, string>> = {};
  const furtherParts = new Map<Count, number>();
  for (const [name, amount] of members) {
    const count = countNamed(`usage.${name}`);
    const part = partNamed(name);
    if (part !== undefined && part !== count) furtherParts.set(part, (furtherParts.get(part) ?? 0) + amount);
    if (count === undefined) continue;
    counts[count] ||= amount;
    firstNames[count] ??= name;
  }
  const { input = 0, output = 0, total } = counts;
  const mayOverlap = total === input + output || isNamedWhole(firstNames.input ?? "");
  for (const [part, amount] of furtherParts)
    counts[part] = mayOverlap ? counts[part] || amount : (counts[part] ?? 0) + amount;
  if (mayOverlap) return counts;
  // A sender may pass on the provider's name of a side beside Langfuse's.
  const distinct = members.filter(([name, amount]) => {
    const count = countNamed(`usage.${name}`);
    return (
      !(count === "input" || count === "output") || name === firstNames[count] || amount !== counts[count]
    );
  });
  for (const side of ["input", "output"] as const) {
    const sum = sumOfSide(distinct, side);
    if (sum !== undefined) counts[side] = sum;
  }
  const { cached = 0, audioCached = 0, imageCached = 0, videoCached = 0 } = counts;
  const cachedMedia = audioCached + imageCached + videoCached;
  return cachedMedia > 0 ? { ...counts, cached: cached + cachedMedia } : counts;
}

/** Returns undefined if the span has no member of that part. */
export function langfuseCostOf(attributes: JsonObject, part: Side | "total"): number | undefined {
  if (attributes[names.cost] === undefined) return undefined;
  const members = membersOf(attributes, "cost");
  if (part !== "total") return sumOfSide(members, part);
  return members.find(([name]) => countNamed(`usage.${name}`) === "total")?.[1];
}

function membersOf(attributes: JsonObject, details: keyof typeof names): Member[] {
  return Object.entries(asObject(decodedAttribute(attributes, names[details])))
    .map(([name, value]): Member => [name, Number(scalarText(value))])
    .filter(([, amount]) => amount >= 0 && amount < 1e15);
}

function sumOfSide(members: readonly Member[], side: Side): number | undefined {
  const amounts = members.filter(([name]) => sideNamed(name) === side);
  return amounts.length === 0 ? undefined : amounts.reduce((sum, [, amount]) => sum + amount, 0);
}
