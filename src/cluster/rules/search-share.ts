/**
 * Which replica answers for a context in a search. Each node decides for itself, from its terms and the nodes that are asked.
 *
 * The node that made the accepted epoch has every entry that was acknowledged under it. Without that node, an acknowledged entry
 * may be on any of the others.
 *
 * @module
 */

import { isHeld, type Terms } from "./terms.ts";

/** The part of a context's terms that decides. No holders: this node's copy does not count. */
export interface Assignment {
  readonly holders: readonly string[];
  readonly leader: string;
}

/** Statistics count each entry once. Candidates may come from several nodes, and none may be missing. */
export type SharePurpose = "statistics" | "candidates";

/** `terms` is undefined for a context that this node has made alone. */
export function assignmentOf(terms: Terms | undefined, selfId: string): Assignment {
  if (terms === undefined) return { holders: [selfId], leader: selfId };
  return isHeld(terms, selfId)
    ? { holders: terms.holders, leader: terms.accepted.nodeId }
    : { holders: [], leader: "" };
}

/** Tells if two terms give every node the same assignment. */
export function assignsAlike(a: Terms, b: Terms): boolean {
  return (
    a.accepted.nodeId === b.accepted.nodeId &&
    a.leaving === b.leaving &&
    a.holders.length === b.holders.length &&
    a.holders.every((nodeId, at) => nodeId === b.holders[at])
  );
}

export function answersFor(
  { holders, leader }: Assignment,
  selfId: string,
  asked: readonly string[],
  purpose: SharePurpose,
): boolean {
  const present = holders.filter((nodeId) => asked.includes(nodeId));
  if (present.includes(leader)) return leader === selfId;
  return purpose === "statistics" ? present[0] === selfId : present.includes(selfId);
}
