/**
 * Adds the other halves of chats that are stored and traced to an erasure.
 *
 * @module
 */

import type { HalfList } from "../../client/conversations.ts";
import { readFailure } from "../../client/failure.ts";
import { type Plan, planOf } from "./plan.ts";
import type { Reader } from "./reads.ts";

/**
 * Takes the plans of the conversations that the command names, by their ids. Returns the plans of each chat, in an order that can
 * be interrupted: a named half leads to the stored one, and that to the other traced ones, so these go first.
 */
export async function withOtherHalves(reader: Reader, named: ReadonlyMap<string, Plan>): Promise<Plan[][]> {
  const chats: Plan[][] = [];
  const planned = new Set<string>();
  const rankOf = ({ id, source }: HalfList["halves"][number]): number =>
    source !== "otel" ? 1 : named.has(id) ? 2 : 0;
  for (const [id, plan] of named) {
    if (planned.has(plan.id)) continue;
    const halves = await halvesOf(reader, id);
    const plans = halves.length === 0 ? [plan] : [];
    for (const half of halves.toSorted((a, b) => rankOf(a) - rankOf(b)))
      plans.push(
        named.get(half.id) ?? (await planOf(reader, { id: half.id, lastTrace: half.matchingTrace })),
      );
    const distinct = new Map(plans.map((each) => [each.id, each]));
    for (const each of distinct.keys()) planned.add(each);
    chats.push([...distinct.values()]);
  }
  return chats;
}

/** Returns none unless `id` itself is a half: the server takes a chat below another's turns for a part of that. */
async function halvesOf({ client, signal, onGap }: Reader, id: string): Promise<HalfList["halves"]> {
  try {
    const { halves, gaps } = await client.halves(id, { signal });
    for (const gap of gaps) onGap(gap);
    return halves.some((half) => half.id === id) ? halves : [];
  } catch (error) {
    // What cannot be read can be erased. Its namesakes are listed as staying.
    const { code, reason } = readFailure(error);
    if (code === "DATA_LOSS" || reason === "CONVERSATION_TOO_LARGE") return [];
    throw error;
  }
}
