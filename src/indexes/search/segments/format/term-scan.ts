/**
 * Finds the terms of some entries on a page of `term-pages.ts`. An erasure does this for every page of a segment, so it keeps nothing
 * of the other postings, and passes over the runs that cannot have the entries.
 *
 * @module
 */

import type { PageOutline } from "./term-pages.ts";
import { VarintReader } from "./varints.ts";

/** The entries from `from` to before `to` whose place in `ordinals` is negative. */
export interface DroppedOrdinals {
  readonly ordinals: Int32Array;
  readonly from: number;
  readonly to: number;
}

export interface ScannedPage extends PageOutline {
  /** The terms that have a posting of the entries, ascending. */
  readonly hashes: readonly number[];
}

export function scanPage(page: Uint8Array, firstHash: number, dropped: DroppedOrdinals): ScannedPage {
  const { ordinals, from, to } = dropped;
  const reader = new VarintReader(page);
  const hashes: number[] = [];
  let hash = firstHash;
  let pageFirst = -1;
  while (reader.at < page.length) {
    hash = (hash + reader.varint32()) | 0;
    const head = reader.varint32();
    const first = head >> 2;
    if (pageFirst < 0) pageFirst = first;
    if ((head & 1) !== 0) reader.varint32();
    let isFound = first >= from && first < to && (ordinals[first] ?? 0) < 0;
    if ((head & 2) !== 0) {
      reader.varint32();
      const bodyBytes = reader.varint32();
      const start = reader.at;
      const end = start + bodyBytes;
      if (!isFound && first < to && !goesOnBy(reader, end, from))
        isFound = bodyHas(page, start, end, first, dropped);
      reader.at = end;
    }
    if (isFound && hashes.at(-1) !== hash) hashes.push(hash);
  }
  return { hashes, first: pageFirst, lastHash: hash };
}

/** Tells if the run at `at` has the term of the one before, and begins at `ordinal` or earlier. Moves the reader. */
function goesOnBy(reader: VarintReader, at: number, ordinal: number): boolean {
  if (reader.bytes[at] !== 0) return false;
  reader.at = at + 1;
  return reader.varint32() >> 2 <= ordinal;
}

/** Looks at the postings of a run after its `first`. */
function bodyHas(
  page: Uint8Array,
  start: number,
  end: number,
  first: number,
  { ordinals, from, to }: DroppedOrdinals,
): boolean {
  for (let at = start, ordinal = first; at < end;) {
    let byte = page[at++] ?? 0;
    let head = byte & 127;
    for (let shift = 7; byte > 127; shift += 7) {
      byte = page[at++] ?? 0;
      head |= (byte & 127) << shift;
    }
    ordinal += (head >> 1) + 1;
    if (ordinal >= to) return false;
    if (ordinal >= from && (ordinals[ordinal] ?? 0) < 0) return true;
    // The frequency.
    if ((head & 1) !== 0) while ((page[at++] ?? 0) > 127);
  }
  return false;
}
