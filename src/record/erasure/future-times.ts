/**
 * Times in a context never go back, so after one entry from a wrong clock all later entries are dated in the future too. Retention
 * counts their age from the round in which this process first saw them.
 *
 * @module
 */

import { sameBytes } from "../../core/same-bytes.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { StoredContext } from "../ledger/store-port.ts";

/** The newest entry of a context at one moment. */
interface Sighting {
  readonly sequence: number;
  /** After a fork another entry may have the sequence. */
  readonly contentHash: Uint8Array;
  readonly atMonotonicMs: number;
}

/** The clocks of servers may differ by this much without a warning. */
export const toleranceNs = 60_000_000_000n;
const sightingsPerAge = 10;
const contextsMax = 100_000;

/** The sightings for one rule of retention. */
export class FutureTimes {
  readonly #parts: Pick<LedgerCore, "store" | "clock">;
  readonly #ageMs: number;
  /** By context, the oldest first. */
  #lastRound = new Map<string, readonly Sighting[]>();
  #thisRound = new Map<string, readonly Sighting[]>();

  constructor(parts: Pick<LedgerCore, "store" | "clock">, ageMs: number) {
    this.#parts = parts;
    this.#ageMs = ageMs;
  }

  isFarAhead({ head }: StoredContext): boolean {
    return head.appendedAtNs > this.#parts.clock.nowNs() + toleranceNs;
  }

  /** Tells if this round has kept sightings of a context. */
  has(contextId: string): boolean {
    return this.#thisRound.has(contextId);
  }

  /** Returns the sequence up to which a context has had its entries for the whole age, or 0. Rejects with StoreError. */
  async oldThrough({ contextId, head }: StoredContext): Promise<number> {
    const { store, clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    const isAhead = head.appendedAtNs > clock.nowNs();
    const known = this.#lastRound.get(contextId) ?? [];
    const young = known.filter(({ atMonotonicMs }) => nowMs - atMonotonicMs < this.#ageMs);
    const old = known.findLast((sighting) => !young.includes(sighting));
    if (!isAhead && known.length === 0) return 0;
    // Before any read, so that a failure loses no sighting.
    if (this.#thisRound.size < contextsMax) this.#thisRound.set(contextId, known);
    const hashAt = (sequence: number): Promise<Uint8Array> => store.contentHashes(head.log, sequence, 1);
    const sinceLastMs = nowMs - (young.at(-1)?.atMonotonicMs ?? -Infinity);
    if (isAhead && sinceLastMs >= this.#ageMs / sightingsPerAge)
      young.push({ sequence: head.latest, contentHash: await hashAt(head.latest), atMonotonicMs: nowMs });
    if (this.#thisRound.has(contextId))
      this.#thisRound.set(contextId, old !== undefined && isAhead ? [old, ...young] : young);
    return old !== undefined && sameBytes(old.contentHash, await hashAt(old.sequence)) ? old.sequence : 0;
  }

  /** Forgets the contexts that the round has not asked for. */
  endRound(): void {
    this.#lastRound = this.#thisRound;
    this.#thisRound = new Map();
  }
}
