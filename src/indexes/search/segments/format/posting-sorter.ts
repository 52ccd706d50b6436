import type { Postings } from "./term-pages.ts";

/** Sorts postings with distinct ordinals, by setting their bits in a bitmap of two levels and reading them back. */
export class PostingSorter {
  readonly #frequencies: Int32Array;
  readonly #bits: Int32Array;
  /** One bit for each element of `#bits` that is not 0. */
  readonly #summary: Int32Array;

  constructor(entries: number) {
    this.#frequencies = new Int32Array(entries);
    this.#bits = new Int32Array((entries >> 5) + 1);
    this.#summary = new Int32Array((entries >> 10) + 1);
  }

  sort({ ordinals, frequencies, count }: Postings): void {
    const bits = this.#bits;
    const summary = this.#summary;
    for (let i = 0; i < count; i += 1) {
      const ordinal = ordinals[i] ?? 0;
      this.#frequencies[ordinal] = frequencies[i] ?? 0;
      bits[ordinal >> 5] = (bits[ordinal >> 5] ?? 0) | (1 << ordinal);
      summary[ordinal >> 10] = (summary[ordinal >> 10] ?? 0) | (1 << (ordinal >> 5));
    }
    for (let block = 0, at = 0; at < count; block += 1) {
      for (let elements = summary[block] ?? 0; elements !== 0; elements &= elements - 1) {
        const element = (block << 5) + lowestBit(elements);
        for (let rest = bits[element] ?? 0; rest !== 0; rest &= rest - 1) {
          const ordinal = (element << 5) + lowestBit(rest);
          ordinals[at] = ordinal;
          frequencies[at++] = this.#frequencies[ordinal] ?? 0;
        }
        bits[element] = 0;
      }
      summary[block] = 0;
    }
  }
}

function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}
