import { Postings } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";
import { type Keyed, sortByKey } from "./radix-sort.ts";
import type { TermsWriter } from "./terms-writer.ts";

/** The occurrences between two looks at the clock, at least. */
const stepOccurrences = 4096;

/** Collects every occurrence of a term, entry by entry, and turns them into postings. */
export class Occurrences {
  count: number = 0;
  #hashes: Int32Array<ArrayBuffer> = new Int32Array(1024);
  /** Divides the occurrences into ranges. `holder` is twice the ordinal of their entry, plus 1 unless they are in instructions. */
  readonly #ranges: { readonly end: number; readonly holder: number }[] = [];
  #ordinal = 0;

  /** The hash of the last call of `add`. */
  get last(): number {
    return this.#hashes[this.count - 1] ?? 0;
  }

  add(hash: number): void {
    if (this.count === this.#hashes.length) this.#grow();
    this.#hashes[this.count++] = hash;
  }

  addAll(hashes: Int32Array): void {
    while (this.count + hashes.length > this.#hashes.length) this.#grow();
    this.#hashes.set(hashes, this.count);
    this.count += hashes.length;
  }

  /** Returns the hashes from the occurrence `start` on. They are valid until the next is added. */
  since(start: number): Int32Array {
    return this.#hashes.subarray(start, this.count);
  }

  /** The occurrences from `start` on are in instructions, and add nothing to a frequency. */
  markInstructionsFrom(start: number): void {
    const holder = 2 * this.#ordinal;
    this.#ranges.push({ end: start, holder: holder + 1 }, { end: this.count, holder });
  }

  endEntry(): void {
    this.#ranges.push({ end: this.count, holder: 2 * this.#ordinal + 1 });
    this.#ordinal += 1;
  }

  /** Call it once, after the last entry. */
  async writeTo(writer: TermsWriter, pace: Pace): Promise<void> {
    const holders = new Int32Array(this.count);
    let start = 0;
    for (const { end, holder } of this.#ranges) {
      holders.fill(holder, start, end);
      start = end;
    }
    const sorted = await sortByKey({ keys: this.since(0), values: holders }, pace);
    const postings = new Postings();
    postings.reserve(this.#ordinal);
    for (let at = 0; at < this.count; at = writeTerms(sorted, at, postings, writer))
      if (pace.isDue) await pace.pause();
  }

  #grow(): void {
    this.#hashes = new Int32Array(this.#hashes.buffer.transfer(2 * this.#hashes.byteLength));
  }
}

/** Writes one step's terms from the occurrence `from` on, and returns the first of the next. */
function writeTerms(
  { keys: hashes, values: holders }: Keyed,
  from: number,
  postings: Postings,
  writer: TermsWriter,
): number {
  const { ordinals, frequencies } = postings;
  const stepEnd = Math.min(hashes.length, from + stepOccurrences);
  let at = from;
  while (at < stepEnd) {
    const hash = hashes[at] ?? 0;
    let last = -1;
    for (let ordinal = -1, frequency = 0; at < hashes.length && hashes[at] === hash; at += 1) {
      const holder = holders[at] ?? 0;
      // All bits are set if the entry is another. A branch on that would often be mispredicted.
      const isNew = (ordinal - (holder >> 1)) >> 31;
      ordinal = holder >> 1;
      frequency = (frequency & ~isNew) + (holder & 1);
      last -= isNew;
      ordinals[last] = ordinal;
      frequencies[last] = frequency;
    }
    postings.count = last + 1;
    writer.add(hash, postings);
  }
  return at;
}
