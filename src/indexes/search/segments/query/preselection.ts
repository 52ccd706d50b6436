/**
 * Narrows very many vectors to those whose signs are nearest to the query's. The bound on the distance comes from the counts of all
 * sets together, and every entry within it is kept, so the choice does not depend on segments.
 *
 * @module
 */

import { sections } from "../format.ts";
import { vectorPageBytes } from "../format/vector-pages.ts";
import { dimensionsOf, hasSigns, recordBytesOf } from "../format/vector-records.ts";
import { EntrySet } from "./entry-set.ts";
import type { VectorScan } from "./vector-scan.ts";

export interface Preselection {
  /** Up to this many vectors are all compared. */
  readonly exactMax: number;
  /** Of more, at least this many are kept. */
  readonly keptMin: number;
}

export const defaultPreselection: Preselection = { exactMax: 100_000, keptMin: 400 };
/** At least this many vectors are kept for each candidate that is asked for. */
const keptPerCandidate = 4;

/** Returns subsets of `sets`, or `sets` itself if all their vectors are to be compared. */
export async function preselect(
  scan: VectorScan,
  sets: readonly EntrySet[],
  limit: number,
  { exactMax, keptMin }: Preselection,
): Promise<readonly EntrySet[]> {
  if (!hasSigns(scan.space)) return sets;
  const pages = scan.pagesOf(sections.signs, sets);
  const recordsMax = (pages.length * vectorPageBytes) / recordBytesOf(sections.signs, scan.space);
  if (
    Math.min(
      recordsMax,
      sets.reduce((sum, { size }) => sum + size, 0),
    ) <= exactMax
  )
    return sets;

  const nearest = new NearestSigns(dimensionsOf(scan.space), Math.max(keptMin, keptPerCandidate * limit));
  await scan.visit(sections.signs, pages, (set, { ordinals, scores }, count) => {
    for (let i = 0; i < count; i += 1)
      if (set.includes(ordinals[i] ?? 0)) nearest.offer(set, ordinals[i] ?? 0, (scores[i] ?? 0) | 0);
  });
  return nearest.offered <= exactMax ? sets : nearest.sets();
}

/** Keeps the entries up to the lowest distance at which there are `keptMin`. */
class NearestSigns {
  offered = 0;
  readonly #keptMin: number;
  /** By distance, the ordinals of each set. Its length falls with the bound. */
  readonly #byDistance: (Map<EntrySet, number[]> | undefined)[];
  readonly #counts: Int32Array;
  #kept = 0;

  constructor(dimensions: number, keptMin: number) {
    this.#keptMin = keptMin;
    this.#byDistance = Array.from({ length: dimensions + 1 }, () => undefined);
    this.#counts = new Int32Array(dimensions + 1);
  }

  offer(set: EntrySet, ordinal: number, distance: number): void {
    this.offered += 1;
    if (distance < this.#byDistance.length) this.#keep(set, ordinal, distance);
  }

  sets(): EntrySet[] {
    const subsets = new Map<EntrySet, EntrySet>();
    for (const [set, ordinals] of this.#byDistance.flatMap((bySet) => [...(bySet ?? [])])) {
      const subset = subsets.getOrInsertComputed(set, () => EntrySet.empty(set.segment, set));
      for (const ordinal of ordinals) subset.add(ordinal);
    }
    return [...subsets.values()];
  }

  #keep(set: EntrySet, ordinal: number, distance: number): void {
    const byDistance = this.#byDistance;
    const counts = this.#counts;
    const bySet = (byDistance[distance] ??= new Map<EntrySet, number[]>());
    const ordinals = bySet.getOrInsert(set, []);
    ordinals.push(ordinal);
    counts[distance] = (counts[distance] ?? 0) + 1;
    this.#kept += 1;
    while (this.#kept - (counts[byDistance.length - 1] ?? 0) >= this.#keptMin) {
      this.#kept -= counts[byDistance.length - 1] ?? 0;
      byDistance.pop();
    }
  }
}
