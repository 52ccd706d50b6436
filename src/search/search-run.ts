/**
 * One search, from its candidates to its answer.
 *
 * @module
 */

import { limits } from "../core/limits.ts";
import type { Clock } from "../core/ports.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { AnswerRoom } from "./answer-room.ts";
import { Candidates } from "./candidates.ts";
import { excerptOf } from "./documents/excerpt.ts";
import { Matcher } from "./documents/matcher.ts";
import { isSearchable } from "./documents/read-document.ts";
import { Repeats } from "./documents/repeats.ts";
import { partsKeyOf } from "./documents/split-values.ts";
import { filterTerms } from "./documents/terms.ts";
import { HitReader } from "./hit-reader.ts";
import type { Candidate, EntryIndex, IndexQuery, Ranking } from "./index-port.ts";
import { parsePlaceToken, parseRankToken, placeToken, rankToken } from "./page-token.ts";
import type { FoundEntry, Hit, ReadEntry, SearchRequest, SearchResult } from "./search-port.ts";
import type { ContextPart } from "./selection.ts";

export interface RunParts {
  readonly index: EntryIndex;
  readonly clock: Pick<Clock, "yield" | "monotonicMs">;
  /** The caller's. */
  readonly ledger: Pick<LedgerApi, "get">;
  /** The selection's contexts that the caller may read. */
  readonly contexts: readonly ContextPart[];
  readonly holder?: IndexQuery["holder"];
}

/** Candidates that are read at the same time, which saves round trips to a database or to other nodes. */
const lanesMax = 10;
const sliceMs = 2;
const gapsMax = 8;
const nsPerMs = 1_000_000n;

export class SearchRun {
  readonly #parts: RunParts;
  readonly #request: SearchRequest;
  readonly #signal: AbortSignal;
  readonly #matcher: Matcher;
  readonly #repeats: Repeats;
  readonly #reader: HitReader;
  readonly #room = new AnswerRoom();
  readonly #isRanked: boolean;
  /** The entries of hits so far: several parts lead to one split value. */
  readonly #taken = new Set<string>();
  #sliceBeganMs: number;

  constructor(parts: RunParts, request: SearchRequest, signal: AbortSignal) {
    this.#parts = parts;
    this.#request = request;
    this.#signal = signal;
    this.#matcher = new Matcher(request.selection);
    this.#repeats = new Repeats(this.#matcher.query);
    this.#reader = new HitReader(parts.ledger, request.hold, signal);
    this.#isRanked = this.#matcher.query.words.length > 0;
    this.#sliceBeganMs = parts.clock.monotonicMs();
  }

