/**
 * Divides the main thread among calls that read much.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import { type Holder, noHolder } from "../../core/shared-pool.ts";
import { FairLine } from "./fair-line.ts";

/** Short, because an append needs several turns of the event loop, and waits for one slice in each. */
const sliceMs = 1;
/** Reads that wait for a database at one time. */
export const stepsRunningMax = 16;

/**
 * Runs the steps of many calls. A turn of the event loop has one step, or short steps for one time slice, so other work waits for
 * no more than that. Callers take turns at each level of issuers. A call holds nothing between its steps.
 */
export class Turns {
  readonly #clock: Pick<Clock, "yield" | "monotonicMs">;
  readonly #line = new FairLine<() => void>();
  #waiting = 0;
  #running = 0;
  #sliceEndMs = 0;
  #isTurnComing = false;

  constructor(clock: Pick<Clock, "yield" | "monotonicMs">) {
    this.#clock = clock;
  }

  /** Resolves with the rest of a turn of the event loop. */
  next(holder: Holder | undefined): Promise<void> {
    return new Promise((resolve) => this.#add(holder, resolve));
  }

  /** Returns a clock whose `yield` is `next`. */
  clockOf(holder: Holder | undefined): Pick<Clock, "yield" | "monotonicMs"> {
    return { monotonicMs: () => this.#clock.monotonicMs(), yield: () => this.next(holder) };
  }

  /** Resolves in a turn of the event loop that has time left, for a step that is usually short. */
  share(holder: Holder | undefined): Promise<void> {
    return this.run(holder, () => Promise.resolve());
  }

  /** Settles like `step`, which may wait for the store, but not for a client or another node. */
  async run<Result>(holder: Holder | undefined, step: () => Promise<Result>): Promise<Result> {
    await new Promise<void>((resolve) =>
      this.#add(holder, () => {
        this.#running += 1;
        resolve();
      }),
    );
    try {
      return await step();
    } finally {
      this.#running -= 1;
      if (this.#clock.monotonicMs() < this.#sliceEndMs) this.#startOne();
      this.#awaitTurn();
    }
  }

  #add(holder: Holder | undefined, start: () => void): void {
    this.#waiting += 1;
    this.#line.add(holder ?? noHolder, start);
    this.#awaitTurn();
  }

  get #canStart(): boolean {
    return this.#waiting > 0 && this.#running < stepsRunningMax;
  }

  #startOne(): void {
    if (!this.#canStart) return;
    this.#waiting -= 1;
    this.#line.take()?.();
  }

  #awaitTurn(): void {
    if (!this.#isTurnComing && this.#canStart) this.#turn().catch(reportError);
  }

  async #turn(): Promise<void> {
    this.#isTurnComing = true;
    await this.#clock.yield();
    this.#isTurnComing = false;
    this.#sliceEndMs = this.#clock.monotonicMs() + sliceMs;
    this.#startOne();
    this.#awaitTurn();
  }
}
