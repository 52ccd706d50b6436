/**
 * The upkeep of an index that this server neither extends nor deletes. Erasures reach it like any other, with two exceptions: a node
 * hears of none in a replica that it has given away, and a database may have erasures of version 0.2.0, which told no index.
 *
 * @module
 */

import { readBatch } from "./batch.ts";
import type { DerivedIndex, IndexSnapshot } from "./derived-index.ts";
import { RemovalsAhead } from "./removals-ahead.ts";

const batchLimits = { entriesMax: 512, bytesMax: 512 * 1024 } as const;

/** Methods reject with StoreError, or with the reason of `signal`. */
export class KeptIndex {
  readonly #index: DerivedIndex;
  readonly #removals: RemovalsAhead;
  #followed = 0;

  constructor(index: DerivedIndex) {
    this.#index = index;
    this.#removals = new RemovalsAhead(index.parts);
  }

  /** Takes out the entries that later changes remove or erase. Returns true if changes are left for the next call. */
  async follow({ stored, order: { end } }: IndexSnapshot, signal: AbortSignal): Promise<boolean> {
    if (stored === undefined || stored.segments.length === 0) return false;
    const { parts } = this.#index;
    const from = { ...stored, position: Math.max(stored.position, this.#followed) };
    if (from.position >= end) return false;
    if (parts.others === undefined) {
      const removed = await this.#removals.of(from);
      if (removed.length > 0) {
        await this.#index.forget(() => removed);
        await parts.store.wipe();
      }
      this.#followed = end;
    } else {
      const { erased, position } = await readBatch(parts, from, { ...batchLimits, end }, signal);
      if (erased.length > 0) await this.#index.forget(() => erased);
      this.#followed = position;
    }
    return this.#followed < end;
  }
}
