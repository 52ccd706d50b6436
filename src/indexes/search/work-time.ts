import { limits } from "../../core/limits.ts";
import { threadTime } from "../../system/thread-time.ts";

/** The time that one search has spent on the text and fields of entries. Some text takes a hundred times as long as other. */
export class WorkTime {
  #spentMs = 0;

  get isSpent(): boolean {
    return this.#spentMs >= limits.searchWorkMsMax;
  }

  /** Returns the result of synchronous work, and counts its time. */
  count<Result>(work: () => Result): Result {
    const startMs = threadTime.nowMs();
    const result = work();
    this.#spentMs += threadTime.nowMs() - startMs;
    return result;
  }
}
