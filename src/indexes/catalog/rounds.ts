/**
 * Lets lanes that do the same steps share their statements and tasks. A round begins once no lane waits for anything else, so what it
 * shares does not depend on the speed of a store or a thread.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";

interface Step {
  readonly hasWaiting: () => boolean;
  readonly start: () => void;
}

/** A slow read, as from another node, holds up the other lanes for no longer. */
export const roundWaitMsMax = 50;

export class Rounds {
  readonly #clock: Pick<Clock, "yield" | "after">;
  readonly #steps: Step[] = [];
  #running = 0;
  #onIdle: (() => void) | undefined;
  #isPlanning = false;

  constructor(clock: Pick<Clock, "yield" | "after">) {
    this.#clock = clock;
  }

  /** The next round waits for it. */
  async track<Result>(work: Promise<Result>): Promise<Result> {
    this.#running += 1;
    try {
      return await work;
    } finally {
      this.#running -= 1;
      if (this.#running === 0) this.#onIdle?.();
    }
  }

  /**
   * Returns a function whose calls share a run of `work`, which gives a result for each item. A run begins after the calls that it
   * answers, and its failure is that of all. Steps that were made earlier go first.
   */
  step<Item, Result>(
    work: (items: readonly Item[]) => Promise<readonly Result[]>,
  ): (item: Item) => Promise<Result> {
    const waiting: { readonly item: Item; readonly answer: PromiseWithResolvers<Result> }[] = [];
    const run = async (batch: typeof waiting): Promise<void> => {
      try {
        const results = await work(batch.map(({ item }) => item));
        for (const [at, { answer }] of batch.entries()) answer.resolve(results[at] as Result);
      } catch (error) {
        for (const { answer } of batch) answer.reject(error);
      }
    };
    this.#steps.push({
      hasWaiting: () => waiting.length > 0,
      start: () => {
        this.track(run(waiting.splice(0))).catch(reportError);
      },
    });
    return (item) => {
      const answer = Promise.withResolvers<Result>();
      waiting.push({ item, answer });
      if (!this.#isPlanning) this.#plan().catch(reportError);
      return answer.promise;
    };
  }

  async #plan(): Promise<void> {
    this.#isPlanning = true;
    while (this.#steps.some(({ hasWaiting }) => hasWaiting())) {
      const isIdle = await this.#untilIdle();
      const due = this.#steps.filter(({ hasWaiting }) => hasWaiting());
      for (const { start } of isIdle ? due.slice(0, 1) : due) start();
    }
    this.#isPlanning = false;
  }

  /** Returns false if the time is over first. */
  async #untilIdle(): Promise<boolean> {
    await this.#clock.yield();
    if (this.#running === 0) return true;
    let isLate = false;
    const cancel = this.#clock.after(roundWaitMsMax, () => {
      isLate = true;
      this.#onIdle?.();
    });
    while (this.#running > 0 && !isLate) {
      await new Promise<void>((resolve) => (this.#onIdle = resolve));
      // The lanes that got their answers go on to their next step.
      await this.#clock.yield();
    }
    cancel();
    return !isLate;
  }
}
