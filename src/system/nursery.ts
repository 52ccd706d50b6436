import { edenGC, memoryUsage } from "bun:jsc";

/** Appends of agents leave about 24 MB of garbage in so many entries. */
const entriesPerCollection = 4000;
/** A collection takes about 2 ms, so this bounds their share of the time where entries come in large batches. */
const intervalMsMin = 100;
/** A smaller process has little to gain. The size of the heap would tell more, but reading it takes as long as a collection. */
const residentBytesMin = 192 * 1024 * 1024;

export interface Collector {
  monotonicMs(): number;
  residentBytes(): number;
  /** Collects the young generation, soon. */
  collectYoung(): void;
}

const runtime: Collector = {
  monotonicMs: () => performance.now(),
  residentBytes: () => memoryUsage().current,
  // By then the writer has its next commit.
  collectYoung: () => setImmediate(edenGC),
};

/**
 * Keeps the garbage of appends small. JavaScriptCore lets the young generation grow as large as all that is alive, typed arrays
 * included, and a program cannot set a lower limit. So every cached context would cost its size once more.
 */
export class Nursery {
  readonly #collector: Collector;
  #entries = 0;
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(collector = runtime) {
    this.#collector = collector;
  }

  committed(entries: number): void {
    this.#entries += entries;
    if (this.#entries < entriesPerCollection) return;
    const nowMs = this.#collector.monotonicMs();
    if (nowMs - this.#checkedMs < intervalMsMin) return;
    this.#entries = 0;
    this.#checkedMs = nowMs;
    if (this.#collector.residentBytes() >= residentBytesMin) this.#collector.collectYoung();
  }
}
