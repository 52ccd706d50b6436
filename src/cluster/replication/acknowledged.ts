/**
 * What a node that does not lead a context can find out about its acknowledged entries.
 *
 * @module
 */

import type { LocalCopy } from "./local-copy.ts";
import { askHolding, type ReplicationParts } from "./parts.ts";
import { sameHolders } from "../rules/terms.ts";
import { copiesRequired } from "../../core/write-copies.ts";

/** Tells if enough replicas are alive and can write for a leader to commit the history that it takes over. */
export function canHaveLeader({ view, rules }: ReplicationParts, holders: readonly string[]): boolean {
  const able = holders.filter((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId));
  return able.length >= copiesRequired(rules.writeCopies, holders.length);
}

/**
 * Asks the replicas how far they are, and returns the highest sequence that so many may have that it was acknowledged; Infinity if
 * too few tell. Never rejects.
 */
export async function acknowledgedAtMost(copy: LocalCopy, holders: readonly string[]): Promise<number> {
  const { contextId, parts } = copy;
  const { view, rules } = parts;
  // Where one copy is enough, a takeover does without silent replicas too.
  const ofSilent = rules.writeCopies === "1" ? 0 : Infinity;
  const latestAt = async (nodeId: string): Promise<number> => {
    if (nodeId === view.selfId) return copy.latest;
    if (!view.isAlive(nodeId)) return ofSilent;
    const holding = await askHolding(parts, nodeId, contextId);
    if (holding === undefined) return 0;
    // Other replicas than these may have acknowledged entries.
    return sameHolders(holding.holders, holders) ? holding.latest : Infinity;
  };
  const latest = await Promise.all(holders.map((nodeId) => latestAt(nodeId).catch(() => ofSilent)));
  const required = copiesRequired(rules.writeCopies, holders.length);
  return Math.max(...latest.filter((one) => latest.filter((other) => other >= one).length >= required));
}
