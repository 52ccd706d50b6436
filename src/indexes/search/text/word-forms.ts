/**
 * The terms of one word: folded, split if the word is an identifier, and stemmed.
 *
 * @module
 */

import { stemOf } from "./stem.ts";

export interface Word {
  /** The terms that take one position each in a phrase. */
  readonly parts: readonly string[];
  /** The term for all parts together, if an identifier has one. */
  readonly joined: string | undefined;
  /** The parts and all joined forms. */
  readonly terms: readonly string[];
}

/** The length of a SHA-256 in hexadecimal. A longer term is cut. */
const termLengthMax = 64;
/** A longer word has no terms. */
const wordLengthMax = 256;

const noWord: Word = { parts: [], joined: undefined, terms: [] };

/** It has a digit, so it has no stem, and it is its own term. */
const hexadecimalId = /^(?=[a-f]*\d)[\da-f]{12,64}$/;
const nonAscii = /[^\0-\x7f]/;
const invisible = /[\p{Default_Ignorable_Code_Point}\u0640'’]/gu;
const accents = /(?<=[\p{sc=Latin}\p{sc=Greek}\p{sc=Arabic}\p{sc=Hebrew}\d])\p{M}+/gu;
const separators = /[^\p{L}\p{N}\p{M}]+/u;
const pieces = /\p{N}+|\p{Lu}{2,}s(?!\p{Ll})|\p{Lu}+(?!\p{Ll})|\p{Lu}?[^\p{Lu}\p{N}]+/gu;
/** Letters that Unicode does not decompose, and that people type in another way. */
const plainLetters: Readonly<Record<string, string>> = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  đ: "d",
  ł: "l",
  ı: "i",
  ς: "σ",
  ё: "е",
  ى: "ي",
  ی: "ي",
  ک: "ك",
};
const specialLetters = new RegExp(`[${Object.keys(plainLetters).join("")}]`, "g");
const arabicDigits = /[\u0660-\u0669\u06f0-\u06f9]/g;

/** `spelling` is a run of letters, digits, marks and underscores. */
export function wordOf(spelling: string): Word {
  if (spelling.length > wordLengthMax) return noWord;
  return /^\d+$/.test(spelling) ? singleTerm(spelling.slice(0, termLengthMax)) : analyzed(spelling);
}

export function singleTerm(term: string): Word {
  const terms = [term];
  return { parts: terms, joined: undefined, terms };
}

/** Returns the term under which a hash or a UUID is found by its beginning; undefined for any other term. */
export function beginningTerm(term: string): string | undefined {
  const isId = term.length >= 12 && /^[a-f]*\d[\da-f]*$/.test(term) && (term.length >= 32 || /\D/.test(term));
  return isId ? shortIdTerm(term) : undefined;
}

/** Returns a second term under which the index has a term. A server of 0.3.0 looks for `C++` and `C#` under `c`. */
export function aliasTerm(term: string): string | undefined {
  return term[1] === "+" || term[1] === "#" ? term[0] : beginningTerm(term);
}

/** Git shortens a hash to seven digits. */
export function shortIdTerm(digits: string): string {
  return `${digits.slice(0, 7)}*`;
}

/** Returns a character of a script without spaces, with its marks, in one normal form. */
export function foldedCharacter(character: string): string {
  return character.replaceAll(invisible, "").normalize("NFKC");
}

/** Returns a word in small letters and without accents, but not its stem. */
export function foldedSpelling(spelling: string): string {
  return lowered(withoutAccents(spelling));
}

/** Splits an identifier without separators, such as `useChat2`. */
export function piecesOf(segment: string): string[] {
  return segment.match(pieces) ?? [];
}

function analyzed(spelling: string): Word {
  if (/^[A-Z]?[a-z]+$/.test(spelling)) return singleTerm(termOf(spelling));
  if (hexadecimalId.test(spelling)) return singleTerm(spelling);
  const segments = withoutAccents(spelling)
    .split(separators)
    .filter((segment) => segment !== "");
  const parts: string[] = [];
  const joinedSegments: string[] = [];
  let hasRandomId = false;
  for (const segment of segments) {
    const isHash = /^(?=.*\d)(?=.*\D)[\da-f]{12,}$/i.test(segment);
    const split = isHash ? [] : piecesOf(segment);
    const isRandom = isHash || isRandomId(segment, split);
    hasRandomId ||= isRandom;
    if (isRandom || split.length === 1) parts.push(termOf(segment));
    else {
      parts.push(...split.map(termOf));
      if (segments.length > 1) joinedSegments.push(termOf(segment));
    }
  }
  const joined = parts.length > 1 && !hasRandomId ? termOf(segments.join("")) : undefined;
  return { parts, joined, terms: [...parts, ...joinedSegments, ...(joined === undefined ? [] : [joined])] };
}

/** The pieces of a hash or a random id mean nothing. */
function isRandomId(segment: string, split: readonly string[]): boolean {
  if (split.length < 2) return false;
  if (/^[\da-f]{12,}$/i.test(segment)) return true;
  if (split.length < 4) return false;
  return segment.length < 2.5 * split.length || /\d\D+\d+\D+\d/.test(segment);
}

function withoutAccents(spelling: string): string {
  if (!nonAscii.test(spelling)) return spelling.replaceAll("'", "");
  return spelling
    .replaceAll(invisible, "")
    .normalize("NFKD")
    .slice(0, wordLengthMax)
    .replaceAll(accents, "")
    .normalize("NFC")
    .replaceAll(arabicDigits, (digit) => String(digit.charCodeAt(0) % 16));
}

function lowered(piece: string): string {
  const small = piece.toLowerCase();
  return nonAscii.test(small)
    ? small.replaceAll(specialLetters, (letter) => plainLetters[letter] ?? letter)
    : small;
}

function termOf(piece: string): string {
  const term = lowered(piece);
  if (term.length > termLengthMax) return term.slice(0, termLengthMax).toWellFormed();
  return /^[a-z]+$/.test(term) ? stemOf(term) : term;
}
