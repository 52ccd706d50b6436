/**
 * A context's mark is the sequence up to which its entries are committed. No append waits until a mark is told to followers or
 * saved, so a node does both for many contexts at once: they share a timer, a message and a commit.
 *
 * @module
 */

import { replicationTiming } from "./timing.ts";
import type { Clock } from "../../core/ports.ts";

/** A sweep waits longer the more contexts the one before had. */
interface SweepDelay {
  readonly minMs: number;
  readonly perContextMs: number;
  readonly maxMs: number;
}

/** So many contexts are swept without further delay. This bounds a commit, and the marks that a crash loses. */
export const sweptContextsMax = 1024;

export class MarkSweeps {
  readonly untold: Sweep<{ tellMark(): void }>;
  readonly unsaved: Sweep<{ saveMark(): Promise<void> }>;

  constructor(clock: Clock) {
    const { markMs, markSavedMs } = replicationTiming;
    const telling = { minMs: markMs, perContextMs: 2, maxMs: 4 * markMs };
    const saving = { minMs: markSavedMs, perContextMs: 8, maxMs: 10 * markSavedMs };
    this.untold = new Sweep(clock, telling, (leader) => leader.tellMark());
    this.unsaved = new Sweep(clock, saving, (copy) => {
      copy.saveMark().catch(reportError);
    });
  }
}

/** Visits each added context once, after a delay. An empty sweep has no timer. */
class Sweep<Context> {
  readonly #clock: Clock;
  readonly #delay: SweepDelay;
  readonly #visit: (context: Context) => void;
  #due = new Set<Context>();
  #last = { contexts: 0, atMs: 0 };
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, delay: SweepDelay, visit: (context: Context) => void) {
    this.#clock = clock;
    this.#delay = delay;
    this.#visit = visit;
  }

  has(context: Context): boolean {
    return this.#due.has(context);
  }

  add(context: Context): void {
    if (this.#due.has(context)) return;
    this.#due.add(context);
    if (this.#due.size === 1) this.#runAfter(this.#delayMs);
    else if (this.#due.size === sweptContextsMax) this.#runAfter(0);
  }

  delete(context: Context): void {
    if (this.#due.delete(context) && this.#due.size === 0) this.#cancel?.();
  }

  /** Visits the contexts now. */
  run(): void {
    const due = this.#due;
    this.#cancel?.();
    this.#due = new Set();
    this.#last = { contexts: due.size, atMs: this.#clock.monotonicMs() };
    for (const context of due) this.#visit(context);
  }

  get #delayMs(): number {
    const { minMs, perContextMs, maxMs } = this.#delay;
    const { contexts, atMs } = this.#last;
    const dueMs = atMs + Math.min(maxMs, contexts * perContextMs);
    return Math.max(minMs, dueMs - this.#clock.monotonicMs());
  }

  #runAfter(delayMs: number): void {
    this.#cancel?.();
    this.#cancel = this.#clock.after(delayMs, () => this.run());
  }
}
