/**
 * What the contexts of a prefix hold. Nothing is stored for it: it is the sum of their heads when they were last listed, and what
 * this server has added since.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { Quota } from "../../core/quota.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { Total } from "./account.ts";
import { type Amount, exceeded, minus, nothing, plus, units } from "./amount.ts";
import { storedAmount } from "./overhead.ts";
import { type Count, type CountedLedger, RangeSums } from "./range-sums.ts";

/** The pause after a count is this many times as long as the count took. */
const restFactor = 20;
const restMsMin = 500;
/** Of the room that a count has shown, one of several servers fills this part before it counts again. */
const share = 1 / 8;

export class PrefixTotal implements Total {
  readonly #target: string;
  readonly #ledger: CountedLedger & Pick<LedgerApi, "hasOthers">;
  /** Undefined if the target is one context. */
  readonly #ranges: RangeSums | undefined;
  readonly #clock: Clock;
  #listed = nothing;
  /** Since the last count began, so a part of it may be in `#listed` too. */
  #added = nothing;
  #countedAtMs = -Infinity;
  #tookMs = 0;
  #counting: Promise<void> | undefined;

  /** `target` is a prefix with `*`, or the id of one context. */
  constructor(target: string, ledger: CountedLedger & Pick<LedgerApi, "hasOthers">, clock: Clock) {
    this.#target = target;
    this.#ledger = ledger;
    this.#clock = clock;
    this.#ranges = target.endsWith("*") ? new RangeSums(target.slice(0, -1), ledger, clock) : undefined;
  }

  get used(): Amount {
    return plus(this.#listed, this.#added);
  }

  get isKnown(): boolean {
    return this.#countedAtMs > -Infinity;
  }

  covers(quota: Quota, wanted: Amount): boolean {
    if (!this.isKnown || exceeded(quota, this.used, wanted) !== undefined) return false;
    if (this.#ledger.hasOthers) {
      const isBeyondShare = units.some(
        (unit) =>
          wanted[unit] > 0 &&
          this.#added[unit] + wanted[unit] > share * ((quota[unit] ?? Infinity) - this.#listed[unit]),
      );
      if (isBeyondShare || this.#ageMs > 2 * this.#restMs) return false;
    }
    this.refresh()?.catch(reportError);
    return true;
  }

  async provide(quota: Quota, wanted: () => Amount): Promise<void> {
    await this.#counting;
    // A tenant at its limit must not keep the server counting.
    const isFull = exceeded(quota, this.#listed, wanted()) !== undefined;
    if (!isFull || this.#ageMs >= restFactor * this.#tookMs) await this.#count();
  }

  add(_: Quota, added: Amount): void {
    this.#added = plus(this.#added, added);
  }

  /** Counts again if that is due. A failure shows when a write has to wait for a count. */
  refresh(): Promise<void> | undefined {
    const isDue = this.#counting === undefined && this.#ageMs > this.#restMs;
    return isDue ? this.#count().catch(() => {}) : undefined;
  }

  get #ageMs(): number {
    return this.#clock.monotonicMs() - this.#countedAtMs;
  }

  get #restMs(): number {
    return Math.max(restMsMin, restFactor * this.#tookMs);
  }

  #count(): Promise<void> {
    return (this.#counting ??= this.#list().finally(() => (this.#counting = undefined)));
  }

  async #countOne(): Promise<Count> {
    const range = { prefix: this.#target, startAfter: "", limit: 1, withErased: true };
    const [first] = (await this.#ledger.list(range)).contexts;
    return { sum: first?.contextId === this.#target ? storedAmount(first) : nothing, listed: 1 };
  }

  async #list(): Promise<void> {
    const beganMs = this.#clock.monotonicMs();
    const before = this.#added;
    const { sum, listed } = await (this.#ranges?.count() ?? this.#countOne());
    const pages = Math.max(1, Math.ceil(listed / limits.listContextsMax));
    this.#listed = sum;
    this.#added = minus(this.#added, before);
    this.#countedAtMs = this.#clock.monotonicMs();
    // A wait for a node that does not answer is no work.
    this.#tookMs = Math.min(this.#countedAtMs - beganMs, (pages * restMsMin) / restFactor);
  }
}
