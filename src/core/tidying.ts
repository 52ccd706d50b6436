/**
 * A *tidying* is an erasure that only clears away what a newer entry, its *successor*, has superseded. Adapters of all releases and
 * languages mark it by its reason. Every other erasure is somebody's wish to have data gone, or follows from one.
 *
 * @module
 */

import { hex } from "./hex.ts";

/** The reason in the erasure records of `prune` in LangGraph's saver. */
export const pruneReason = "thread pruned";

const movedPrefix = "chat moved to ";
const reasonsAfterSuccessor = new Set([pruneReason, "replaced by add_memory"]);
const reasonBeforeSuccessor = "overwritten by a move";

interface Reasoned {
  readonly reason: string;
}

export function isTidying(erasure: Reasoned): boolean {
  return followsSuccessor(erasure) || isMove(erasure) || erasure.reason === reasonBeforeSuccessor;
}

/** Tells if the successor is in the same context, before the record. */
export function followsSuccessor({ reason }: Reasoned): boolean {
  return reasonsAfterSuccessor.has(reason);
}

/** Tells if the successor is in another context, which {@link moveReason} names. */
export function isMove({ reason }: Reasoned): boolean {
  return reason.startsWith(movedPrefix);
}

/** Takes the SHA-256 of the target's context id. The id itself names a user, and a reason is never erased. */
export function moveReason(targetDigest: Uint8Array): string {
  return movedPrefix + hex(targetDigest.subarray(0, 16));
}

/** Of the sequences that an imported dump lacks, whatever they were. */
export const gapReason = "missing in the imported dump";
