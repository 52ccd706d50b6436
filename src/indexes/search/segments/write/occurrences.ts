import { Postings, type TermPagesWriter } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";
import { TermNumbers } from "./term-numbers.ts";

/** The occurrences between two looks at the clock, at least. */
const stepOccurrences = 4096;

/** The result of a counting sort of the occurrences. */
interface SortedOccurrences {
  /** Pairs of a term's hash and number, in the order of the hashes. */
  readonly terms: Int32Array;
  /** For each occurrence, the ordinal of its entry; in the order of `terms`. */
  readonly ordinals: Int32Array;
  /** By a term's number, the end of its ordinals. */
  readonly ends: Int32Array;
}

/** Collects every occurrence of a term, entry by entry, and turns them into postings. */
export class Occurrences {
  count: number = 0;
  /** The hash of the last call of `add`. */
  last: number = 0;
  readonly #terms = new TermNumbers();
  /** For each occurrence, the number of its term. */
  #numbers: Int32Array<ArrayBuffer> = new Int32Array(1024);
  /** For each entry, the end of its occurrences. */
  readonly #entryEnds: number[] = [];

  add(hash: number): void {
    if (this.count === this.#numbers.length) this.#grow();
    this.#numbers[this.count++] = this.#terms.numberOf(hash);
    this.last = hash;
  }

  /** Adds the earlier occurrences from `start` to before `end` again. */
  repeat(start: number, end: number): void {
    if (this.count + end - start > this.#numbers.length) this.#grow();
    this.#numbers.copyWithin(this.count, start, end);
    this.count += end - start;
  }

  endEntry(): void {
    this.#entryEnds.push(this.count);
  }

  /** Call it once, after the last entry. */
  async writeTo(writer: TermPagesWriter, pace: Pace): Promise<void> {
    const terms = await this.#terms.takeSorted(pace);
    const numbers = this.#numbers.subarray(0, this.count);
    const positions = startsOfTerms(numbers, terms);
    if (pace.isDue) await pace.pause();
    const ordinals = placeOrdinals(numbers, this.#entryEnds, positions);
    const sorted = { terms, ordinals, ends: positions };
    const postings = new Postings();
    postings.reserve(this.#entryEnds.length);
    for (let at = 0; at < terms.length; at = writeTerms(sorted, at, postings, writer))
      if (pace.isDue) await pace.pause();
  }

  #grow(): void {
    this.#numbers = new Int32Array(this.#numbers.buffer.transfer(2 * this.#numbers.byteLength));
  }
}

/** Returns, by a term's number, how many occurrences the terms before it have. */
function startsOfTerms(numbers: Int32Array, terms: Int32Array): Int32Array {
  const counts = new Int32Array(terms.length / 2 + 1);
  for (let at = 0; at < numbers.length; at += 1) {
    const number = numbers[at] ?? 0;
    counts[number] = (counts[number] ?? 0) + 1;
  }
  for (let at = 0, start = 0; at < terms.length; at += 2) {
    const number = terms[at + 1] ?? 0;
    const count = counts[number] ?? 0;
    counts[number] = start;
    start += count;
  }
  return counts;
}

/** Puts the ordinal of each occurrence at the position of its term, and advances that. */
function placeOrdinals(numbers: Int32Array, entryEnds: readonly number[], positions: Int32Array): Int32Array {
  const ordinals = new Int32Array(numbers.length);
  for (let ordinal = 0, at = 0; ordinal < entryEnds.length; ordinal += 1)
    for (const end = entryEnds[ordinal] ?? 0; at < end; at += 1) {
      const number = numbers[at] ?? 0;
      const position = positions[number] ?? 0;
      ordinals[position] = ordinal;
      positions[number] = position + 1;
    }
  return ordinals;
}

/** Writes one step's terms from the position `from` in `terms` on, and returns the position of the next. */
function writeTerms(
  { terms, ordinals, ends }: SortedOccurrences,
  from: number,
  postings: Postings,
  writer: TermPagesWriter,
): number {
  let start = from === 0 ? 0 : (ends[terms[from - 1] ?? 0] ?? 0);
  const stepEnd = Math.min(ordinals.length, start + stepOccurrences);
  let at = from;
  for (; start < stepEnd; at += 2) {
    const end = ends[terms[at + 1] ?? 0] ?? 0;
    fillPostings(postings, ordinals, start, end);
    writer.add(terms[at] ?? 0, postings);
    start = end;
  }
  return at;
}

/** Makes a posting of each run of equal ordinals. */
function fillPostings(postings: Postings, ordinals: Int32Array, start: number, end: number): void {
  let count = 0;
  for (let at = start; at < end; count += 1) {
    const first = at;
    const ordinal = ordinals[at++] ?? 0;
    while (at < end && ordinals[at] === ordinal) at += 1;
    postings.ordinals[count] = ordinal;
    postings.frequencies[count] = at - first;
  }
  postings.count = count;
}
