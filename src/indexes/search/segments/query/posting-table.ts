import { instructionScoreMax } from "../../index-port.ts";
import type { EntryPage } from "../format/entry-pages.ts";
import { Postings } from "../format/term-pages.ts";
import { nearbyShare, neighbourDistance, previousShare } from "./bm25.ts";

/** Covers the rounding of sums in 32 bits. */
const boundMargin = 1.001;

/**
 * The scored postings of one window, from all segments, in a hash table. An entry's slot follows from its position (see `EntryPage`), so its
 * neighbours are in the slots beside it. The arrays are used again for the next window and the next search.
 */
export class PostingTable {
  /** Filled first. A posting's index in this list is its number in all methods. */
  readonly postings: Postings = new Postings();
  /** The entry pages of the postings. */
  readonly pages: EntryPage[] = [];
  /** Of each posting's entry. Valid after `prepare`. */
  positions: Int32Array = new Int32Array(0);
  #scores = new Float64Array(0);
  #pageIndexes = new Int32Array(0);
  #words = new Uint16Array(0);
  /** The posting before in the same slot, plus 1; 0 if there is none. */
  #earlier = new Int32Array(0);
  /** By slot, its last posting plus 1. */
  #heads = new Int32Array(0);
  /** By slot, the sum of its scores. */
  #sums = new Float32Array(0);
  /** One bit for each eight slots. */
  #marks = new Int32Array(0);
  #slotMask = 0;
  #wordScores = new Float64Array(0);

