import type { BuiltSegment, SequenceRange } from "../../../derived/segments.ts";
import { sections } from "../format.ts";
import { recordsOfPage } from "../format/vector-pages.ts";
import { valuesOffset } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import type { Segment } from "../read/segment.ts";
import { mergeEntries } from "./merge-entries.ts";
import { leftOut, type MergeInput, mergeInput } from "./merge-input.ts";
import { mergeTerms } from "./merge-terms.ts";
import { type PlacedVector, SegmentWriter } from "./segment-writer.ts";

/** Joins segments. A context, term or vector that only entries in `without` had is not in the result. */
export async function mergeSegments(
  seed: number,
  segments: readonly Segment[],
  without: readonly SequenceRange[],
  allowsDeltas: boolean,
  pace: Pace,
): Promise<BuiltSegment | undefined> {
  const inputs: MergeInput[] = [];
  for (const segment of segments) inputs.push(await mergeInput(segment, without, pace));
  const writer = new SegmentWriter(seed, allowsDeltas);
  await mergeEntries(inputs, writer, pace);
  if (writer.entries === 0) return undefined;
  await mergeTerms(inputs, writer, pace);
  await writer.addVectors(inputs.flatMap(keptVectors), pace);
  return writer.finish(Math.min(...segments.map(({ info }) => info.revision ?? 0)));
}

function keptVectors({ pages, newOrdinals }: MergeInput): PlacedVector[] {
  return (pages[sections.vectors] ?? [])
    .flatMap((page) => recordsOfPage(sections.vectors, page))
    .map(({ space, ordinal, bytes }) => ({
      space,
      ordinal: newOrdinals[ordinal] ?? leftOut,
      values: bytes.subarray(valuesOffset),
    }))
    .filter(({ ordinal }) => ordinal !== leftOut);
}
