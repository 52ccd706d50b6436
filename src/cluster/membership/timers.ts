import { assert } from "../../core/assert.ts";
import { firstIndexWhere } from "../../core/bisect.ts";

/** The event loop turns at least this often while something is scheduled, so that most of a stall is seen. */
const beatMs = 1000;
/** After a stall the event loop reads for so long what has come meanwhile, before a timer rings. */
const restMs = 20;

/** Cancelled timers are removed together, once they are so many and outnumber the others. */
const cancelledMin = 64;

interface Entry {
  readonly dueMs: number;
  /** How many were set before it. */
  readonly order: number;
  /** Undefined once it is cancelled. */
  ring: (() => void) | undefined;
}

/**
 * Any number of timers on one timeout. They run on a {@link StallClock}: those that came due during a stall ring after
 * what the sockets received in it was read.
 */
export class Timers {
  readonly #clock: StallClock;
  /** By their times, and those of one time in the order in which they were set. */
  #entries: Entry[] = [];
  /** Cancellations since cancelled entries were last removed. */
  #cancelled = 0;
  #order = 0;
  #timeout: ReturnType<typeof setTimeout> | undefined;
  /** When the timeout rings; on the clock. */
  #wakeMs = Number.POSITIVE_INFINITY;
  #stoodMs = 0;
  #isResting = false;
  #isClosed = false;

  constructor(clock: StallClock) {
    this.#clock = clock;
  }

  /** Calls `ring` once after `afterMs`, unless the returned function is called before. */
  after(afterMs: number, ring: () => void): () => void {
    assert(afterMs >= 0, "a timer is not set in the past");
    if (this.#isClosed) return () => undefined;
    const entry: Entry = { dueMs: this.#clock.nowMs() + afterMs, order: this.#order++, ring };
    const entries = this.#entries;
    const later = firstIndexWhere(entries.length, (index) => (entries[index]?.dueMs ?? 0) > entry.dueMs);
    entries.splice(later, 0, entry);
    if (!this.#isResting && entry.dueMs < this.#wakeMs) this.#arm();
    return () => this.#cancel(entry);
  }

  /** Nothing rings any more. */
  close(): void {
    this.#isClosed = true;
    this.#entries.length = 0;
    this.#sleep(Number.POSITIVE_INFINITY);
  }

  /** Most timeouts of calls are cancelled long before they are due, and each shorter one would be inserted before them all. */
  #cancel(entry: Entry): void {
    entry.ring = undefined;
    this.#cancelled += 1;
    if (this.#cancelled < Math.max(cancelledMin, this.#entries.length / 2)) return;
    this.#cancelled = 0;
    this.#entries = this.#entries.filter(({ ring }) => ring !== undefined);
  }

  #arm(): void {
    while (this.#entries[0] !== undefined && this.#entries[0].ring === undefined) this.#entries.shift();
    const [next] = this.#entries;
    const nowMs = this.#clock.nowMs();
    this.#sleep(next === undefined ? Number.POSITIVE_INFINITY : Math.min(next.dueMs, nowMs + beatMs));
  }

  #sleep(untilMs: number): void {
    clearTimeout(this.#timeout);
    this.#timeout = undefined;
    this.#wakeMs = untilMs;
    this.#clock.expectTurn(untilMs);
    if (this.#isClosed || untilMs === Number.POSITIVE_INFINITY) return;
    const waitMs = Math.max(0, Math.ceil(untilMs - this.#clock.nowMs()));
    this.#timeout = setTimeout(() => this.#wake(), waitMs);
  }

  #wake(): void {
    const nowMs = this.#clock.nowMs();
    const hasStalled = this.#clock.stoodMs !== this.#stoodMs;
    this.#stoodMs = this.#clock.stoodMs;
    // One rest only: a loop that stalls all the time still has to do its work.
    this.#isResting = hasStalled && !this.#isResting;
    if (this.#isResting) return this.#sleep(nowMs + restMs);
    this.#ringUntil(nowMs);
    if (!this.#isClosed) this.#arm();
  }

  /** Timers that are set meanwhile wait for the next turn. */
  #ringUntil(nowMs: number): void {
    const before = this.#order;
    for (;;) {
      const [next] = this.#entries;
      if (next === undefined || next.dueMs > nowMs || next.order >= before) return;
      this.#entries.shift();
      next.ring?.();
    }
  }
}

/** A turn of the event loop that comes this much later than it should is a stall. */
export const stallMsMin = 200;

/**
 * Milliseconds that stand still while the event loop does, be it because something holds it or because the process was
 * stopped. It does not watch the loop: whoever sets a timer says when the loop should turn, and whatever reads the
 * clock first finds out that it did not.
 */
export class StallClock {
  readonly #monotonicMs: () => number;
  /** How long it has stood still altogether. */
  #stoodMs = 0;
  #unreportedMs = 0;
  #turnMs = Number.POSITIVE_INFINITY;
  #lastMs: number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
    this.#lastMs = monotonicMs();
  }

  /** The time, which never goes back. */
  nowMs(): number {
    const elapsedMs = this.#monotonicMs() - this.#stoodMs;
    // Somebody who read the clock after the turn was due shows that the loop went on until then.
    const lateMs = elapsedMs - Math.max(this.#turnMs, this.#lastMs);
    if (lateMs >= stallMsMin) {
      this.#stoodMs += lateMs;
      this.#unreportedMs += lateMs;
      this.#lastMs = elapsedMs - lateMs;
    } else this.#lastMs = Math.max(this.#lastMs, elapsedMs);
    return this.#lastMs;
  }

  /** The event loop should turn at `atMs` of this clock, or never if it is infinite. */
  expectTurn(atMs: number): void {
    this.#turnMs = atMs;
  }

  /** How long it has stood still since it was made. */
  get stoodMs(): number {
    return this.#stoodMs;
  }

  /** Returns how long it has stood still since the last call. */
  takeStalledMs(): number {
    const stalledMs = this.#unreportedMs;
    this.#unreportedMs = 0;
    return stalledMs;
  }
}
