import { encodeUtf8 } from "../../../../core/utf8.ts";
import type { SequenceRange } from "../../../derived/segments.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "./batches.ts";
import { contextRange, ordinalInContext, type OrdinalRange } from "./ordinals.ts";
import type { Segment } from "./segment.ts";

/** Returns the ordinals of a segment's entries in `ranges`. No returned range is empty, or all holes. */
export async function heldRanges(
  segment: Segment,
  ranges: readonly SequenceRange[],
  pace: Pace,
): Promise<OrdinalRange[]> {
  const held = await inBatches(ranges, pace, 1, async ({ contextId, from, through }) => {
    const context = await contextRange(segment, encodeUtf8(contextId));
    const first = await ordinalInContext(segment, context, from);
    return { from: first, to: await ordinalInContext(segment, { from: first, to: context.to }, through + 1) };
  });
  return held.filter(({ from, to }) => segment.header.holesBetween(from, to).length < to - from);
}
