import type { Section } from "../format.ts";
import { DeltaCoder, type Deltas, noDeltas } from "../format/deltas.ts";
import { lowestHash, Postings, TermPagesWriter } from "../format/term-pages.ts";
import { chooseBases } from "./base-choice.ts";

/** Hashes are random, so the terms below this one are a sample: a 16th of each entry's. */
const sampleEndHash = lowestHash + 2 ** 28;
/** In words. A shorter entry has too few terms in the sample, and little to save. */
const deltaLengthMin = 512;

export interface WrittenTerms {
  readonly terms: Section;
  readonly deltas: Deltas;
  /** How many postings fewer are stored than were added. */
  readonly omitted: number;
}

/** Writes the postings of a segment, those of similar entries as deltas. It holds the first terms back, and chooses the bases by them. */
export class TermsWriter {
  readonly #pages = new TermPagesWriter();
  readonly #allowsDeltas: boolean;
  #entries = 0;
  /** The entries that may be deltas or bases. Empty once those are chosen. */
  #longEntries: { readonly ordinal: number; readonly length: number }[] = [];
  readonly #sample = { postings: new Postings(), hashes: [] as number[], ends: [] as number[] };
  #deltas = noDeltas;
  #coder: DeltaCoder | undefined;
  #omitted = 0;

  constructor(allowsDeltas: boolean) {
    this.#allowsDeltas = allowsDeltas;
  }

  /** Takes the words of the next entry. All entries come before the first term. */
  addEntry(length: number): void {
    if (this.#allowsDeltas && length >= deltaLengthMin)
      this.#longEntries.push({ ordinal: this.#entries, length });
    this.#entries += 1;
  }

  /** As `TermPagesWriter.add`. */
  add(hash: number, postings: Postings): void {
    if (this.#longEntries.length > 1) {
      if (hash < sampleEndHash) return this.#holdBack(hash, postings);
      this.#endSample();
    }
    const stored = this.#coder?.encode(postings) ?? postings;
    this.#omitted += postings.count - stored.count;
    this.#pages.add(hash, stored);
  }

  finish(): WrittenTerms {
    if (this.#longEntries.length > 1) this.#endSample();
    return { terms: this.#pages.finish(), deltas: this.#deltas, omitted: Math.max(0, this.#omitted) };
  }

  #holdBack(hash: number, postings: Postings): void {
    const sample = this.#sample;
    sample.postings.append(postings);
    sample.hashes.push(hash);
    sample.ends.push(sample.postings.count);
  }

  #endSample(): void {
    const sample = this.#sample;
    // A history grows, so its earlier versions come first.
    const order = this.#longEntries.sort((a, b) => a.length - b.length).map(({ ordinal }) => ordinal);
    this.#longEntries = [];
    this.#deltas = chooseBases(sample, order);
    if (this.#deltas.count > 0) this.#coder = new DeltaCoder(this.#deltas, this.#entries);
    const postings = new Postings();
    for (const [term, hash] of sample.hashes.entries()) {
      postings.count = 0;
      postings.append(sample.postings, sample.ends[term - 1] ?? 0, sample.ends[term]);
      this.add(hash, postings);
    }
  }
}
