/**
 * Remembers the terms of recent words. A `Map` would need a substring for every lookup, which costs more than all else in a word.
 *
 * @module
 */

import { type Word, wordOf } from "./word-forms.ts";
import { fullBytes, shares, sharesOf } from "../../../core/memory-shares.ts";

interface Slot {
  readonly spelling: string;
  readonly word: Word;
}

const cachedLengthMax = 24;
/** A hash chooses a pair of slots. A new word takes the first, and moves its holder to the second. */
const slots = Array.from<Slot | undefined>({ length: 2 ** sharesOf(fullBytes).wordCacheBits });

/** Returns `wordOf` the text from `start` to `end`. */
export function cachedWord(text: string, start: number, end: number): Word {
  if (end - start > cachedLengthMax) return wordOf(text.slice(start, end));
  let hash = 0;
  for (let at = start; at < end; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x9e3779b1);
  const index = (hash >>> (32 - shares.wordCacheBits)) & ~1;
  const first = slots[index];
  if (first !== undefined && isAt(first.spelling, text, start, end)) return first.word;
  const second = slots[index + 1];
  if (second !== undefined && isAt(second.spelling, text, start, end)) return second.word;

  const given = text.slice(start, end);
  // Numbers and ids seldom come again.
  if (/\d.*\d.*\d/.test(given)) return wordOf(given);
  // A substring would keep its whole text in memory.
  const spelling = given.split("").join("");
  const word = wordOf(spelling);
  slots[index + 1] = first;
  slots[index] = { spelling, word };
  return word;
}

function isAt(spelling: string, text: string, start: number, end: number): boolean {
  if (spelling.length !== end - start) return false;
  for (let at = start; at < end; at += 1)
    if (spelling.charCodeAt(at - start) !== text.charCodeAt(at)) return false;
  return true;
}
