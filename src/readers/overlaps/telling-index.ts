/**
 * Finds the overlaps of a conversation among those in memory.
 *
 * @module
 */

import { bestOverlaps, overlapOf } from "./compare.ts";
import type { Overlap } from "./overlap.ts";
import { areRivals, type CallRecord, fittingCallsOf } from "./same-call.ts";
import {
  hasResponse,
  heldKeysOf,
  layerKeysOf,
  soughtKeysOf,
  type Telling,
  type ToldCall,
} from "./telling.ts";

/** A mock model may give every call the same id and the same answer. */
export const candidatesPerKeyMax = 64;
/** The failures of an outage, or the calls with equal tokens, of one short period. */
export const candidatesByTokensMax = 500;
/** Bounds the work for the calls with equal tokens within one span. */
const parallelMax = 32;

export class TellingIndex {
  readonly #byKey = new Map<string, Telling[]>();
  readonly #ownInner = new Map<ToldCall, CallRecord | undefined>();

  add(telling: Telling): void {
    this.#ownInner.clear();
    for (const key of heldKeysOf(telling)) this.#byKey.getOrInsert(key, []).push(telling);
  }

  /** Returns the others that have one of the keys that it seeks. */
  candidatesOf(telling: Telling): Telling[] {
    const { sought, soughtByTokens } = soughtKeysOf(telling);
    const found = sought.flatMap((key) =>
      this.#holdersOf(key, soughtByTokens.has(key) ? candidatesByTokensMax : candidatesPerKeyMax),
    );
    return [...new Set(found)].filter(({ row }) => row.id !== telling.row.id);
  }

  overlapsOf(telling: Telling): Overlap[] | undefined {
    return bestOverlaps(this.candidatesOf(telling).flatMap((other) => this.overlapOf(telling, other) ?? []));
  }

  /** The index must have the candidates of the one with an outer call, and of its partners. */
  overlapOf(own: Telling, other: Telling): Overlap | undefined {
    return overlapOf(own, other, (outer, inner) => {
      if (!hasResponse(inner[1])) return false;
      if (!this.#fitting(outer).some((each) => areRivals(inner, each))) return false;
      const own = this.#ownInner.getOrInsertComputed(outer[1], () => this.#shareOf(outer));
      return own === undefined || areRivals(inner, own);
    });
  }

  /** Shares out the inner calls of an outer one among all that are around them. The closest durations are paired first. */
  #shareOf(outer: CallRecord): CallRecord | undefined {
    const inners = this.#fitting(outer)
      .filter(([, call]) => hasResponse(call))
      .take(parallelMax + 1)
      .toArray();
    if (inners.length > parallelMax) return undefined;
    let pairs = inners
      .flatMap((inner) => Array.from(this.#fitting(inner), (around) => ({ inner, around })))
      .toSorted(
        (a, b) =>
          durationOf(a.around) - durationOf(a.inner) - (durationOf(b.around) - durationOf(b.inner)) ||
          byPlace(a.around, b.around) ||
          byPlace(a.inner, b.inner),
      );
    for (let [best] = pairs; best !== undefined; [best] = pairs) {
      const { inner, around } = best;
      if (around[1] === outer[1]) return inner;
      pairs = pairs.filter((each) => each.around[1] !== around[1] && areRivals(inner, each.inner));
    }
    return undefined;
  }

  /** Returns the others with a call that fits one of its calls of a layer. Only for these pairs does a third conversation matter. */
  partnersOf(telling: Telling, layer: NonNullable<ToldCall["layer"]>): Telling[] {
    const partners = new Set<Telling>();
    for (const call of new Set([...telling.calls.values()].flat())) {
      if (call.layer !== layer || (layer === "inner" && !hasResponse(call))) continue;
      for (const [other, copy] of this.#fitting([telling, call]))
        if (layer === "inner" || hasResponse(copy)) partners.add(other);
    }
    return [...partners];
  }

  *#fitting(record: CallRecord): Generator<CallRecord, undefined> {
    const [{ tenant }, call] = record;
    for (const key of layerKeysOf(tenant, call, "sought"))
      for (const other of this.#holdersOf(key, candidatesByTokensMax))
        for (const copy of fittingCallsOf(record, other)) yield [other, copy];
  }

  #holdersOf(key: string, limit: number): Telling[] {
    return this.#byKey.get(key)?.slice(0, limit) ?? [];
  }
}

function durationOf([, { step }]: CallRecord): number {
  return step.durationMs ?? 0;
}

function byPlace([one, call]: CallRecord, [other, copy]: CallRecord): number {
  return one === other ? call.position - copy.position : one.row.id < other.row.id ? -1 : 1;
}
