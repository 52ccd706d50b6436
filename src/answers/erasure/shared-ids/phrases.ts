/**
 * Compares texts by their words, so that case, punctuation and the escapes of nested JSON make no difference.
 *
 * @module
 */

/** The words of a text in lower case, with one space between them. */
export type Wording = string;

const escapes = /\\+(?:u([\da-f]{4})|x([\da-f]{2})|[bfnrt])/gi;
/** These scripts have no spaces, so each character counts as a word. */
const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]/gu;
const separators = /[^\p{L}\p{N}\p{M}]+/gu;
const anchorWords = 3;
const distinctiveLengthMin = 12;

export function wordingOf(text: string): Wording {
  return text
    .replaceAll(escapes, (_, long?: string, short?: string) =>
      String.fromCodePoint(Number.parseInt(long ?? short ?? "20", 16)),
    )
    .replaceAll("\\", "")
    .toLowerCase()
    .replaceAll(unspaced, " $& ")
    .replaceAll(separators, " ")
    .trim();
}

/** Shorter texts, such as "yes" or "thank you", occur inside others by chance. */
export function isDistinctive(wording: Wording): boolean {
  return wording.length >= distinctiveLengthMin && wording.split(" ", anchorWords).length === anchorWords;
}

/** Finds many distinctive phrases in one pass over a text. */
export class PhraseFinder {
  /** By their first word, and then by their first three. */
  readonly #phrases = new Map<string, Map<string, Set<Wording>>>();

  /** Ignores a phrase that is not distinctive. */
  add(phrase: Wording): void {
    if (!isDistinctive(phrase)) return;
    const words = phrase.split(" ", anchorWords);
    const anchors = this.#phrases.getOrInsert(words[0] ?? "", new Map());
    anchors.getOrInsert(words.join(" "), new Set()).add(phrase);
  }

  /** Returns the phrases that stand in the text as whole words. */
  phrasesIn(text: Wording): Set<Wording> {
    const found = new Set<Wording>();
    const wordEnd = (start: number): number => {
      const space = text.indexOf(" ", start);
      return space === -1 ? text.length : space;
    };
    for (let start = 0, end = 0; start < text.length; start = end + 1) {
      end = wordEnd(start);
      const anchors = this.#phrases.get(text.slice(start, end));
      if (anchors === undefined) continue;
      for (const phrase of anchors.get(text.slice(start, wordEnd(wordEnd(end + 1) + 1))) ?? [])
        if (text.startsWith(phrase, start) && (text[start + phrase.length] ?? " ") === " ") found.add(phrase);
    }
    return found;
  }
}
