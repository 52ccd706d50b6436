/**
 * What a node that does not lead a context can find out about its acknowledged entries.
 *
 * @module
 */

import type { Follower } from "./follower.ts";
import type { LocalCopy } from "./local-copy.ts";
import { askHolding, type ReplicationParts } from "./parts.ts";
import { sameEpoch } from "../rules/epoch.ts";
import type { Holding } from "../rules/peer-messages.ts";
import { sameHolders } from "../rules/terms.ts";
import { othersAlive } from "../rules/view.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { copiesRequired, promisesRequired } from "../../core/write-copies.ts";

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
    if (!view.isAlive(nodeId) || (view.isSilent(nodeId) && rules.writeCopies !== "1")) return ofSilent;
    const holding = await askHolding(parts, nodeId, contextId);
    if (holding === undefined) return 0;
    // Other replicas than these may have acknowledged entries.
    return sameHolders(holding.holders, holders) ? holding.latest : Infinity;
  };
  const latest = await Promise.all(holders.map((nodeId) => latestAt(nodeId).catch(() => ofSilent)));
  const required = copiesRequired(rules.writeCopies, holders.length);
  return Math.max(...latest.filter((one) => latest.filter((other) => other >= one).length >= required));
}

/**
 * Tells if this node's copy shows every entry that was acknowledged before this call: a majority of the replicas has exactly its
 * history, under its epoch. One of them would have any further entry, and would have promised any later leader. Writes nothing.
 */
export async function isConfirmed(copy: LocalCopy): Promise<boolean> {
  if (!copy.parts.view.hasExchanged || !copy.isHolder || copy.isUnsettled) return false;
  const own = await copy.holding().catch(() => undefined);
  if (own === undefined || own.latest !== copy.committed || !(await isAgreed(copy, own))) return false;
  // The copy may have been given up meanwhile.
  return copy.isHolder && copy.committed >= own.latest;
}

/** Shows the entries that a majority has under one epoch. They are committed, but a silent leader does not say so. */
export async function commitAgreed(copy: Follower): Promise<void> {
  if (copy.parts.rules.writeCopies !== "majority" || !copy.isHolder || !copy.isUnsettled) return;
  const own = await copy.holding();
  if (!(await isAgreed(copy, own))) return;
  await copy.holdPromise(own.accepted, async () => copy.commit(own.latest));
}

/** Tells if enough replicas have exactly what this one has. */
async function isAgreed({ contextId, parts }: LocalCopy, own: Holding): Promise<boolean> {
  const { view, rules } = parts;
  if (!agrees(own, own)) return false;
  const others = [...othersAlive(view, own.holders)].filter((nodeId) => !view.isSilent(nodeId));
  // Where one copy is enough, any replica may have an entry alone.
  const needed =
    rules.writeCopies === "1"
      ? [...othersAlive(view, own.holders)].length
      : promisesRequired(rules.writeCopies, own.holders.length) - 1;
  if (needed === 0 || others.length < needed) return needed === 0;
  const verdict = Promise.withResolvers<boolean>();
  let agreeing = 0;
  const asked = others.map(async (nodeId) => {
    const theirs = await askHolding(parts, nodeId, contextId).catch(() => undefined);
    if (theirs !== undefined && agrees(own, theirs)) agreeing += 1;
    if (agreeing >= needed) verdict.resolve(true);
  });
  return await Promise.race([verdict.promise, Promise.all(asked).then(() => false)]);
}

function agrees(own: Holding, theirs: Holding): boolean {
  return (
    !theirs.leaving &&
    sameEpoch(theirs.accepted, own.accepted) &&
    sameEpoch(theirs.promised, own.accepted) &&
    sameHolders(theirs.holders, own.holders) &&
    theirs.latest === own.latest &&
    sameBytes(theirs.root, own.root)
  );
}
