/**
 * Finds the overlaps of a conversation among those in memory.
 *
 * @module
 */

import { bestOverlaps, overlapOf } from "./compare.ts";
import type { Overlap } from "./overlap.ts";
import { areRivals, type CallRecord, fittingCallsOf, hasResponse } from "./same-call.ts";
import { heldKeysOf, layerKeysOf, soughtKeysOf, type Telling, type ToldCall } from "./telling.ts";

/** A mock model may give every call the same id and the same answer. */
export const candidatesPerKeyMax = 64;
/** The failures of an outage, or the calls with equal tokens, of one short period. */
export const candidatesByTokensMax = 500;

export class TellingIndex {
  readonly #byKey = new Map<string, Telling[]>();

  add(telling: Telling): void {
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

  /** The index must have the candidates of the one with an outer call. */
  overlapOf(own: Telling, other: Telling): Overlap | undefined {
    return overlapOf(
      own,
      other,
      (outer, inner) => hasResponse(inner[1]) && this.#fitting(outer).some((each) => areRivals(inner, each)),
    );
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
