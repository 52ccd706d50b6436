/**
 * Tells if an index belongs to the commit order of its store. A store that went back to an earlier state may keep the id of its
 * order, so the entry at the index's position is compared too.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import type { CommitOrder, Inheritance } from "../../record/ledger/store-port.ts";
import { isRemoval } from "./change-ranges.ts";
import { orDamaged } from "./entry-reader.ts";
import type { IndexSource } from "./index-parts.ts";
import type { Manifest, PositionMark } from "./manifest.ts";

export type OrderPlace = Pick<Manifest, "orderId" | "position" | "mark">;

const hashPrefixBytes = 4;
const pageChanges = 256;

/** Returns undefined for a removal. Rejects with StoreError. */
export async function markAt({ store }: IndexSource, position: number): Promise<PositionMark | undefined> {
  const [change] = (await store.changes({ after: position - 1, prefix: "", limit: 1 })).changes;
  if (change === undefined || isRemoval(change)) return undefined;
  const { contextId } = change;
  const sequence = change.through - (change.position - position);
  const head = await orDamaged(store.head(contextId), undefined);
  const none = new Uint8Array(0);
  const isStored = head !== undefined && head.latest >= sequence;
  const hash = isStored ? await orDamaged(store.contentHashes(head.log, sequence, 1), none) : none;
  return { contextId, sequence, hashPrefix: hex(hash.subarray(0, hashPrefixBytes)) };
}

/** Returns the same place in the order that a promotion has begun, if it is handed on. */
export function inherited<Place extends OrderPlace>(
  place: Place,
  inheritance: Inheritance | undefined,
): Place {
  return place.orderId === inheritance?.formerOrderId
    ? { ...place, orderId: inheritance.heirOrderId }
    : place;
}

/** The part of {@link followsOrder} that needs no read. `order` must have been read after the manifest. */
export function fitsOrder({ orderId, position }: OrderPlace, order: CommitOrder): boolean {
  return orderId === hex(order.id) && position <= order.end;
}

/** Rejects with StoreError. */
export async function followsOrder(
  source: IndexSource,
  manifest: OrderPlace,
  order: CommitOrder,
): Promise<boolean> {
  const { position, mark } = manifest;
  if (!fitsOrder(manifest, order)) return false;
  if (mark === undefined) return true;
  const stored = await markAt(source, position);
  if (stored?.contextId !== mark.contextId || stored.sequence !== mark.sequence) return false;
  if (stored.hashPrefix === mark.hashPrefix || stored.hashPrefix === "" || mark.hashPrefix === "")
    return true;
  return await hasRemovalAfter(source, position, mark.contextId);
}

async function hasRemovalAfter(
  { store, clock }: IndexSource,
  position: number,
  id: string,
): Promise<boolean> {
  for (let after = position; ; await clock.yield()) {
    const { changes, searched, end } = await store.changes({ after, prefix: id, limit: pageChanges });
    if (changes.some((change) => change.contextId === id && isRemoval(change))) return true;
    if (searched >= end) return false;
    after = searched;
  }
}
