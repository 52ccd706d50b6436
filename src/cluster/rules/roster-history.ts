import type { SingleHasher } from "../../core/hasher.ts";
import { rosterMark } from "./view.ts";

/** Node ids that are hashed for one roster. That covers every part of a roster of 12, and one joined node in a roster of 200. */
const hashedIdsMax = 50_000;

const marksOfParts = new WeakMap<readonly string[], ReadonlySet<string>>();

/**
 * Tells if a node may have gone from the roster since it had `mark`: today's roster does not have that mark, whichever of its nodes
 * joined later. So a new or restarted node can tell that a node is missing which it never knew.
 */
export function mayHaveShrunk(roster: readonly string[], mark: string, hasher: SingleHasher): boolean {
  if (mark === rosterMark(roster, hasher)) return false;
  const marks = marksOfParts.getOrInsertComputed(roster, () => {
    const parts = partsOf(roster).take(hashedIdsMax / roster.length);
    return new Set(parts.map((part) => rosterMark(part, hasher)));
  });
  return !marks.has(mark);
}

/** Yields the parts of a roster, the largest first. */
function* partsOf(roster: readonly string[]): Generator<readonly string[], void> {
  for (let joined = 1; joined < roster.length; joined += 1) yield* without(roster, joined, 0);
}

/** Yields each way to leave out `count` nodes from index `from` on. */
function* without(
  nodeIds: readonly string[],
  count: number,
  from: number,
): Generator<readonly string[], void> {
  if (count === 0) return yield nodeIds;
  for (let at = from; at <= nodeIds.length - count; at += 1)
    yield* without(nodeIds.toSpliced(at, 1), count - 1, at);
}
