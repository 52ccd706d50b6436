/**
 * Reads the text of a search. No text is a syntax error: a quotation mark without a partner is punctuation.
 *
 * @module
 */

import type { LedgerError } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { type Literal, literalsOf } from "./literals.ts";
import { type Phrase, phraseOf } from "./phrase.ts";
import { stopWords } from "./stop-words.ts";
import { shortIdTerm, wordOf } from "./word-forms.ts";
import { visitWords, wordsOf } from "./words.ts";

export interface QueryText {
  /** Distinct scored terms. */
  readonly words: readonly string[];
  readonly phrases: readonly Phrase[];
  /** Terms that every match has. */
  readonly phraseWords: readonly string[];
  /** Hexadecimal digits with which a hash or a UUID may begin. */
  readonly beginnings: readonly string[];
  /** `ABC1234` may be a beginning or stand for "ABC-1234". The term is one of `words`, and counts only among all parts. */
  readonly splitIds: readonly { readonly term: string; readonly parts: Phrase }[];
  /** Outside quotes. Each counts as one word. */
  readonly literals: readonly Literal[];
  /** Those of `words` that count only within a literal. */
  readonly literalWords: readonly string[];
}

/** An identifier has several terms, and so has a run of Chinese, Japanese, Korean or Thai. */
export const queryLimits = { charactersMax: 4096, wordsMax: 64, termsMax: 256, phrasesMax: 16 } as const;

/** A mark directly after a letter or digit opens no phrase: it may stand for inches. */
const quoted = /(?<![A-Za-z\d])["“”„‟＂]([^"“”„‟＂]*)["“”‟＂]|«([^«»]*)»|»([^«»]*)«|「([^「」]*)」/g;

/** UUIDs of the same minutes may begin alike, so a whole one is not looked for by its beginning. */
const wholeUuid = /^\w{8}(?:-\w{4}){3}-\w{12}$/;
export const hexDigits: RegExp = /(?<![\da-z])[\da-f]{7,}(?:-[\da-f]+)*(?![\da-z])/gi;
/** A shorter part of a beginning, such as the "c" of `8187117c`, occurs by chance. */
const idPartLengthMin = 7;

/** Throws LedgerError if the text is past a limit. */
export function parseQueryText(text: string): QueryText {
  if (text.length > queryLimits.charactersMax)
    throw tooLong(text.length, queryLimits.charactersMax, "characters");
  const wordCount = text.match(/\S+/g)?.filter((word) => /[\p{L}\p{N}]/u.test(word)).length ?? 0;
  if (wordCount > queryLimits.wordsMax) throw tooLong(wordCount, queryLimits.wordsMax, "words");

  const [all, significant] = [new Set<string>(), new Set<string>()];
  const hasSmallLetters = /[a-z]/.test(text);
  const ids = [...text.matchAll(hexDigits)].filter(([id]) => !wholeUuid.test(id));
  const idParts = new Set(ids.flatMap(([id]) => (/\d/.test(id) ? wordsOf(id) : [])));
  const literals = literalsOf(text.replaceAll(quoted, (phrase) => " ".repeat(phrase.length)));
  const isInLiteral = (at: number): boolean =>
    literals.some((literal) => at >= literal.start && at < literal.start + literal.text.length);
  const literalTerms = new Set(literals.flatMap(({ required }) => required.flat()));
  for (const { number } of literals) if (number !== undefined) significant.add(number);
  visitWords(text, ({ parts, terms }, start, end) => {
    if (isInLiteral(start)) return;
    const isInId = ids.some(({ 0: id, index }) => index < end && start < index + id.length);
    const isStopWord = isStopSpelling(text.slice(start, end), hasSmallLetters);
    for (const term of terms) {
      if (isInId && idParts.has(term) && term.length < idPartLengthMin) continue;
      all.add(term);
      if (!isStopWord && !(parts.length > 1 && stopWords.has(term))) significant.add(term);
    }
  });
  const phrases = Array.from(text.matchAll(quoted), (match) => phraseOf(match.slice(1).join(""))).filter(
    (phrase) => phrase.length > 0,
  );
  if (phrases.length > queryLimits.phrasesMax)
    throw tooLong(phrases.length, queryLimits.phrasesMax, "phrases");
  const phraseTerms = phrases.flat();
  const termCount = Math.max(all.union(literalTerms).size, phraseTerms.length);
  if (termCount > queryLimits.termsMax) throw tooLong(termCount, queryLimits.termsMax, "parts of words");
  // An entry with all phrases is a match, so it must have a scored term.
  if (!phraseTerms.some((term) => significant.has(term)))
    for (const term of phraseTerms) significant.add(term);
  const words = significant.size + literals.length > 0 ? significant : all;
  const beginnings = ids.map(([id]) => id.toLowerCase().replaceAll("-", ""));
  const splitIds = ids.flatMap(({ 0: id, index }) => {
    const { parts } = wordOf(id.replace(/-.*/, ""));
    const [term = ""] = parts.toSorted((a, b) => b.length - a.length);
    return parts.length < 2 || words.has(term) || isInLiteral(index) ? [] : { term, parts };
  });
  const idWords = new Set([...beginnings.map(shortIdTerm), ...splitIds.map(({ term }) => term)]);
  const literalWords = [...literalTerms.difference(words).difference(idWords)];
  return {
    words: [...words, ...literalWords, ...idWords].slice(0, queryLimits.termsMax),
    literals,
    literalWords,
    beginnings,
    splitIds,
    phrases,
    phraseWords: [...new Set(phraseTerms)],
  };
}

/** Returns groups of terms, of each of which every match has one. */
export function requiredTermsOf({
  phraseWords,
  literals,
  words,
  literalWords,
}: QueryText): (readonly string[])[] {
  const isOneLiteral = literals.length === 1 && words.length === literalWords.length;
  return isOneLiteral ? [...(literals[0]?.required ?? [])] : phraseWords.map((word) => [word]);
}

/** Among small letters, "US" and "IT" are names. "AND", "OR" and "NOT" are the operators of other search engines. */
function isStopSpelling(spelling: string, hasSmallLetters: boolean): boolean {
  if (hasSmallLetters && /^(?!AND$|OR$|NOT$)[A-Z]{2,}$/.test(spelling)) return false;
  const plain = spelling.toLowerCase().replace(/['’]t$/, "t");
  return stopWords.has(plain.replace(/['’].*/, ""));
}

function tooLong(value: number, limit: number, unit: string): LedgerError {
  return refused("PARAMETER_INVALID", `the text to search for has ${value} ${unit}, more than ${limit}`, {
    field: "text",
    value,
    limit,
    remedy: "keep the words that matter most",
  });
}
