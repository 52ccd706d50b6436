/**
 * The work on segments that takes CPU time. It runs in a Worker; arguments and results are plain data, but for `ContextShare`.
 *
 * @module
 */

import type { RowAddress } from "../../../record/store/index-store.ts";
import type {
  SegmentEngine,
  SegmentInfo,
  SegmentSet,
  SequenceRange,
  SourceEntry as StoredEntry,
} from "../../derived/segments.ts";
import type {
  Candidate,
  FilterQuery,
  HistogramQuery,
  IndexQuery,
  IndexScope,
  WordStatistics,
} from "../index-port.ts";
import type { Vector } from "../../../core/vector.ts";

export interface SourceEntry extends StoredEntry {
  /** An operator's embedding. The entry is then indexed with this vector and its field terms, but without words. */
  readonly vector?: Vector | undefined;
  /** The embeddings of a long entry's further pieces. A search by vector may name the entry once for each. */
  readonly laterVectors?: readonly Vector[] | undefined;
}

/** Returns stored rows in the order of their addresses; undefined for a missing one. */
export type ReadRows = (index: string, rows: readonly RowAddress[]) => Promise<(Uint8Array | undefined)[]>;

export interface SegmentHistogram {
  readonly counts: readonly number[];
  /** True if older segments were left out. Counted segments are cached, so the next call gets further. */
  readonly isCut: boolean;
}

/** The part of an engine that the job of an index needs. */
export type BackgroundEngine = Pick<
  IndexEngine,
  "build" | "buildUnstored" | "contents" | "merge" | "release" | "forgetTexts"
>;

/** Long work lets other calls in between. Methods reject with SegmentError, or with the error of `ReadRows`. */
export interface IndexEngine extends Required<SegmentEngine<SourceEntry>> {
  /** Like `build`, but the segment stays in the engine's memory until `release`, and can be part of sets. */
  buildUnstored(seed: number, entries: readonly SourceEntry[]): Promise<SegmentInfo | undefined>;
  /** Returns a range for each context of each segment, from its first entry to its last. */
  contents(set: SegmentSet): Promise<readonly SequenceRange[]>;
  /** Returns the highest sequence of a context in the set; 0 if there is none. */
  lastSequence(set: SegmentSet, contextId: string): Promise<number>;
  statistics(set: SegmentSet, scope: IndexScope, words: readonly string[]): Promise<WordStatistics>;
  /** The result does not depend on how entries are divided into segments. */
  find(set: SegmentSet, query: IndexQuery): Promise<readonly Candidate[]>;
  /** Returns all entries that pass, in any order; undefined if they are so many that a scan gains little. */
  ranges(set: SegmentSet, query: FilterQuery): Promise<readonly SequenceRange[] | undefined>;
  /** Begins no further segment once it has counted `pagesMax` pages of entries. */
  histogram(set: SegmentSet, query: HistogramQuery, pagesMax: number): Promise<SegmentHistogram>;
  /** Drops what `build` remembers of its texts. */
  forgetTexts(): Promise<void>;
}
