/**
 * Turns texts into the hashes of their terms. Most words are short, plain ASCII and seen before; they take one read of a flat table.
 *
 * @module
 */

import { aliasTerm, type Word, wordOf } from "../../text/word-forms.ts";
import { mayContinueWord, newWordCursor, visitWordsUntil } from "../../text/words.ts";
import { termHash } from "../format/hashes.ts";
import type { Occurrences } from "./occurrences.ts";

const wordUnits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";
/** Six bits for each ASCII unit of a word, and 0 for the others. */
const codes = Uint8Array.from(
  { length: 0x80 },
  (_, unit) => wordUnits.indexOf(String.fromCharCode(unit)) + 1,
);
/** Three integers hold a spelling of this length. */
const spellingLengthMax = 15;
const pairBits = 16;
/** A slot has a spelling, and the hash of its only term. A new word takes the first of a pair, and moves its holder to the second. */
const slots = new Int32Array(8 << pairBits);
let slotsSeed = 0;
/** Such a word gets a slot, so `word-cache.ts` need not have it too. Its objects make every full collection slower. */
const hasOneTerm = /^(?:[A-Z]?[a-z]+|\d+)$/;

/** Adds each term that `visitWords` finds, and its alias. Returns the number of parts of words. */
export function addWords(occurrences: Occurrences, seed: number, text: string): number {
  if (seed !== slotsSeed) slots.fill(0);
  slotsSeed = seed;
  const cursor = newWordCursor();
  let length = 0;
  const add = ({ parts, terms }: Word): void => {
    for (const term of terms) {
      occurrences.add(termHash(seed, term));
      const alias = aliasTerm(term);
      if (alias !== undefined) occurrences.add(termHash(seed, alias));
    }
    length += parts.length;
  };
  for (let at = 0; at < text.length;) {
    const start = at;
    let low = 0;
    let middle = 0;
    let high = 0;
    let unit = 0;
    for (; at < text.length && at - start <= spellingLengthMax; at += 1) {
      unit = text.charCodeAt(at);
      const code = unit < 0x80 ? (codes[unit] ?? 0) : 0;
      if (code === 0) break;
      high = (high << 6) | (middle >>> 26);
      middle = (middle << 6) | (low >>> 26);
      low = (low << 6) | code;
    }
    if (at === start && unit < 0x80) {
      at += 1;
      continue;
    }
    const isPlain = at - start <= spellingLengthMax && !mayContinueWord(unit, at - start);
    const pair = (Math.imul(low ^ Math.imul(middle ^ high, 0x85ebca6b), 0x9e3779b1) >>> (32 - pairBits)) << 3;
    const slot = slots[pair] === low ? pair : pair + 4;
    if (isPlain && slots[slot] === low && slots[slot + 1] === middle && slots[slot + 2] === high) {
      occurrences.add(slots[slot + 3] ?? 0);
      length += 1;
      continue;
    }
    const { count } = occurrences;
    const spelling = isPlain ? text.slice(start, at) : "";
    if (hasOneTerm.test(spelling)) add(wordOf(spelling));
    else {
      cursor.at = start;
      visitWordsUntil(text, cursor, start + 1, add);
      at = cursor.at;
    }
    if (isPlain && occurrences.count === count + 1)
      slots.copyWithin(pair + 4, pair, pair + 4).set([low, middle, high, occurrences.last], pair);
  }
  return length;
}
