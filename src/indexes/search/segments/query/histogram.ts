/**
 * Counts entries by their times. The counts of each segment are cached.
 *
 * @module
 */

import type { HistogramQuery, Periods } from "../../index-port.ts";
import type { SegmentHistogram } from "../../index/engine-port.ts";
import { sections } from "../format.ts";
import { EntryPage } from "../format/entry-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { Segment } from "../read/segment.ts";
import type { EntrySet } from "./entry-set.ts";
import { entriesInScope } from "./scope.ts";

/**
 * Counts the newest segments first, and begins no further one after `pagesMax` pages. Every page with an entry of the scope counts,
 * also outside the share, because selecting the share is work too. Cached segments cost no page.
 */
export async function countPeriods(
  segments: readonly Segment[],
  query: HistogramQuery,
  pagesMax: number,
  pace: Pace,
): Promise<SegmentHistogram> {
  const { contexts, share, fromMs, stepMs, steps } = query;
  const key = `histogram ${JSON.stringify([fromMs, stepMs, steps, share?.version, contexts])}`;
  const counts = Array.from({ length: steps }, () => 0);
  let pagesLeft = pagesMax;
  for (const segment of segments.toSorted((a, b) => b.info.lastMs - a.info.lastMs)) {
    const inContexts = async (): Promise<EntrySet | undefined> =>
      (await entriesInScope([segment], { contexts }, pace))[0];
    if (pagesLeft <= 0 && (await inContexts()) !== undefined) return { counts, isCut: true };
    const ofSegment = await segment.cached(key, async () => {
      const made = new Uint32Array(steps);
      pagesLeft -= (await inContexts())?.pages().length ?? 0;
      for (const set of await entriesInScope([segment], query, pace))
        await addEntries(made, set, query, pace);
      return [made, made.byteLength + 2 * key.length];
    });
    for (const [step, count] of ofSegment.entries()) counts[step] = (counts[step] ?? 0) + count;
  }
  return { counts, isCut: false };
}

/** A page whose times are all in one period is counted without a read. */
async function addEntries(
  counts: Uint32Array,
  set: EntrySet,
  { fromMs, stepMs, steps }: Periods,
  pace: Pace,
): Promise<void> {
  const { firstMs, lastMs } = set.segment.header.entryDirectory;
  const stepOf = (timeMs: number): number => Math.floor((timeMs - fromMs) / stepMs);
  await inBatches(set.pages(), pace, 1, async (number) => {
    const [first, last] = [stepOf(firstMs[number] ?? 0), stepOf(lastMs[number] ?? 0)];
    if (last < 0 || first >= steps) return;
    // In the cache, the pages of one call would push out its counts, and the pages of searches.
    const page =
      first === last ? undefined : new EntryPage(await set.segment.readPage(sections.entries, number));
    const { from, to } = set.rangeOnPage(number);
    for (let ordinal = from; ordinal < to; ordinal += 1) {
      if (!set.has(ordinal)) continue;
      const step = page === undefined ? first : stepOf(page.timeMs(ordinal));
      if (step >= 0 && step < steps) counts[step] = (counts[step] ?? 0) + 1;
    }
  });
}
