/**
 * The words and phrases of a query in the passages of one entry. The check, the folding and the excerpt of a hit share one pass over
 * its text, which a caller may do in steps.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import type { QueryText } from "../text/query-text.ts";
import { queryTermsOf, TextMatch } from "../text/text-match.ts";
import { newWordCursor, visitWordsUntil, type WordVisitor } from "../text/words.ts";
import type { Passage } from "./passage-writer.ts";
import { type EntryText, entryTextOf, labelledText } from "./passages.ts";
import { UnmatchedTexts } from "./unmatched-texts.ts";

/** Positions are in the passage's `labelledText`. */
export interface PassageMatch extends Pick<TextMatch, "stretchStart" | "stretchWords" | "phraseStart"> {
  /** The query's words that the passage has. */
  readonly words: readonly string[];
  /** False if they are in the label alone. */
  readonly isInText: boolean;
}

/** Characters of one step: a few milliseconds for the slowest text. */
const stepLength = 2048;
/** A passage costs as much as so many characters. */
const passageCost = 16;
/** Looking a text up costs this share of searching it. */
const lookupShare = 1 / 32;
const stretchWidth = 250;

const unmatchedByQuery = new WeakMap<QueryText, UnmatchedTexts>();

export class Findings {
  readonly entry: Entry;
  readonly query: QueryText;
  readonly #matches = new Map<Passage, PassageMatch>();
  readonly #foundPhrases = new Set<number>();
  readonly #steps = this.#search();
  #text: EntryText | undefined;
  #instructions: ReadonlySet<string> | undefined;

  constructor(entry: Entry, query: QueryText) {
    this.entry = entry;
    this.query = query;
  }

  get text(): EntryText {
    return (this.#text ??= entryTextOf(this.entry));
  }

  /** Does a short part of the pass. Returns false if nothing was left. */
  step(): boolean {
    return this.#steps.next().done !== true;
  }

  /** True if the entry has all phrases, or any word of a query without phrases. */
  isMatch(): boolean {
    const { length } = this.query.phrases;
    for (let hasMore = true; ; hasMore = this.step()) {
      if (length > 0 ? this.#foundPhrases.size === length : this.#matches.size > 0) return true;
      if (!hasMore) return false;
    }
  }

  /** Takes a passage of `text`. Returns undefined if it has no word or phrase of the query. */
  of(passage: Passage): PassageMatch | undefined {
    while (this.step());
    return this.#matches.get(passage);
  }

  /** True if the query's words or phrases are in instructions, and in no other passage. */
  get isOnlyInInstructions(): boolean {
    const matching = this.text.instructions.length === 0 ? [] : this.matchingPassages();
    return matching.length > 0 && matching.every((passage) => this.#isInstruction(passage));
  }

  /** Returns the passages that have a phrase, or a word of a query without phrases. Instructions count only if no other has one. */
  matchingPassages(): Passage[] {
    const matching = this.text.passages.filter((passage) => {
      const match = this.of(passage);
      return match !== undefined && (this.query.phrases.length === 0 || match.phraseStart >= 0);
    });
    const others = matching.filter((passage) => !this.#isInstruction(passage));
    return others.length > 0 ? others : matching;
  }

  #isInstruction({ text }: Passage): boolean {
    return (this.#instructions ??= new Set(this.text.instructions)).has(text);
  }

  *#search(): Generator<void, void> {
    const { scoredAs, ofPhrases, skippedInitials } = queryTermsOf(this.query);
    if (this.query.words.length === 0) return;
    let match: TextMatch | undefined;
    let text = "";
    const visit: WordVisitor = (word, start, end) => {
      if (
        match === undefined &&
        word.terms.some((term) => scoredAs(term) !== undefined || ofPhrases.has(term))
      )
        match = new TextMatch(this.query, text, stretchWidth);
      match?.visit(word, start, end);
    };
    const unmatched = unmatchedByQuery.getOrInsertComputed(this.query, () => new UnmatchedTexts());
    let room = stepLength;
    for (const passage of this.text.passages) {
      text = labelledText(passage);
      room -= passageCost;
      if (unmatched.has(text)) {
        room -= text.length * lookupShare;
        if (room <= 0) {
          yield;
          room = stepLength;
        }
        continue;
      }
      for (const cursor = newWordCursor(skippedInitials); cursor.at < text.length;) {
        if (room <= 0) {
          yield;
          room = stepLength;
        }
        const from = cursor.at;
        visitWordsUntil(text, cursor, Math.min(text.length, from + room), visit);
        room -= cursor.at - from;
      }
      if (match === undefined) unmatched.add(text);
      else this.#add(passage, match);
      match = undefined;
    }
  }

  #add(passage: Passage, match: TextMatch): void {
    const { words, stretchStart, stretchWords, phraseStart } = match;
    if (words.size === 0 && phraseStart < 0) return;
    const isInText = match.lastWordStart >= passage.label.length;
    this.#matches.set(passage, { words: [...words], isInText, stretchStart, stretchWords, phraseStart });
    for (const index of this.query.phrases.keys()) if (match.hasPhrase(index)) this.#foundPhrases.add(index);
  }
}

/** Each search has a query object of its own, and checks one entry after the other. */
const lastFindings = new WeakMap<QueryText, Findings>();

/** Returns the same object until the query is used with another entry. */
export function findingsOf(entry: Entry, query: QueryText): Findings {
  const last = lastFindings.get(query);
  if (last?.entry === entry) return last;
  const findings = new Findings(entry, query);
  lastFindings.set(query, findings);
  return findings;
}
