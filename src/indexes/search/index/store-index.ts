/**
 * The search index of one store: its stored segments, together with the entries that they do not have yet.
 *
 * @module
 */

import { LedgerError } from "../../../core/errors.ts";
import { coversContext } from "../../../core/index-patterns.ts";
import { limits } from "../../../core/limits.ts";
import { refused } from "../../../core/reasons.ts";
import type { DerivedIndex, IndexSnapshot } from "../../derived/derived-index.ts";
import { randomId } from "../../derived/manifest.ts";
import { SegmentError, type SegmentSet } from "../../derived/segments.ts";
import { fromStoreError } from "../../../record/ledger/store-failure.ts";
import { StoreError } from "../../../record/ledger/store-port.ts";
import { FairQueue } from "../../../system/tasks/fair-queue.ts";
import type {
  ApartQuery,
  Candidate,
  EntryIndex,
  FilterQuery,
  Histogram,
  HistogramQuery,
  IndexAnswer,
  IndexQuery,
  IndexScope,
  Located,
  LocatedApart,
  WordStatistics,
} from "../index-port.ts";
import { outOfTime } from "../segments/pace.ts";
import type { IndexEngine } from "./engine-port.ts";
import { type FreshParts, type FreshPlan, planFresh, type StoredView } from "./fresh-plan.ts";
import { FreshSegments } from "./fresh-segments.ts";
import { locateApartInStore, locateInStore } from "./locate.ts";

/** Each merge or erasure that drops a segment during a search costs one attempt. */
const attemptsMax = 12;

const mebibytes = limits.searchFreshBytesMax / 2 ** 20;
const gapTexts = {
  uncovered:
    "contexts that the server's --index leaves out were not searched; they can be searched one at a time",
  cut: `some older entries are not in the index yet, or --index leaves them out; of those a search reads the newest ${limits.searchFreshEntriesMax} or ${mebibytes} MiB`,
  ids: "a part of the index is from version 0.3.0; until it is replaced, it finds a hash or a UUID only whole",
} as const;

const histogramGapTexts = {
  uncovered: "contexts that the server's --index leaves out are not counted",
  cut: "some older entries are not counted yet",
} as const;

