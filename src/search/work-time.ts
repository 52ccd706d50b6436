import { limits } from "../core/limits.ts";
import type { Clock } from "../core/ports.ts";

/** The time that one search has spent on the text and fields of entries. Some text takes a hundred times as long as other. */
export class WorkTime {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #spentMs = 0;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  get isSpent(): boolean {
    return this.#spentMs >= limits.searchWorkMsMax;
  }

  /** Returns the result of synchronous work, and counts its time. */
  count<Result>(work: () => Result): Result {
    const startMs = this.#clock.monotonicMs();
    const result = work();
    this.#spentMs += this.#clock.monotonicMs() - startMs;
    return result;
  }
}
