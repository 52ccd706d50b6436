/**
 * Finds words in stored text as a reader sees it: without JSON escapes, in any case and in any Unicode normal form.
 *
 * @module
 */

/** JSON in a string of JSON is usual, as in the arguments of a tool call. */
const escapeDepthMax = 3;
const escapes = /(?:\\(?:u[\da-fA-F]{4}|["\\/bfnrt])){1,1000}/g;
const jsonStart = /^\s*[[{][\s[{]*"/;
/** Sorting a run of combining marks takes quadratic time, so long runs are split (UAX 15, stream-safe text). */
const longMarkRun = /[\p{M}\uff9e\uff9f]{30}/gu;
const graphemeJoiner = "\u034f";
/** NFKC makes 18 characters of this one, so a noncharacter takes its place. */
const [longLigature, ligatureMark] = ["\ufdfa", "\ufdd0"];

/** Returns the same text for all spellings that differ only in case or normal form. */
export function folded(text: string): string {
  if (!/[^\0-\x7f]/.test(text)) return text.toUpperCase();
  // Upper case comes last: it makes ß and ss alike, and σ and ς.
  return text
    .replaceAll(longMarkRun, `$&${graphemeJoiner}`)
    .replaceAll(longLigature, ligatureMark)
    .normalize("NFKC")
    .toLowerCase()
    .toUpperCase()
    .normalize("NFC")
    .replaceAll("İ", "I");
}

/** Returns the folded spellings of a search term: as typed, and without escapes, because it may be copied from JSON. */
export function spellingsOf(term: string): string[] {
  return [...new Set([folded(term), folded(unescaped(term))])];
}

/** A stored text, ready to be searched. */
export class SearchedText {
  readonly #source: string;
  /** The folded text, after removing escapes `depth` times. */
  readonly #forms: { readonly depth: number; readonly text: string }[] = [];

  constructor(source: string) {
    this.#source = source;
    // Outside JSON a backslash may stand for itself.
    const firstDepth = jsonStart.test(source) ? 1 : 0;
    let text = unescapedTimes(source, firstDepth);
    for (let depth = firstDepth; ; depth += 1) {
      this.#forms.push({ depth, text: folded(text) });
      const inner = depth < escapeDepthMax ? unescaped(text) : text;
      if (inner.length === text.length) break;
      text = inner;
    }
  }

  /** `pattern` is for folded text. */
  matches(pattern: RegExp): boolean {
    return this.#forms.some(({ text }) => pattern.test(text));
  }

  includes(spellings: readonly string[]): boolean {
    return this.#forms.some(({ text }) => spellings.some((spelling) => text.includes(spelling)));
  }

  /** Returns an index of the stored text shortly before the first of the folded words; 0 if it has none of them. */
  placeOf(words: readonly string[]): number {
    for (const { depth, text } of this.#forms) {
      const found = words.map((word) => text.indexOf(word)).filter((index) => index >= 0);
      if (found.length > 0) return this.#sourceIndex(Math.min(...found), depth);
    }
    return 0;
  }

  /** Bisects, and folds each part of the source at most once. */
  #sourceIndex(formIndex: number, depth: number): number {
    let [from, to, remaining] = [0, this.#source.length, formIndex];
    while (to - from > 64) {
      const half = (from + to) >> 1;
      const cutEscape = /\\+(?:u[\da-f]{0,3})?$/i.exec(this.#source.slice(half - 16, half));
      const middle = half - (cutEscape?.[0].length ?? 0);
      const { length } = folded(unescapedTimes(this.#source.slice(from, middle), depth));
      if (length > remaining) to = middle;
      else [from, remaining] = [middle, remaining - length];
    }
    return from;
  }
}

/** Removes one level of JSON escapes. */
export function unescaped(text: string): string {
  return text.replaceAll(escapes, (run) => JSON.parse(`"${run}"`) as string);
}

function unescapedTimes(text: string, times: number): string {
  return times === 0 ? text : unescapedTimes(unescaped(text), times - 1);
}
