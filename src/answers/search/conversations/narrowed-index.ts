/**
 * Asks an index only for the contexts that can have a hit. Scores stay those of the whole scope, so the order of the hits does not
 * depend on whether or when those contexts became known.
 *
 * @module
 */

import { compareCodePoints } from "../../../core/entry.ts";
import {
  type Candidate,
  compareCandidates,
  type EntryIndex,
  type IndexAnswer,
  type IndexQuery,
  type Ranking,
  type WordStatistics,
} from "../../../indexes/search/index-port.ts";
import { type ContextPart, isInPart } from "../../../indexes/search/selection.ts";

/** Returns the contexts, or undefined if they are unknown. The more candidates a search has used up, the more work they are worth. */
export type Narrowing = (usedUp: number) => Promise<Iterable<string> | undefined>;

/** Bounds the message to a node, and the work between two pauses. */
const partsPerQuestion = 2048;

/** For the questions of one search, which all have the same scope and words. */
export class NarrowedIndex implements Pick<EntryIndex, "find"> {
  readonly #index: EntryIndex;
  readonly #narrowing: Narrowing;
  #limit = 0;
  #scopes: Promise<ContextPart[][] | undefined> = Promise.resolve(undefined);
  #statistics: WordStatistics | undefined;

  constructor(index: EntryIndex, narrowing: Narrowing) {
    this.#index = index;
    this.#narrowing = narrowing;
  }

  async find(query: IndexQuery, signal: AbortSignal): Promise<IndexAnswer> {
    const scopes = await this.#scopesFor(query);
    if (scopes === undefined) return await this.#index.find(query, signal);
    let candidates: Candidate[] = [];
    const gaps = new Set<string>();
    for (const contexts of scopes) {
      contexts.sort((a, b) => compareCodePoints(a.id, b.id));
      const ranking = await this.#rankingOf(query, signal);
      const answer = await this.#index.find({ ...query, contexts, ranking }, signal);
      candidates = [...candidates, ...answer.candidates].sort(compareCandidates).slice(0, query.limit);
      for (const gap of answer.gaps) gaps.add(gap);
    }
    return { candidates, gaps: [...gaps] };
  }

  /** The questions by words and by meaning come at the same time, with the same limit. */
  #scopesFor({ contexts, limit }: IndexQuery): Promise<ContextPart[][] | undefined> {
    const usedUp = this.#limit;
    this.#limit = limit;
    if (limit > usedUp)
      this.#scopes = this.#scopes.then(async (known) => {
        if (known !== undefined) return known;
        const ids = await this.#narrowing(usedUp);
        return ids && scopesOf(ids, contexts);
      });
    return this.#scopes;
  }

  async #rankingOf({ ranking, contexts, holder }: IndexQuery, signal: AbortSignal): Promise<Ranking> {
    if (ranking.kind !== "words") return ranking;
    this.#statistics ??= await this.#index.statistics({ contexts, holder }, ranking.words, signal);
    return { ...ranking, statistics: this.#statistics };
  }
}

function scopesOf(ids: Iterable<string>, within: readonly ContextPart[]): ContextPart[][] {
  const parts = [...ids]
    .filter((id) => within.some((part) => isInPart(part, id)))
    .map((id) => ({ id, isPrefix: false }));
  return [...Map.groupBy(parts, (_, at) => Math.floor(at / partsPerQuestion)).values()];
}
