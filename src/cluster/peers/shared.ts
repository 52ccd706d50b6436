/**
 * What all connections between nodes have in common: how they are kept, what they may take, and what is counted of them.
 *
 * @module
 */

import type { Log } from "../../core/log.ts";
import type { CallCode } from "../../core/metrics.ts";
import { type HandshakeProblem, handshakeProblems, type HandshakeSelf } from "./handshake.ts";
import type { PeerCallKind } from "./messages.ts";
import type { PeerStreamKind } from "./peers.ts";

export interface Shared {
  readonly self: () => HandshakeSelf;
  readonly clock: PeerClock;
  readonly timing: PeerTiming;
  readonly counters: PeerCounters;
  readonly log: Log;
}

export const peerTiming = {
  /** From the connection to the last proof. */
  handshakeMs: 3000,
  /** A side that has heard nothing for so long asks if the other is there. */
  pingMs: 5000,
  /** A connection on which nothing was heard for so long is cut. */
  silentMs: 10_000,
  /** A connection without calls is closed after so long, and a lost one is not sought after any more. */
  idleMs: 60_000,
  /** Between attempts to reach a node: the longest first wait, and the longest. */
  retryMsMin: 100,
  retryMsMax: 5000,
};

export type PeerTiming = Readonly<typeof peerTiming>;

/** Time, as these parts need it. */
export interface PeerClock {
  /** Never goes back. */
  readonly nowMs: () => number;
  /** Calls `ring` once after `afterMs`, unless the returned function is called before. */
  readonly after: (afterMs: number, ring: () => void) => () => void;
}

/** How calls and streams of one kind have ended, by code. */
export type Outcomes = Partial<Record<CallCode, number>>;

type OutcomesByKind = Partial<Record<PeerCallKind | PeerStreamKind, Outcomes>>;

/** What the connections between nodes have done since the process began. */
export type PeerCounters = ReturnType<typeof createPeerCounters>;

export function createPeerCounters() {
  return {
    /** Connections that were agreed on: dialled here, and by others. */
    dialled: 0,
    accepted: 0,
    /** Attempts to connect that failed, for any reason. */
    dialFailures: 0,
    /** Handshakes that came to nothing, on either side. */
    refusals: Object.fromEntries(handshakeProblems.map((problem) => [problem, 0])) as Record<
      HandshakeProblem,
      number
    >,
    /** Connections that were cut because the other side was silent, or did what it may not. */
    silences: 0,
    violations: 0,
    /** After the handshakes. */
    bytesIn: 0,
    bytesOut: 0,
    /** Asked of others, and answered to others. */
    asked: {} as OutcomesByKind,
    answered: {} as OutcomesByKind,
  };
}

export function countOutcome(
  counts: OutcomesByKind,
  kind: PeerCallKind | PeerStreamKind,
  code: CallCode,
): void {
  const outcomes = (counts[kind] ??= {});
  outcomes[code] = (outcomes[code] ?? 0) + 1;
}

/** How much may be under way at the same time: a number of things, and bytes of all of them together. */
export class Allowance {
  readonly #max: { readonly count: number; readonly bytes: number };
  readonly #within: Allowance | undefined;
  #count = 0;
  #bytes = 0;

  /** What is taken is also taken from the one it is `within`. */
  constructor(max: { readonly count: number; readonly bytes: number }, within?: Allowance) {
    this.#max = max;
    this.#within = within;
  }

  get count(): number {
    return this.#count;
  }

  /** Takes one thing of so many bytes; false if that is too much, and then nothing is taken. */
  take(bytes: number): boolean {
    if (this.#count >= this.#max.count || bytes > this.#max.bytes - this.#bytes) return false;
    if (this.#within?.take(bytes) === false) return false;
    this.#count += 1;
    this.#bytes += bytes;
    return true;
  }

  /** Gives back one thing that was taken. */
  give(bytes: number): void {
    this.#count -= 1;
    this.#bytes -= bytes;
    this.#within?.give(bytes);
  }
}
