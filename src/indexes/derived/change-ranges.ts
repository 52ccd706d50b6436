/**
 * Turns changes of the commit order into one range of entries for each context.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { OrderedChange } from "../../record/ledger/store-port.ts";
import type { SequenceRange } from "./segments.ts";

export interface ChangedRanges {
  /** The entries that the changes leave. The context that changed last comes first. */
  readonly added: readonly SequenceRange[];
  /** Entries of earlier changes that removals have taken. */
  readonly removed: readonly SequenceRange[];
}

export function isRemoval({ after, through }: OrderedChange): boolean {
  return through < after;
}

/** Returns the number of positions of a change. */
export function positionsOf({ after, through }: OrderedChange): number {
  return Math.max(1, through - after);
}

/** Returns the part of a change between two positions, `after` exclusive and `through` inclusive; undefined if it has none. */
export function partOf(change: OrderedChange, after: number, through: number): OrderedChange | undefined {
  const begin = change.position - positionsOf(change);
  if (change.position <= after || begin >= through) return undefined;
  if (isRemoval(change)) return change;
  const position = Math.min(change.position, through);
  return {
    position,
    contextId: change.contextId,
    after: change.after + Math.max(0, after - begin),
    through: change.through - (change.position - position),
  };
}

export function removedBy({ contextId, through }: OrderedChange): SequenceRange {
  return { contextId, from: through + 1, through: limits.sequenceMax };
}

/** `changes` are in their order. */
export function changedRanges(changes: readonly OrderedChange[]): ChangedRanges {
  const added = new Map<string, SequenceRange>();
  for (const { contextId, after, through } of changes) {
    const from = Math.min(added.get(contextId)?.from ?? Infinity, after + 1, through + 1);
    added.delete(contextId);
    added.set(contextId, { contextId, from, through });
  }
  return {
    added: [...added.values()].filter(({ from, through }) => from <= through).reverse(),
    removed: changes.filter(isRemoval).map(removedBy),
  };
}
