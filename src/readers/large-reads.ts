/**
 * The queue in which the large reads of conversations take turns, so that a thread has the memory of only one at a time. A read
 * that has the turn waits for nothing but the store.
 *
 * @module
 */

import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import type { Holder } from "../core/shared-pool.ts";

export interface WaitingCall {
  readonly holder?: Holder | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface Waiter {
  readonly call: WaitingCall;
  readonly begin: () => void;
}

export class LargeReads {
  #waiting: Waiter[] = [];
  #isTaken = false;

  /** Resolves with the turn, which ends when it is disposed of. Rejects when the call ends, or with OVERLOADED if too many wait. */
  async take(call: WaitingCall): Promise<Disposable> {
    call.signal?.throwIfAborted();
    if (this.#isTaken) await this.#wait(call);
    this.#isTaken = true;
    return { [Symbol.dispose]: () => this.#passOn(call) };
  }

  async #wait(call: WaitingCall): Promise<void> {
    this.#checkRoom(call);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { call, begin: resolve };
    const leave = (): void => {
      this.#waiting = this.#waiting.filter((other) => other !== waiter);
      reject(call.signal?.reason);
    };
    this.#waiting.push(waiter);
    call.signal?.addEventListener("abort", leave);
    await promise.finally(() => call.signal?.removeEventListener("abort", leave));
  }

  /** A waiting call keeps its place among the scans, and some places must remain for small reads. */
  #checkRoom(call: WaitingCall): void {
    const limit = limits.largeReadsWaitingMax;
    const calls = this.#waiting.map((waiter) => waiter.call);
    if (new Set(calls).add(call).size <= limit || !calls.some((other) => haveSameCaller(other, call))) return;
    throw refused("OVERLOADED", `${limit} reads of large conversations are waiting already`, {
      limit,
      remedy: "retry later",
      retryAfterMs: 1000,
    });
  }

  /** The other reads of the caller that had the turn go to the end of the queue. */
  #passOn(last: WaitingCall): void {
    const { own = [], others = [] } = Object.groupBy(this.#waiting, ({ call }) =>
      haveSameCaller(call, last) ? "own" : "others",
    );
    const [next, ...rest] = [...others, ...own];
    this.#waiting = rest;
    this.#isTaken = next !== undefined;
    next?.begin();
  }
}

function haveSameCaller(one: WaitingCall, other: WaitingCall): boolean {
  return one.holder?.id === other.holder?.id;
}

/** The queue of this thread. */
export const largeReads: LargeReads = new LargeReads();
