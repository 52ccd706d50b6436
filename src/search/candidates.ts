/**
 * Asks the index for candidates, and for more of them while the searcher rejects the first.
 *
 * @module
 */

import { limits } from "../core/limits.ts";
import type { Candidate, EntryIndex, EntryPlace, IndexQuery } from "./index-port.ts";

const firstCountMin = 32;
const growth = 8;

/** The candidates of one search in their order, each once, up to `searchCandidatesMax`. */
export class Candidates {
  /** Of the index. */
  readonly gaps = new Set<string>();
  /** The last candidate that `next` has returned. */
  last: EntryPlace | undefined;
  readonly #index: EntryIndex;
  readonly #query: Omit<IndexQuery, "limit">;
  readonly #seen = new Set<string>();
  #waiting: Candidate[] = [];
  #count: number;
  #asked = 0;
  #hasAll = false;

  /** `wanted` is the number of hits that the searcher needs. */
  constructor(index: EntryIndex, query: Omit<IndexQuery, "limit">, wanted: number) {
    this.#index = index;
    this.#query = query;
    this.#count = Math.max(firstCountMin, 2 * wanted);
  }

  /** True if the index has no candidate that `next` has not returned. */
  get isExhausted(): boolean {
    return this.#hasAll && this.#waiting.length === 0;
  }

  /** Returns at most `count`; none at the end or at the bound. */
  async next(count: number, signal: AbortSignal): Promise<readonly Candidate[]> {
    while (this.#waiting.length === 0 && !this.#hasAll && this.#asked < limits.searchCandidatesMax)
      await this.#ask(signal);
    const taken = this.#waiting.splice(0, count);
    this.last = taken.at(-1) ?? this.last;
    return taken;
  }

  async #ask(signal: AbortSignal): Promise<void> {
    const limit = Math.min(this.#count, limits.searchCandidatesMax);
    const { candidates, gaps } = await this.#index.find({ ...this.#query, limit }, signal);
    for (const gap of gaps) this.gaps.add(gap);
    this.#waiting = candidates.filter((candidate) => this.#isNew(candidate));
    this.#hasAll = candidates.length < limit;
    this.#asked = limit;
    this.#count *= growth;
  }

  /** Appends between two questions shift the order, so the length of the first answer does not tell. */
  #isNew({ contextId, sequence, timeMs }: Candidate): boolean {
    if (this.#query.ranking.kind === "newest" && timeMs > (this.last?.timeMs ?? timeMs)) return false;
    const name = `${sequence} ${contextId}`;
    if (this.#seen.has(name)) return false;
    this.#seen.add(name);
    return true;
  }
}
