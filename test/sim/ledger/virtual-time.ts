import { EventQueue } from "../harness/event-queue.ts";

/** Unix time at the beginning. */
const beginUnixMs = 1_750_000_000_000;

interface Timer {
  /** Undefined once it is cancelled. */
  callback: (() => void) | undefined;
}

/** Something with events of its own, at the same times. */
export interface Companion {
  /** When its next event is; infinity if there is none. */
  readonly nextMs: number;
  /** Lets what is planned up to `untilMs` happen, at once. */
  runTo(untilMs: number): void;
}

/**
 * One clock for everything asynchronous in a simulation. Whatever waits, waits for it; between two events all promises that
 * can settle have settled, so a run follows from what was planned, and in which order.
 */
export class VirtualTime {
  readonly #events = new EventQueue<Timer>();
  readonly #companions: Companion[] = [];
  #nowMs = 0;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Unix time in nanoseconds. */
  get nowNs(): bigint {
    return BigInt(Math.floor((beginUnixMs + this.#nowMs) * 1e6));
  }

  /** Lets another world share this clock. Its events call nothing that waits, but through `after`. */
  share(companion: Companion): void {
    this.#companions.push(companion);
  }

  /** Calls back after a while, unless the returned function is called before. */
  after(delayMs: number, callback: () => void): () => void {
    const event: Timer = { callback };
    this.#events.push(this.#nowMs + Math.max(0, delayMs), event);
    return () => (event.callback = undefined);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.after(delayMs, resolve));
  }

  /** Lets time go on for `forMs`. */
  async run(forMs: number): Promise<void> {
    const untilMs = this.#nowMs + forMs;
    await settled();
    for (;;) {
      const companion = this.#first();
      const ownMs = this.#events.nextMs;
      if (Math.min(ownMs, companion?.nextMs ?? Number.POSITIVE_INFINITY) > untilMs) break;
      if (companion !== undefined && companion.nextMs < ownMs) {
        this.#nowMs = companion.nextMs;
        companion.runTo(this.#nowMs);
        continue;
      }
      this.#nowMs = ownMs;
      const callback = this.#events.pop()?.callback;
      if (callback === undefined) continue;
      callback();
      await settled();
    }
    this.#nowMs = untilMs;
    for (const companion of this.#companions) companion.runTo(untilMs);
  }

  /** Lets time go on until `work` has ended; not at all if it waits for nothing but itself. */
  async meanwhile<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const watched = work.finally(() => (isOver = true));
    // Whoever waits for it is told below.
    watched.catch(() => {});
    await settled();
    while (!isOver) await this.run(1);
    return await watched;
  }

  #first(): Companion | undefined {
    let first: Companion | undefined;
    for (const companion of this.#companions)
      if (first === undefined || companion.nextMs < first.nextMs) first = companion;
    return first;
  }
}

/** Resolves when every promise that can settle has. Microtasks come before the next macrotask, whatever they start. */
function settled(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}
