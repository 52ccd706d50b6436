/**
 * What a server keeps of unfinished questions between two of their pages, because a page token has no room for it.
 *
 * @module
 */

import type { Clock } from "../core/ports.ts";

export interface PageState {
  /** An estimate of its memory. It does not change while the state is kept. */
  readonly bytes: number;
}

interface Bounds {
  readonly bytesMax: number;
  readonly statesMax?: number;
  readonly expiry?: { readonly clock: Pick<Clock, "monotonicMs">; readonly afterMs: number };
}

/** The oldest states give way. The newest is kept whatever its size. */
export class PageStates<State extends PageState = PageState> {
  readonly bytesMax: number;
  readonly #statesMax: number;
  readonly #expiry: Bounds["expiry"];
  /** The oldest first. */
  readonly #kept = new Map<string, { state: State; bytes: number; sinceMs: number }>();
  #bytes = 0;

  constructor({ bytesMax, statesMax = Infinity, expiry }: Bounds) {
    this.bytesMax = bytesMax;
    this.#statesMax = statesMax;
    this.#expiry = expiry;
  }

  get(key: string): State | undefined {
    this.dropExpired();
    return this.#kept.get(key)?.state;
  }

  /** Removes the state, so that no two calls work on it. */
  take(key: string): State | undefined {
    const state = this.get(key);
    this.drop(key);
    return state;
  }

  keep(key: string, state: State): void {
    const { bytes } = state;
    this.drop(key);
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes + bytes <= this.bytesMax && this.#kept.size < this.#statesMax) break;
      this.drop(oldest);
    }
    this.#kept.set(key, { state, bytes, sinceMs: this.#expiry?.clock.monotonicMs() ?? 0 });
    this.#bytes += bytes;
  }

  drop(key: string): void {
    this.#bytes -= this.#kept.get(key)?.bytes ?? 0;
    this.#kept.delete(key);
  }

  dropExpired(): void {
    if (this.#expiry === undefined) return;
    const { clock, afterMs } = this.#expiry;
    for (const [key, { sinceMs }] of this.#kept) if (clock.monotonicMs() - sinceMs > afterMs) this.drop(key);
  }
}
