/**
 * Bounds the searches that run and wait on one server.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, noHolder, SharedPool } from "../../core/shared-pool.ts";
import { orAborted } from "../../tasks/or-aborted.ts";

type Waiter = PromiseWithResolvers<void>;

/** Callers take turns. When the queue is full, the caller with the most searches in it is refused. */
export class SearchQueue {
  readonly #pool = new SharedPool(limits.searchesWaitingMax);
  /** By the caller at the top of each chain of tokens, in the order of their turns. */
  readonly #waiting = new Map<string, Set<Waiter>>();
  #running = 0;

  /** Settles like `search`. Rejects with OVERLOADED, or with the reason of `signal`. */
  async run<Result>(
    holder: Holder | undefined,
    signal: AbortSignal,
    search: () => Promise<Result>,
  ): Promise<Result> {
    signal.throwIfAborted();
    if (this.#running < limits.searchesRunningMax) this.#running += 1;
    else await this.#wait(holder ?? noHolder, signal);
    // The place stays taken until the work has ended, also if its caller has gone.
    return await orAborted(
      search().finally(() => this.#passOn()),
      signal,
    );
  }

  /** Resolves with the place of a search that has ended. */
  async #wait(holder: Holder, signal: AbortSignal): Promise<void> {
    const share = this.#pool.take(holder, 1);
    if (share === undefined) throw tooManySearches();
    const caller = topOf(holder).id;
    const waiter: Waiter = Promise.withResolvers();
    const leave = (reason: unknown): void => {
      if (this.#remove(caller, waiter)) waiter.reject(reason);
    };
    const abort = (): void => leave(signal.reason);
    this.#waiting.getOrInsertComputed(caller, () => new Set()).add(waiter);
    share.onCut(() => leave(tooManySearches()));
    signal.addEventListener("abort", abort);
    try {
      await waiter.promise;
    } finally {
      signal.removeEventListener("abort", abort);
      share.close();
    }
  }

  #passOn(): void {
    const [[caller, waiters] = []] = this.#waiting;
    const [waiter] = waiters ?? [];
    if (caller === undefined || waiters === undefined || waiter === undefined) {
      this.#running -= 1;
      return;
    }
    this.#waiting.delete(caller);
    waiters.delete(waiter);
    if (waiters.size > 0) this.#waiting.set(caller, waiters);
    waiter.resolve();
  }

  #remove(caller: string, waiter: Waiter): boolean {
    const waiters = this.#waiting.get(caller);
    if (waiters?.delete(waiter) !== true) return false;
    if (waiters.size === 0) this.#waiting.delete(caller);
    return true;
  }
}

function topOf(holder: Holder): Holder {
  return holder.maker === undefined ? holder : topOf(holder.maker);
}

function tooManySearches(): LedgerError {
  return refused("OVERLOADED", `${limits.searchesWaitingMax} searches are waiting already`, {
    limit: limits.searchesWaitingMax,
    remedy: "search again later, with fewer searches at once",
    retryAfterMs: 200,
  });
}
