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
  /** Frees the compiled code of this thread, soon. Code that is still in use is compiled again. */
  dropCode?(): void;
  monotonicMs(): number;
}

/** Parts are of a limit of this size. With a higher limit they grow by its square root, so that more of it can be used. */
const baseBytes = 256 * 1024 * 1024;

/** The part that must stay free when work of each kind is admitted. It is for the system and for what was admitted. */
const reserves = {
  /** Work in the background that may as well be done later. */
  optional: 0.55,
  /** A page for a watcher, or a part of a small request. Its client may never go on, so it must leave room for calls. */
  watch: 0.45,
  /** A large call beside others. */
  shared: 0.35,
  /** A new watcher, or a page that trickles out. They stay for long, so they must leave room for appends. */
  watcher: 0.25,
  /** A small append, or the only large call. */
  alone: 0.15,
  /** The one call that is larger than its pool. It asks before each copy. */
  oversize: 0.08,
  /** A connection or a call, before it holds any data. */
  connection: 0.08,
} as const;

/** While this part is free, garbage is left to the runtime. After that it is collected whenever the process has grown by a step. */
const collectReserve = 0.65;
const collectStep = 1 / 16;
/** The use is read again when this part was allocated. */
const readStep = 1 / 512;
/** Work that finds no room causes a collection at most so often, unless it needs a whole step. Watchers ask again and again. */
const collectIntervalMs = { watch: 2000, other: 100 } as const;
/** The interval is longer by so many times the duration of the last collection, so that a large heap leaves time for calls. */
const restPerCollection = 4;
/** Compiled code only grows. It is dropped, once in the interval, if a collection leaves less than this part free beside `executable`. */
const codeDrop = { reserve: 0.25, intervalMs: 120_000 } as const;
/**
 * The probe leaves out the executable's pages, but `top` shows them, and a cgroup is charged for them. So code is dropped earlier by
 * their size, but by at most this part of the limit above `baseBytes`: otherwise the smallest servers would drop it all the time.
 */
const executable = { bytes: 96 * 1024 * 1024, partMax: 1 / 3 } as const;
const smallPageBytesMax = 16 * 1024;
/** As entries, encoded, and in the buffer of the connection. */
const copiesPerPage = 3;
/** All watchers together may still send so much when there is no room for their pages. */
const trickleBytesPerMs = 2048;
/** What a watcher, a connection or a call takes before it holds any data. */
export const overheadBytes = 16 * 1024;

/** Calls that hold no more than this together count as one. Refusing them would free next to nothing. */
export const smallPoolBytesMax = 1.5 * 1024 * 1024;

export class MemoryGauge {
  #limitBytes = Number.POSITIVE_INFINITY;
  /** What the parts are parts of. */
  #scaleBytes = Number.POSITIVE_INFINITY;
  /** A collection that leaves more than this drops the compiled code. */
  #codeDropBytes = Number.POSITIVE_INFINITY;
  #probe: MemoryProbe | undefined;
  #usedBytes = 0;
  /** The lowest reading since the last collection. */
  #lowBytes = 0;
  #unreadBytes = 0;
  #restedMs = Number.NEGATIVE_INFINITY;
  #trickledMs = Number.NEGATIVE_INFINITY;
  #codeDroppedMs = Number.NEGATIVE_INFINITY;
  readonly #releasers = new Set<() => void>();

  /** Until this is called there is room for everything. */
  watch(limitBytes: number, probe: MemoryProbe | undefined): void {
    this.#limitBytes = limitBytes;
    this.#scaleBytes = Math.min(limitBytes, Math.sqrt(limitBytes * baseBytes));
    const executableBytes = Math.min(
      executable.bytes,
      Math.max(0, limitBytes - baseBytes) * executable.partMax,
    );
    this.#codeDropBytes = limitBytes - this.#scaleBytes * codeDrop.reserve - executableBytes;
    this.#probe = probe;
    this.#usedBytes = this.#lowBytes = 0;
    this.#restedMs = this.#trickledMs = this.#codeDroppedMs = Number.NEGATIVE_INFINITY;
  }

  /** Calls `release` before each collection that is made because work finds no room. */
  whenShort(release: () => void): void {
    this.#releasers.add(release);
  }

  /** Notes bytes that were allocated, also if they are garbage already. */
  allocated(bytes: number): void {
    this.#unreadBytes += bytes;
    if (this.#unreadBytes >= this.#scaleBytes * readStep) this.check();
  }

  /** Reads the use, and collects garbage if it has grown enough. */
  check(): void {
    const probe = this.#probe;
    if (probe === undefined) return;
    this.#unreadBytes = 0;
    this.#usedBytes = probe.usedBytes();
    this.#lowBytes = Math.min(this.#lowBytes, this.#usedBytes);
    const scale = this.#scaleBytes;
    if (
      this.#usedBytes >
      Math.max(this.#limitBytes - scale * collectReserve, this.#lowBytes + scale * collectStep)
    )
      this.#collect(probe);
  }

  /** Tells whether `bytes` more may be allocated. Collects garbage before it says no. */
  hasRoom(bytes: number, kind: keyof typeof reserves): boolean {
    const probe = this.#probe;
    if (probe === undefined) return true;
    this.allocated(bytes);
    const usedMax = this.#limitBytes - this.#scaleBytes * reserves[kind] - bytes;
    if (this.#usedBytes <= usedMax) return true;
    const isLarge = kind !== "watch" && bytes >= this.#scaleBytes * collectStep;
    const intervalMs = collectIntervalMs[kind === "watch" ? kind : "other"];
    if (!isLarge && probe.monotonicMs() - this.#restedMs < intervalMs) return false;
    for (const release of this.#releasers) release();
    this.#collect(probe);
    return this.#usedBytes <= usedMax;
  }

  /** Like `hasRoom`, for work that can wait or has a leaner way. A lack of room causes no collection, and empties no cache. */
  hasSpareRoom(bytes = 0, kind: keyof typeof reserves = "optional"): boolean {
    if (bytes === 0) this.check();
    else this.allocated(bytes);
    return (
      this.#probe === undefined ||
      this.#usedBytes + bytes <= this.#limitBytes - this.#scaleBytes * reserves[kind]
    );
  }

  /** Tells whether entries of so many bytes may be handed to a stream, whose client may be slow. Small pages go first. */
  hasRoomForPage(bytes: number): boolean {
    const probe = this.#probe;
    if (probe === undefined || bytes <= smallPageBytesMax || this.hasRoom(bytes * copiesPerPage, "watch"))
      return true;
    const nowMs = probe.monotonicMs();
    if (
      nowMs - this.#trickledMs < bytes / trickleBytesPerMs ||
      !this.hasRoom(bytes * copiesPerPage, "watcher")
    )
      return false;
    this.#trickledMs = nowMs;
    return true;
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
    const startMs = probe.monotonicMs();
    probe.collect();
    const endMs = probe.monotonicMs();
    this.#restedMs = endMs + (endMs - startMs) * restPerCollection;
    this.#usedBytes = this.#lowBytes = probe.usedBytes();
    if (this.#usedBytes <= this.#codeDropBytes || endMs - this.#codeDroppedMs < codeDrop.intervalMs) return;
    this.#codeDroppedMs = endMs;
    probe.dropCode?.();
  }
}

/** The gauge of this thread. */
export const gauge: MemoryGauge = new MemoryGauge();
