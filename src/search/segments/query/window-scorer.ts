import { type EntryPage, entryPageShift } from "../format/entry-pages.ts";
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
  readonly end: number;
}

interface PartPostings {
  readonly part: WindowPart;
  readonly spans: Span[];
}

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

  /** Returns false, and offers nothing, if the window has more than `postingsMax` postings. */
  async score(window: Window, postingsMax: number): Promise<boolean> {
    const parts = window.map((part): PartPostings => ({ part, spans: [] }));
    await this.#readPostings(parts, postingsMax);
    if (this.table.postings.count > postingsMax) return false;
    this.table.prepare(this.words.length);
    const loads = parts.map(({ part, spans }) => ({
      segment: part.source.scope.segment,
      spans,
      numbers: this.#pagesOf(spans),
    }));
    await inBatches(
      loads,
      this.pace,
      ({ numbers }) => numbers.length,
      async ({ segment, spans, numbers }) => {
        const loaded = await Promise.all(numbers.map((number) => segment.entryPage(number)));
        const pages = new Map(numbers.map((number, i) => [number, loaded[i]]));
        for (const span of spans) this.#insert(span, pages);
      },
    );
    for (const { part, spans } of parts) for (const span of spans) this.#offer(part, span);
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

  #pagesOf(spans: readonly Span[]): number[] {
    const { ordinals } = this.table.postings;
    const pages = new Set<number>();
    for (const { start, end } of spans) {
      for (let posting = start, last = -1; posting < end; posting += 1) {
        const page = (ordinals[posting] ?? 0) >> entryPageShift;
        if (page !== last) pages.add(page);
        last = page;
      }
    }
    return [...pages];
  }

  #insert({ word, scorer, start, end }: Span, pages: ReadonlyMap<number, EntryPage | undefined>): void {
    const { table } = this;
    const { ordinals, frequencies } = table.postings;
    let pageNumber = -1;
    let page: EntryPage | undefined;
    for (let posting = start; posting < end; posting += 1) {
      const ordinal = ordinals[posting] ?? 0;
      if (ordinal >> entryPageShift !== pageNumber) {
        pageNumber = ordinal >> entryPageShift;
        page = pages.get(pageNumber);
      }
      if (page === undefined) continue;
      const score = scorer.score(frequencies[posting] ?? 0, page.length(ordinal));
      table.insert(
        posting,
        word,
        score,
        page.contextHash(ordinal),
        page.contextCheck(ordinal),
        page.sequence(ordinal),
        page.timeMs(ordinal),
      );
    }
  }

  #offer({ source: { passing }, from, to }: WindowPart, { start, end }: Span): void {
    if (passing === undefined) return;
    const { table, best, near } = this;
    const { ordinals } = table.postings;
    for (let posting = end - 1; posting >= start; posting -= 1) {
      if (table.scoreBound(posting, near) < best.scoreMin) continue;
      const ordinal = ordinals[posting] ?? 0;
      if (ordinal < from || ordinal >= to || !passing.has(ordinal)) continue;
      const timeMs = table.timeMs(posting);
      if (this.filters.overlaps(timeMs, timeMs) && table.standsForEntry(posting))
        best.offer(table.score(posting, near), timeMs, passing.segment, ordinal);
    }
  }
}
