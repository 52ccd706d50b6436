/**
 * A Bloom filter of the words of one chat and their beginnings. It rules the chat out without another reading, and has no text.
 *
 * @module
 */

import { BloomFilter } from "../../system/bloom-filter.ts";
import type { Vocabulary, WordLookup } from "./typed-words.ts";

/** A longer beginning is tested by so many characters. */
const beginningLengthMax = 10;
/** About one absent word in fifty passes. */
const shape = { bitsPerHash: 8, probes: 5, bytesMax: 64 * 1024 };
const [beginningSeed, termSeed] = [0x811c9dc5, 0x2f6b3a1d];

/** Its answer `true` may be wrong. */
export class WordSieve implements WordLookup {
  readonly #filter: BloomFilter;

  static async of(
    { forms, terms }: Vocabulary<unknown>,
    pause: () => Promise<void> | undefined,
  ): Promise<WordSieve> {
    const hashes = new Set<number>();
    for (const form of forms.keys()) {
      for (let at = 0, hash = beginningSeed; at < Math.min(form.length, beginningLengthMax); at++) {
        hash = withUnit(hash, form.charCodeAt(at));
        hashes.add(hash);
      }
      const paused = pause();
      if (paused !== undefined) await paused;
    }
    for (const term of terms.keys()) hashes.add(hashOf(termSeed, term));
    return new WordSieve(hashes);
  }

  private constructor(hashes: ReadonlySet<number>) {
    this.#filter = new BloomFilter(hashes, shape);
  }

  /** With its key. */
  get bytes(): number {
    return this.#filter.bytes + 400;
  }

  hasBeginning(beginning: string): boolean {
    return (
      beginning === "" || this.#filter.has(hashOf(beginningSeed, beginning.slice(0, beginningLengthMax)))
    );
  }

  hasTerm(term: string): boolean {
    return this.#filter.has(hashOf(termSeed, term));
  }
}

/** FNV-1a. */
function withUnit(hash: number, unit: number): number {
  return Math.imul(hash ^ unit, 0x01000193);
}

function hashOf(seed: number, text: string): number {
  let hash = seed;
  for (let at = 0; at < text.length; at++) hash = withUnit(hash, text.charCodeAt(at));
  return hash;
}
