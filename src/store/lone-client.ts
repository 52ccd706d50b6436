import { availableParallelism } from "node:os";

/** Where commits are further apart, the time to wake a thread is a small part of an append. */
const periodMsMax = 1.5;
/** A steady load of many clients leaves longer pauses between the end of one commit and the next. */
const pauseMsMax = 0.4;
const awakeMs = 0.6;
/** Each commit that fits gives one point. */
const points = { needed: 8, max: 16, lost: 4 };

/**
 * Recognises one client that sends its next append as soon as it has an answer. Waking the two threads would be a third of its wait,
 * and they have nothing else to do, so they stay awake for it.
 */
export class LoneClient {
  readonly #hasCores: boolean;
  #points = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(cores: number = availableParallelism()) {
    this.#hasCores = cores > 1;
  }

  /** Counts a commit that follows a pause, and returns for how many milliseconds a thread should stay awake for the other one. */
  awakeAfter(entries: number, nowMs: number, pauseMs: number): number {
    const fits = entries === 1 && nowMs - this.#lastMs <= periodMsMax && pauseMs <= pauseMsMax;
    this.#lastMs = nowMs;
    this.#points = fits ? Math.min(points.max, this.#points + 1) : Math.max(0, this.#points - points.lost);
    return this.#hasCores && this.#points >= points.needed ? awakeMs : 0;
  }
}