  async answer(): Promise<SearchResult> {
    const limit = this.#request.limit || limits.searchHitsDefault;
    const skipped = this.#isRanked ? parseRankToken(this.#request.pageToken) : 0;
    const query = this.#indexQuery();
    if (query.contexts.length === 0 || this.#matcher.matchesNothing)
      return { hits: [], gaps: [], nextPageToken: "" };
    const candidates = new Candidates(this.#parts.index, query, skipped + limit);
    const found = await this.#collect(candidates, skipped, limit);
    const isCut = found.length < limit && !candidates.isExhausted;
    const hits: Hit[] = [];
    for (const hit of found) hits.push(await this.#withNeighbours(hit));
    const gaps = [...(isCut ? [this.#cutText()] : []), ...candidates.gaps, ...this.#reader.gaps];
    const { last } = candidates;
    const hasNext = last !== undefined && !candidates.isExhausted && !(isCut && this.#isRanked);
    const nextPageToken = !hasNext ? "" : this.#isRanked ? rankToken(skipped + limit) : placeToken(last);
    return { hits, gaps: gaps.slice(0, gapsMax), nextPageToken };
  }

  #indexQuery(): Omit<IndexQuery, "limit"> {
    const { selection, near, pageToken } = this.#request;
    const { words, phraseWords } = this.#matcher.query;
    const ranking: Ranking = this.#isRanked
      ? { kind: "words", words, near }
      : { kind: "newest", before: parsePlaceToken(pageToken) };
    const filterGroups = selection.filters.map(filterTerms).filter((group) => group !== undefined);
    // The index has the times of the appends alone.
    const inMs = (ns: bigint | undefined): number | undefined =>
      ns === undefined || selection.timeField !== "" ? undefined : Number(ns / nsPerMs);
    return {
      contexts: this.#parts.contexts,
      holder: this.#parts.holder,
      required: [...phraseWords.map((word) => [word]), ...filterGroups],
      fromMs: inMs(selection.sinceNs),
      throughMs: inMs(selection.untilNs),
      ranking,
    };
  }

  /** Hits of earlier pages are found again, because later hits may only repeat them. */
  async #collect(candidates: Candidates, skipped: number, limit: number): Promise<Hit[]> {
    const hits: Hit[] = [];
    for (let count = 0; count < skipped + limit && !this.#reader.hasReadEnough;) {
      const batch = await candidates.next(Math.min(lanesMax, skipped + limit - count), this.#signal);
      if (batch.length === 0) break;
      const reads = await Promise.all(batch.map((each) => this.#reader.at(each.contextId, each.sequence)));
      for (const [at, candidate] of batch.entries()) {
        const read = reads[at];
        const accepted = read && (await this.#accept(candidate, read));
        await this.#pause();
        if (accepted === undefined || (count += 1) <= skipped) continue;
        const found = this.#room.fit(accepted.value, accepted.excerpt);
        hits.push({ contextId: candidate.contextId, found, score: candidate.score, before: [], after: [] });
      }
      this.#reader.release();
    }
    return hits;
  }

  /** Returns undefined if the candidate is no hit. */
  async #accept(
    { contextId }: Candidate,
    read: ReadEntry,
  ): Promise<{ readonly value: ReadEntry; readonly excerpt: string } | undefined> {
    const { entry } = read;
    if (!this.#matcher.matches(entry)) return undefined;
    // Without words, a split value is found by the entry that names it.
    if (!this.#isRanked && partsKeyOf(entry) !== undefined) return undefined;
    const value = await this.#reader.valueOf(contextId, read);
    const name = `${value?.entry.sequence} ${contextId}`;
    if (value === undefined || this.#taken.has(name)) return undefined;
    if (this.#request.newest && !(await this.#reader.isNewestOfKey(contextId, value))) return undefined;
    const excerpt = this.#isRanked
      ? this.#repeats.take(contextId, entry, limits.searchExcerptLengthMax)
      : excerptOf(entry, undefined, limits.searchExcerptLengthMax);
    if (excerpt === undefined) return undefined;
    this.#taken.add(name);
    return { value, excerpt };
  }

  async #withNeighbours(hit: Hit): Promise<Hit> {
    const { around } = this.#request;
    if (around === 0) return hit;
    const side = async (name: "before" | "after"): Promise<FoundEntry[]> => {
      const reads = await this.#reader.beside(hit.contextId, hit.found.entry.sequence, name, around);
      return reads.flatMap((read) => {
        const { entry } = read;
        if (!isSearchable(entry) || partsKeyOf(entry) !== undefined) return [];
        return this.#room.fit(read, excerptOf(entry, undefined, limits.searchExcerptLengthMax));
      });
    };
    const [before, after] = await Promise.all([side("before"), side("after")]);
    this.#reader.release();
    await this.#pause();
    return { ...hit, before: before.toReversed(), after };
  }

  #cutText(): string {
    const advice = this.#isRanked ? "add words or filters, or search fewer contexts" : "read the next page";
    return `the search ended at its limit of entries to check, and there may be more hits: ${advice}`;
  }

  async #pause(): Promise<void> {
    const { clock } = this.#parts;
    if (clock.monotonicMs() - this.#sliceBeganMs >= sliceMs) {
      await clock.yield();
      this.#sliceBeganMs = clock.monotonicMs();
    }
    this.#signal.throwIfAborted();
  }
}
