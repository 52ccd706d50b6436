/**
 * Lets entries gather while they keep coming and nobody asks the index. A batch has a large fixed cost, and causes merges.
 *
 * @module
 */

import type { DerivedIndex } from "./derived-index.ts";

/** Far below the unindexed entries that a search covers. */
const gatheredMax = { ms: 10_000, entries: 1024, bytes: 1024 * 1024 } as const;
/** Each question reads the gathered entries by itself, so nothing gathers for this long after one. */
const afterQuestionMs = 30_000;

export class Gathering {
  readonly #index: DerivedIndex;
  /** The store's totals before the last batch. */
  #from = { ms: -Infinity, entries: 0, bytes: 0 };

  constructor(index: DerivedIndex) {
    this.#index = index;
  }

  /** Returns false if a batch is due, and then counts from zero again. Rejects with StoreError. */
  async continues(): Promise<boolean> {
    const { store, clock, others } = this.#index.parts;
    const ms = clock.monotonicMs();
    // On a shared database the totals are old, and the questions to other servers are unknown.
    if (others !== undefined || ms - this.#index.askedMs < afterQuestionMs) return false;
    const { entries, bytes } = await store.totals();
    const now = { ms, entries, bytes };
    const hasRoom = (["ms", "entries", "bytes"] as const).every(
      (unit) => now[unit] >= this.#from[unit] && now[unit] - this.#from[unit] < gatheredMax[unit],
    );
    if (!hasRoom) this.#from = now;
    return hasRoom;
  }
}
