/**
 * Bounds the calls of one kind that run and wait on one server.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, noHolder, SharedPool } from "../../core/shared-pool.ts";
import { FairLine } from "./fair-line.ts";
import { orAborted } from "./or-aborted.ts";

type Waiter = PromiseWithResolvers<void>;

export interface FairQueueOptions {
  readonly runningMax: number;
  readonly waitingMax: number;
  /** Names the calls in a refusal, in the plural. */
  readonly calls: string;
}

/** Callers take turns. When the queue is full, the caller with the most calls in it is refused. */
export class FairQueue {
  readonly #options: FairQueueOptions;
  readonly #pool: SharedPool;
  readonly #waiting = new FairLine<Waiter>();
  #running = 0;

  constructor(options: FairQueueOptions) {
    this.#options = options;
    this.#pool = new SharedPool(options.waitingMax);
  }

  /** Settles like `work`. Rejects with OVERLOADED, or with the reason of `signal`. */
  async run<Result>(
    holder: Holder | undefined,
    signal: AbortSignal | undefined,
    work: () => Promise<Result>,
  ): Promise<Result> {
    signal?.throwIfAborted();
    if (this.#running < this.#options.runningMax) this.#running += 1;
    else await this.#wait(holder ?? noHolder, signal);
    // The place stays taken until the work has ended, also if its caller has gone.
    const working = work().finally(() => this.#passOn());
    return await (signal === undefined ? working : orAborted(working, signal));
  }

  /** Resolves with the place of a call that has ended. */
  async #wait(holder: Holder, signal: AbortSignal | undefined): Promise<void> {
    const share = this.#pool.take(holder, 1);
    if (share === undefined) throw this.#tooMany();
    const waiter: Waiter = Promise.withResolvers();
    const leave = (reason: unknown): void => {
      if (this.#waiting.remove(holder, waiter)) waiter.reject(reason);
    };
    const abort = (): void => leave(signal?.reason);
    this.#waiting.add(holder, waiter);
    share.onCut(() => leave(this.#tooMany()));
    signal?.addEventListener("abort", abort);
    try {
      await waiter.promise;
    } finally {
      signal?.removeEventListener("abort", abort);
      share.close();
    }
  }

  #passOn(): void {
    const waiter = this.#waiting.take();
    if (waiter === undefined) this.#running -= 1;
    else waiter.resolve();
  }

  #tooMany(): LedgerError {
    const { waitingMax, calls } = this.#options;
    return refused("OVERLOADED", `${waitingMax} ${calls} are waiting already`, {
      limit: waitingMax,
      remedy: `try again later, with fewer ${calls} at once`,
      retryAfterMs: 200,
    });
  }
}
