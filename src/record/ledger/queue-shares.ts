import { shares } from "../../core/memory-shares.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import { overloaded } from "./store-failure.ts";

interface Load {
  readonly entries: number;
  readonly bytes: number;
}

/** Appends count for their callers only beyond this part of the queue, so that a server that keeps up does no accounting. */
const uncountedPart = 1 / 8;

export function isQueueCrowded(entries: number, bytes: number): boolean {
  return entries > shares.queuedEntries * uncountedPart || bytes > shares.queuedBytes * uncountedPart;
}

/** Shares the queue for the disk between callers. An append that is queued is never cut. */
export class QueueShares {
  readonly #entries = new SharedPool(shares.queuedEntries);
  readonly #bytes = new SharedPool(shares.queuedBytes);

  /** Takes room for an append beside all that is `queued`, and returns how to give it back. Throws UNAVAILABLE if there is none. */
  take(holder: Holder | undefined, append: Load, queued: Load): () => void {
    const entries = this.#entries.take(holder, append.entries, queued.entries - this.#entries.held);
    const bytes = this.#bytes.take(holder, append.bytes, queued.bytes - this.#bytes.held);
    const release = (): void => {
      entries?.close();
      bytes?.close();
    };
    if (entries !== undefined && bytes !== undefined) return release;
    release();
    throw overloaded(queued, append);
  }
}
