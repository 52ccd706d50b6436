import type { BuiltSegment } from "../../../derived/segments.ts";
import { type Section, sections } from "../format.ts";
import { ContextPagesWriter } from "../format/context-pages.ts";
import { EntryPagesWriter } from "../format/entry-pages.ts";
import { rowsOf } from "../format/header.ts";
import { VectorPagesWriter } from "../format/vector-pages.ts";
import { hasSigns } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { TermsWriter } from "./terms-writer.ts";

export interface PlacedVector {
  readonly space: number;
  readonly ordinal: number;
  readonly values: Int8Array;
}

/** Makes the rows of a segment from entries in the order of context id and sequence, and from their terms and vectors. */
export class SegmentWriter {
  readonly terms: TermsWriter;
  /** The number of entries so far, which is the ordinal of the next one. */
  entries: number = 0;
  readonly #contextPages = new ContextPagesWriter();
  readonly #entryPages: EntryPagesWriter;
  readonly #vectorPages = new VectorPagesWriter(sections.vectors);
  readonly #signPages = new VectorPagesWriter(sections.signs);
  #firstMs = Infinity;
  #lastMs = 0;

  constructor(seed: number, allowsDeltas: boolean = false) {
    this.terms = new TermsWriter(allowsDeltas);
    this.#entryPages = new EntryPagesWriter(seed);
  }

  /** Begins the context whose id is the first `length` bytes of `id`. At least one entry must follow. */
  beginContext(id: Uint8Array, length: number): void {
    if (this.entries > 0) this.#contextPages.end(this.entries);
    this.#contextPages.begin(id, length);
    this.#entryPages.beginContext(id, length);
  }

  addEntry(sequence: number, timeMs: number, length: number): void {
    this.#entryPages.add(sequence, timeMs, length);
    this.terms.addEntry(length);
    this.#firstMs = Math.min(this.#firstMs, timeMs);
    this.#lastMs = Math.max(this.#lastMs, timeMs);
    this.entries += 1;
  }

  /** Takes all vectors of the segment, and sorts the list. */
  async addVectors(vectors: PlacedVector[], pace: Pace): Promise<void> {
    vectors.sort((a, b) => a.space - b.space || a.ordinal - b.ordinal);
    for (const { space, ordinal, values } of vectors) {
      this.#vectorPages.add(space, ordinal, values);
      if (hasSigns(space)) this.#signPages.add(space, ordinal, values);
      if (pace.isDue) await pace.pause();
    }
  }

  /** Returns undefined if no entry was added. */
  finish(revision: number): BuiltSegment | undefined {
    if (this.entries === 0) return undefined;
    this.#contextPages.end(this.entries);
    const { terms, deltas, omitted } = this.terms.finish();
    const contents: Section[] = [];
    contents[sections.contexts] = this.#contextPages.finish();
    contents[sections.entries] = this.#entryPages.finish();
    contents[sections.terms] = terms;
    contents[sections.vectors] = this.#vectorPages.finish();
    contents[sections.signs] = this.#signPages.finish();
    const rows = rowsOf(this.entries, contents, deltas);
    const bytes = rows.reduce((sum, row) => sum + row.bytes.length, 0);
    const summary = { entries: this.entries, bytes, firstMs: this.#firstMs, lastMs: this.#lastMs, revision };
    return { ...summary, ...(omitted > 0 && { omitted }), rows };
  }
}
