/**
 * Looks for all words and phrases of a query in one pass over a text.
 *
 * @module
 */

import { PhraseFinder } from "./phrase.ts";
import type { QueryText } from "./query-text.ts";
import { beginningTerm } from "./word-forms.ts";
import { otherInitials, type WordVisitor } from "./words.ts";

/** It is given the words of its text, in their order. */
export class TextMatch {
  /** The query's words and literals that the text has. */
  readonly words = new Set<string>();
  /** The start of the first stretch with the most different query words, and their number. */
  stretchStart = 0;
  stretchWords = 0;
  /** The start of the last query word; -1 if there is none. */
  lastWordStart = -1;
  readonly #query: QueryText;
  readonly #text: string;
  readonly #terms: QueryTerms;
  readonly #stretchWidth: number;
  /** The last position of each query word in the current stretch, the earliest first. */
  readonly #positions = new Map<string, number>();
  #finders: readonly PhraseFinder[] | undefined;
  #mayBeInPhrase = false;
  /** Where each literal first begins, or -1. */
  #literalStarts: readonly number[] | undefined;

  constructor(query: QueryText, text: string, stretchWidth: number) {
    this.#query = query;
    this.#text = text;
    this.#terms = queryTermsOf(query);
    this.#stretchWidth = stretchWidth;
  }

  /** The start of the query's first phrase that the text has; -1 if it has none. */
  get phraseStart(): number {
    return this.#finders?.find(({ start }) => start >= 0)?.start ?? -1;
  }

  hasPhrase(index: number): boolean {
    return (this.#finders?.[index]?.start ?? -1) >= 0;
  }

  readonly visit: WordVisitor = (word, start, end) => {
    let isOfPhrase = false;
    for (const term of word.terms) {
      const scored = this.#terms.scoredAs(term);
      if (scored !== undefined) this.#addWord(scored, start);
      isOfPhrase ||= this.#terms.ofPhrases.has(term);
    }
    if (isOfPhrase) this.#addLiterals(start, end);
    // The first other word ends all partial matches.
    if (isOfPhrase || this.#mayBeInPhrase) {
      const { phrases, splitIds } = this.#query;
      this.#finders ??= [...phrases, ...splitIds.map(({ parts }) => parts)].map(
        (each) => new PhraseFinder(each),
      );
      for (const finder of this.#finders) finder.take(word, start);
      for (const [at, { term }] of splitIds.entries())
        if (this.hasPhrase(phrases.length + at) && !this.words.has(term)) this.#addWord(term, start);
    }
    this.#mayBeInPhrase = isOfPhrase;
  };

  #addLiterals(start: number, end: number): void {
    const { literals } = this.#query;
    this.#literalStarts ??= literals.map(({ pattern }) => this.#text.search(pattern));
    for (const [at, { text }] of literals.entries()) {
      const literalStart = this.#literalStarts[at] ?? -1;
      if (literalStart >= 0 && literalStart < end && !this.words.has(text)) this.#addWord(text, start);
    }
  }

  #addWord(term: string, start: number): void {
    const positions = this.#positions;
    this.words.add(term);
    this.lastWordStart = start;
    positions.delete(term);
    positions.set(term, start);
    for (const [earlier, position] of positions) {
      if (position >= start - this.#stretchWidth) {
        if (positions.size > this.stretchWords)
          [this.stretchStart, this.stretchWords] = [position, positions.size];
        return;
      }
      positions.delete(earlier);
    }
  }
}

export interface QueryTerms {
  /** Returns the query's word that a term of a text matches. */
  readonly scoredAs: (term: string) => string | undefined;
  /** The terms of phrases and literals. */
  readonly ofPhrases: ReadonlySet<string>;
  /** For `newWordCursor`. */
  readonly skippedInitials: number;
}

const knownTerms = new WeakMap<QueryText, QueryTerms>();

export function queryTermsOf(query: QueryText): QueryTerms {
  return knownTerms.getOrInsertComputed(query, () => {
    const { words, phraseWords, beginnings, splitIds, literals, literalWords } = query;
    const scored = new Set(words).difference(new Set([...literalWords, ...splitIds.map(({ term }) => term)]));
    const scoredAs = (term: string): string | undefined => {
      if (scored.has(term)) return term;
      return beginnings.some((digits) => term.startsWith(digits)) ? beginningTerm(term) : undefined;
    };
    const ofPhrases = new Set([
      ...phraseWords,
      ...splitIds.flatMap(({ parts }) => parts),
      ...literals.flatMap(({ required }) => required.flat()),
    ]);
    return { scoredAs, ofPhrases, skippedInitials: otherInitials([...scored, ...ofPhrases]) };
  });
}
