import { threadTime } from "../../../system/thread-time.ts";
/** The longest time that one task computes before others get a turn. */
const turnMs = 2;

/** The name of the error, which crosses threads, of a task that has used up its time. */
export const outOfTime = "OutOfTimeError";

/** Divides a long task into turns of the event loop. */
export class Pace {
  #turnStart = performance.now();
  #workStartMs = threadTime.nowMs();
  #leftMs: number;

  /** The turns of the task may take `workMsMax` of processor time together. */
  constructor(workMsMax: number = Number.POSITIVE_INFINITY) {
    this.#leftMs = workMsMax;
  }

  get isDue(): boolean {
    return performance.now() - this.#turnStart >= turnMs;
  }

  /** Rejects with {@link outOfTime} if the task has no time left. */
  async pause(): Promise<void> {
    this.#leftMs -= threadTime.nowMs() - this.#workStartMs;
    if (this.#leftMs < 0)
      throw Object.assign(new Error("the task has used up its time"), { name: outOfTime });
    await new Promise<void>((resolve) => setImmediate(resolve));
    this.#turnStart = performance.now();
    this.#workStartMs = threadTime.nowMs();
  }
}
