/**
 * The unfinished counts that a server adds up itself, between two calls. The oldest give way.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";

export interface KeptCount {
  /** An estimate of its memory. */
  readonly bytes: number;
}

const countsMax = 100;
/** Its groups may name what has been erased since. */
const idleMsMax = 60_000;

export class KeptCounts {
  /** Of one count, and of all that are kept. */
  readonly bytesMax: number;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #kept = new Map<string, { readonly count: KeptCount; readonly sinceMs: number }>();

  constructor(clock: Pick<Clock, "monotonicMs">, bytesMax: number) {
    this.#clock = clock;
    this.bytesMax = bytesMax;
  }

  /** Removes the count, so that no two calls work on it. */
  take(key: string): KeptCount | undefined {
    this.dropIdle();
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    return kept?.count;
  }

  keep(key: string, count: KeptCount): void {
    let bytes = this.#kept.values().reduce((sum, kept) => sum + kept.count.bytes, count.bytes);
    for (const [oldest, kept] of this.#kept) {
      if (bytes <= this.bytesMax && this.#kept.size < countsMax) break;
      this.#kept.delete(oldest);
      bytes -= kept.count.bytes;
    }
    this.#kept.set(key, { count, sinceMs: this.#clock.monotonicMs() });
  }

  dropIdle(): void {
    for (const [key, { sinceMs }] of this.#kept)
      if (this.#clock.monotonicMs() - sinceMs > idleMsMax) this.#kept.delete(key);
  }
}
