/**
 * Begins each caller's long jobs a few at a time, oldest first. Jobs that all shared the server would under a backlog all end late.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { FairQueue, type FairQueueOptions } from "./fair-queue.ts";

/** A job whose consumer takes no event for this long lets the next one begin. */
const stalledMs = 1000;

export class JobLine {
  readonly #clock: Pick<Clock, "after">;
  readonly #options: FairQueueOptions;
  readonly #lines = new Map<Holder["id"], { readonly queue: FairQueue; jobs: number }>();

  /** The options hold for each caller. */
  constructor(clock: Pick<Clock, "after">, options: FairQueueOptions) {
    this.#clock = clock;
    this.#options = options;
  }

  /** Yields the events of `job` once it is its turn. Throws OVERLOADED, or the reason of `signal`. */
  async *run<Event>(
    holder: Holder,
    signal: AbortSignal,
    job: AsyncIterable<Event>,
  ): AsyncGenerator<Event, void> {
    const leave = await this.#enter(holder, signal);
    let cancel = (): void => {};
    try {
      for await (const event of job) {
        cancel = this.#clock.after(stalledMs, leave);
        yield event;
        cancel();
      }
    } finally {
      cancel();
      leave();
    }
  }

  /** Resolves with the function that gives the place back. */
  #enter(holder: Holder, signal: AbortSignal): Promise<() => void> {
    const line = this.#lines.getOrInsertComputed(holder.id, () => ({
      queue: new FairQueue(this.#options),
      jobs: 0,
    }));
    line.jobs += 1;
    return new Promise((resolve, reject) => {
      line.queue
        .run(holder, signal, () => new Promise<void>((leave) => resolve(leave)))
        .finally(() => {
          line.jobs -= 1;
          if (line.jobs === 0) this.#lines.delete(holder.id);
        })
        .catch(reject);
    });
  }
}
