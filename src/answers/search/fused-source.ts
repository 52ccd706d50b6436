/**
 * The candidates of a search by words and by meaning.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type { CandidateSource } from "./candidates.ts";
import {
  type EntryIndex,
  type IndexAnswer,
  type IndexQuery,
  withInstructionsMarked,
} from "../../indexes/search/index-port.ts";
import { fused } from "../../indexes/search/meaning/fusion.ts";

export interface FusedQuery {
  readonly byWords: Omit<IndexQuery, "limit">;
  readonly byMeaning: Omit<IndexQuery, "limit">;
  readonly near: boolean;
  /** True if every hit has a word of the query, as with a phrase. Meaning then only changes the order. */
  readonly needsWords: boolean;
}

/** Fused scores depend on the length of the rankings, so every page of a search begins with the same. */
const firstCount = 256;

export function fusedSource(index: Pick<EntryIndex, "find">, query: FusedQuery): CandidateSource {
  return {
    firstCount,
    isNewestFirst: false,
    async find(limit, signal) {
      const [words, meaning] = await Promise.all([
        index.find({ ...query.byWords, limit }, signal),
        index.find({ ...query.byMeaning, limit }, signal).catch(withoutMeaning),
      ]);
      const similar = meaning.candidates.filter(({ score }) => score > 0);
      const hasAllSimilar = similar.length < limit;
      const floor = hasAllSimilar ? 0 : (similar.at(-1)?.score ?? 0);
      const candidates = fused(withInstructionsMarked(words.candidates), similar, floor, query.near);
      return {
        candidates: candidates.filter(({ isByMeaning = false }) => !(isByMeaning && query.needsWords)),
        gaps: [...words.gaps, ...meaning.gaps],
        hasAll: words.candidates.length < limit && (hasAllSimilar || query.needsWords),
      };
    },
  };
}

function withoutMeaning(error: unknown): IndexAnswer {
  if (!(error instanceof LedgerError)) throw error;
  return { candidates: [], gaps: [`the search was by words alone: ${error.message}`] };
}
