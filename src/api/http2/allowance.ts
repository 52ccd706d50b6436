import { ConnectionError, errorCode } from "./frames.ts";

/** How often a client may do something that costs the server more than itself: a token bucket. */
export class Allowance {
  readonly #what: string;
  readonly #burst: number;
  readonly #perSecond: number;
  #left: number;
  #earned = 0;

  constructor(what: string, burst: number, perSecond: number) {
    this.#what = what;
    this.#burst = this.#left = burst;
    this.#perSecond = perSecond;
  }

  /** Counts one. `bonus` is how many the client has earned so far besides those for time. Throws ConnectionError if none is left. */
  spend(bonus = 0): void {
    const earned = bonus + (performance.now() / 1000) * this.#perSecond;
    this.#left = Math.min(this.#burst, this.#left + earned - this.#earned) - 1;
    this.#earned = earned;
    if (this.#left < 0) throw new ConnectionError(errorCode.enhanceYourCalm, `too many ${this.#what}`);
  }
}