export class StoreIndex implements EntryIndex {
  readonly #index: DerivedIndex;
  readonly #parts: FreshParts;
  readonly #fresh: FreshSegments;
  readonly #queue = new FairQueue({
    runningMax: limits.searchesRunningMax,
    waitingMax: limits.searchesWaitingMax,
    calls: "searches",
  });
  /** For unstored segments while there is no index. */
  readonly #ownSeed: number;

  constructor(index: DerivedIndex, engine: IndexEngine) {
    this.#index = index;
    this.#parts = { ...index.parts, engine };
    this.#fresh = new FreshSegments(this.#parts);
    this.#ownSeed = randomId(index.parts.random) % 2 ** 32;
  }

  async statistics(
    scope: IndexScope,
    words: readonly string[],
    signal: AbortSignal,
  ): Promise<WordStatistics> {
    const { contexts, share } = scope;
    const ask = (set: SegmentSet): Promise<WordStatistics> =>
      this.#parts.engine.statistics(set, { contexts, share }, words);
    return (await this.search(scope, signal, ask)).result;
  }

  async find(query: IndexQuery, signal: AbortSignal): Promise<IndexAnswer> {
    const { ranking } = query;
    const hasBeginning = ranking.kind === "words" && ranking.words.some((word) => word.endsWith("*"));
    const { result, gaps } = await this.search(query, signal, async (set) => ({
      candidates: await this.#parts.engine.find(set, { ...query, holder: undefined }),
      lacksIds: hasBeginning && set.segments.some(({ revision = 0 }) => revision === 0),
    }));
    return { candidates: result.candidates, gaps: result.lacksIds ? [...gaps, gapTexts.ids] : gaps };
  }

  async histogram(query: HistogramQuery, signal: AbortSignal): Promise<Histogram> {
    const ask = (set: SegmentSet): ReturnType<IndexEngine["histogram"]> =>
      this.#parts.engine.histogram(set, { ...query, holder: undefined }, limits.histogramPagesMax);
    const { result, gaps } = await this.search(query, signal, ask);
    return {
      counts: result.counts,
      gaps: [
        ...(gaps.includes(gapTexts.uncovered) ? [histogramGapTexts.uncovered] : []),
        ...(gaps.includes(gapTexts.cut) || result.isCut ? [histogramGapTexts.cut] : []),
      ],
    };
  }

  async locate(query: FilterQuery, signal: AbortSignal): Promise<Located | undefined> {
    const parts = { ...this.#index.parts, engine: this.#parts.engine };
    const { located } = await this.#withRetries(query, signal, async () => ({
      located: await locateInStore(parts, await this.#index.snapshot(), query, signal),
    }));
    return located;
  }

  async locateApart(query: ApartQuery, signal: AbortSignal): Promise<LocatedApart | undefined> {
    const parts = { ...this.#index.parts, engine: this.#parts.engine };
    const { located } = await this.#withRetries(query, signal, async () => ({
      located: await locateApartInStore(parts, await this.#index.snapshot(), query, signal),
    }));
    return located;
  }

  /** Searches the stored segments alone. `lags` is true if they lack entries of the scope that the patterns cover. */
  findStored(
    query: IndexQuery,
    signal: AbortSignal,
  ): Promise<{ readonly candidates: readonly Candidate[]; readonly lags: boolean }> {
    return this.#untilAnswered(query, signal, async (view, plan) => ({
      candidates: await this.#parts.engine.find(view.set, { ...query, holder: undefined }),
      lags: plan.added.some(({ contextId }) => coversContext(view.patterns, contextId)),
    }));
  }

  /** Releases the unstored segments. */
  close(): void {
    this.#fresh.clear();
  }

  /** Calls `ask` with segments that have the entries of the scope, and again if one of them is dropped meanwhile. Rejects with LedgerError. */
  search<Result>(
    scope: IndexScope,
    signal: AbortSignal,
    ask: (set: SegmentSet) => Promise<Result>,
  ): Promise<{ readonly result: Result; readonly gaps: readonly string[] }> {
    return this.#untilAnswered(scope, signal, async (view, plan) => {
      const { seed } = view.set;
      const countsErasures =
        view.erasures !== undefined && view.patterns.length > 0 && plan.removed.length === 0;
      const generation = countsErasures ? `${seed} ${view.orderId} ${view.erasures}` : undefined;
      const request = { scope: JSON.stringify(scope.contexts), generation, seed, ranges: plan.added };
      using fresh = await this.#fresh.lease(request, signal);
      const result = await ask({ ...view.set, segments: [...view.set.segments, ...fresh.segments] });
      const gaps = [
        ...(plan.hasUncovered ? [gapTexts.uncovered] : []),
        ...(plan.isCut || fresh.isCut ? [gapTexts.cut] : []),
      ];
      return { result, gaps };
    });
  }

  #untilAnswered<Answer>(
    scope: IndexScope,
    signal: AbortSignal,
    answerFrom: (view: StoredView, plan: FreshPlan) => Promise<Answer>,
  ): Promise<Answer> {
    return this.#withRetries(scope, signal, async () => {
      const view = this.#viewOf(await this.#index.snapshot());
      const plan = await planFresh(this.#parts, view, scope.contexts, signal);
      return (await this.#appliesRemovals(view, plan)) ? undefined : await answerFrom(view, plan);
    });
  }

  /** `tryOnce` returns undefined if the stored segments had to change first. */
  #withRetries<Answer>(
    scope: IndexScope,
    signal: AbortSignal,
    tryOnce: () => Promise<Answer | undefined>,
  ): Promise<Answer> {
    this.#index.askedMs = this.#parts.clock.monotonicMs();
    return this.#queue.run(scope.holder, signal, async () => {
      try {
        for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
          signal.throwIfAborted();
          const answer = await tryOnce().catch((error: unknown) => this.#recover(error));
          if (answer !== undefined) return answer;
        }
      } catch (error) {
        if (error instanceof LedgerError || error instanceof StoreError) throw fromStoreError(error);
        if (signal.aborted) throw error;
        if (error instanceof Error && error.name === outOfTime) throw tooBroad();
        this.#fresh.clear();
        this.#index.parts.log.error("a search has failed in the index", { error });
        throw unavailable("the search index has failed", error);
      }
      throw unavailable(`the search index has changed ${attemptsMax} times during the search`);
    });
  }

  #viewOf({ usable, order }: IndexSnapshot): StoredView {
    const { name, definition } = this.#index.parts;
    return {
      set: { index: name, seed: usable?.seed ?? this.#ownSeed, segments: usable?.segments ?? [] },
      patterns: (usable?.definition ?? definition).patterns,
      position: usable?.position ?? 0,
      erasures: usable?.erasures,
      orderId: usable?.orderId,
      end: order.end,
    };
  }

  /** Stored segments must lose superseded entries before unstored ones can have the entries that took their sequences. */
  async #appliesRemovals({ set }: StoredView, { removed }: FreshPlan): Promise<boolean> {
    if (removed.length === 0 || set.segments.length === 0) return false;
    if ((await this.#parts.engine.holders(set, removed)).length === 0) return false;
    await this.#index.forget(() => removed.map(({ contextId }) => ({ contextId, from: 1, through: 0 })));
    return true;
  }

  async #recover(error: unknown): Promise<undefined> {
    if (!(error instanceof SegmentError)) throw error;
    this.#fresh.discard(error.segment);
    await this.#index.unreadable(error.segment);
    return undefined;
  }
}

function tooBroad(): LedgerError {
  const limit = limits.searchIndexMsMax;
  return refused("SEARCH_TOO_BROAD", `the search needs more than ${limit} ms in the index`, {
    field: "text",
    limit,
  });
}

function unavailable(message: string, cause?: unknown): LedgerError {
  return refused("INDEX_UNAVAILABLE", message, {}, { cause });
}
