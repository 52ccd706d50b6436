/**
 * The segments of a derived index, and the work on them that keeps the index up to date.
 *
 * @module
 */

import type { SequenceRange } from "../../record/erasure/derived-data.ts";
import type { SegmentRow } from "../../record/store/index-store.ts";

export type { SequenceRange };

/** An entry as it is stored. Tombstones and erasure records are left out of segments. */
export interface SourceEntry {
  readonly contextId: string;
  readonly wire: Uint8Array;
}

/** The manifest's line about a segment. It has nothing of any entry's contents. */
export interface SegmentSummary {
  readonly entries: number;
  /** Of all rows. */
  readonly bytes: number;
  readonly firstMs: number;
  readonly lastMs: number;
  /** Of the function from entries to terms; undefined if a server of 0.3.0 wrote the segment. */
  readonly revision?: number | undefined;
  /** The postings that its deltas leave out. They take no room, but a merge works on each. */
  readonly omitted?: number | undefined;
}

export interface SegmentInfo extends SegmentSummary {
  /** Random, and never used for other rows. */
  readonly id: number;
  /** The entries that patches have taken out. They still count in `entries`. */
  readonly holes?: number;
  /** New with each promotion of a database, which may have lost a patch that a cache still has. */
  readonly salt?: number;
}

/** Names the contents of a segment in caches, in `SegmentError` and in `release`: a patch changes rows under the same id. */
export function editionOf({ id, holes = 0, salt = 0 }: SegmentInfo): number {
  return id + holes + salt;
}

export interface SegmentPatch {
  /** The rows that have changed. */
  readonly rows: readonly SegmentRow[];
  readonly holes: number;
}

export interface BuiltSegment extends SegmentSummary {
  readonly rows: readonly SegmentRow[];
}

/** Segments of which no two have the same entry. */
export interface SegmentSet {
  /** The name of the index in the `IndexStore`. */
  readonly index: string;
  /** Of the hashes of terms; chosen at random for each build of an index. */
  readonly seed: number;
  readonly segments: readonly SegmentInfo[];
}

/** Stands in a `SegmentError` for a sound segment that was patched during the call. The call may be repeated. */
export const patchedMeanwhile: number = -1;

/** A row is missing or fails its checksum: the segment was dropped meanwhile, or is damaged. */
export class SegmentError extends Error {
  override readonly name = "SegmentError";

  constructor(readonly segment: number) {
    super(`segment ${segment} of the search index cannot be read`);
  }
}

/**
 * Methods reject with SegmentError, or with the error of a failed read. With `allowsDeltas` a new segment may store similar entries in
 * a form that servers up to 0.7.0 cannot read.
 */
export interface SegmentEngine<Entry extends SourceEntry = SourceEntry> {
  /** Returns undefined if no entry is left. */
  build(seed: number, entries: readonly Entry[], allowsDeltas?: boolean): Promise<BuiltSegment | undefined>;
  /** Joins segments into one, without the entries in `without`. Returns undefined if no entry is left. */
  merge(
    set: SegmentSet,
    without: readonly SequenceRange[],
    allowsDeltas?: boolean,
  ): Promise<BuiltSegment | undefined>;
  /** Takes entries out of the only segment of a set. Returns undefined if `merge` is to do that. */
  patch?(set: SegmentSet, without: readonly SequenceRange[]): Promise<SegmentPatch | undefined>;
  /** Returns the ids of the segments that have an entry in one of the ranges. */
  holders(set: SegmentSet, ranges: readonly SequenceRange[]): Promise<readonly number[]>;
  /** Frees the memory of segments that no later set has. */
  release(segments: readonly number[]): Promise<void>;
}
