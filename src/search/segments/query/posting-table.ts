import { Postings } from "../format/term-pages.ts";
import { nearbyShare, neighbourDistance, previousShare } from "./bm25.ts";

/** Covers the rounding of sums in 32 bits. */
const boundMargin = 1.001;

/**
 * The scored postings of one window, from all segments, in a hash table. An entry's slot is the hash of its context plus its
 * sequence, so its neighbours are in the slots beside it. The arrays are used again for the next window and the next search.
 */
export class PostingTable {
  /** Filled first. A posting's position in this list is its number in all methods. */
  readonly postings: Postings = new Postings();
  #scores = new Float64Array(0);
  #sequences = new Float64Array(0);
  #times = new Float64Array(0);
  #positions = new Int32Array(0);
  #checks = new Uint16Array(0);
  #words = new Uint16Array(0);
  /** The posting before in the same slot, plus 1; 0 if there is none. */
  #earlier = new Int32Array(0);
  /** By slot, its last posting plus 1. */
  #heads = new Int32Array(0);
  /** By slot, the sum of its scores. */
  #sums = new Float32Array(0);
  #slotMask = 0;
  #wordScores = new Float64Array(0);

  /** Empties the slots, and makes room for all of `postings`. */
  prepare(wordCount: number): void {
    const { count } = this.postings;
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(count, 16)));
    if (capacity > this.#scores.length) this.#allocate(capacity);
    this.#slotMask = (4 * capacity - 1) | 0;
    this.#heads.fill(0, 0, 4 * capacity);
    this.#sums.fill(0, 0, 4 * capacity);
    if (this.#wordScores.length !== wordCount) this.#wordScores = new Float64Array(wordCount);
  }

  insert(
    posting: number,
    word: number,
    score: number,
    contextHash: number,
    contextCheck: number,
    sequence: number,
    timeMs: number,
  ): void {
    const position = (contextHash + (sequence | 0)) | 0;
    const slot = position & this.#slotMask;
    this.#scores[posting] = score;
    this.#sequences[posting] = sequence;
    this.#times[posting] = timeMs;
    this.#positions[posting] = position;
    this.#checks[posting] = contextCheck;
    this.#words[posting] = word;
    this.#earlier[posting] = this.#heads[slot] ?? 0;
    this.#heads[slot] = posting + 1;
    this.#sums[slot] = (this.#sums[slot] ?? 0) + score;
  }

  timeMs(posting: number): number {
    return this.#times[posting] ?? 0;
  }

  /** Returns a number that the score of the posting's entry does not exceed. It is much quicker than `score`. */
  scoreBound(posting: number, near: boolean): number {
    const sums = this.#sums;
    const mask = this.#slotMask;
    const slot = (this.#positions[posting] ?? 0) & mask;
    const own = sums[slot] ?? 0;
    if (!near) return boundMargin * own;
    const nearby =
      (sums[(slot - 2) & mask] ?? 0) + (sums[(slot + 1) & mask] ?? 0) + (sums[(slot + 2) & mask] ?? 0);
    return boundMargin * (own + previousShare * (sums[(slot - 1) & mask] ?? 0) + nearbyShare * nearby);
  }

  /** Returns true for exactly one posting of each entry. */
  standsForEntry(posting: number): boolean {
    for (let other = (this.#earlier[posting] ?? 0) - 1; other >= 0; other = (this.#earlier[other] ?? 0) - 1)
      if (this.#isAtDistance(posting, other, 0)) return false;
    return true;
  }

  /** Returns the score of the posting's entry. Words are added in the query's order, so the rounding is the same for all segments. */
  score(posting: number, near: boolean): number {
    const wordScores = this.#wordScores;
    const position = this.#positions[posting] ?? 0;
    const reach = near ? neighbourDistance : 0;
    for (let distance = 0 - reach; distance <= reach; distance += 1) {
      const share = distance === 0 ? 1 : distance === -1 ? previousShare : nearbyShare;
      const head = this.#heads[(position + distance) & this.#slotMask] ?? 0;
      for (let other = head - 1; other >= 0; other = (this.#earlier[other] ?? 0) - 1) {
        if (!this.#isAtDistance(posting, other, distance)) continue;
        const word = this.#words[other] ?? 0;
        const score = share * (this.#scores[other] ?? 0);
        if (score > (wordScores[word] ?? 0)) wordScores[word] = score;
      }
    }
    let sum = 0;
    for (let word = 0; word < wordScores.length; word += 1) {
      sum += wordScores[word] ?? 0;
      wordScores[word] = 0;
    }
    return sum;
  }

  /** Returns true if the entry of `other` is in the same context, `distance` after that of `posting`. */
  #isAtDistance(posting: number, other: number, distance: number): boolean {
    return (
      this.#positions[other] === (((this.#positions[posting] ?? 0) + distance) | 0) &&
      this.#checks[other] === this.#checks[posting] &&
      this.#sequences[other] === (this.#sequences[posting] ?? 0) + distance
    );
  }

  #allocate(capacity: number): void {
    this.#scores = new Float64Array(capacity);
    this.#sequences = new Float64Array(capacity);
    this.#times = new Float64Array(capacity);
    this.#positions = new Int32Array(capacity);
    this.#checks = new Uint16Array(capacity);
    this.#words = new Uint16Array(capacity);
    this.#earlier = new Int32Array(capacity);
    this.#heads = new Int32Array(4 * capacity);
    this.#sums = new Float32Array(4 * capacity);
  }
}
