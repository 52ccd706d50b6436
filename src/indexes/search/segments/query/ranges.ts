/**
 * Finds all entries that pass a query's filters, as ranges of sequences for a scan to read.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import type { SequenceRange } from "../../../derived/segments.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import { entryAt } from "../read/ordinals.ts";
import type { EntrySet } from "./entry-set.ts";
import type { Filters } from "./filters.ts";

/** If a larger share of the entries passes, reading all of them costs about the same. */
const passingShareMax = 1 / 4;
/** So few entries are found at once, whatever their share is. */
const fewEntries = 64;

/** Returns undefined if the entries are too many. That is known before any id is read. */
export async function passingRanges(
  scope: readonly EntrySet[],
  filters: Filters,
  pace: Pace,
): Promise<SequenceRange[] | undefined> {
  const entries = scope.reduce((sum, { size }) => sum + size, 0);
  let room = Math.min(limits.scanCandidatesMax, Math.max(fewEntries, entries * passingShareMax));
  const sets: EntrySet[] = [];
  for (const set of scope) {
    const passing = await filters.passing(set, pace);
    if (passing === undefined) continue;
    room -= passing.size;
    if (room < 0) return undefined;
    sets.push(passing);
  }
  const ranges: SequenceRange[] = [];
  for (const set of sets) {
    const places = await inBatches(ordinalsOf(set), pace, 2, (ordinal) => entryAt(set.segment, ordinal));
    for (const { contextId, sequence } of places) {
      const last = ranges.at(-1);
      if (last?.contextId === contextId && last.through + 1 === sequence)
        ranges[ranges.length - 1] = { ...last, through: sequence };
      else ranges.push({ contextId, from: sequence, through: sequence });
    }
  }
  return ranges;
}

function ordinalsOf(set: EntrySet): number[] {
  const ordinals: number[] = [];
  for (const page of set.pages()) {
    const { from, to } = set.rangeOnPage(page);
    for (let ordinal = from; ordinal < to; ordinal += 1) if (set.has(ordinal)) ordinals.push(ordinal);
  }
  return ordinals;
}
