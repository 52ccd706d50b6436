/**
 * Narrows the entries of a scope to those that pass a query's filters and times. Every ranking uses it.
 *
 * @module
 */

import type { IndexConditions } from "../../index-port.ts";
import type { EntryPage } from "../format/entry-pages.ts";
import { termHash } from "../format/hashes.ts";
import { Postings } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import { EntrySet } from "./entry-set.ts";
import { TermLookup } from "./term-lookup.ts";

export class Filters {
  /** Both inclusive. */
  readonly fromMs: number;
  readonly throughMs: number;
  /** The number of terms in all groups. */
  readonly termCount: number;
  readonly #groups: readonly (readonly number[])[];
  readonly #frequencyMin: number;
  readonly #postings = new Postings();

  constructor(seed: number, { required, fromMs, throughMs, outsideInstructions = false }: IndexConditions) {
    this.fromMs = fromMs ?? -Infinity;
    this.throughMs = throughMs ?? Infinity;
    this.#groups = required.map((group) => group.map((term) => termHash(seed, term)));
    this.#frequencyMin = outsideInstructions ? 1 : 0;
    this.termCount = required.flat().length;
  }

  /** Returns true if a time from `firstMs` through `lastMs` passes. */
  overlaps(firstMs: number, lastMs: number): boolean {
    return lastMs >= this.fromMs && firstMs <= this.throughMs;
  }

  /**
   * Returns the members of `scope` that have a term of each group, in a set with the same range. Their times are still to be checked.
   * Returns undefined if there is none, or if the segment's times rule all out.
   */
  async narrow(scope: EntrySet, pace: Pace): Promise<EntrySet | undefined> {
    if (!this.overlaps(scope.segment.info.firstMs, scope.segment.info.lastMs)) return undefined;
    let passing = scope;
    for (const group of this.#groups) {
      const lookups = group.map((hash) => new TermLookup(passing, hash));
      const narrowed = EntrySet.empty(scope.segment, scope);
      await inBatches(
        lookups,
        pace,
        ({ pageCount }) => pageCount,
        async (lookup) => {
          for (const runs of await lookup.load()) this.#addPostings(lookup, runs, narrowed);
        },
      );
      if (narrowed.isEmpty) return undefined;
      passing = narrowed;
    }
    return passing;
  }

  /** Like `narrow`, but every member of the result passes the times too. */
  async passing(scope: EntrySet, pace: Pace): Promise<EntrySet | undefined> {
    const narrowed = await this.narrow(scope, pace);
    const { segment } = scope;
    if (narrowed === undefined) return undefined;
    if (segment.info.firstMs >= this.fromMs && segment.info.lastMs <= this.throughMs) return narrowed;
    const passing = EntrySet.empty(segment, scope);
    await inBatches(this.pagesOf(narrowed), pace, 1, async (page) =>
      this.visitPage(narrowed, page, await segment.entryPage(page), (ordinal) => passing.add(ordinal)),
    );
    return passing;
  }

  /** Returns the entry pages that have a member of `set`, and whose times do not rule all out. */
  pagesOf(set: EntrySet): number[] {
    const { firstMs, lastMs } = set.segment.header.entryDirectory;
    return set.pages().filter((page) => this.overlaps(firstMs[page] ?? 0, lastMs[page] ?? 0));
  }

  /** Calls `visit` for each member of `set` on one entry page whose time passes, the highest ordinal first. */
  visitPage(
    set: EntrySet,
    pageNumber: number,
    page: EntryPage,
    visit: (ordinal: number, timeMs: number) => void,
  ): void {
    const { from, to } = set.rangeOnPage(pageNumber);
    for (let ordinal = to - 1; ordinal >= from; ordinal -= 1) {
      if (!set.has(ordinal)) continue;
      const timeMs = page.timeMs(ordinal);
      if (this.overlaps(timeMs, timeMs)) visit(ordinal, timeMs);
    }
  }

  #addPostings(lookup: TermLookup, runs: Uint8Array, target: EntrySet): void {
    const postings = this.#postings;
    postings.count = 0;
    lookup.read(runs, postings);
    for (let i = 0; i < postings.count; i += 1)
      if ((postings.frequencies[i] ?? 0) >= this.#frequencyMin) target.add(postings.ordinals[i] ?? 0);
  }
}
