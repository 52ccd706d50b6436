/**
 * The words of a search box while a person types. Each may be unfinished, and the index knows only whole words, so they are compared
 * with the texts themselves.
 *
 * @module
 */

import { parseQueryText } from "../../indexes/search/text/query-text.ts";
import { foldedSpelling, piecesOf, type Word } from "../../indexes/search/text/word-forms.ts";
import { newWordCursor, visitWords, visitWordsUntil } from "../../indexes/search/text/words.ts";

/** A text has it if it has all beginnings, or all terms. */
export interface TypedWord {
  readonly beginnings: readonly string[];
  /** As the index has them, so that "policies" also finds "policy". */
  readonly terms: readonly string[];
}

export interface WordLookup {
  hasBeginning(beginning: string): boolean;
  hasTerm(term: string): boolean;
}

/** The characters between two pauses. */
const stepLength = 4096;
/** Within a word: an underscore, an apostrophe, or the hyphen of a UUID. */
const joiner = /[_'’-]/;

/**
 * Punctuation has no meaning. Stop words count, so that a further word never finds more. Throws LedgerError if the text is past a limit
 * of searches.
 */
export function typedWordsOf(text: string): TypedWord[] {
  parseQueryText(text);
  const words: TypedWord[] = [];
  visitWords(text, (word, start, end) => {
    const beginnings = segmentsOf(word, text.slice(start, end)).map(formOf);
    words.push({ beginnings, terms: word.terms });
  });
  return words;
}

export function hasWord(lookup: WordLookup, { beginnings, terms }: TypedWord): boolean {
  return beginnings.every((each) => lookup.hasBeginning(each)) || terms.every((term) => lookup.hasTerm(term));
}

/** The distinct words of some texts, each with the first place that has it. */
export class Vocabulary<Source> implements WordLookup {
  /** Folded words. An identifier has one from each of its parts on. */
  readonly forms = new Map<string, Place<Source>>();
  readonly terms = new Map<string, Place<Source>>();
  readonly #spellings = new Set<string>();

  async add(source: Source, text: string, pause: () => Promise<void> | undefined): Promise<void> {
    const visit = (word: Word, start: number, end: number): void => {
      const spelling = text.slice(start, end);
      // A character of a script without spaces comes in different pairs.
      const key = word.terms.length === 1 ? spelling : `${spelling} ${word.terms.at(-1)}`;
      if (this.#spellings.has(key)) return;
      this.#spellings.add(key);
      const place = { source, text, start };
      for (const term of word.terms) this.terms.getOrInsert(term, place);
      for (const form of formsOf(word, spelling)) this.forms.getOrInsert(form, place);
    };
    for (const cursor = newWordCursor(); cursor.at < text.length; await pause())
      visitWordsUntil(text, cursor, Math.min(text.length, cursor.at + stepLength), visit);
  }

  hasBeginning(beginning: string): boolean {
    return this.#placeOfBeginning(beginning) !== undefined;
  }

  hasTerm(term: string): boolean {
    return this.terms.has(term);
  }

  placeOf({ beginnings: [beginning = ""], terms: [term = ""] }: TypedWord): Place<Source> | undefined {
    return this.#placeOfBeginning(beginning) ?? this.terms.get(term);
  }

  #placeOfBeginning(beginning: string): Place<Source> | undefined {
    return this.forms.entries().find(([form]) => form.startsWith(beginning))?.[1];
  }
}

interface Place<Source> {
  readonly source: Source;
  readonly text: string;
  readonly start: number;
}

function formsOf(word: Word, spelling: string): string[] {
  if (/^[A-Z]?[a-z]+$/.test(spelling)) return [spelling.toLowerCase()];
  return segmentsOf(word, spelling).flatMap((segment) =>
    piecesOf(segment).map((_, at, pieces) => formOf(pieces.slice(at).join(""))),
  );
}

/** In a script without spaces, a word is one character, and its terms are that and the pair which ends in it. */
function segmentsOf({ parts, joined, terms }: Word, spelling: string): readonly string[] {
  const isCharacterOfRun = joined === undefined && parts.length === 1 && terms.length === 2;
  return isCharacterOfRun ? terms : spelling.split(joiner).filter(Boolean);
}

/** A Korean syllable is typed letter by letter, so it is taken apart. */
function formOf(segment: string): string {
  return foldedSpelling(segment).replaceAll(/\p{sc=Hangul}+/gu, (syllables) => syllables.normalize("NFD"));
}
