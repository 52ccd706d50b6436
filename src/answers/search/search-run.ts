/**
 * One search, from its candidates to its answer.
 *
 * @module
 */

import type { CallerCatalog } from "../../indexes/catalog/catalog-port.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { timeSlices } from "../../indexes/derived/time-slices.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { NameSource } from "../../record/own-contexts/name-source.ts";
import { AnswerRoom } from "./answer-room.ts";
import { Candidates, type CandidateSource, rankingSource } from "./candidates.ts";
import { HitFolding } from "./conversations/hit-folding.ts";
import { NarrowedIndex } from "./conversations/narrowed-index.ts";
import { SearchConversations } from "./conversations/search-conversations.ts";
import { SpokenEntries } from "./conversations/spoken-entries.ts";
import type { SearchCall } from "./conversations/text-reader.ts";
import { CurrentVersions, nameOf, type VersionParts } from "./current-versions.ts";
import { excerptOf } from "../../indexes/search/documents/excerpt.ts";
import { fieldTest } from "../../indexes/search/documents/fields.ts";
import { beginningOf } from "../../indexes/search/documents/gist.ts";
import { Matcher } from "../../indexes/search/documents/matcher.ts";
import { isSearchable } from "../../indexes/search/documents/searchable.ts";
import type { RepeatOptions } from "../../indexes/search/documents/repeats.ts";
import { isPart } from "../../core/split-values.ts";
import { isAboutSteps } from "../../indexes/search/documents/step-fields.ts";
import { filterGroups } from "../../indexes/search/documents/terms.ts";
import { isNegated } from "../../indexes/search/documents/value-test.ts";
import { HitOrder } from "./hit-order.ts";
import { HitReader } from "./hit-reader.ts";
import type { Candidate, EntryIndex, IndexQuery, Ranking } from "../../indexes/search/index-port.ts";
import { findInSteps, needsSteps } from "./large-entries.ts";
import { fusedSource } from "./fused-source.ts";
import type { QuestionEmbedder } from "../../indexes/search/meaning/question-embedder.ts";
import { rerankedMax, type Reranker } from "../../indexes/search/meaning/reranker.ts";
import { parsePlaceToken, parseRankToken, placeToken, rankToken } from "./page-token.ts";
import type { FoundEntry, Hit, Match, ReadEntry, SearchRequest, SearchResult } from "./search-port.ts";
import { type ContextPart, type FieldFilter, isInPart } from "../../indexes/search/selection.ts";
import { failuresIn, withErrorFirst } from "../steps/failures.ts";
import { StepMatcher } from "../steps/step-matcher.ts";
import { requiredTermsOf } from "../../indexes/search/text/query-text.ts";
import { WorkTime } from "../../indexes/search/work-time.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";

export interface RunParts extends Pick<SearchCall, "keptTexts"> {
  readonly index: EntryIndex;
  /** Each is set if the operator has named its endpoint. */
  readonly questions?: Pick<QuestionEmbedder, "embed"> | undefined;
  readonly reranker?: Pick<Reranker, "covers" | "order"> | undefined;
  readonly clock: Pick<Clock, "yield" | "monotonicMs">;
  /** The caller's. */
  readonly ledger: Pick<LedgerApi, "get" | "list">;
  readonly threads?: ReadingThreads | undefined;
  readonly attributeNames?: NameSource | undefined;
  readonly catalog?: CallerCatalog | undefined;
  readonly pricer?: Pricer | undefined;
  /** The selection's contexts that the caller may read. */
  readonly contexts: readonly ContextPart[];
  readonly readable?: VersionParts["readable"];
  readonly holder?: IndexQuery["holder"];
}

/** Candidates that are read at the same time, which saves round trips to a database or to other nodes. */
const lanesMax = 10;
const sliceMs = 2;
/** Of the entry before a hit, and of its date, in the passage for the reranker. */
const leadLengthMax = 200;
const gapsMax = 8;
const hitStepsMax = 8;
const cutText = "the search ended at its limit of entries to check, and there may be more hits";
const conversationsCutText =
  "the search ended at its limit of time to read conversations, and there may be more hits: add words, or ask again when the catalog has caught up";
const neighboursCutText =
  "the search ended at its limit of bytes to read or of time, and the later hits lack their neighbours: ask for fewer hits";
