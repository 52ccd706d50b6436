/**
 * What all scans and counts of a server share: a number of places, memory, and the time of the main thread.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { gauge, smallPoolBytesMax } from "../../core/memory-gauge.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, type Share, SharedPool } from "../../core/shared-pool.ts";
import { Turns } from "../../system/tasks/turns.ts";
import { PageStates } from "../page-states.ts";
import type { KeptParts } from "../usage/kept-parts.ts";
import { KeptOrigins } from "./counted-origins.ts";
import { threadTime } from "../../system/thread-time.ts";
import type { ScanSlot } from "./scan-slot.ts";

type ScanClock = Pick<Clock, "monotonicMs" | "yield">;

/** An append needs several turns of the event loop, and waits for one slice in each. */
const sliceMs = 1;
export const silenceMs = 1000;

const keptCountsMax = 100;
/** Its groups may name what has been erased since. */
const keptCountMsMax = 60_000;

export class ScanPool {
  readonly origins = new KeptOrigins();
  /** The unfinished counts that the server adds up itself. Their `bytesMax` also bounds each of them. */
  readonly counts: PageStates;
  /** For the conversations that its scans read. */
  threads: ReadingCall["threads"];
  attributeNames: ReadingCall["attributeNames"];
  fetchesTogether = false;
  /** Without them, each usage report counts all its rows. */
  usageParts: KeptParts | undefined;
  readonly #clock: ScanClock;
  readonly #turns: Turns;
  readonly #places: SharedPool;
  readonly #memory: SharedPool;
  /** How to end each scan that waits for its client, and since when it waits. */
  readonly #waiting = new Map<(reason: unknown) => void, number>();

  constructor(clock: ScanClock, scansMax: number = limits.scansMax, bytesMax: number = shares.scansBytes) {
    this.counts = new PageStates({
      bytesMax: 0.75 * bytesMax,
      statesMax: keptCountsMax,
      expiry: { clock, afterMs: keptCountMsMax },
    });
    this.#clock = clock;
    this.#turns = new Turns(clock);
    this.#places = new SharedPool(scansMax);
    this.#memory = new SharedPool(bytesMax);
  }

  /** Returns a slot that ends with `signal`. Throws UNAVAILABLE if the caller has no room. */
  open(holder: Holder | undefined, signal: AbortSignal): ScanSlot {
    signal.throwIfAborted();
    this.counts.dropExpired();
    const [clock, turns, waiting, bytes] = [this.#clock, this.#turns, this.#waiting, this.#memory];
    const place = this.#places.open(holder);
    const memory = this.#memory.open(holder);
    const ended = new AbortController();
    let release: (() => void) | undefined;
    const abort = (): void => end(signal.reason);
    const end = (reason: unknown): void => {
      signal.removeEventListener("abort", abort);
      if (waiting.delete(end)) release?.();
      place.close();
      memory.close();
      ended.abort(reason);
    };
    const take = (pool: SharedPool, share: Share, amount: number): void => {
      ended.signal.throwIfAborted();
      if (amount > 0 && pool.held + amount > pool.capacity) this.#endStalled();
      if (!share.add(amount))
        end(overloaded(pool === this.#places ? "scans and counts" : "bytes of scans", pool));
      else if (
        pool === bytes &&
        amount > 0 &&
        !gauge.hasRoom(amount, bytes.held > Math.max(share.amount, smallPoolBytesMax) ? "shared" : "alone")
      )
        end(gauge.exceeded());
      ended.signal.throwIfAborted();
    };
    signal.addEventListener("abort", abort);
    take(this.#places, place, 1);
    for (const share of [place, memory]) share.onCut(() => end(displaced()));
    const held = { contexts: 0, value: 0, steps: 0, candidates: 0 };
    const openedMs = clock.monotonicMs();
    let sentMs = openedMs;
    let sliceEndMs = sentMs + sliceMs;
    let workMs = 0;
    let workStartMs = threadTime.nowMs();
    const slot: ScanSlot = {
      holder,
      signal: ended.signal,
      reading: {
        holder,
        signal: ended.signal,
        threads: this.threads,
        attributeNames: this.attributeNames,
        fetchesTogether: this.fetchesTogether,
        onThreadTime: (ms) => {
          workMs += ms;
          // Meanwhile this thread has worked for others.
          workStartMs = threadTime.nowMs();
        },
        pause: () => (slot.mustPause ? slot.pause() : undefined),
        hold: (change) => {
          held.steps += change;
          if (change > 0) take(this.#memory, memory, change);
          else memory.add(change);
        },
      },
      get workMs() {
        return workMs;
      },
      get ageMs() {
        return clock.monotonicMs() - openedMs;
      },
      get mustPause() {
        return ended.signal.aborted || clock.monotonicMs() >= sliceEndMs;
      },
      get freeBytes() {
        return bytes.capacity - bytes.held;
      },
      get isSilent() {
        return clock.monotonicMs() - sentMs >= silenceMs;
      },
      async pause() {
        if (waiting.delete(end)) sentMs = clock.monotonicMs();
        const nowMs = threadTime.nowMs();
        workMs += nowMs - workStartMs;
        // Several reads of one task may pause at once.
        workStartMs = nowMs;
        await turns.next(holder);
        ended.signal.throwIfAborted();
        sliceEndMs = clock.monotonicMs() + sliceMs;
        workStartMs = threadTime.nowMs();
      },
      hold: (use, bytes) => {
        held[use] = bytes;
        take(this.#memory, memory, held.contexts + held.value + held.steps + held.candidates - memory.amount);
      },
      waitForClient() {
        ended.signal.throwIfAborted();
        waiting.set(end, clock.monotonicMs());
      },
      onEndWhileWaiting(callback) {
        release = callback;
      },
      [Symbol.dispose]: () => end(undefined),
    };
    return slot;
  }

  #endStalled(): void {
    const beforeMs = this.#clock.monotonicMs() - limits.answerStalledMs;
    for (const [end, sinceMs] of this.#waiting) if (sinceMs < beforeMs) end(stalled());
  }
}

function overloaded(things: string, { capacity }: SharedPool): LedgerError {
  return refused("OVERLOADED", `the server has reached its limit of ${capacity} ${things}`, {
    limit: capacity,
    remedy: "retry later",
    retryAfterMs: 500,
  });
}

function displaced(): LedgerError {
  return refused(
    "OVERLOADED",
    "this caller has the most scans and counts, and another caller needs the capacity",
    {
      remedy: "run fewer at once",
      retryAfterMs: 500,
    },
  );
}

function stalled(): LedgerError {
  const limit = limits.answerStalledMs;
  return refused(
    "ANSWER_NOT_TAKEN",
    `the client took nothing for ${limit} ms, and other clients need the capacity`,
    {
      limit,
    },
  );
}
