import { sections } from "../format.ts";
import { type Postings, readPostings } from "../format/term-pages.ts";
import { numbersBetween } from "../read/batches.ts";
import type { OrdinalRange } from "../read/ordinals.ts";
import type { EntrySet } from "./entry-set.ts";

/** The postings of one term among the entries of a set that are in a range. */
export class TermLookup {
  readonly set: EntrySet;
  readonly #hash: number;
  readonly #range: OrdinalRange;
  /** True if the range has a delta. Its bases may be anywhere, so all postings of the term are read. */
  readonly #hasDeltas: boolean;
  readonly #pages: readonly number[];

  /** `range` lies within that of `set`. */
  constructor(set: EntrySet, asked: number, range: OrdinalRange = set) {
    const { header, info } = set.segment;
    const hash = info.formerHashes?.get(asked) ?? asked;
    this.set = set;
    this.#hash = hash;
    this.#range = range;
    this.#hasDeltas = header.deltas.hasAnyBetween(range.from, range.to);
    const { from, to } = this.#hasDeltas ? { from: 0, to: header.entries } : range;
    this.#pages =
      from >= to || header.pageCount(sections.terms) === 0
        ? []
        : numbersBetween(
            header.termDirectory.pageOf(hash, from),
            header.termDirectory.pageOf(hash, to - 1) + 1,
          );
  }

  get pageCount(): number {
    return this.#pages.length;
  }

  /** Returns the term's runs that the range touches, in pieces. */
  load(): Promise<Uint8Array[]> {
    const { segment } = this.set;
    return Promise.all(
      this.#hasDeltas
        ? [segment.decodedRuns(this.#hash, this.#pages, this.#range)]
        : this.#pages.map((page) => segment.termRuns(this.#hash, page)),
    );
  }

  /** Appends the postings in one element of the result of `load`. */
  read(runs: Uint8Array, target: Postings): void {
    const { set } = this;
    const start = target.count;
    readPostings(runs, this.#range.from, this.#range.to, target);
    if (set.isWhole) return;
    const { ordinals, frequencies, count } = target;
    let kept = start;
    for (let i = start; i < count; i += 1) {
      const ordinal = ordinals[i] ?? 0;
      if (!set.has(ordinal)) continue;
      ordinals[kept] = ordinal;
      frequencies[kept++] = frequencies[i] ?? 0;
    }
    target.count = kept;
  }
}
