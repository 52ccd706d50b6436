import { patchedMeanwhile, SegmentError, type SegmentInfo } from "../../../derived/segments.ts";
import { headerRow, rowNumber, type SectionKind, sections } from "../format.ts";
import { DeltaCoder, noDeltas } from "../format/deltas.ts";
import { EntryPage } from "../format/entry-pages.ts";
import { Header } from "../format/header.ts";
import { Postings, readPostings, runsBetween, runsOf, runsOfTerm } from "../format/term-pages.ts";
import type { CacheKey, SegmentCache } from "./segment-cache.ts";

/** Returns a row of one segment; undefined if it is missing. */
export type ReadRow = (number: number) => Promise<Uint8Array | undefined>;

/** `id` is the segment's edition. */
export interface OpenedInfo extends SegmentInfo {
  /** By the hash of a term that an outdated segment lacks, the hash under which it has those entries. */
  readonly formerHashes?: ReadonlyMap<number, number> | undefined;
}

/** The memory of an `EntryPage` beside its bytes. */
const entryPageObjectBytes = 512;

/** A search decodes a term of a segment about so many times at most, and holds as small a part of it. */
const decodedParts = 8;

/** The decoded runs of one term, for the ordinals from `from` to before `to`. */
interface DecodedPart {
  readonly from: number;
  readonly to: number;
  readonly runs: Uint8Array;
}

/** Shared by all segments, because a search has all of them open at once. */
let coder = new DeltaCoder(noDeltas, 0);

/** One task's access to the pages of a segment. Methods reject with SegmentError if a row is missing or damaged. */
export class Segment {
  readonly info: OpenedInfo;
  readonly header: Header;
  readonly #readRow: ReadRow;
  readonly #cache: SegmentCache;
  /** By the hash of a term. The cache may be too small for all that a search decodes, which would then be done for each window. */
  readonly #parts = new Map<number, DecodedPart>();

  static async open(info: OpenedInfo, readRow: ReadRow, cache: SegmentCache): Promise<Segment> {
    let header = cache.get(info.id, headerRow) as Header | undefined;
    if (header === undefined) {
      const row = await readRow(headerRow);
      header = row === undefined ? undefined : Header.parse(withOwnBuffer(row));
      if (header === undefined || header.entries !== info.entries) throw new SegmentError(info.id);
      cache.set(info.id, headerRow, header, header.memoryBytes);
    }
    return new Segment(info, header, readRow, cache);
  }

  private constructor(info: OpenedInfo, header: Header, readRow: ReadRow, cache: SegmentCache) {
    this.info = info;
    this.header = header;
    this.#readRow = readRow;
    this.#cache = cache;
  }

  /** Reads a page without the cache. */
  async readPage(kind: SectionKind, page: number): Promise<Uint8Array> {
    const inline = this.header.inlinePage(kind, page);
    if (inline !== undefined) return inline;
    const row = await this.#readRow(rowNumber(kind, page));
    if (row !== undefined && this.header.isSound(kind, page, row)) return row;
    const stored = Header.parse((await this.#readRow(headerRow)) ?? new Uint8Array(0));
    const isPatched = stored !== undefined && stored.holes.length > this.header.holes.length;
    if (isPatched) this.#cache.release(this.info.id);
    throw new SegmentError(isPatched ? patchedMeanwhile : this.info.id);
  }

  contextPage(page: number): Promise<Uint8Array> {
    return this.cached(rowNumber(sections.contexts, page), async () => {
      const bytes = withOwnBuffer(await this.readPage(sections.contexts, page));
      return [bytes, bytes.length];
    });
  }

  entryPage(page: number): Promise<EntryPage> {
    return this.cached(rowNumber(sections.entries, page), async () => {
      const bytes = await this.readPage(sections.entries, page);
      return [new EntryPage(bytes), bytes.length + entryPageObjectBytes];
    });
  }

  /** Returns the runs of one term on a page. Only they are kept, because the page's other terms are seldom asked for. */
  termRuns(hash: number, page: number): Promise<Uint8Array> {
    return this.cached(termKey(hash, page), async () => {
      const runs = await this.#readRuns(hash, page);
      return [runs, runs.length];
    });
  }

  /** Returns the runs of one term that a range touches, as if the segment had no deltas. `pages` are all that have the term. */
  async decodedRuns(
    hash: number,
    pages: readonly number[],
    { from, to }: Omit<DecodedPart, "runs">,
  ): Promise<Uint8Array> {
    const part = this.#parts.get(hash);
    if (part !== undefined && part.from <= from && to <= part.to) return part.runs;
    const runs = await this.#allDecodedRuns(hash, pages);
    const partEntries = this.header.entries / decodedParts;
    // The next windows have lower ordinals.
    const lowest = from - partEntries;
    if (to - from <= partEntries)
      this.#parts.set(hash, { from: lowest, to, runs: runsBetween(runs, lowest, to) });
    return runs;
  }

  #allDecodedRuns(hash: number, pages: readonly number[]): Promise<Uint8Array> {
    return this.cached(termKey(hash, this.header.pageCount(sections.terms)), async () => {
      const stored = new Postings();
      for (const runs of await Promise.all(pages.map((page) => this.#readRuns(hash, page))))
        readPostings(runs, 0, this.header.entries, stored);
      const runs = runsOf(decoded(this.header, stored));
      return [runs, runs.length];
    });
  }

  async #readRuns(hash: number, page: number): Promise<Uint8Array> {
    const firstHash = this.header.termDirectory.firstHashes[page] ?? 0;
    return runsOfTerm(await this.readPage(sections.terms, page), firstHash, hash);
  }

  /** Returns the value that the cache has for this segment and `key`, or makes it. Row numbers and negative keys are taken. */
  cached<Value>(key: CacheKey, make: () => Promise<readonly [value: Value, bytes: number]>): Promise<Value> {
    const known = this.#cache.get(this.info.id, key) as Value | undefined;
    if (known !== undefined) return Promise.resolve(known);
    return make().then(([value, bytes]) => {
      this.#cache.set(this.info.id, key, value, bytes);
      return value;
    });
  }
}

/** The result is valid until the next call. */
function decoded({ deltas, entries }: Header, stored: Postings): Postings {
  if (stored.count === 0) return stored;
  if (coder.entries < entries) coder = new DeltaCoder(deltas, entries);
  else coder.use(deltas);
  return coder.decodeInOrder(stored);
}

/** The page after the last stands for all. */
function termKey(hash: number, page: number): number {
  return -1 - (page * 2 ** 32 + (hash >>> 0));
}

/** A view would keep its whole buffer in memory, beyond the bytes that the cache counts. */
export function withOwnBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.length === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}
