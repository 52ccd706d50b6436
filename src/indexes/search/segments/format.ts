/**
 * The sizes and row numbers of a segment. Its entries are ordered by context id and sequence; an entry's position in that order is
 * its ordinal. Row 0 is the header, and every other row is one page of a section. docs/internals/storage.md describes the pages.
 *
 * @module
 */

/** Raised when rows change their meaning. An index of another version must be built again. */
export const segmentFormatVersion: number = 2;
/** In the header of a segment with deltas instead. Servers up to 0.7.0 take such a segment for damaged, and index its entries again. */
export const deltasFormatVersion: number = 3;

/** The kinds of pages. The values are positions in the header, and part of row numbers. The last two are only directories. */
export const sections = {
  contexts: 0,
  entries: 1,
  terms: 2,
  vectors: 3,
  signs: 4,
  holes: 5,
  deltas: 6,
} as const;
export type SectionKind = (typeof sections)[keyof typeof sections];

export const headerRow: number = 0;

export function rowNumber(kind: SectionKind, page: number): number {
  return ((kind + 1) << 20) + page;
}

/** The pages of one kind, and the bytes in the header that say which page to read. */
export interface Section {
  readonly pages: readonly Uint8Array[];
  readonly directory: Uint8Array;
}
