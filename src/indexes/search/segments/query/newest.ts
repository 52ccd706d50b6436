import { encodeUtf8 } from "../../../../core/utf8.ts";
import type { EntryPlace } from "../../index-port.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import { ordinalOf } from "../read/ordinals.ts";
import type { BestEntries } from "./best-entries.ts";
import type { EntrySet } from "./entry-set.ts";
import type { Filters } from "./filters.ts";

/** Segments are searched in rounds that double up to this size: the first often has enough, and a rare filter needs few calls. */
const roundSegmentsMax = 8;

/** Offers the newest entries that pass the filters and come before `before`. Segments and pages are skipped by their times. */
export async function rankNewest(
  scope: readonly EntrySet[],
  filters: Filters,
  before: EntryPlace | undefined,
  best: BestEntries,
  pace: Pace,
): Promise<void> {
  const beforeMs = before?.timeMs ?? Infinity;
  const waiting = scope
    .filter(
      ({ segment: { info } }) => info.firstMs <= beforeMs && filters.overlaps(info.firstMs, info.lastMs),
    )
    .sort((a, b) => b.segment.info.lastMs - a.segment.info.lastMs);
  for (let size = 1; waiting.length > 0; size = Math.min(2 * size, roundSegmentsMax)) {
    const round = waiting.splice(0, size).filter(({ segment }) => segment.info.lastMs >= best.timeMsMin);
    await Promise.all(round.map((set) => rankSegment(set, filters, before, best, pace)));
    best.trim();
  }
}

async function rankSegment(
  scope: EntrySet,
  filters: Filters,
  before: EntryPlace | undefined,
  best: BestEntries,
  pace: Pace,
): Promise<void> {
  const passing = await filters.narrow(scope, pace);
  if (passing === undefined) return;
  const { segment } = scope;
  const { firstMs, lastMs } = segment.header.entryDirectory;
  const beforeMs = before?.timeMs ?? Infinity;
  const beforeOrdinal =
    before !== undefined && beforeMs <= segment.info.lastMs
      ? await ordinalOf(segment, encodeUtf8(before.contextId), before.sequence)
      : 0;
  const offer = (ordinal: number, timeMs: number): void => {
    if (timeMs < beforeMs || (timeMs === beforeMs && ordinal < beforeOrdinal))
      best.offer(0, timeMs, segment, ordinal);
  };
  const pages = filters
    .pagesOf(passing)
    .filter((page) => (firstMs[page] ?? 0) <= beforeMs)
    .sort((a, b) => (lastMs[b] ?? 0) - (lastMs[a] ?? 0) || b - a);
  await inBatches(pages, pace, roundSegmentsMax, async (page) => {
    if ((lastMs[page] ?? 0) >= best.timeMsMin)
      filters.visitPage(passing, page, await segment.entryPage(page), offer);
  });
}
