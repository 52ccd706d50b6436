import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { Share } from "../../core/shared-pool.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";

/**
 * The place of one load among those that hold their whole snapshot in memory, as those of the first implementation do. Once it is
 * taken, it can be cut for a caller with fewer loads until its last chunk has arrived.
 */
export class LoadPlace {
  readonly #share: Share;
  readonly #cut = new AbortController();

  constructor(share: Share) {
    this.#share = share;
  }

  /** Throws UNAVAILABLE if there is no place for the caller. Idempotent. */
  take(): void {
    this.#cut.signal.throwIfAborted();
    if (this.#share.amount > 0) return;
    if (!this.#share.add(1)) throw tooManyHeld();
    this.#share.onCut(() => this.#cut.abort(tooManyHeld()));
  }

  /** Passes the chunks on. Throws UNAVAILABLE when the load is cut, also while none arrives. */
  async *untilCut(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    const { signal } = this.#cut;
    const iterator = chunks[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await orAborted(iterator.next(), signal);
        if (next.done === true) return this.#share.onCut(undefined);
        yield next.value;
      }
    } finally {
      const ending = iterator.return?.().catch(() => {});
      // After a cut it waits for the chunk that was asked for last.
      if (!signal.aborted) await ending;
    }
  }

  [Symbol.dispose](): void {
    this.#share.close();
  }
}

function tooManyHeld(): LedgerError {
  const { firstSnapshotLoadsMax: limit } = limits;
  return refused("OVERLOADED", `${limit} snapshots of the first implementation are being loaded already`, {
    field: "snapshot",
    limit,
    remedy: "load again when they are done",
    retryAfterMs: 1000,
  });
}
