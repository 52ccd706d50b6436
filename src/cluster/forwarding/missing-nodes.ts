/**
 * When a question to all nodes has a complete answer without some of them.
 *
 * @module
 */

import { copiesRequired } from "../../core/write-copies.ts";
import type { ClusterView, CopyRules } from "../rules/view.ts";

/** One node at most: a context may have only two replicas while it is being placed. */
export function canDoWithout(
  [nodeId, ...more]: readonly string[],
  view: ClusterView,
  rules: CopyRules,
): boolean {
  if (nodeId === undefined) return true;
  if (more.length > 0 || copiesRequired(rules.writeCopies, rules.replicas) < 2) return false;
  const wasHeard = view.placedAmong(nodeId) !== undefined;
  return wasHeard && !view.mayKeepAlone(nodeId) && view.leftWith([nodeId]).length === 0;
}

/**
 * Returns the silent node, if the others have all its acknowledged entries and can lead its contexts. It may only be slow, so it must
 * still be asked before an answer is called incomplete.
 */
export function skippableNode(view: ClusterView, rules: CopyRules): string | undefined {
  const roster = view.roster();
  const silent = roster.find((nodeId) => view.isSilent(nodeId));
  if (silent === undefined) return undefined;
  const unable = roster.filter(
    (nodeId) => view.isSilent(nodeId) || !view.isAlive(nodeId) || !view.canWrite(nodeId),
  );
  const replicas = Math.min(rules.replicas, roster.length);
  const canCommit = replicas > copiesRequired(rules.writeCopies, replicas);
  return canCommit && canDoWithout(unable, view, rules) ? silent : undefined;
}
