/**
 * Compares one query with the records of sets of entries, a few pages at a time.
 *
 * @module
 */

import { rowNumber } from "../format.ts";
import { runsOfPage } from "../format/vector-pages.ts";
import type { VectorKind } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { SegmentCache } from "../read/segment-cache.ts";
import { type Segment, withOwnBuffer } from "../read/segment.ts";
import type { EntrySet } from "./entry-set.ts";
import type { VectorKernel } from "./vector-kernel.ts";

/** The parts of an engine that all its scans share. */
export interface ScanParts {
  readonly kernel: VectorKernel;
  /** Of pages of vectors and signs alone, so that a scan leaves the pages of words in their cache. */
  readonly cache: SegmentCache;
}

export interface PageOfSet {
  readonly set: EntrySet;
  readonly page: number;
}

/** Takes the kernel's results for one page. They are valid until it awaits, and may name entries outside `set`. */
export type PageVisitor = (set: EntrySet, results: VectorKernel, count: number) => Promise<void> | void;

/** A page counts as this many in a batch. */
const pageWeight = 2;
/** A scan that put all its pages into a smaller cache would push each out before the next scan needs it. */
const cacheShare = 0.95;

export class VectorScan {
  readonly space: number;
  readonly #query: Int8Array;
  readonly #parts: ScanParts;
  readonly #pace: Pace;
  #cacheBytesLeft: number;

  constructor(space: number, query: Int8Array, parts: ScanParts, pace: Pace) {
    this.space = space;
    this.#query = query;
    this.#parts = parts;
    this.#pace = pace;
    this.#cacheBytesLeft = cacheShare * parts.cache.bytesMax;
  }

  /** Returns the pages that may have a record of a member of a set. */
  pagesOf(kind: VectorKind, sets: readonly EntrySet[]): PageOfSet[] {
    return sets.flatMap((set) =>
      set.segment.header.vectorDirectories[kind]
        .spans(this.space, set.from, set.to)
        .filter((span) => set.hasAny(span))
        .map(({ page }) => ({ set, page })),
    );
  }

  async visit(kind: VectorKind, pages: readonly PageOfSet[], visitor: PageVisitor): Promise<void> {
    const { kernel } = this.#parts;
    await inBatches(pages, this.#pace, pageWeight, async ({ set, page }) => {
      const runs = runsOfPage(kind, await this.#read(set.segment, kind, page));
      const run = runs.find(({ space }) => space === this.space);
      if (run === undefined) return;
      kernel.compare(this.#query, kind, run);
      await visitor(set, kernel, run.count);
    });
  }

  async #read(segment: Segment, kind: VectorKind, page: number): Promise<Uint8Array> {
    const inline = segment.header.inlinePage(kind, page);
    if (inline !== undefined) return inline;
    const { cache } = this.#parts;
    const key = rowNumber(kind, page);
    const known = cache.get(segment.info.id, key) as Uint8Array | undefined;
    const bytes = known ?? (await segment.readPage(kind, page));
    this.#cacheBytesLeft -= bytes.length;
    if (known === undefined && this.#cacheBytesLeft >= 0)
      cache.set(segment.info.id, key, withOwnBuffer(bytes), bytes.length);
    return bytes;
  }
}
