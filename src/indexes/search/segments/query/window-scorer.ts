import { firstIndexWhere } from "../../../../core/bisect.ts";
import { type EntryPage, entryPageShift, pageEntries } from "../format/entry-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { BestEntries } from "./best-entries.ts";
import { neighbourDistance, type WordScorer } from "./bm25.ts";
import type { Filters } from "./filters.ts";
import type { PostingTable } from "./posting-table.ts";
import { TermLookup } from "./term-lookup.ts";
import type { Window, WindowPart } from "./windows.ts";

export interface ScoredWord {
  readonly hash: number;
  readonly scorer: WordScorer;
}

/** The postings `start` to before `end` of the table, which are of one word in one segment. */
interface Span {
  readonly word: number;
  readonly scorer: WordScorer;
  readonly start: number;
  end: number;
}

interface PartPostings {
  readonly part: WindowPart;
  readonly spans: Span[];
  /** By the number of an entry page, its index in the table's `pages`. */
  readonly pageIndexes: Map<number, number>;
}

/** Bounds the memory of a window whose postings are far apart. */
const windowPagesMax = 384;
/** The share of the needed score that weak words may give. With more, too many places have the remainder. */
const weakShareMax = 0.5;

/** Scores the entries of windows for one query, and offers them. */
export class WindowScorer {
  constructor(
    private readonly words: readonly ScoredWord[],
    private readonly near: boolean,
    private readonly filters: Filters,
    private readonly table: PostingTable,
    private readonly best: BestEntries,
    private readonly pace: Pace,
  ) {}

  /** Returns false, and offers nothing, if the window has more than `postingsMax` postings or needs too many pages. */
  async score(window: Window, postingsMax: number): Promise<boolean> {
    const { table } = this;
    const parts = window.map((part): PartPostings => ({ part, spans: [], pageIndexes: new Map() }));
    await this.#readPostings(parts, postingsMax);
    if (table.postings.count > postingsMax) return false;
    const pages = this.#pagesOf(parts);
    // Each segment may need two pages however small the window is.
    if (pages.length > windowPagesMax + 2 * parts.length) return false;
    const loaded = await inBatches(pages, this.pace, 1, ({ part, page }) =>
      part.source.scope.segment.entryPage(page),
    );
    table.pages.push(...loaded);
    this.#insertAll(parts);
    for (const { part, spans } of parts) for (const span of spans) this.#offer(part, span);
    table.pages.length = 0;
    this.best.trim();
    return true;
  }

