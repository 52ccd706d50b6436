/**
 * Removals that the index has not reached. Until it does, it holds entries that their context has lost: those of a replica that was
 * given away, or superseded ones that are appended again under other sequences. An erasure must take those out too.
 *
 * @module
 */

import type { OrderedChange } from "../../record/ledger/store-port.ts";
import { isRemoval, removedBy } from "./change-ranges.ts";
import type { IndexSource } from "./index-parts.ts";
import type { Manifest } from "./manifest.ts";
import type { SequenceRange } from "./segments.ts";
import { timeSlices } from "./time-slices.ts";

const pageChanges = 512;

/** Reads each position of the order once. Calls must not overlap. */
export class RemovalsAhead {
  readonly #source: IndexSource;
  #removals: OrderedChange[] = [];
  #searched = { orderId: "", position: 0 };

  constructor(source: IndexSource) {
    this.#source = source;
  }

  /**
   * Returns the entries that removals after the manifest's position take from these contexts, or from all. The index can lose
   * them at once: entries that take their places come later in the order. Rejects with StoreError.
   */
  async of({ orderId, position }: Manifest, contextIds?: ReadonlySet<string>): Promise<SequenceRange[]> {
    const { store, clock, hasRemovals } = this.#source;
    if (!hasRemovals) return [];
    const isSameOrder = this.#searched.orderId === orderId;
    this.#removals = this.#removals.filter((removal) => isSameOrder && removal.position > position);
    const pause = timeSlices(clock);
    for (let after = Math.max(position, isSameOrder ? this.#searched.position : 0); ; await pause()) {
      const { changes, searched, end } = await store.changes({ after, prefix: "", limit: pageChanges });
      this.#removals.push(...changes.filter(isRemoval));
      after = searched;
      this.#searched = { orderId, position: searched };
      if (searched >= end) break;
    }
    return this.#removals.filter(({ contextId }) => contextIds?.has(contextId) ?? true).map(removedBy);
  }
}
