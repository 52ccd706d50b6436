import { instructionWeight, type WordStatistics } from "../../index-port.ts";

const k1 = 0.9;
const b = 0.4;

/** The shares of a word's score that an entry gets from the entry before it, and from the others up to two away. */
export const previousShare: number = 0.7;
export const nearbyShare: number = 0.5;
export const neighbourDistance: number = 2;

/** Scores one word of a query. Scores are above 0, also with statistics that were counted before the entry was indexed. */
export class WordScorer {
  readonly #rarity: number;
  readonly #averageLength: number;

  constructor({ entries, length, frequencies }: WordStatistics, word: number) {
    const holders = Math.min(frequencies[word] ?? 0, entries);
    this.#rarity = Math.log(1 + (entries - holders + 0.5) / (holders + 0.5));
    this.#averageLength = entries > 0 && length > 0 ? length / entries : 1;
  }

  /** No score reaches this, however frequent the word is in the entry. */
  get scoreMax(): number {
    return this.#rarity * (k1 + 1);
  }

  /** `frequency` is 0 for a word that the entry has only in instructions. */
  score(frequency: number, length: number): number {
    if (frequency === 0) return instructionWeight * this.score(1, length);
    return (
      (this.#rarity * frequency * (k1 + 1)) / (frequency + k1 * (1 - b + (b * length) / this.#averageLength))
    );
  }
}
