import type { SequenceRange } from "../../../derived/segments.ts";
import { type SectionKind, sections } from "../format.ts";
import type { Header } from "../format/header.ts";
import type { Pace } from "../pace.ts";
import { inBatches, numbersBetween } from "../read/batches.ts";
import { heldRanges } from "../read/held-ranges.ts";
import type { Segment } from "../read/segment.ts";

/** In `newOrdinals`, marks an entry that the result does not have. */
export const leftOut: number = -1;

export interface MergeInput {
  readonly header: Header;
  /** All pages, by the kind of their section. */
  readonly pages: readonly (readonly Uint8Array[])[];
  /** By an entry's ordinal in the segment, its ordinal in the result. It is the same until `mergeEntries` changes it. */
  readonly newOrdinals: Int32Array;
}

/** Reads a whole segment without the cache. Its holes, and its entries in `without`, are left out. */
export async function mergeInput(
  segment: Segment,
  without: readonly SequenceRange[],
  pace: Pace,
): Promise<MergeInput> {
  const { header } = segment;
  const newOrdinals = new Int32Array(header.entries).map((_, ordinal) => ordinal);
  for (const { from, to } of await heldRanges(segment, without, pace)) newOrdinals.fill(leftOut, from, to);
  for (const hole of header.holes) newOrdinals[hole] = leftOut;
  const pages: Uint8Array[][] = [];
  for (const kind of numbersBetween(0, sections.holes) as SectionKind[]) {
    const numbers = numbersBetween(0, header.pageCount(kind));
    pages.push(await inBatches(numbers, pace, 1, (page) => segment.readPage(kind, page)));
  }
  return { header, pages, newOrdinals };
}
