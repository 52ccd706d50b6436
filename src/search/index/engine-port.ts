/**
 * The work on segments that takes CPU time. It runs in a Worker; arguments and results are plain data, but for `ContextShare`.
 *
 * @module
 */

import type { RowAddress, SegmentRow } from "../../derived/index-store.ts";
import type { Candidate, IndexQuery, IndexScope, WordStatistics } from "../index-port.ts";

/** An entry as it is stored. Tombstones and erasure records are left out of segments. */
export interface SourceEntry {
  readonly contextId: string;
  readonly wire: Uint8Array;
}

/** Entries `from` to `through` of a context, both inclusive. */
export interface SequenceRange {
  readonly contextId: string;
  readonly from: number;
  readonly through: number;
}

/** The manifest's line about a segment. It has nothing of any entry's contents. */
export interface SegmentSummary {
  readonly entries: number;
  /** Of all rows. */
  readonly bytes: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

export interface SegmentInfo extends SegmentSummary {
  /** Random, and never used for other rows. */
  readonly id: number;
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

/** Returns stored rows in the order of their addresses; undefined for a missing one. */
export type ReadRows = (index: string, rows: readonly RowAddress[]) => Promise<(Uint8Array | undefined)[]>;

/** A row is missing or fails its checksum: the segment was dropped meanwhile, or is damaged. */
export class SegmentError extends Error {
  override readonly name = "SegmentError";

  constructor(readonly segment: number) {
    super(`segment ${segment} of the search index cannot be read`);
  }
}

/** Long work lets other calls in between. Methods reject with SegmentError, or with the error of `ReadRows`. */
export interface IndexEngine {
  /** Returns undefined if no entry is left. */
  build(seed: number, entries: readonly SourceEntry[]): Promise<BuiltSegment | undefined>;
  /** Like `build`, but the segment stays in the engine's memory until `release`, and can be part of sets. */
  buildUnstored(seed: number, entries: readonly SourceEntry[]): Promise<SegmentInfo | undefined>;
  /** Joins segments into one, without the entries in `without`. Returns undefined if no entry is left. */
  merge(set: SegmentSet, without: readonly SequenceRange[]): Promise<BuiltSegment | undefined>;
  /** Returns the ids of the segments that have an entry in one of the ranges. */
  holders(set: SegmentSet, ranges: readonly SequenceRange[]): Promise<readonly number[]>;
  /** Returns the highest sequence of a context in the set; 0 if there is none. */
  lastSequence(set: SegmentSet, contextId: string): Promise<number>;
  statistics(set: SegmentSet, scope: IndexScope, words: readonly string[]): Promise<WordStatistics>;
  /** The result does not depend on how entries are divided into segments. */
  find(set: SegmentSet, query: IndexQuery): Promise<readonly Candidate[]>;
  /** Frees the memory of segments that no later set has. */
  release(segments: readonly number[]): Promise<void>;
}
