/**
 * A Bloom filter of the words of one chat and their beginnings. It rules the chat out without another reading, and has no text.
 *
 * @module
 */

import type { Vocabulary, WordLookup } from "./typed-words.ts";

/** A longer beginning is tested by so many characters. */
const beginningLengthMax = 10;
/** About one absent word in fifty passes. */
const [bitsPerHash, probes] = [8, 5];
const bytesMax = 64 * 1024;
const [beginningSeed, termSeed] = [0x811c9dc5, 0x2f6b3a1d];

/** Its answer `true` may be wrong. */
export class WordSieve implements WordLookup {
  readonly #bits: Uint8Array;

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
    const bits = new Uint8Array(Math.min(Math.ceil((hashes.size * bitsPerHash) / 8) + 8, bytesMax));
    this.#bits = bits;
    for (const hash of hashes)
      for (let probe = 0; probe < probes; probe++) {
        const bit = this.#bitOf(hash, probe);
        bits[bit >> 3] = (bits[bit >> 3] ?? 0) | (1 << (bit & 7));
      }
  }

  /** With its key. */
  get bytes(): number {
    return this.#bits.length + 400;
  }

  hasBeginning(beginning: string): boolean {
    return beginning === "" || this.#has(hashOf(beginningSeed, beginning.slice(0, beginningLengthMax)));
  }

  hasTerm(term: string): boolean {
    return this.#has(hashOf(termSeed, term));
  }

  #has(hash: number): boolean {
    for (let probe = 0; probe < probes; probe++) {
      const bit = this.#bitOf(hash, probe);
      if (((this.#bits[bit >> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }

  #bitOf(hash: number, probe: number): number {
    const mixed = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b + 2 * probe * 0x1b873593);
    return ((mixed ^ (mixed >>> 16)) >>> 0) % (this.#bits.length * 8);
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
