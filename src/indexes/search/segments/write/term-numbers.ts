import { lowestHash } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";

const digitBits = 11;
const digitMask = (1 << digitBits) - 1;

/** Numbers the distinct terms of a segment from 1, in a hash table with linear probing. */
export class TermNumbers {
  count: number = 0;
  /** A slot is a pair of a hash and its number, which is 0 in a free slot. At least a quarter of the slots is free. */
  #slots: Int32Array = new Int32Array(2048);

  numberOf(hash: number): number {
    const slots = this.#slots;
    const at = slotOf(slots, hash);
    const known = slots[at + 1] ?? 0;
    if (known !== 0) return known;
    this.count += 1;
    slots[at] = hash;
    slots[at + 1] = this.count;
    if (8 * this.count > 3 * slots.length) this.#slots = doubled(slots);
    return this.count;
  }

  /** Returns the pairs of hash and number in the order of the signed hashes. The table cannot be used afterwards. */
  async takeSorted(pace: Pace): Promise<Int32Array> {
    let pairs = compacted(this.#slots);
    let spare: Int32Array = new Int32Array(pairs.length);
    for (let shift = 0; shift < 32; shift += digitBits) {
      sortByDigit(pairs, spare, shift);
      [pairs, spare] = [spare, pairs];
      if (pace.isDue) await pace.pause();
    }
    return pairs;
  }
}

/** Returns the position of the slot that has the hash, or else of a free one for it. */
function slotOf(slots: Int32Array, hash: number): number {
  const mask = slots.length - 1;
  let at = (hash << 1) & mask;
  while (slots[at] !== hash && slots[at + 1] !== 0) at = (at + 2) & mask;
  return at;
}

function doubled(slots: Int32Array): Int32Array {
  const larger = new Int32Array(2 * slots.length);
  for (let at = 0; at < slots.length; at += 2)
    if (slots[at + 1] !== 0) copyPair(slots, at, larger, slotOf(larger, slots[at] ?? 0));
  return larger;
}

/** Moves the used slots to the front, and returns a view of them. */
function compacted(slots: Int32Array): Int32Array {
  let end = 0;
  for (let at = 0; at < slots.length; at += 2) {
    if (slots[at + 1] === 0) continue;
    copyPair(slots, at, slots, end);
    end += 2;
  }
  return slots.subarray(0, end);
}

/** One pass of a radix sort. */
function sortByDigit(pairs: Int32Array, target: Int32Array, shift: number): void {
  const digitAt = (at: number): number => (((pairs[at] ?? 0) ^ lowestHash) >>> shift) & digitMask;
  const ends = new Int32Array(1 << digitBits);
  for (let at = 0; at < pairs.length; at += 2) ends[digitAt(at)] = (ends[digitAt(at)] ?? 0) + 2;
  for (let digit = 1; digit < ends.length; digit += 1)
    ends[digit] = (ends[digit] ?? 0) + (ends[digit - 1] ?? 0);
  for (let at = pairs.length - 2; at >= 0; at -= 2) {
    const to = (ends[digitAt(at)] = (ends[digitAt(at)] ?? 0) - 2);
    copyPair(pairs, at, target, to);
  }
}

function copyPair(source: Int32Array, from: number, target: Int32Array, to: number): void {
  target[to] = source[from] ?? 0;
  target[to + 1] = source[from + 1] ?? 0;
}
