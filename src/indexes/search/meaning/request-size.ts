/**
 * The number of entries for one request to the embedding endpoint. It halves after refusals, and doubles while requests are accepted.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";

/** One input of each request is the probe. */
const entriesMax = limits.embedInputsMax - 1;
const acceptedBeforeGrowth = 8;
/** Rate limits in a row after which the quota must have been renewed: after the wait that was named, or after a minute of back-off. */
const rateLimitsMax = { withWait: 2, withoutWait: 7 } as const;

export class RequestSize {
  #entries = entriesMax;
  #acceptedAtThisSize = 0;
  #lastAccepted = 0;
  #rateLimitsInRow = 0;

  get entries(): number {
    return this.#entries;
  }

  accepted(): void {
    this.#lastAccepted = this.#entries;
    this.#rateLimitsInRow = 0;
    this.#acceptedAtThisSize += 1;
    if (this.#acceptedAtThisSize >= acceptedBeforeGrowth && this.#entries < entriesMax)
      this.#resize(Math.min(entriesMax, 2 * this.#entries));
  }

  refused(texts: number): void {
    this.#resize(Math.min(this.#entries, Math.ceil(texts / 2)));
  }

  /** A quota that earlier requests have used up says nothing about the size, and smaller requests would waste one that counts requests. */
  rateLimited(texts: number, namesWait: boolean): void {
    this.#rateLimitsInRow += 1;
    const isRenewed = this.#rateLimitsInRow >= rateLimitsMax[namesWait ? "withWait" : "withoutWait"];
    if (isRenewed || this.#entries > this.#lastAccepted) this.refused(texts);
  }

  #resize(entries: number): void {
    this.#entries = entries;
    this.#acceptedAtThisSize = 0;
  }
}
