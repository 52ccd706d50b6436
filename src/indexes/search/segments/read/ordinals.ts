/**
 * Translates between the ordinals of a segment and context ids with sequences.
 *
 * @module
 */

import { decodeUtf8, encodeUtf8 } from "../../../../core/utf8.ts";
import type { SequenceRange } from "../../../derived/segments.ts";
import { ContextCursor } from "../format/context-pages.ts";
import { entryPageShift } from "../format/entry-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "./batches.ts";
import type { Segment } from "./segment.ts";

/** The ordinals `from` to before `to`. */
export interface OrdinalRange {
  readonly from: number;
  readonly to: number;
}

/** Shared by all tasks: no function here awaits while it uses the cursor. */
const cursor = new ContextCursor();

/** Returns the entries of the context with this UTF-8 id. If it has none, the empty range is where they would be. */
export async function contextRange(segment: Segment, id: Uint8Array): Promise<OrdinalRange> {
  const directory = segment.header.contextDirectory;
  const page = directory.pageOfId(id);
  const bytes = await segment.contextPage(page);
  cursor.open(bytes, directory.firstOrdinals[page] ?? 0);
  const isFound = cursor.seekId(id);
  return { from: cursor.from, to: isFound ? cursor.to : cursor.from };
}

/** Returns the entries of those of the contexts that the segment has. It reads each page once, and passes over it once. */
export async function contextRanges(
  segment: Segment,
  ascendingIds: readonly Uint8Array[],
  pace: Pace,
): Promise<OrdinalRange[]> {
  const directory = segment.header.contextDirectory;
  const byPage = Map.groupBy(ascendingIds, (id) => directory.pageOfId(id));
  const ranges: OrdinalRange[] = [];
  await inBatches([...byPage], pace, 1, async ([page, ids]) => {
    const bytes = await segment.contextPage(page);
    cursor.open(bytes, directory.firstOrdinals[page] ?? 0);
    for (const [at, id] of ids.entries())
      if (at === 0 ? cursor.seekId(id) : cursor.advanceTo(id))
        ranges.push({ from: cursor.from, to: cursor.to });
  });
  return ranges;
}

/** Returns the first ordinal in the range of one context whose sequence is at least `sequence`, or the end of the range. */
export async function ordinalInContext(
  segment: Segment,
  context: OrdinalRange,
  sequence: number,
): Promise<number> {
  let { from, to } = context;
  while (from < to) {
    const pageNumber = ((from + to) >> 1) >> entryPageShift;
    const page = await segment.entryPage(pageNumber);
    for (
      let middle = (from + to) >> 1;
      from < to && middle >> entryPageShift === pageNumber;
      middle = (from + to) >> 1
    ) {
      if (page.sequence(middle) < sequence) from = middle + 1;
      else to = middle;
    }
  }
  return from;
}

/** Returns the number of entries that come before this context and sequence. */
export async function ordinalOf(segment: Segment, id: Uint8Array, sequence: number): Promise<number> {
  return ordinalInContext(segment, await contextRange(segment, id), sequence);
}

/** Returns a range for each context. Holes at its end are left out: after a truncation, later segments have those sequences. */
export async function contentsOf(segment: Segment, pace: Pace): Promise<SequenceRange[]> {
  const ranges: SequenceRange[] = [];
  const holes = new Set(segment.header.holes);
  for (let first = 0; first < segment.header.entries;) {
    const { contextId, sequence: from } = await entryAt(segment, first);
    const { to } = await contextRange(segment, encodeUtf8(contextId));
    let last = to - 1;
    while (last >= first && holes.has(last)) last -= 1;
    if (last >= first) ranges.push({ contextId, from, through: await sequenceAt(segment, last) });
    first = to;
    if (pace.isDue) await pace.pause();
  }
  return ranges;
}

export async function sequenceAt(segment: Segment, ordinal: number): Promise<number> {
  return (await segment.entryPage(ordinal >> entryPageShift)).sequence(ordinal);
}

export async function entryAt(
  segment: Segment,
  ordinal: number,
): Promise<{ contextId: string; sequence: number }> {
  const directory = segment.header.contextDirectory;
  const page = directory.pageOfOrdinal(ordinal);
  const [bytes, sequence] = await Promise.all([segment.contextPage(page), sequenceAt(segment, ordinal)]);
  cursor.open(bytes, directory.firstOrdinals[page] ?? 0);
  cursor.seekOrdinal(ordinal);
  return { contextId: decodeUtf8(cursor.id.subarray(0, cursor.idLength)), sequence };
}
