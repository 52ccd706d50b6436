/**
 * Finds the words of a text, in any script, in linear time.
 *
 * @module
 */

import { initialsOfStem } from "./stem.ts";
import { cachedWord } from "./word-cache.ts";
import { foldedCharacter, singleTerm, type Word } from "./word-forms.ts";

/** Raise it when older segments would give wrong hits: indexes of another version are deleted, embeddings too. */
export const tokenizerVersion: number = 4;
/** Raise it when stored entries gain words or fields: older segments answer until they are replaced. */
export const wordsRevision: number = 6;

/** `start` and `end` are positions in the text as it was given. */
export type WordVisitor = (word: Word, start: number, end: number) => void;

const unspaced = String.raw`\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}`;
/** A letter of a script that has no spaces between words, with its marks, or with the other jamo of its syllable. */
const unspacedCharacter = new RegExp(
  String.raw`(?=[\p{L}\p{Nl}])[${unspaced}][\p{M}\u1160-\u11ff\uff9e\uff9f]{0,8}`,
  "uy",
);
const spacedLetter = String.raw`(?![${unspaced}])[\p{L}\p{N}]`;
const wordStart = new RegExp(spacedLetter, "uy");
const wordRest = new RegExp(String.raw`(?:${spacedLetter}|[\p{M}_\u00ad\u200c\u200d\u2060]){1,256}`, "uy");
const emoji = /(?![\0-\u25ff])\p{Extended_Pictographic}/uy;
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?![\da-z])/iy;
const contraction = /['’](?:s|t|d|m|ll|re|ve)(?![\p{L}\p{N}'’])/iuy;
const languageName = /[a-z](?:\+\+|#)(?![a-z+#])/iy;
const base64Run = /[\w+/-]*/y;

const [hyphen, apostrophe, typographicApostrophe, plus, numberSign] = [0x2d, 0x27, 0x2019, 0x2b, 0x23];
/** Shorter than a line of base64 in a mail, and longer than a SHA-256 in hexadecimal. */
const blobLengthMin = 72;
/** A word of this length may begin a blob. */
const blobWordLengthMin = 16;

/** It takes a position in a phrase. */
const skippedWord: Word = { parts: [""], joined: undefined, terms: [] };

const isAsciiWordUnit = Uint8Array.from({ length: 0x80 }, (_, unit) =>
  Number(/\w/.test(String.fromCharCode(unit))),
);

/** Returns the terms of a text in their order, each as often as it occurs. */
export function wordsOf(text: string): string[] {
  const words: string[] = [];
  visitWords(text, ({ terms }) => {
    for (const term of terms) words.push(term);
  });
  return words;
}

export function visitWords(text: string, visit: WordVisitor): void {
  visitWordsUntil(text, newWordCursor(), text.length, visit);
}

/** How far the words of one text have been visited. */
export interface WordCursor {
  at: number;
  blobCheckedUntil: number;
  /** The last character of a script without spaces, and the position after it. */
  character: string;
  characterEnd: number;
  /** As {@link otherInitials}. */
  readonly skippedInitials: number;
}

/** A plain word with one of the initials is visited without its term, which saves most of the work. */
export function newWordCursor(skippedInitials = 0): WordCursor {
  return { at: 0, blobCheckedUntil: 0, character: "", characterEnd: 0, skippedInitials };
}

/** Returns a bit for each letter from a to z with which no plain word begins that has one of the terms. */
export function otherInitials(terms: readonly string[]): number {
  return terms
    .flatMap(initialsOfStem)
    .reduce((bits, letter) => bits & ~bitOfLetter(letter.charCodeAt(0)), -1);
}

/** Returns 0 for any other unit than a to z and A to Z. */
function bitOfLetter(unit: number): number {
  const place = (unit | 0x20) - 0x61;
  return place >= 0 && place < 26 ? 1 << place : 0;
}

/** Returns -1 unless the word is short, and has only a to z after its first letter. */
function plainWordEnd(text: string, start: number): number {
  const limit = Math.min(text.length, start + blobWordLengthMin);
  for (let at = start + 1; at < limit; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit < 0x61 || unit > 0x7a)
      return mayContinueWord(unit, at - start) || isAsciiWordUnit[unit] === 1 ? -1 : at;
  }
  return -1;
}

/** Visits the next words that begin before `until`, which is at most the length of the text, and moves the cursor past them. */
export function visitWordsUntil(text: string, cursor: WordCursor, until: number, visit: WordVisitor): void {
  let { at, blobCheckedUntil } = cursor;
  while (at < until) {
    const unit = text.charCodeAt(at);
    if (unit < 0x80 ? isAsciiWordUnit[unit] === 0 : matchEnd(wordStart, text, at) < 0) {
      at = unit < 0x80 ? at + 1 : visitCharacters(text, at, until, cursor, visit);
      continue;
    }
    const skippedEnd = (cursor.skippedInitials & bitOfLetter(unit)) === 0 ? -1 : plainWordEnd(text, at);
    if (skippedEnd >= 0) {
      visit(skippedWord, at, skippedEnd);
      at = skippedEnd;
      continue;
    }
    const end = wordEnd(text, at);
    if (end - at >= blobWordLengthMin && at >= blobCheckedUntil) {
      blobCheckedUntil = matchEnd(base64Run, text, at);
      if (isBlob(text, at, blobCheckedUntil)) {
        at = blobCheckedUntil;
        continue;
      }
    }
    at = visitWord(text, at, end, visit);
  }
  cursor.at = at;
  cursor.blobCheckedUntil = blobCheckedUntil;
}

