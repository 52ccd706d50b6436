/**
 * Damage in the commit order. Its rows have no checksum, so readers hold them against each other.
 *
 * @module
 */

import { type ChangePage, type OrderedChange, StoreError } from "../ledger/store-port.ts";
import { DamageError } from "./sqlite-failure.ts";

export const orderRemedy =
  "no entry is lost: `converge-ledger copy` builds a new order, from which consumers get all entries again";

/** Returns the position that a change follows. */
export function startOf({ position, after, through }: Omit<OrderedChange, "contextId">): number {
  return position - (through < after ? 1 : through - after);
}

/** Returns the part of a page up to `sound`, the last position before damage. Throws StoreError if the page begins there. */
export function pageBeforeDamage(page: ChangePage, after: number, sound: number): ChangePage {
  if (sound > after)
    return { ...page, changes: page.changes.filter(({ position }) => position <= sound), searched: sound };
  const text = `Cannot read the commit order: it is damaged after position ${after}; ${orderRemedy}`;
  throw new StoreError("io", text, { cause: new DamageError("the commit order is damaged") });
}

/** Ends a page where its changes overlap, or where one does not continue the one before of its context. Throws StoreError. */
export function chainedPage(page: ChangePage, after: number): ChangePage {
  const newest = new Map<string, OrderedChange>();
  let previous: OrderedChange | undefined;
  for (const change of page.changes) {
    const earlier = newest.get(change.contextId);
    // Either of two rows that disagree may be the damaged one.
    if (earlier !== undefined && earlier.through !== change.after)
      return pageBeforeDamage(page, after, startOf(earlier));
    if (previous !== undefined && startOf(change) < previous.position)
      return pageBeforeDamage(page, after, startOf(previous));
    newest.set(change.contextId, change);
    previous = change;
  }
  return page;
}
