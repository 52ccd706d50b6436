/**
 * Finds the overlaps of a conversation among those in memory.
 *
 * @module
 */

import { bestOverlaps, overlapOf } from "./compare.ts";
import type { Overlap } from "./overlap.ts";
import { keysOfTelling, type Telling } from "./telling.ts";

/** A mock model may give every call the same id and the same answer. */
export const candidatesPerKeyMax = 64;

export class TellingIndex {
  readonly #byKey = new Map<string, Telling[]>();

  add(telling: Telling): void {
    for (const key of keysOfTelling(telling).held) this.#byKey.getOrInsert(key, []).push(telling);
  }

  /** Returns the others that have one of the keys that it seeks. */
  candidatesOf(telling: Telling): Telling[] {
    const found = keysOfTelling(telling).sought.flatMap(
      (key) => this.#byKey.get(key)?.slice(0, candidatesPerKeyMax) ?? [],
    );
    return [...new Set(found)].filter(({ row }) => row.id !== telling.row.id);
  }

  overlapsOf(telling: Telling): Overlap[] | undefined {
    return bestOverlaps(this.candidatesOf(telling).flatMap((other) => overlapOf(telling, other) ?? []));
  }
}