  /** Reads beyond the window's ends as far as neighbours can be. */
  async #readPostings(parts: readonly PartPostings[], postingsMax: number): Promise<void> {
    const { postings } = this.table;
    const margin = this.near ? neighbourDistance : 0;
    const reads = parts.flatMap(({ part, spans }) => {
      const { scope, counts } = part.source;
      const range = {
        from: Math.max(scope.from, part.from - margin),
        to: Math.min(scope.to, part.to + margin),
      };
      return this.words.flatMap(({ hash, scorer }, word) =>
        counts[word] === 0 ? [] : [{ lookup: new TermLookup(scope, hash, range), word, scorer, spans }],
      );
    });
    postings.count = 0;
    await inBatches(
      reads,
      this.pace,
      ({ lookup }) => lookup.pageCount,
      async ({ lookup, word, scorer, spans }) => {
        if (postings.count > postingsMax) return;
        const loaded = await lookup.load();
        const start = postings.count;
        for (const runs of loaded) if (postings.count <= postingsMax) lookup.read(runs, postings);
        if (postings.count > start) spans.push({ word, scorer, start, end: postings.count });
      },
    );
  }

  /** Returns the entry pages that have a posting, and fills `pageIndexes`. */
  #pagesOf(parts: readonly PartPostings[]): { part: WindowPart; page: number }[] {
    const { ordinals } = this.table.postings;
    const pages: { part: WindowPart; page: number }[] = [];
    for (const { part, spans, pageIndexes } of parts) {
      for (const { start, end } of spans) {
        for (let posting = start; posting < end; posting = endOfPage(ordinals, posting, end)) {
          const page = (ordinals[posting] ?? 0) >> entryPageShift;
          if (!pageIndexes.has(page)) pageIndexes.set(page, pages.push({ part, page }) - 1);
        }
      }
    }
    return pages;
  }

  /**
   * Weak words are those that together give an entry only a part of the score that it needs; they have most of the postings. Their
   * postings are inserted only where the strong words may give the remainder.
   */
  #insertAll(parts: readonly PartPostings[]): void {
    const { table } = this;
    const { weakWords, weakScoreMax } = this.#weakWords();
    const strongSpans = parts.flatMap(({ spans }) => spans.filter(({ word }) => !weakWords.has(word)));
    const insert = (isWeak: boolean): void => {
      for (const { spans, pageIndexes } of parts)
        for (const span of spans)
          if (weakWords.has(span.word) === isWeak) this.#insertSpan(span, pageIndexes, isWeak);
    };
    table.prepare(
      this.words.length,
      strongSpans.reduce((sum, { start, end }) => sum + end - start, 0),
    );
    insert(false);
    if (weakWords.size === 0) return;
    for (const { start, end } of strongSpans)
      table.markAround(start, end, this.near, this.best.scoreMin - weakScoreMax);
    insert(true);
  }

  #weakWords(): { weakWords: ReadonlySet<number>; weakScoreMax: number } {
    const ascending = this.words
      .map(({ scorer }, word) => ({ word, scoreMax: scorer.scoreMax }))
      .sort((a, b) => a.scoreMax - b.scoreMax);
    const weakWords = new Set<number>();
    let weakScoreMax = 0;
    for (const { word, scoreMax } of ascending) {
      if (weakScoreMax + scoreMax >= weakShareMax * this.best.scoreMin) break;
      weakWords.add(word);
      weakScoreMax += scoreMax;
    }
    return { weakWords, weakScoreMax };
  }

  /** Shortens the span to the postings that it inserts. */
  #insertSpan(span: Span, pageIndexes: ReadonlyMap<number, number>, isWeak: boolean): void {
    const { ordinals } = this.table.postings;
    const { start, end } = span;
    span.end = start;
    for (let from = start; from < end;) {
      const to = endOfPage(ordinals, from, end);
      const pageIndex = pageIndexes.get((ordinals[from] ?? 0) >> entryPageShift) ?? 0;
      const page = this.table.pages[pageIndex];
      if (page !== undefined) this.#insertOfPage(span, from, to, page, pageIndex, isWeak);
      from = to;
    }
  }

  #insertOfPage(
    span: Span,
    from: number,
    to: number,
    page: EntryPage,
    pageIndex: number,
    isWeak: boolean,
  ): void {
    const { table } = this;
    const { ordinals, frequencies } = table.postings;
    const { word, scorer } = span;
    page.readPositions(ordinals, from, to, table.positions);
    const end = isWeak ? table.keepMarked(from, to) : to;
    let kept = span.end;
    for (let posting = from; posting < end; posting += 1) {
      const ordinal = ordinals[posting] ?? 0;
      const position = table.positions[posting] ?? 0;
      ordinals[kept] = ordinal;
      table.insert(
        kept++,
        word,
        scorer.score(frequencies[posting] ?? 0, page.length(ordinal)),
        position,
        pageIndex,
      );
    }
    span.end = kept;
  }

  #offer({ source: { passing }, from, to }: WindowPart, { start, end }: Span): void {
    if (passing === undefined) return;
    const { table, best, near } = this;
    const { ordinals } = table.postings;
    for (let posting = end - 1; posting >= start; posting -= 1) {
      if (table.scoreBound(posting, near) < best.scoreMin) continue;
      const ordinal = ordinals[posting] ?? 0;
      if (ordinal < from || ordinal >= to || !passing.has(ordinal) || !table.standsForEntry(posting))
        continue;
      const score = table.score(posting, near, best.scoreMin);
      if (score < best.scoreMin) continue;
      const timeMs = table.timeMs(posting);
      if (this.filters.overlaps(timeMs, timeMs)) best.offer(score, timeMs, passing.segment, ordinal);
    }
  }
}

/** Returns the first posting after `start` whose entry is on a later page, or `end`. */
function endOfPage(ordinals: Int32Array, start: number, end: number): number {
  const page = (ordinals[start] ?? 0) >> entryPageShift;
  const count = Math.min(end - start, pageEntries);
  return start + firstIndexWhere(count, (i) => (ordinals[start + i] ?? 0) >> entryPageShift > page);
}
