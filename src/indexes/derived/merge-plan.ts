import type { SegmentSummary } from "./segments.ts";

export type SegmentSize = Readonly<Record<"entriesMax" | "bytesMax", number>>;

/** A search reads a row for each word and segment. But an erasure reads whole segments, and a merge holds one in memory. */
const segmentEntriesMax = 131_072;
const segmentBytes = { min: 1024 * 1024, max: 12 * 1024 * 1024 } as const;
/** A merge decodes deltas, which takes about as long for so many postings as for the largest segment without any. */
const omittedMax = 8_000_000;
/** An erasure writes a row for each word, and in a smaller segment more words share a row. So segments grow with the index. */
const segmentsWanted = 24;
/** A segment of this share of the maximum takes in no later ones. */
const fullShare = 0.75;
const segmentsPerMerge = 8;

/**
 * Returns adjacent segments that are to become one; none if no merge is due. Eight of a similar size are merged, so that an entry is
 * rewritten only a few times. Fewer are merged if they cannot grow, because the next segment does not fit.
 */
export function planMerge<Segment extends SegmentSummary>(
  segments: readonly Segment[],
  size: SegmentSize = usualSize(segments),
): readonly Segment[] {
  for (const [first, segment] of segments.entries()) {
    if (shareOf([segment], size) >= fullShare) continue;
    let end = first + 1;
    while (end < segments.length && shareOf(segments.slice(first, end + 1), size) <= 1) end += 1;
    const run = segments.slice(first, end);
    const isLast = end === segments.length;
    if (run.length < (isLast ? segmentsPerMerge : 2)) continue;
    // A segment with deltas hardly grows by a merge, so it would take in each later one by itself.
    if (isBalanced(run) || (!isLast && omittedOf(run) === 0)) return run;
  }
  return [];
}

function usualSize(segments: readonly SegmentSummary[]): SegmentSize {
  const bytesMax = Math.min(segmentBytes.max, Math.max(segmentBytes.min, bytesOf(segments) / segmentsWanted));
  return { entriesMax: segmentEntriesMax, bytesMax };
}

function shareOf(segments: readonly SegmentSummary[], { entriesMax, bytesMax }: SegmentSize): number {
  return Math.max(
    entriesOf(segments) / entriesMax,
    bytesOf(segments) / bytesMax,
    omittedOf(segments) / omittedMax,
  );
}

function isBalanced(segments: readonly SegmentSummary[]): boolean {
  return 2 * Math.max(...segments.map(({ entries }) => entries)) <= entriesOf(segments);
}

function bytesOf(segments: readonly SegmentSummary[]): number {
  return segments.reduce((sum, { bytes }) => sum + bytes, 0);
}

function omittedOf(segments: readonly SegmentSummary[]): number {
  return segments.reduce((sum, { omitted = 0 }) => sum + omitted, 0);
}

function entriesOf(segments: readonly SegmentSummary[]): number {
  return segments.reduce((sum, { entries }) => sum + entries, 0);
}
