import { availableParallelism } from "node:os";

/** Where commits are further apart, the time to wake a thread is a small part of an append. */
const periodMsMax = 2;
/** From the end of one commit to the next: the way to the client and back, while both threads still have to be woken. */
const pauseMsMax = 1;
/** A steady load of many clients has the rhythm of one. But at each WAL checkpoint its appends queue up, and share a commit. */
const crowdedMs = 1000;
const awakeMs = 1.5;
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
  #crowdedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(cores: number = availableParallelism()) {
    this.#hasCores = cores > 1;
  }

  /**
   * Counts a commit that follows a pause, and returns for how many milliseconds a thread should stay awake for the other one. The log of
   * logs is not among the `contexts`.
   */
  awakeAfter(entries: number, contexts: number, nowMs: number, pauseMs: number): number {
    if (contexts > 1) this.#crowdedUntilMs = nowMs + crowdedMs;
    const isAlone = entries === 1 && nowMs >= this.#crowdedUntilMs;
    const fits = isAlone && nowMs - this.#lastMs <= periodMsMax && pauseMs <= pauseMsMax;
    this.#lastMs = nowMs;
    this.#points = fits ? Math.min(points.max, this.#points + 1) : Math.max(0, this.#points - points.lost);
    return this.#hasCores && this.#points >= points.needed ? awakeMs : 0;
  }
}
