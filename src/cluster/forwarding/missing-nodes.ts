/**
 * When a question to all nodes has a complete answer without some of them.
 *
 * @module
 */

import { within } from "../../system/tasks/within.ts";
import { lookEveryMs } from "./hedge.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import { mayHaveShrunk } from "../rules/roster-history.ts";
import type { ClusterParts } from "./cluster-parts.ts";

type Parts = Pick<ClusterParts, "view" | "rules" | "hasher">;

/** One node at most: a context may have only two replicas while it is being placed. */
export function canDoWithout([nodeId, ...more]: readonly string[], { view, rules, hasher }: Parts): boolean {
  if (nodeId === undefined) return true;
  if (more.length > 0 || copiesRequired(rules.writeCopies, rules.replicas) < 2) return false;
  const mark = view.placedAmong(nodeId);
  if (mark === undefined || view.mayKeepAlone(nodeId)) return false;
  // The second copy of an entry may have been on a node that is gone. A new or restarted node knows of that only by the mark.
  return view.leftWith([nodeId]).length === 0 && !mayHaveShrunk(view.roster(), mark, hasher);
}

/**
 * Returns the silent node, if the others have all its acknowledged entries and can lead its contexts. It may only be slow, so it must
 * still be asked before an answer is called incomplete.
 */
export function skippableNode(parts: Parts): string | undefined {
  const nodeId = dispensableNode(parts);
  return nodeId !== undefined && parts.view.isSilent(nodeId) ? nodeId : undefined;
}

/** Like {@link skippableNode}, but the node may also be dead. */
export function dispensableNode(parts: Parts): string | undefined {
  const { view, rules } = parts;
  const roster = view.roster();
  const absent = roster.find((nodeId) => view.isSilent(nodeId) || !view.isAlive(nodeId));
  if (absent === undefined) return undefined;
  const unable = roster.filter(
    (nodeId) => view.isSilent(nodeId) || !view.isAlive(nodeId) || !view.canWrite(nodeId),
  );
  const replicas = Math.min(rules.replicas, roster.length);
  const canCommit = replicas > copiesRequired(rules.writeCopies, replicas);
  return canCommit && canDoWithout(unable, parts) ? absent : undefined;
}

/** Waits for an answer, but only until the caller can do without it: then it resolves with undefined. */
export async function unlessSkipped<Answer extends object>(
  { clock }: Pick<ClusterParts, "clock">,
  answer: Promise<Answer>,
  isSkipped: () => boolean,
): Promise<Answer | undefined> {
  for (;;) {
    const given = await within<Answer | undefined>(clock, lookEveryMs, answer, () => undefined);
    if (given !== undefined || isSkipped()) return given;
  }
}
