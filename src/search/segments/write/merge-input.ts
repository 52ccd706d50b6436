import type { SectionKind } from "../format.ts";
import { numbersBetween } from "../read/batches.ts";
import type { Segment } from "../read/segment.ts";

/** In `newOrdinals`, marks an entry that the result does not have. */
export const leftOut: number = -1;

export interface MergeInput {
  readonly segment: Segment;
  /** By an entry's ordinal in `segment`, its ordinal in the result. `mergeEntries` fills it. */
  readonly newOrdinals: Int32Array;
}

const readAheadPages = 8;

/** Reads the pages of one section in their order, without the cache. */
export class PageStream {
  readonly #segment: Segment;
  readonly #kind: SectionKind;
  #ahead: Uint8Array[] = [];
  #nextPage = 0;

  constructor(segment: Segment, kind: SectionKind) {
    this.#segment = segment;
    this.#kind = kind;
  }

  /** Returns an empty array after the last page. */
  async next(): Promise<Uint8Array> {
    if (this.#ahead.length === 0) {
      const end = Math.min(this.#nextPage + readAheadPages, this.#segment.header.pageCount(this.#kind));
      const pages = numbersBetween(this.#nextPage, end);
      this.#nextPage = end;
      this.#ahead = await Promise.all(pages.map((page) => this.#segment.readPage(this.#kind, page)));
    }
    return this.#ahead.shift() ?? new Uint8Array(0);
  }
}
