/**
 * A query whose words must all occur. It serves lists that are not ranked, where one common word would select nearly everything.
 *
 * @module
 */

import { hexDigits, parseQueryText, type QueryText } from "../../indexes/search/text/query-text.ts";
import { TextMatch } from "../../indexes/search/text/text-match.ts";
import { shortIdTerm } from "../../indexes/search/text/word-forms.ts";
import { newWordCursor, visitWordsUntil } from "../../indexes/search/text/words.ts";

/** The characters between two pauses. */
const stepLength = 4096;
const sentenceLengthMax = 200;
const leadLengthMax = 60;
const sentenceEnd = /(?<=[.!?])\s|[。！？\n]/;

export class AllWords {
  /** A match has a term of each group. There is none if the text has no word, and then nothing matches. */
  readonly required: readonly (readonly string[])[];
  readonly #query: QueryText;
  /** A match has a word or literal of each group. */
  readonly #wanted: readonly (readonly string[])[];

  /** Throws LedgerError if the text is past a limit. */
  constructor(text: string) {
    this.#query = parseQueryText(text);
    const { words, literals, literalWords } = this.#query;
    // The terms of such an id are alternatives: it may be whole, or the beginning of a longer one.
    const rest = literals.reduce((left, literal) => left.replace(literal.text, " "), text);
    const ids = (rest.match(hexDigits) ?? [])
      .map(parseQueryText)
      .flatMap(({ beginnings, words: terms }) => (beginnings.length > 0 ? [terms] : []));
    const spellings = literals.map((literal) => ({ ...literal, asId: beginningTermsOf(literal.text) }));
    const grouped = new Set([...literalWords, ...ids.flat(), ...spellings.flatMap(({ asId }) => asId)]);
    const groups = [...words.filter((word) => !grouped.has(word)).map((word) => [word]), ...ids];
    this.#wanted = [...groups, ...spellings.map(({ text: literal, asId }) => [literal, ...asId])];
    this.required = [
      ...groups,
      ...spellings.flatMap(({ required, asId }) => required.map((terms) => [...terms, ...asId])),
    ];
  }

  /** Returns the sentence that has the first phrase, or the most words; undefined if the text is no match. */
  async sentenceIn(text: string, pause: () => Promise<void> | undefined): Promise<string | undefined> {
    const match = new TextMatch(this.#query, text, sentenceLengthMax - leadLengthMax);
    for (const cursor = newWordCursor(); cursor.at < text.length; await pause())
      visitWordsUntil(text, cursor, Math.min(text.length, cursor.at + stepLength), match.visit);
    const isMatch =
      match.words.size > 0 &&
      this.#wanted.every((terms) => terms.some((term) => match.words.has(term))) &&
      this.#query.phrases.every((_, at) => match.hasPhrase(at));
    if (!isMatch) return undefined;
    return sentenceAt(
      text,
      match.phraseStart >= 0 ? match.phraseStart : match.stretchStart,
      match.lastWordStart,
    );
  }
}

/** A literal such as `20240501-0017` may also be the beginning of a UUID. */
function beginningTermsOf(literal: string): string[] {
  return parseQueryText(literal).beginnings.map(shortIdTerm);
}

/** It goes on to the sentence of the last word, if that is near. */
export function sentenceAt(text: string, at: number, lastWordAt: number): string {
  const lead =
    text
      .slice(Math.max(0, at - leadLengthMax), at)
      .split(sentenceEnd)
      .at(-1) ?? "";
  const room = sentenceLengthMax - lead.length;
  const through = lastWordAt > at && lastWordAt < at + room ? lastWordAt : at;
  const [tail = ""] = text.slice(through, at + room + 1).split(sentenceEnd, 1);
  const rest = text.slice(at, through) + tail;
  const beginning = lead.length === leadLengthMax ? `…${lead.replace(/^\S*\s/, "")}` : lead;
  const end = rest.length > room ? `${rest.slice(0, room)}…` : rest;
  return (beginning + end)
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .trim()
    .toWellFormed();
}
