/**
 * Watches what the process really uses. Pools count only their contents, and not copies, buffers of the runtime, or garbage.
 *
 * @module
 */

import type { LedgerError } from "./errors.ts";
import { refused } from "./reasons.ts";

export interface MemoryProbe {
  /** Of the whole process. */
  usedBytes(): number;
  /** Collects all garbage of this thread, at once. */
  collect(): void;
  monotonicMs(): number;
}

/** The part of the limit up to which work of each kind is admitted. The rest is for the system and for what was admitted. */
const ceilings = {
  /** A page for a watcher. Its client may never take it, so it must leave room for calls. */
  watch: 0.55,
  /** A large call beside others. */
  shared: 0.65,
  /** A small append, or the only large call. */
  alone: 0.85,
  /** The one call that is larger than its pool. It asks before each copy. */
  oversize: 0.92,
} as const;

/** Below this part of the limit, garbage is left to the runtime. Above it, it is collected whenever the process has grown by a step. */
const collectFrom = 0.35;
const collectStep = 1 / 16;
/** The use is read again when this part of the limit was allocated. */
const readStep = 1 / 512;
/** Work that finds no room causes a collection at most so often, unless it needs a whole step. Watchers ask again and again. */
const collectIntervalMs = { watch: 2000, shared: 100, alone: 100, oversize: 100 } as const;
const smallPageBytesMax = 16 * 1024;
/** As entries, encoded, and in the buffer of the connection. */
const copiesPerPage = 3;

export class MemoryGauge {
  #limitBytes = Number.POSITIVE_INFINITY;
  #probe: MemoryProbe | undefined;
  #usedBytes = 0;
  /** The lowest reading since the last collection. */
  #lowBytes = 0;
  #unreadBytes = 0;
  #collectedMs = Number.NEGATIVE_INFINITY;

  /** Until this is called there is room for everything. */
  watch(limitBytes: number, probe: MemoryProbe | undefined): void {
    this.#limitBytes = limitBytes;
    this.#probe = probe;
    this.#usedBytes = this.#lowBytes = 0;
  }

  /** Notes bytes that were allocated, also if they are garbage already. */
  allocated(bytes: number): void {
    this.#unreadBytes += bytes;
    if (this.#unreadBytes >= this.#limitBytes * readStep) this.check();
  }

  /** Reads the use, and collects garbage if it has grown enough. */
  check(): void {
    const probe = this.#probe;
    if (probe === undefined) return;
    this.#unreadBytes = 0;
    this.#usedBytes = probe.usedBytes();
    this.#lowBytes = Math.min(this.#lowBytes, this.#usedBytes);
    const limit = this.#limitBytes;
    if (this.#usedBytes > Math.max(limit * collectFrom, this.#lowBytes + limit * collectStep))
      this.#collect(probe);
  }

  /** Tells whether `bytes` more may be allocated. Collects garbage before it says no. */
  hasRoom(bytes: number, kind: keyof typeof ceilings): boolean {
    const probe = this.#probe;
    if (probe === undefined) return true;
    this.allocated(bytes);
    const usedMax = this.#limitBytes * ceilings[kind] - bytes;
    if (this.#usedBytes <= usedMax) return true;
    const isLarge = kind !== "watch" && bytes >= this.#limitBytes * collectStep;
    if (isLarge || probe.monotonicMs() - this.#collectedMs >= collectIntervalMs[kind]) this.#collect(probe);
    return this.#usedBytes <= usedMax;
  }

  /** Tells whether entries of so many bytes may be handed to a stream, whose client may be slow. */
  hasRoomForPage(bytes: number): boolean {
    return bytes <= smallPageBytesMax || this.hasRoom(bytes * copiesPerPage, "watch");
  }

  /** Returns what a call is told that finds no room. */
  exceeded(): LedgerError {
    return refused("OVERLOADED", "the server is short of memory", {
      value: this.#usedBytes,
      limit: this.#limitBytes,
      remedy: "retry later; if it lasts, send less in one call, or give the server more memory",
      retryAfterMs: 500,
    });
  }

  #collect(probe: MemoryProbe): void {
    probe.collect();
    this.#collectedMs = probe.monotonicMs();
    this.#usedBytes = this.#lowBytes = probe.usedBytes();
  }
}

/** The gauge of this thread. */
export const gauge: MemoryGauge = new MemoryGauge();
