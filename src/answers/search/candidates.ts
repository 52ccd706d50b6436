/**
 * Asks the index for candidates, and for more of them while the searcher rejects the first.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import {
  type Candidate,
  type EntryIndex,
  type EntryPlace,
  type IndexAnswer,
  type IndexQuery,
  type Ranking,
  withInstructionsMarked,
} from "../../indexes/search/index-port.ts";

export interface CandidateSource {
  /** The limit of the first question. */
  readonly firstCount: number;
  readonly isNewestFirst: boolean;
  /** `hasAll` is true if a higher limit finds no more. In the order by time, the answer begins past `before`. */
  find(
    limit: number,
    signal: AbortSignal,
    before?: EntryPlace,
  ): Promise<IndexAnswer & { readonly hasAll: boolean }>;
}

const firstCountMin = 32;
const growth = 8;
/** Questions to the index that replace skipped candidates. */
const refillsMax = 20;
const postponedShare = 0.25;
/** After so many bytes of postponed entries, all are due. An entry counts as at least `postponedBytesMin`. */
const postponedBytesMax = 2 ** 20;
const postponedBytesMin = 2048;
/** After so many deferred entries or bytes, all are due. The rest of the search's limits is for its hits. */
const deferredMax = { entries: 2000, instructions: 200, bytes: 16 * 2 ** 20 } as const;
/** Instructions are last. Of equal scores a postponed candidate is first, however many others the index has named so far. */
const byRank = (a: Candidate, b: Candidate): number =>
  Number(a.isInstruction ?? false) - Number(b.isInstruction ?? false) ||
  b.score - a.score ||
  Number(b.isPostponed ?? false) - Number(a.isPostponed ?? false);

/** The candidates of one ranking. `wanted` is the number of hits that the searcher needs. */
export function rankingSource(
  index: Pick<EntryIndex, "find">,
  query: Omit<IndexQuery, "limit">,
  wanted: number,
): CandidateSource {
  return {
    firstCount: Math.max(firstCountMin, 2 * wanted),
    isNewestFirst: query.ranking.kind === "newest",
    async find(limit, signal, before) {
      const ranking: Ranking = before === undefined ? query.ranking : { kind: "newest", before };
      const { candidates, gaps } = await index.find({ ...query, ranking, limit }, signal);
      const marked = ranking.kind === "words" ? withInstructionsMarked(candidates) : candidates;
      return { candidates: marked, gaps, hasAll: candidates.length < limit };
    },
  };
}

/** The candidates of one search in their order, each once, up to `searchCandidatesMax`. */
export class Candidates {
  /** Of the index. */
  readonly gaps = new Set<string>();
  /** The last candidate that was checked. */
  last: EntryPlace | undefined;
  readonly #source: CandidateSource;
  readonly #seen = new Set<string>();
  readonly #promoted = new Set<string>();
  #waiting: Candidate[] = [];
  /** Undefined once they are due. */
  #deferred: Candidate[] | undefined = [];
  #deferredBytes = 0;
  #deferredInstructions = 0;
  #asked = 0;
  #hasAll = false;
  #postponedBytes = 0;
  /** Since the last refill. */
  #skipped = 0;
  #refills = 0;

  constructor(source: CandidateSource) {
    this.#source = source;
  }

  /** True if the index has no candidate that was not passed. */
  get isExhausted(): boolean {
    return this.#hasAll && this.#waiting.length === 0 && !this.#deferred?.length;
  }

  /** False once the deferred candidates have come back. */
  get mayDefer(): boolean {
    return this.#deferred !== undefined;
  }

  /** Returns at most `count`; none at the end or at the bound. */
  async next(count: number, signal: AbortSignal): Promise<readonly Candidate[]> {
    const isUsedUp = (): boolean => this.#waiting.every(({ isPostponed }) => isPostponed);
    while (isUsedUp() && !this.#hasAll && this.#asked < limits.searchCandidatesMax) await this.#ask(signal);
    if (isUsedUp() && !this.#hasAll && this.#skipped > 0 && this.#refills < refillsMax)
      await this.#refill(signal);
    if (this.#waiting.length === 0 || this.#waiting[0]?.isInstruction === true) this.#endDeferring();
    return this.#waiting.slice(0, count);
  }

  /** Moves past the first candidate that `next` has returned. */
  pass(): void {
    this.last = this.#waiting.shift() ?? this.last;
  }

  /** A passed candidate needed no check. In the order by time, which can go on from any place, another one replaces it. */
  countSkipped(): void {
    if (this.#source.isNewestFirst) this.#skipped += 1;
  }

  /** The candidate comes again with a lower score. Now and then all are due, or a search among copies would end without a hit. */
  postpone({ score, ...place }: Candidate, bytes: number): undefined {
    this.#waiting.push({ ...place, score: score * postponedShare, isPostponed: true });
    if ((this.#postponedBytes += Math.max(bytes, postponedBytesMin)) > postponedBytesMax) {
      this.#waiting = this.#waiting.map((each) => (each.isPostponed ? { ...each, score } : each));
      this.#postponedBytes = 0;
    }
    this.#waiting.sort(byRank);
  }

  /** The candidate comes again with its score, after all that are neither deferred nor marked as instructions. */
  defer(candidate: Candidate, bytes: number, isInstruction: boolean): undefined {
    const count = this.#deferred?.push(candidate) ?? 0;
    this.#deferredBytes += bytes;
    if (isInstruction) this.#deferredInstructions += 1;
    const areMany = count >= deferredMax.entries || this.#deferredInstructions >= deferredMax.instructions;
    if (areMany || this.#deferredBytes >= deferredMax.bytes) this.#endDeferring();
  }

  #endDeferring(): void {
    if (this.#deferred?.length) this.#waiting = [...this.#deferred, ...this.#waiting].sort(byRank);
    this.#deferred = undefined;
  }

  /** The candidate comes next, unless it was promoted before. It may come again in its own place. */
  promote(candidate: Candidate): void {
    const name = `${candidate.sequence} ${candidate.contextId}`;
    if (this.#promoted.has(name)) return;
    this.#promoted.add(name);
    this.#waiting.unshift(candidate);
  }

  async #ask(signal: AbortSignal): Promise<void> {
    const limit = Math.min(growth * this.#asked || this.#source.firstCount, limits.searchCandidatesMax);
    const { candidates, gaps, hasAll } = await this.#source.find(limit, signal);
    for (const gap of gaps) this.gaps.add(gap);
    const added = candidates.filter((candidate) => this.#isNew(candidate));
    this.#waiting = [...added, ...this.#waiting].sort(byRank);
    this.#hasAll = hasAll;
    this.#asked = limit;
  }

  async #refill(signal: AbortSignal): Promise<void> {
    const limit = Math.min(this.#skipped, limits.searchCandidatesMax);
    const { candidates, gaps, hasAll } = await this.#source.find(limit, signal, this.last);
    for (const gap of gaps) this.gaps.add(gap);
    this.#waiting = [...candidates];
    this.#hasAll = hasAll;
    this.#skipped = 0;
    this.#refills += 1;
  }

  /** Appends between two questions shift the order, so the length of the first answer does not tell. */
  #isNew({ contextId, sequence, timeMs }: EntryPlace): boolean {
    if (this.#source.isNewestFirst && timeMs > (this.last?.timeMs ?? timeMs)) return false;
    const name = `${sequence} ${contextId}`;
    if (this.#seen.has(name)) return false;
    this.#seen.add(name);
    return true;
  }
}
