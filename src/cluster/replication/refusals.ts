import { refused } from "../../core/reasons.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import { ofContext } from "../rules/failures.ts";
import { fewEntries } from "./timing.ts";
import type { Lead } from "../rules/lead.ts";
import type { ClusterView, CopyRules } from "../rules/view.ts";

const retryAfterMs = 200;
export const withSameKey = "try again with the same idempotency_key";

/** Returns what the first few of some nodes are called. */
export function nodeNames(nodeIds: readonly string[], view: ClusterView): string {
  const names = nodeIds.slice(0, 8).map((nodeId) => view.nameOf(nodeId));
  return names.join(", ");
}

/** Another node is the leader of the context, as this node sees it. */
export function notHome(contextId: string): LedgerError {
  const text = `this node does not lead context ${quote(contextId)}`;
  return refused("NOT_HOME", text, { ...ofContext(contextId), retryAfterMs });
}

/** Another node became the writer while this one tried to. */
export function deposed(contextId: string): LedgerError {
  return refused("DEPOSED", `another node is taking over context ${quote(contextId)}`, { retryAfterMs });
}

/** Another node became the writer while entries waited: nobody knows if they stand. */
export function isBelow(contextId: string): LedgerError {
  const text = `another node has taken over context ${quote(contextId)}; the entry may or may not have been written`;
  return refused("OUTCOME_UNKNOWN", text, { remedy: withSameKey, retryAfterMs });
}

/** Nothing was written. */
export function tooFewHolders(
  contextId: string,
  holders: readonly string[],
  rules: CopyRules,
  view: ClusterView,
): LedgerError {
  const required = copiesRequired(rules.writeCopies, holders.length);
  const missing = holders.filter((nodeId) => !view.isAlive(nodeId));
  const who = missing.length > 0 ? `; dead: ${nodeNames(missing, view)}` : "";
  const text = `context ${quote(contextId)} needs ${required} of its ${holders.length} replicas, and fewer answer${who}`;
  return refused("TOO_FEW_COPIES", text, {
    field: "context_id",
    value: holders.length - missing.length,
    limit: required,
  });
}

/** Something was written here, and not to enough others in time. */
export function copiesMissing(contextId: string, lead: Lead, waitedMs: number): LedgerError {
  const copies = lead.copiesOf(lead.committed + 1);
  const text =
    `the entry is on ${copies} of the ${lead.required} replicas of context ${quote(contextId)} that it needs ` +
    `after ${waitedMs} ms; it may or may not have been written`;
  return refused("OUTCOME_UNKNOWN", text, {
    value: copies,
    limit: lead.required,
    remedy: withSameKey,
    retryAfterMs: 1000,
  });
}

/** The entry is committed, and not on as many nodes as its client wants. */
export function minCopiesMissing(
  contextId: string,
  { sequence, copies, minCopies }: { sequence: number; copies: number; minCopies: number },
): LedgerError {
  const text = `entry ${sequence} of context ${quote(contextId)} is on ${copies} nodes so far, min_copies is ${minCopies}`;
  return refused("MIN_COPIES_NOT_REACHED", text, {
    field: "min_copies",
    value: copies,
    limit: minCopies,
    sequence,
  });
}

/** This node belongs to a cluster it has not heard from since it started, or has left it. */
export function notExchanged(): LedgerError {
  const text = "this node has not heard from its cluster since it started, or has left it";
  return refused("NOT_JOINED", text);
}

/** Nothing was written: the copy of this node, or the one that stands, is damaged, and is repaired first. */
export function copyDamaged(contextId: string): LedgerError {
  const text = `a copy of context ${quote(contextId)} is damaged and is being repaired`;
  return refused("COPY_DAMAGED", text, ofContext(contextId));
}

/** Nobody who keeps the context is alive and can write. */
export function nobodyHome(contextId: string, holders: readonly string[], view: ClusterView): LedgerError {
  const text = `no replica of context ${quote(contextId)} is alive and can write: ${nodeNames(holders, view)}`;
  const remedy = holders.some((nodeId) => view.isAlive(nodeId))
    ? "see in /readyz of those that are alive why they cannot write"
    : "start one of them";
  return refused("NO_HOME", text, { ...ofContext(contextId), remedy });
}

/** Nodes that did not answer may keep a context of which nobody else has anything. */
export function unheard(contextId: string, silent: readonly string[], view: ClusterView): LedgerError {
  const text = `nodes that may store context ${quote(contextId)} do not answer, and it cannot begin without them: ${nodeNames(silent, view)}`;
  const remedy = "start them, or forget those that will not return";
  return refused("NO_HOME", text, { ...ofContext(contextId), remedy });
}

/**
 * Returns what appends are told while a long history, such as a restored one, is on its way to other nodes: nobody has to be
 * brought back for them. Undefined if there is little to copy, so that it is not what holds them up.
 */
export function beingCopied(contextId: string, { latest, committed }: Lead): LedgerError | undefined {
  const entries = latest - committed;
  if (entries <= fewEntries) return undefined;
  const text = `${entries} entries of context ${quote(contextId)} are being copied to other nodes`;
  return refused("BEING_COPIED", text, { field: "context_id", value: entries });
}
