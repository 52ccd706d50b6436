/**
 * The questions that an index answers: that of one store, or those of all nodes of a cluster together. An index names
 * candidates. The searcher reads each from the ledger and checks it, so a collision of hashes or a stale segment adds no hit.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { SequenceRange } from "../derived/segments.ts";
import type { ContextPart } from "./selection.ts";
import type { Vector } from "../../core/vector.ts";

/** The contexts for which one node of a cluster answers. */
export interface ContextShare {
  /** Results of `select` may be kept for as long as this text stays the same. */
  readonly version: string;
  select(contextIds: readonly string[]): Promise<readonly boolean[]>;
}

/** The entries that statistics are counted over. */
export interface IndexScope {
  /** In the order of their ids, without overlaps, and cut down to the caller's rights. */
  readonly contexts: readonly ContextPart[];
  readonly share?: ContextShare | undefined;
  /** The caller. Callers whose searches wait take turns. */
  readonly holder?: Holder | undefined;
}

/** Inputs of BM25. Those of several nodes add up. */
export interface WordStatistics {
  readonly entries: number;
  /** The sum of `DocumentTerms.length`. */
  readonly length: number;
  /** For each word of the query, the entries that have it. */
  readonly frequencies: readonly number[];
}

/** A place in the order by time, then context id, then sequence. */
export interface EntryPlace {
  /** `appended_at_ns`, rounded down to milliseconds. */
  readonly timeMs: number;
  readonly contextId: string;
  readonly sequence: number;
}

export interface Candidate extends EntryPlace {
  /** 0 in the order `newest`. */
  readonly score: number;
  /** After a fusion: true if only the ranking by meaning has the entry, which then needs no word of the query. */
  readonly isByMeaning?: boolean;
  readonly isPostponed?: boolean;
  /** Set by `withInstructionsMarked`. */
  readonly isInstruction?: boolean;
}

/**
 * The factor of the score of a word that an entry has only in a model's instructions. It is so small that an entry without another
 * word of the query ranks below all others, on every node.
 */
export const instructionWeight: number = 2 ** -80;
/** A lower score comes from instructions alone. */
export const instructionScoreMax: number = 2 ** 20 * instructionWeight;

/** Takes a ranking by words. Entries that have them only in instructions get a mark in the place of their low weight. */
export function withInstructionsMarked(candidates: readonly Candidate[]): Candidate[] {
  return candidates.map((candidate) =>
    candidate.score < instructionScoreMax
      ? { ...candidate, score: candidate.score / instructionWeight, isInstruction: true }
      : candidate,
  );
}

/** Equal scores are ordered by place, the newest first. */
export type Ranking =
  | {
      readonly kind: "words";
      /** Distinct terms. A candidate has at least one. */
      readonly words: readonly string[];
      /** True if words of an entry's neighbours add to its score, whether those pass the filters or not. */
      readonly near: boolean;
      /** Undefined for the statistics of this index alone. */
      readonly statistics?: WordStatistics | undefined;
    }
  /** Candidates have a vector of the same model and length. The score is the cosine similarity, from -1 to 1. */
  | { readonly kind: "vector"; readonly vector: Vector }
  | { readonly kind: "newest"; /** Exclusive. */ readonly before: EntryPlace | undefined };

export interface IndexConditions {
  /** A candidate has a word or field term of each group. */
  readonly required: readonly (readonly string[])[];
  /** True if entries that have such a word only in a model's instructions may be left out. */
  readonly outsideInstructions?: boolean | undefined;
  /** Both inclusive. */
  readonly fromMs: number | undefined;
  readonly throughMs: number | undefined;
}

export interface FilterQuery extends IndexScope, IndexConditions {}

/** The entries that may pass a filter. None that was acknowledged before the call is missing. */
export interface Located {
  /** In any order. They may overlap, and name entries that do not exist. */
  readonly ranges: readonly SequenceRange[];
  /** The contexts that `ranges` is about, as by `normalPatterns`. In all others, any entry may pass. */
  readonly patterns: readonly string[];
}

/** A stretch of one store's commit order. */
export interface OrderSpan {
  readonly order: string;
  /** Exclusive. */
  readonly start: number;
  readonly end: number;
}

/** `ranges` has only the matches of the stored segments. Any entry of `span` may pass too. */
export interface LocatedApart extends Located {
  readonly span: OrderSpan;
  /** True if `span` begins with the one that the caller knows, whose entries are then left out of `appended`. */
  readonly continues: boolean;
  readonly appended: readonly SequenceRange[];
}

export interface ApartQuery extends FilterQuery {
  /** The contexts that `appended` is about. They include `contexts`, and are the same as for `known`. */
  readonly followed: readonly ContextPart[];
  readonly known: OrderSpan | undefined;
}

export interface IndexQuery extends FilterQuery {
  readonly ranking: Ranking;
  /** True to ask the index of the operator's embeddings, which has field terms but no words. */
  readonly inEmbeddings?: boolean | undefined;
  readonly limit: number;
}

export interface IndexAnswer {
  /** The best first. */
  readonly candidates: readonly Candidate[];
  /** Sentences that say why entries of the scope were not searched. They tell nothing of contexts outside the scope. */
  readonly gaps: readonly string[];
}

/** Adjacent periods of equal length. */
export interface Periods {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

export interface HistogramQuery extends IndexScope, Periods {}

/** Counts come from the index alone: unlike candidates, they are not checked against the ledger. */
export interface Histogram {
  /** The entries of each period. */
  readonly counts: readonly number[];
  readonly gaps: readonly string[];
}

/** Answers cover every entry that was acknowledged before the call, or name a gap. Methods reject with LedgerError. */
export interface EntryIndex {
  statistics(scope: IndexScope, words: readonly string[], signal: AbortSignal): Promise<WordStatistics>;
  find(query: IndexQuery, signal: AbortSignal): Promise<IndexAnswer>;
  histogram(query: HistogramQuery, signal: AbortSignal): Promise<Histogram>;
  /** Returns undefined if too many entries pass, or if the index might miss one. */
  locate(query: FilterQuery, signal: AbortSignal): Promise<Located | undefined>;
  /** Like `locate`, for a caller with many questions. A cluster has no common order, and so lacks it. */
  locateApart?(query: ApartQuery, signal: AbortSignal): Promise<LocatedApart | undefined>;
}

/** The index as the scans of one caller use it. */
export interface CallerIndex {
  /** A call takes about as long as reading this many entries. */
  readonly costEntries: number;
  /** As in `EntryIndex`, for those of the contexts that the caller may read. */
  locate(
    contexts: ContextPart,
    conditions: IndexConditions,
    signal: AbortSignal,
  ): Promise<Located | undefined>;
  /** As in `EntryIndex`. It follows all contexts that the caller may read. */
  locateApart?(
    contexts: ContextPart,
    conditions: IndexConditions,
    known: OrderSpan | undefined,
    signal: AbortSignal,
  ): Promise<LocatedApart | undefined>;
}

/** Puts the best first, and of equal ones the newest. */
export function compareCandidates(a: Candidate, b: Candidate): number {
  return (
    b.score - a.score ||
    b.timeMs - a.timeMs ||
    compareCodePoints(b.contextId, a.contextId) ||
    b.sequence - a.sequence
  );
}