/** Tells if a word of `length` ASCII units may go on with the unit `next`, or its meaning depend on what follows. */
export function mayContinueWord(next: number, length: number): boolean {
  if (next === plus || next === numberSign) return length === 1;
  return next >= 0x80 || next === apostrophe || (next === hyphen && length >= 8);
}

/** Returns the position after the word, with the rest of a UUID, a contraction, or a name such as `C++`. */
function visitWord(text: string, start: number, end: number, visit: WordVisitor): number {
  const next = end < text.length ? text.charCodeAt(end) : 0;
  if (next === hyphen && end - start >= 8) {
    const uuidStart = end - 8;
    const uuidEnd = uuidStart === start || text[uuidStart - 1] === "_" ? matchEnd(uuid, text, uuidStart) : -1;
    if (uuidEnd >= 0) {
      if (uuidStart > start) visitWord(text, start, uuidStart, visit);
      visit(singleTerm(text.slice(uuidStart, uuidEnd).replaceAll("-", "").toLowerCase()), uuidStart, uuidEnd);
      return uuidEnd;
    }
  }
  const nameEnd = next === plus || next === numberSign ? matchEnd(languageName, text, start) : -1;
  if (nameEnd >= 0) {
    visit(singleTerm(text.slice(start, nameEnd).toLowerCase()), start, nameEnd);
    return nameEnd;
  }
  const hasApostrophe = next === apostrophe || next === typographicApostrophe;
  const after = hasApostrophe ? Math.max(end, matchEnd(contraction, text, end)) : end;
  // "won't" is not "won".
  const isNegation = after > end && text[end + 1]?.toLowerCase() === "t";
  const word = cachedWord(text, start, isNegation ? after : end);
  if (word.terms.length > 0) visit(word, start, after);
  return after;
}

function wordEnd(text: string, start: number): number {
  for (let at = start; at < text.length;) {
    const unit = text.charCodeAt(at);
    if (unit < 0x80) {
      if (isAsciiWordUnit[unit] === 0) return at;
      at += 1;
    } else {
      const end = matchEnd(wordRest, text, at);
      if (end < 0) return at;
      at = end;
    }
  }
  return text.length;
}

/** Visits an emoji, or each character of a run without spaces, with the pair that ends in it. Returns the next position. */
function visitCharacters(
  text: string,
  start: number,
  until: number,
  cursor: WordCursor,
  visit: WordVisitor,
): number {
  let [at, previous] = [start, cursor.characterEnd === start ? cursor.character : ""];
  for (
    let end = matchEnd(unspacedCharacter, text, at);
    end >= 0 && at < until;
    end = matchEnd(unspacedCharacter, text, at)
  ) {
    const character =
      end - at === 1 && isNormal(text.charCodeAt(at))
        ? text.charAt(at)
        : foldedCharacter(text.slice(at, end));
    const parts = [character];
    if (character !== "")
      visit(
        { parts, joined: undefined, terms: previous === "" ? parts : [character, previous + character] },
        at,
        end,
      );
    [at, previous] = [end, character];
  }
  if (at > start) {
    cursor.character = previous;
    cursor.characterEnd = at;
    return at;
  }
  const end = matchEnd(emoji, text, start);
  if (end >= 0) visit(singleTerm(text.slice(start, end)), start, end);
  return start + ((text.codePointAt(start) ?? 0) > 0xffff ? 2 : 1);
}

/** True for the common Chinese characters and Korean syllables, which NFKC leaves as they are. */
function isNormal(unit: number): boolean {
  return (unit >= 0x4e00 && unit <= 0x9fff) || (unit >= 0xac00 && unit <= 0xd7a3);
}

/** Base64 has far more capitals than identifiers and paths, and few separators. */
function isBlob(text: string, start: number, end: number): boolean {
  const length = end - start;
  if (length < blobLengthMin) return false;
  let [capitals, small, separators] = [0, 0, 0];
  for (let at = start; at < end; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x61) small += 1;
    else if (unit >= 0x41 && unit <= 0x5a) capitals += 1;
    else if (unit < 0x30 || unit > 0x39) separators += 1;
  }
  return capitals >= 0.28 * length && small >= 0.1 * length && separators < 0.12 * length;
}

/** Returns where a sticky pattern's match at `start` ends; -1 if there is none. */
function matchEnd(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : -1;
}
