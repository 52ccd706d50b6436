/**
 * Lets background jobs stand back while a caller waits for long work, such as an erasure.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";

/**
 * A job asks this between its steps, while it holds nothing that a caller could wait for. After `true` it asks again in
 * {@link standBackMs}.
 */
export type StandsBack = () => boolean;

export const standBackMs: number = 100;
/** Well below the half minute after which other servers take a silent job over. */
export const owedMsMax: number = 5000;

export class Foreground {
  #waiting = 0;

  /** Settles like `work`, for which a caller waits. */
  async during<Work>(work: Work): Promise<Awaited<Work>> {
    this.#waiting += 1;
    try {
      return await work;
    } finally {
      this.#waiting -= 1;
    }
  }

  /**
   * Returns the question of one job. The job is owed the time that it stands back. Once that is {@link owedMsMax}, it goes on until
   * nothing is owed. So it has half of the time however the calls follow each other, and a call that waits for the job ends.
   */
  forJob(clock: Pick<Clock, "monotonicMs">): StandsBack {
    let owedMs = 0;
    let hasTurn = false;
    let last = { atMs: 0, stoodBack: false };
    return () => {
      const atMs = clock.monotonicMs();
      const passedMs = atMs - last.atMs;
      owedMs = last.stoodBack ? Math.min(owedMsMax, owedMs + passedMs) : Math.max(0, owedMs - passedMs);
      hasTurn = hasTurn ? owedMs > 0 : owedMs >= owedMsMax;
      last = { atMs, stoodBack: this.#waiting > 0 && !hasTurn };
      return last.stoodBack;
    };
  }
}