const nsPerMs = 1_000_000n;

export class SearchRun {
  readonly #parts: RunParts;
  readonly #request: SearchRequest;
  readonly #signal: AbortSignal;
  readonly #matcher: Matcher;
  readonly #steps: StepMatcher | undefined;
  readonly #folding: HitFolding;
  readonly #conversations: SearchConversations;
  readonly #spoken: SpokenEntries | undefined;
  readonly #reader: HitReader;
  readonly #versions: CurrentVersions | undefined;
  readonly #order = new HitOrder();
  readonly #room = new AnswerRoom();
  readonly #hasWords: boolean;
  readonly #isRanked: boolean;
  /** True if each page finds the hits of the earlier pages again. Otherwise it begins at a place. */
  readonly #isPagedByRank: boolean;
  /** The entries of hits so far: several parts lead to one split value. */
  readonly #taken = new Set<string>();
  readonly #nextSlice: ReturnType<typeof timeSlices>;
  readonly #time = new WorkTime();
  /** Hits that are found and not yet on a page. */
  #waiting: Match[] = [];

  constructor(parts: RunParts, request: SearchRequest, signal: AbortSignal) {
    this.#parts = parts;
    const { ledger, holder, threads, attributeNames, catalog, clock, pricer } = parts;
    const onGap = (text: string): unknown => this.#reader.gaps.add(text);
    const call: SearchCall = {
      ledger,
      holder,
      threads,
      attributeNames,
      keptTexts: parts.keptTexts,
      signal,
      pause: () => this.#pause(),
      hold: request.hold,
    };
    if (isAboutSteps(request.selection)) {
      const onKept = (bytes: number): void => this.#reader.countRead(bytes);
      this.#steps = new StepMatcher({ ...call, catalog, pricer, onGap, onKept }, request.selection);
    }
    this.#request = { ...request, selection: this.#steps?.entries ?? request.selection };
    this.#signal = signal;
    this.#matcher = new Matcher(this.#request.selection);
    this.#folding = new HitFolding(call, this.#matcher.query, this.#time, request.selection);
    this.#conversations = new SearchConversations(
      { call, catalog, clock, steps: this.#steps?.filter, onGap },
      request,
    );
    this.#reader = new HitReader(parts.ledger, request.hold, signal);
    if (request.current === true)
      this.#versions = new CurrentVersions({ ...parts, reader: this.#reader, byKey: request.newest, signal });
    this.#hasWords = this.#matcher.query.words.length > 0;
    if (request.messagesFirst === true && this.#hasWords)
      this.#spoken = new SpokenEntries(call, this.#matcher.query);
    this.#isRanked = this.#hasWords || request.vector !== undefined;
    this.#isPagedByRank = this.#isRanked || request.groupBy !== undefined;
    this.#nextSlice = timeSlices(parts.clock, sliceMs);
  }

  async answer(): Promise<SearchResult> {
    const limit = this.#request.limit || limits.searchHitsDefault;
    const { skipped, order: earlierOrder } = parseRankToken(
      this.#isPagedByRank ? this.#request.pageToken : "",
    );
    const query = this.#indexQuery();
    if (query.contexts.length === 0 || (this.#matcher.matchesNothing && !this.#isRanked))
      return { hits: [], gaps: [], nextPageToken: "" };
    const candidates = new Candidates(await this.#sourceFor(query, skipped + limit));
    const order = await this.#rerank(candidates, earlierOrder);
    const found = await this.#collect(candidates, skipped, limit);
    const isCut = found.length < limit && !candidates.isExhausted;
    const surrounded: Hit[] = [];
    for (const hit of found) surrounded.push(await this.#withNeighbours(hit));
    const hits = (await this.#versions?.withCurrentNeighbours(surrounded)) ?? surrounded;
    const advice = this.#isPagedByRank
      ? "add words or filters, or search fewer contexts"
      : "read the next page";
    const cut = this.#conversations.isCut ? conversationsCutText : `${cutText}: ${advice}`;
    const gaps = [...(isCut ? [cut] : []), ...candidates.gaps, ...this.#reader.gaps];
    const { last } = candidates;
    const hasMore = this.#waiting.length > 0 || !candidates.isExhausted;
    const hasNext = last !== undefined && hasMore && !(isCut && this.#isPagedByRank);
    const nextPageToken = !hasNext
      ? ""
      : this.#isPagedByRank
        ? rankToken({ skipped: skipped + limit, order })
        : placeToken(last);
    return { hits, gaps: gaps.slice(0, gapsMax), nextPageToken };
  }

  /** Words are fused with the caller's vector, or else with the operator's embedding of the text. */
  async #sourceFor(query: Omit<IndexQuery, "limit">, wanted: number): Promise<CandidateSource> {
    const { questions } = this.#parts;
    const index = new NarrowedIndex(this.#parts.index, (usedUp) => this.#conversations.contexts(usedUp));
    const { selection, near, vector: given, withoutMeaning = false } = this.#request;
    const embeds = this.#hasWords && given === undefined && !withoutMeaning;
    const question = embeds
      ? await questions?.embed(selection.text, query.contexts, this.#signal)
      : undefined;
    const vector = given ?? question?.vector;
    for (const gap of question?.gaps ?? []) this.#reader.gaps.add(gap);
    if (vector === undefined || !this.#hasWords) return rankingSource(index, query, wanted);
    const ranking: Ranking = { kind: "vector", vector };
    const byMeaning = embeds
      ? { ...query, ranking, inEmbeddings: true, required: selection.filters.flatMap(filterGroups) }
      : { ...query, ranking };
    const needsWords = this.#matcher.query.phrases.length > 0;
    return fusedSource(index, { byWords: query, byMeaning, near, needsWords });
  }

  #ranking(): Ranking {
    const { near, vector, pageToken } = this.#request;
    if (this.#hasWords) return { kind: "words", words: this.#matcher.query.words, near };
    if (vector !== undefined) return { kind: "vector", vector };
    return { kind: "newest", before: parsePlaceToken(this.#isPagedByRank ? "" : pageToken) };
  }

  #indexQuery(): Omit<IndexQuery, "limit"> {
    const { selection, vector } = this.#request;
    const { query } = this.#matcher;
    // With a vector, a hit needs only the phrases.
    const terms = vector === undefined ? requiredTermsOf(query) : query.phraseWords.map((word) => [word]);
    // The index has the times of the appends alone.
    const inMs = (ns: bigint | undefined): number | undefined =>
      ns === undefined || selection.timeField !== "" ? undefined : Number(ns / nsPerMs);
    return {
      contexts: this.#parts.contexts,
      holder: this.#parts.holder,
      required: [...terms, ...selection.filters.flatMap(filterGroups)],
      fromMs: inMs(selection.sinceNs),
      throughMs: inMs(selection.untilNs),
      ranking: this.#ranking(),
    };
  }

  /** Finds the best hits and returns their new order. Only the first page asks the endpoint, so that all pages agree. */
  async #rerank(candidates: Candidates, earlierOrder: readonly number[]): Promise<readonly number[]> {
    const { reranker } = this.#parts;
    const { selection, pageToken, vector, withoutMeaning = false } = this.#request;
    const asks = reranker && pageToken === "" && this.#hasWords && vector === undefined && !withoutMeaning;
    const best = await this.#nextMatches(candidates, asks ? rerankedMax : earlierOrder.length);
    this.#waiting = best;
    const passages: (string | undefined)[] = [];
    for (const match of asks ? best : [])
      passages.push(reranker?.covers(match.contextId) ? await this.#passageOf(match) : undefined);
    const order = asks ? await reranker.order(selection.text, passages, this.#signal) : earlierOrder;
    if (order instanceof Error) {
      this.#reader.gaps.add(`the hits were not reranked: the rerank endpoint ${order.why}`);
      return [];
    }
    // The scores stay in their places, so that they still fall.
    const moved = this.#order.grouped(order).flatMap((at) => best[at] ?? []);
    this.#waiting = best.map((match, at) => ({ ...(moved[at] ?? match), score: match.score }));
    return order;
  }

  /** An answer often makes sense only with its date and the turn before it. */
  async #passageOf({ contextId, found: { entry, excerpt } }: Match): Promise<string | undefined> {
    const hasLead = this.#request.near && !this.#isSpent;
    const [before] = hasLead ? await this.#reader.beside(contextId, entry.sequence, "before", 1) : [];
    const lead = before && isSearchable(before.entry) ? this.#beginningOf(before, leadLengthMax) : "";
    const [, date = ""] = entry.metadata.find(([name]) => name === "date" || name === "time") ?? [];
    this.#reader.release();
    await this.#pause();
    return [beginningOf(date, leadLengthMax), lead, excerpt].join("\n").trim() || undefined;
  }

  /** Hits of earlier pages are found again, because later hits may only repeat them. */
  async #collect(candidates: Candidates, skipped: number, limit: number): Promise<Hit[]> {
    const hits: Hit[] = [];
    const versions = this.#versions;
    const shown = new Set<string>();
    await versions?.prepare(this.#waiting);
    while (shown.size < skipped + limit) {
      if (this.#waiting.length === 0) {
        this.#waiting = await this.#nextMatches(candidates, Math.min(lanesMax, skipped + limit - shown.size));
        await versions?.prepare(this.#waiting);
      }
      const next = this.#waiting.shift();
      if (next === undefined) break;
      const all = (await versions?.of(next)) ?? [next];
      // Without a ranking the order is by time, in which a current version has its own place.
      for (const match of all.slice(this.#isRanked ? 0 : -1).filter((each) => !shown.has(nameOf(each)))) {
        if (shown.size === skipped + limit) this.#waiting.unshift(match);
        else if (shown.add(nameOf(match)).size > skipped) hits.push(await this.#hitOf(match));
      }
      await this.#pause();
    }
    this.#reader.release();
    return hits;
  }

  async #hitOf(match: Match): Promise<Hit> {
    const { contextId, found, steps } = match;
    const failures = steps ?? (await failuresIn(contextId, found.entry));
    const fitted = this.#room.fit(found, withErrorFirst(found.excerpt, failures, this.#isRanked || !steps));
    // A current version was no candidate, and has no name yet.
    const conversation =
      match.conversation ??
      (this.#versions && (await this.#conversations.names.of(contextId, found.entry)))?.id;
    const heading =
      conversation === undefined
        ? {}
        : { conversation, ...(await this.#conversations.headingOf(conversation)) };
    return {
      ...match,
      ...heading,
      found: fitted,
      steps: steps?.slice(0, hitStepsMax),
      before: [],
      after: [],
    };
  }

  /** Returns fewer than `count` only at the end of the candidates, or at a limit of the search. */
  async #nextMatches(candidates: Candidates, count: number): Promise<Match[]> {
    const matches: Match[] = [];
    const checking = { holder: this.#parts.holder, pause: () => this.#pause(), time: this.#time };
    while (matches.length < count && !this.#isSpent) {
      const batch = await candidates.next(Math.min(lanesMax, count - matches.length), this.#signal);
      if (batch.length === 0) break;
      const upcoming = await candidates.next(lanesMax, this.#signal);
      this.#conversations.names.expect(upcoming.map(({ contextId }) => contextId));
      const reads = await Promise.all(batch.map((each) => this.#read(each)));
      for (const [at, candidate] of batch.entries()) {
        if (this.#time.isSpent || (this.#steps !== undefined && this.#isSpent)) break;
        // A postponed or promoted candidate may have come between.
        if ((await candidates.next(1, this.#signal))[0] !== candidate) break;
        candidates.pass();
        if (this.#isPagedByRank && !this.#conversations.mayHave(candidate)) candidates.countSkipped();
        const read = reads[at];
        if (read !== undefined && needsSteps(this.#matcher, read.entry))
          await findInSteps(this.#matcher, read.entry, checking);
        const match = read && (await this.#accept(candidate, read, candidates));
        await this.#pause();
        if (match !== undefined) matches.push(match);
      }
      this.#reader.release();
    }
    return matches;
  }

  async #read(candidate: Candidate): Promise<ReadEntry | undefined> {
    if (!this.#conversations.mayHave(candidate)) return undefined;
    return await this.#reader.at(candidate.contextId, candidate.sequence);
  }

  /** Returns undefined if the candidate is no hit. */
  async #accept(candidate: Candidate, read: ReadEntry, candidates: Candidates): Promise<Match | undefined> {
    const { contextId, score, isByMeaning = false, isPostponed } = candidate;
    const { entry } = read;
    const needsWord = this.#hasWords && !isByMeaning;
    const matches = (): boolean =>
      needsWord ? this.#matcher.matches(entry) : this.#matcher.passesFilters(entry);
    if (!this.#time.count(matches)) return undefined;
    // Without words, a split value is found by the entry that names it.
    if (!this.#isRanked && isPart(entry)) return undefined;
    const value = await this.#reader.valueOf(contextId, read);
    const name = `${value?.entry.sequence} ${contextId}`;
    if (value === undefined || this.#taken.has(name)) return undefined;
    // A part lacks the key and the metadata of its value, so it passes their exclusions.
    const { newest, current = false, selection } = this.#request;
    const excludes = (filter: FieldFilter): boolean => isNegated(filter) && !fieldTest(filter)(value.entry);
    if (value !== read && selection.filters.some(excludes)) return undefined;
    if (newest && !(current && this.#isRanked) && (await this.#reader.newestAfter(contextId, value)))
      return undefined;
    // Words may be in the arguments of a tool call as well as in its result.
    const steps = await this.#steps?.stepsAt(contextId, value.entry.sequence, this.#isRanked);
    if (steps?.length === 0) return undefined;
    const admitted = await this.#conversations.admit(contextId, entry);
    if (admitted === undefined) return undefined;
    const named = { contextId, entry, ...admitted };
    const isInstruction =
      candidate.isInstruction ?? (needsWord && (await this.#folding.matchesOnlyInstructions(named)));
    const isSpoken = candidates.mayDefer && !isInstruction && (await this.#spoken?.has(named));
    if (isSpoken === false && candidates.mayDefer)
      return candidates.defer(candidate, read.stored.wire.length, isInstruction);
    const postpone =
      this.#isRanked && !isPostponed ? this.#postponing(candidate, read, candidates) : undefined;
    if (postpone !== undefined && (await this.#conversations.names.isHistory(contextId, entry)))
      return postpone();
    const excerpt = this.#isRanked ? await this.#folding.take(named, postpone) : this.#beginningOf(read);
    if (excerpt === undefined) return undefined;
    this.#taken.add(name);
    // A large entry is shortened at once, because its bytes are given back while the hit waits.
    const fitted = new AnswerRoom().fit(value, excerpt);
    const match = { contextId, score: this.#order.add(score, isSpoken, isInstruction), steps, found: fitted };
    this.#conversations.countHit(contextId, admitted.name);
    return admitted.name === undefined ? match : { ...match, conversation: admitted.name.id };
  }

  /** The original takes the rank of its copy. The copy comes again, in case a filter leaves the original out. */
  #postponing(copy: Candidate, { stored }: ReadEntry, candidates: Candidates): RepeatOptions["postpone"] {
    return (original) => {
      candidates.postpone(copy, stored.wire.length);
      if (original !== undefined && this.#parts.contexts.some((part) => isInPart(part, original.contextId)))
        candidates.promote({ ...copy, contextId: original.contextId, sequence: original.sequence });
    };
  }

  async #withNeighbours(hit: Hit): Promise<Hit> {
    const { around } = this.#request;
    if (around === 0) return hit;
    if (this.#isSpent) {
      this.#reader.gaps.add(neighboursCutText);
      return hit;
    }
    const [earlier, later] = await Promise.all([
      this.#reader.beside(hit.contextId, hit.found.entry.sequence, "before", around),
      this.#reader.beside(hit.contextId, hit.found.entry.sequence, "after", around),
    ]);
    const side = async (reads: readonly ReadEntry[]): Promise<FoundEntry[]> => {
      const found: FoundEntry[] = [];
      for (const read of reads) {
        if (!isSearchable(read.entry) || isPart(read.entry)) continue;
        if (!(await this.#conversations.admitsNeighbour(hit.contextId, read.entry))) continue;
        found.push(this.#room.fit(read, this.#beginningOf(read)));
        await this.#pause();
      }
      return found;
    };
    const [before, after] = [await side(earlier), await side(later)];
    this.#reader.release();
    await this.#pause();
    return { ...hit, before: before.toReversed(), after };
  }

  #beginningOf({ entry }: ReadEntry, lengthMax: number = limits.searchExcerptLengthMax): string {
    return this.#time.count(() => excerptOf(entry, undefined, lengthMax));
  }

  get #isSpent(): boolean {
    return this.#reader.hasReadEnough || this.#time.isSpent || this.#conversations.isCut;
  }

  async #pause(): Promise<void> {
    await this.#nextSlice();
    this.#signal.throwIfAborted();
  }
}
