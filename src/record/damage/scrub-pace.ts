import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { delayUnlessAborted } from "../../system/tasks/delay.ts";
import type { ScrubberParts } from "./scrubber.ts";
import type { PageCost } from "./verification-page.ts";

/** How far a scrub may get ahead of its rate, so that it need not wake up for every page. */
const aheadMs = 50;
/** While the server is busy, how long a scrub rests before it looks again. */
export const busyRestMs = 250;
/** More appends than this waiting for their commit, or an event loop later than this, is a busy server. */
const queuedEntriesMax = 256;
const lateMsMax = 20;
/** Bytes that count as much as one entry. */
const bytesPerEntry = 16 * 1024;
/** Each distinct key of a page takes a read of its own. */
const entriesPerKey = 2.5;
/** A page begins with lookups that are scattered over the file. They are most of the work on a short context. */
const entriesPerPage = 10;

/** The work of one turn of the event loop, in entries. Less is not worth a timer. */
export const turnEntries = limits.readPageEntries;
const burstEntriesMax = 8 * turnEntries;

/** Returns how many entries a page counts as. */
export function weightOf({ entries, bytes, keys }: PageCost): number {
  return Math.max(entries, bytes / bytesPerEntry) + entriesPerKey * keys + entriesPerPage;
}

/** Returns the entries and the weight of pages. */
export function workOf(costs: readonly (PageCost | undefined)[]): [entries: number, weight: number] {
  const sum = (of: (cost: PageCost) => number) => costs.reduce((all, cost) => all + (cost ? of(cost) : 0), 0);
  return [sum(({ entries }) => entries), sum(weightOf)];
}

/** Holds a scrub to its rate, and back while the server is busy. */
export class ScrubPace {
  readonly #clock: Clock;
  readonly #entriesPerSecond: number;
  readonly #queued: () => { readonly entries: number };
  readonly #signal: AbortSignal;
  /** When the rate allows the next page. */
  #readyMs: number;
  /** Work since the last rest, in entries. */
  #unpaid = 0;

  constructor(parts: Pick<ScrubberParts, "clock" | "entriesPerSecond" | "queued">, signal: AbortSignal) {
    this.#clock = parts.clock;
    this.#entriesPerSecond = parts.entriesPerSecond;
    this.#queued = parts.queued;
    this.#signal = signal;
    this.#readyMs = parts.clock.monotonicMs();
  }

  /** Counts work, in entries. Resolves when the rate allows more, or when the signal fires. */
  async spent(entries: number): Promise<void> {
    this.#unpaid += entries;
    if (this.#unpaid >= turnEntries) await this.settle();
  }

  /**
   * As `spent`, for one turn of short contexts. While no append waits, the turns of a second follow each other: after a sleep the
   * processor's caches are cold, and a turn takes nearly twice as long.
   */
  async spentInBurst(entries: number): Promise<void> {
    const burstEntries = this.#queued().entries > 0 ? 0 : Math.min(this.#entriesPerSecond, burstEntriesMax);
    if (entries === 0 || this.#unpaid + entries >= burstEntries) return await this.spent(entries);
    this.#unpaid += entries;
    await this.#clock.yield();
  }

  /** Rests for all the work that has been counted. */
  async settle(): Promise<void> {
    const entries = this.#unpaid;
    this.#unpaid = 0;
    const nowMs = this.#clock.monotonicMs();
    this.#readyMs = Math.max(nowMs - aheadMs, this.#readyMs) + (1000 * entries) / this.#entriesPerSecond;
    let lateMs = await this.#rest(this.#readyMs - nowMs);
    while (!this.#signal.aborted && (lateMs > lateMsMax || this.#queued().entries > queuedEntriesMax))
      lateMs = await this.#rest(busyRestMs);
  }

  /** Resolves after `ms`, or earlier if the signal fires. */
  async wait(ms: number): Promise<void> {
    if (!this.#signal.aborted) await delayUnlessAborted(this.#clock, ms, this.#signal);
  }

  /** Rests at least one turn of the event loop, and returns how much longer it took than asked. */
  async #rest(ms: number): Promise<number> {
    const startMs = this.#clock.monotonicMs();
    if (ms > 0) await this.wait(ms);
    else await this.#clock.yield();
    return this.#clock.monotonicMs() - startMs - Math.max(0, ms);
  }
}
