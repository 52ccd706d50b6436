/**
 * Remembers the terms of the texts that were indexed last, because the next span of a chat repeats its history. It has no text, only a
 * seeded hash of each and the hashes of its terms.
 *
 * @module
 */

import type { Occurrences } from "./occurrences.ts";
import { addWords } from "./word-hashes.ts";

/** Splitting a shorter text is about as fast as looking it up. */
const keptLengthMin = 48;
/** A record has these numbers, and then the hashes of the terms. */
const fields = { hashLow: 0, hashHigh: 1, length: 2, parts: 3, terms: 4 } as const;
const headLength = 5;
/** So many bits of a hash are a small integer, for which a `Map` is quickest. */
const keyMask = 2 ** 30 - 1;

const textHash = new BigUint64Array(1);
const textHashHalves = new Int32Array(textHash.buffer);

export class RecentTexts {
  readonly #seed: number;
  /** Is emptied when it is full. */
  readonly #records: Int32Array;
  #end = 0;
  /** By a part of a text's hash, where its record begins. */
  readonly #starts = new Map<number, number>();

  constructor(seed: number, bytesMax: number) {
    this.#seed = seed;
    this.#records = new Int32Array(Math.floor(bytesMax / Int32Array.BYTES_PER_ELEMENT));
  }

  /** As `addWords`. */
  addWords(occurrences: Occurrences, text: string): number {
    if (text.length < keptLengthMin) return addWords(occurrences, this.#seed, text);
    textHash[0] = Bun.hash.wyhash(text, BigInt(this.#seed >>> 0));
    const head = [textHashHalves[0] ?? 0, textHashHalves[1] ?? 0, text.length] as const;
    const key = head[fields.hashLow] & keyMask;
    const records = this.#records;
    const known = this.#starts.get(key);
    if (known !== undefined && head.every((value, field) => records[known + field] === value)) {
      const first = known + headLength;
      occurrences.addAll(records.subarray(first, first + (records[known + fields.terms] ?? 0)));
      return records[known + fields.parts] ?? 0;
    }
    const { count } = occurrences;
    const parts = addWords(occurrences, this.#seed, text);
    const terms = occurrences.since(count);
    this.#keep(key, [...head, parts, terms.length], terms);
    return parts;
  }

  #keep(key: number, head: readonly number[], terms: Int32Array): void {
    const records = this.#records;
    const length = headLength + terms.length;
    if (length > records.length) return;
    if (this.#end + length > records.length) {
      this.#starts.clear();
      this.#end = 0;
    }
    this.#starts.set(key, this.#end);
    records.set(head, this.#end);
    records.set(terms, this.#end + headLength);
    this.#end += length;
  }
}