  /** Empties the slots, and makes room for all of `postings`, of which about `expected` will be inserted. */
  prepare(wordCount: number, expected: number): void {
    const capacity = powerOfTwo(this.postings.count);
    if (capacity > this.#scores.length) this.#allocate(capacity);
    const slots = Math.min(4 * capacity, 16 * powerOfTwo(expected));
    this.#slotMask = slots - 1;
    this.#heads.fill(0, 0, slots);
    this.#sums.fill(0, 0, slots);
    this.#marks.fill(0);
    if (this.#wordScores.length !== wordCount) this.#wordScores = new Float64Array(wordCount);
  }

  insert(posting: number, word: number, score: number, position: number, pageIndex: number): void {
    const slot = position & this.#slotMask;
    this.#scores[posting] = score;
    this.positions[posting] = position;
    this.#pageIndexes[posting] = pageIndex;
    this.#words[posting] = word;
    this.#earlier[posting] = this.#heads[slot] ?? 0;
    this.#heads[slot] = posting + 1;
    this.#sums[slot] = (this.#sums[slot] ?? 0) + score;
  }

  /**
   * Marks all positions that add to the score of an entry whose score from the postings inserted so far may reach `scoreMin`, which is
   * above 0. Such an entry is within the distance of neighbours from one of those postings; this call covers `from` to before `to`.
   */
  markAround(from: number, to: number, near: boolean, scoreMin: number): void {
    const { positions } = this;
    const sums = this.#sums;
    const mask = this.#slotMask;
    const reach = near ? 2 * neighbourDistance : 0;
    for (let posting = from; posting < to; posting += 1) {
      const position = positions[posting] ?? 0;
      const slot = position & mask;
      let around = 0;
      for (let distance = 1; distance <= reach; distance += 1)
        around += (sums[(slot - distance) & mask] ?? 0) + (sums[(slot + distance) & mask] ?? 0);
      if (boundMargin * ((sums[slot] ?? 0) + previousShare * around) < scoreMin) continue;
      // A mark covers eight slots, so those at both ends cover all nine.
      this.#setMark((position - reach) | 0);
      this.#setMark((position + reach) | 0);
    }
  }

  /** Moves the postings `from` to before `to` whose position may be marked to the front of that range, and returns their end. */
  keepMarked(from: number, to: number): number {
    const { positions } = this;
    const { ordinals, frequencies } = this.postings;
    const marks = this.#marks;
    const mask = marks.length - 1;
    let kept = from;
    for (let posting = from; posting < to; posting += 1) {
      const position = positions[posting] ?? 0;
      if (((marks[(position >> 8) & mask] ?? 0) & (1 << (position >> 3))) === 0) continue;
      positions[kept] = position;
      ordinals[kept] = ordinals[posting] ?? 0;
      frequencies[kept++] = frequencies[posting] ?? 0;
    }
    return kept;
  }

  timeMs(posting: number): number {
    return this.#pageOf(posting)?.timeMs(this.postings.ordinals[posting] ?? 0) ?? 0;
  }

  /** Returns a number that the score of the posting's entry does not exceed. It is much quicker than `score`. */
  scoreBound(posting: number, near: boolean): number {
    const sums = this.#sums;
    const mask = this.#slotMask;
    const slot = (this.positions[posting] ?? 0) & mask;
    const own = sums[slot] ?? 0;
    if (!near) return boundMargin * own;
    const nearby =
      (sums[(slot - 2) & mask] ?? 0) + (sums[(slot + 1) & mask] ?? 0) + (sums[(slot + 2) & mask] ?? 0);
    return boundMargin * (own + previousShare * (sums[(slot - 1) & mask] ?? 0) + nearbyShare * nearby);
  }

  /** Returns true for exactly one posting of each entry. */
  standsForEntry(posting: number): boolean {
    const { ordinals } = this.postings;
    for (let other = (this.#earlier[posting] ?? 0) - 1; other >= 0; other = (this.#earlier[other] ?? 0) - 1)
      if (ordinals[other] === ordinals[posting] && this.#pageIndexes[other] === this.#pageIndexes[posting])
        return false;
    return true;
  }

  /**
   * Returns the score of the posting's entry, or a lower number than `scoreMin` if the score is lower. Words are added in the query's
   * order, so the rounding is the same for all segments. An entry with the words only in instructions gets nothing from its neighbours.
   */
  score(posting: number, near: boolean, scoreMin: number): number {
    if (near && (this.#scores[posting] ?? 0) < instructionScoreMax) {
      const own = this.#sumOfWords(posting, false, true);
      if (own < instructionScoreMax) return own;
    }
    const bound = this.#sumOfWords(posting, near, false);
    return bound < scoreMin ? bound : this.#sumOfWords(posting, near, true);
  }

  /** Unless `isExact`, an entry of another context may count, if 30 bits of its position are those of a neighbour. */
  #sumOfWords(posting: number, near: boolean, isExact: boolean): number {
    const wordScores = this.#wordScores;
    const position = this.positions[posting] ?? 0;
    const reach = near ? neighbourDistance : 0;
    for (let distance = 0 - reach; distance <= reach; distance += 1) {
      const share = distance === 0 ? 1 : distance === -1 ? previousShare : nearbyShare;
      const head = this.#heads[(position + distance) & this.#slotMask] ?? 0;
      for (let other = head - 1; other >= 0; other = (this.#earlier[other] ?? 0) - 1) {
        if ((position + distance - (this.positions[other] ?? 0)) << 2 !== 0) continue;
        const word = this.#words[other] ?? 0;
        const score = share * (this.#scores[other] ?? 0);
        if (score <= (wordScores[word] ?? 0)) continue;
        if (!isExact || this.#isAtDistance(posting, other, distance)) wordScores[word] = score;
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
    const page = this.#pageOf(posting);
    const otherPage = this.#pageOf(other);
    if (page === undefined || otherPage === undefined) return false;
    const ordinal = this.postings.ordinals[posting] ?? 0;
    const otherOrdinal = this.postings.ordinals[other] ?? 0;
    return (
      otherPage.sequence(otherOrdinal) === page.sequence(ordinal) + distance &&
      otherPage.contextHash(otherOrdinal) === page.contextHash(ordinal)
    );
  }

  #pageOf(posting: number): EntryPage | undefined {
    return this.pages[this.#pageIndexes[posting] ?? 0];
  }

  #setMark(position: number): void {
    const marks = this.#marks;
    const element = (position >> 8) & (marks.length - 1);
    marks[element] = (marks[element] ?? 0) | (1 << (position >> 3));
  }

  #allocate(capacity: number): void {
    this.#scores = new Float64Array(capacity);
    this.positions = new Int32Array(capacity);
    this.#pageIndexes = new Int32Array(capacity);
    this.#words = new Uint16Array(capacity);
    this.#earlier = new Int32Array(capacity);
    this.#heads = new Int32Array(4 * capacity);
    this.#sums = new Float32Array(4 * capacity);
    this.#marks = new Int32Array(capacity >> 3);
  }
}

/** Returns the lowest power of two that is at least `count`, and at least 16. */
function powerOfTwo(count: number): number {
  return 1 << (32 - Math.clz32(Math.max(count, 16) - 1));
}
