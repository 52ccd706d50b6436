import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { DateObserver } from "./observer.ts";

/** Clocks of machines that are looked after differ by far less. */
const aheadNsMax = 3_600_000_000_000n;
/** The clock is read again after so long: it may have been set. */
const readMs = 1000;
/** How often it is looked whether the clock has caught up. */
const lookMs = 60_000;

/**
 * Notices contexts whose newest entry is dated far ahead of the clock. No entry is dated before the one that precedes it, so one
 * append by a machine whose clock is wrong dates all that follow.
 */
export class DatesAhead {
  readonly #clock: Clock;
  readonly #observer: Partial<DateObserver>;
  /** By context, at most `contextsCachedMax`. */
  readonly #ahead = new Map<string, bigint>();
  #latestNs = 0n;
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, observer: Partial<DateObserver>) {
    this.#clock = clock;
    this.#observer = observer;
  }

  /** The newest entry of a context is of `appendedAtNs`. Called for every context in every commit. */
  saw(contextId: string, appendedAtNs: bigint): void {
    const nowMs = this.#clock.monotonicMs();
    // The clock may have been set forward since it was read.
    if (nowMs - this.#readMs >= readMs || appendedAtNs > this.#latestNs) this.#readClock(nowMs);
    if (appendedAtNs <= this.#latestNs) {
      if (this.#ahead.size > 0 && this.#ahead.delete(contextId)) this.#tell();
      return;
    }
    const isKnown = this.#ahead.has(contextId);
    if (!isKnown && this.#ahead.size >= limits.contextsCachedMax) return;
    this.#ahead.set(contextId, appendedAtNs);
    if (isKnown) return;
    this.#observer.datedAhead?.(contextId, appendedAtNs);
    this.#tell();
    if (this.#ahead.size === 1) this.#lookLater();
  }

  #readClock(nowMs: number): void {
    this.#readMs = nowMs;
    this.#latestNs = this.#clock.nowNs() + aheadNsMax;
  }

  #lookLater(): void {
    this.#clock.after(lookMs, () => {
      this.#readClock(this.#clock.monotonicMs());
      for (const [contextId, appendedAtNs] of this.#ahead)
        if (appendedAtNs <= this.#latestNs) this.#ahead.delete(contextId);
      this.#tell();
      if (this.#ahead.size > 0) this.#lookLater();
    });
  }

  #tell(): void {
    this.#observer.contextsAhead?.(this.#ahead.size);
  }
}
