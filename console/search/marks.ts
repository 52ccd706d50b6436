/**
 * Finds the words of a question in an excerpt, with the code by which the server matches them.
 *
 * @module
 */

import { visitWords } from "../../src/indexes/search/text/words.ts";

/** Returns the pieces of a text. Those at odd positions have one of the terms, which are `words` of `parseQueryText`. */
export function markedPieces(text: string, terms: ReadonlySet<string>): string[] {
  const pieces: string[] = [];
  let markedUntil = 0;
  visitWords(text, (word, start, end) => {
    if (!word.terms.some((term) => terms.has(term))) return;
    const gap = text.slice(markedUntil, start);
    if (pieces.length > 0 && /^[ -]?$/.test(gap)) pieces.push(pieces.pop() + text.slice(markedUntil, end));
    else pieces.push(gap, text.slice(start, end));
    markedUntil = end;
  });
  return [...pieces, text.slice(markedUntil)];
}
