import type { Ranking } from "../../index-port.ts";
import { termHash } from "../format/hashes.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { BestEntries } from "./best-entries.ts";
import { WordScorer } from "./bm25.ts";
import type { EntrySet } from "./entry-set.ts";
import type { Filters } from "./filters.ts";
import type { PostingTable } from "./posting-table.ts";
import { countScope, termCounts } from "./statistics.ts";
import { WindowScorer } from "./window-scorer.ts";
import { canSplit, expectedPostings, type Source, splitWindow, type Window } from "./windows.ts";

/** The memory in which one search scores words. */
export interface WordScratch {
  readonly table: PostingTable;
  /** A window with more postings is split. */
  readonly postingsMax: number;
}

/** The pages that a term of a filter is assumed to have in a segment. */
const filterTermPages = 8;

/** Offers the entries that pass the filters and have a word of the query, with their scores. */
export async function rankWords(
  seed: number,
  scope: readonly EntrySet[],
  filters: Filters,
  ranking: Extract<Ranking, { kind: "words" }>,
  best: BestEntries,
  { table, postingsMax }: WordScratch,
  pace: Pace,
): Promise<void> {
  const hashes = ranking.words.map((word) => termHash(seed, word));
  const { statistics, counts } =
    ranking.statistics === undefined
      ? await countScope(scope, hashes, pace)
      : { statistics: ranking.statistics, counts: await termCounts(scope, hashes, pace) };
  const sources = (await sourcesOf(scope, counts, filters, pace)).filter(
    ({ passing }) => ranking.near || passing !== undefined,
  );
  const words = hashes.map((hash, word) => ({ hash, scorer: new WordScorer(statistics, word) }));
  const scorer = new WindowScorer(words, ranking.near, filters, table, best, pace);

  const waiting: Window[] = [
    sources.map((source) => ({ source, from: source.scope.from, to: source.scope.to })),
  ];
  // The first windows are small, because postings can be skipped only once some scores are known.
  let windowPostings = postingsMax / 16;
  for (let window = waiting.pop(); window !== undefined; window = waiting.pop()) {
    if (!window.some(({ source, from, to }) => source.passing !== undefined && from < to)) continue;
    const limit = canSplit(window) ? windowPostings : Infinity;
    const expected = window.reduce((sum, part) => sum + expectedPostings(part), 0);
    const isScored = expected <= 0.9 * limit && (await scorer.score(window, limit));
    if (isScored) windowPostings = Math.min(2 * windowPostings, postingsMax);
    else waiting.push(...(await splitWindow(window, pace)));
  }
}

function sourcesOf(
  scope: readonly EntrySet[],
  counts: readonly (readonly number[])[],
  filters: Filters,
  pace: Pace,
): Promise<Source[]> {
  const withWords = scope
    .map((set, i) => ({ set, ofSet: counts[i] ?? [] }))
    .filter(({ ofSet }) => ofSet.some((count) => count > 0));
  return inBatches(withWords, pace, filterTermPages * filters.termCount, async ({ set, ofSet }) => ({
    scope: set,
    passing: await filters.narrow(set, pace),
    counts: ofSet,
  }));
}
