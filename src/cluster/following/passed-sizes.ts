/**
 * Finds how many entries contexts had on this node at a position of its order. A follower at that position has those entries, so it
 * leaves them out where it meets them in the order of another node.
 *
 * @module
 */

import type { LocalOrderParts } from "../../record/ledger/order/local-order.ts";
import type { OrderedChange } from "../../record/ledger/store-port.ts";

/** Bounds of a size; `most` is Infinity if the context has no change near the position. */
export interface PassedSize {
  readonly least: number;
  readonly most: number;
}

export const unknownSize: PassedSize = { least: 0, most: Number.POSITIVE_INFINITY };

const pageChanges = 4096;
/** Pages that are searched on each side of the position. */
const pagesMax = 8;
/** A follower that is at most so many positions from the end of an order is told every size. */
export const searchedPositions: number = pageChanges * pagesMax;

type Parts = Pick<LocalOrderParts, "store" | "contexts" | "clock">;

interface Place {
  readonly position: number;
  readonly prefix: string;
}

/** Rejects with StoreError. */
export async function passedSizes(
  parts: Parts,
  place: Place,
  contextIds: readonly string[],
): Promise<PassedSize[]> {
  // Heads are read first: a head that moves afterwards is found among the changes.
  const copies = await Promise.all(contextIds.map((contextId) => copyOf(parts, contextId)));
  const wanted = new Set(contextIds);
  const { sizes, isAtEnd } = await sizesByLaterChanges(parts, place, wanted);
  const isSettled = isAtEnd || sizes.size === wanted.size;
  const earlier = isSettled ? new Map<string, number>() : await sizesByEarlierChanges(parts, place, wanted);
  const unchanged = place.position <= searchedPositions ? 0 : undefined;
  return copies.map(({ contextId, stored, visible }): PassedSize => {
    const size = sizes.get(contextId) ?? (isAtEnd ? stored : (earlier.get(contextId) ?? unchanged));
    if (size !== undefined) return { least: Math.min(size, visible), most: size };
    return stored === 0 && visible === 0 ? { least: 0, most: 0 } : unknownSize;
  });
}

interface Copy {
  readonly contextId: string;
  readonly stored: number;
  /** Entries that are known to be committed: later ones may be replaced. Infinity for a copy that was handed over. */
  readonly visible: number;
}

async function copyOf({ store, contexts }: Parts, contextId: string): Promise<Copy> {
  const head = await store.head(contextId);
  if (head === undefined) {
    const { shared } = await contexts.cached(contextId);
    return { contextId, stored: 0, visible: shared?.isLeaving === true ? Number.POSITIVE_INFINITY : 0 };
  }
  const stored = [{ contextId, head }];
  const [context] = (await contexts.sharing?.visible(stored)) ?? stored;
  return { contextId, stored: head.latest, visible: context?.head.latest ?? 0 };
}

async function sizesByLaterChanges(
  { store, clock }: Parts,
  { position, prefix }: Place,
  wanted: ReadonlySet<string>,
): Promise<{ readonly sizes: ReadonlyMap<string, number>; readonly isAtEnd: boolean }> {
  const sizes = new Map<string, number>();
  for (let after = position, pages = 1; ; pages += 1) {
    const { changes, searched, end } = await store.changes({ after, prefix, limit: pageChanges });
    for (const change of changes)
      if (wanted.has(change.contextId)) sizes.getOrInsert(change.contextId, sizeAt(position, change));
    const isAtEnd = searched >= end;
    if (isAtEnd || pages === pagesMax || sizes.size === wanted.size) return { sizes, isAtEnd };
    after = searched;
    await clock.yield();
  }
}

async function sizesByEarlierChanges(
  { store, clock }: Parts,
  { position, prefix }: Place,
  wanted: ReadonlySet<string>,
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for (let after = Math.max(0, position - searchedPositions); after < position;) {
    await clock.yield();
    const { changes, searched } = await store.changes({ after, prefix, limit: pageChanges });
    for (const change of changes)
      if (change.position <= position && wanted.has(change.contextId))
        sizes.set(change.contextId, change.through);
    after = searched;
  }
  return sizes;
}

/** Returns the size of a context at a position, by its first change that ends later. */
function sizeAt(position: number, change: OrderedChange): number {
  return Math.max(change.after, change.through - (change.position - position));
}
