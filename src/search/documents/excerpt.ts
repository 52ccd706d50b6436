/**
 * The text that is shown for an entry.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { phraseStart } from "../text/phrase.ts";
import type { QueryText } from "../text/query-text.ts";
import { visitWords, wordsOf } from "../text/words.ts";
import type { Passage } from "./passage-writer.ts";
import { entryTextOf, labelledText } from "./passages.ts";

const ellipsis = "…";
/** A cut moves this far at most to fall between words. */
const wordSearchLength = 16;

/** Returns at most `lengthMax` UTF-16 units of decoded text: around the best match, or from the beginning. */
export function excerptOf(entry: Entry, query: QueryText | undefined, lengthMax: number): string {
  return excerptOfPassages(entryTextOf(entry).passages, query, lengthMax);
}

export function excerptOfPassages(
  passages: readonly Passage[],
  query: QueryText | undefined,
  lengthMax: number,
): string {
  const joined = shownPassages(passages, query)
    .map(
      (passage, at, all) => (at === 0 ? "" : all[at - 1]?.text === "" ? " " : " · ") + labelledText(passage),
    )
    .join("");
  const text = (query === undefined ? joined.trimStart().slice(0, 16 * lengthMax) : joined)
    .replaceAll(/[\s\p{Cc}]{2,}|(?! )[\s\p{Cc}]/gu, " ")
    .trim();
  if (text.length <= lengthMax) return text.toWellFormed();
  const lead = Math.floor(lengthMax / 4);
  const match = query === undefined ? 0 : bestMatchStart(text, query, lengthMax - 2 * lead);
  return cut(text, Math.max(0, Math.min(match - lead, text.length - lengthMax + 1)), lengthMax);
}

function shownPassages(passages: readonly Passage[], query: QueryText | undefined): readonly Passage[] {
  const wanted = new Set(query?.words);
  const matches = ({ text }: Passage): boolean =>
    wanted.size > 0 && wordsOf(text).some((word) => wanted.has(word));
  const hasContent = passages.some(({ kind, text }) => kind === "content" && text !== "");
  return passages.filter(
    (passage) =>
      passage.kind === "content" || (passage.kind === "detail" && (!hasContent || matches(passage))),
  );
}

/** Returns where a phrase begins, or else the first stretch of `width` with the most different query words. */
function bestMatchStart(text: string, { words, phrases }: QueryText, width: number): number {
  for (const phrase of phrases) {
    const start = phraseStart(text, phrase);
    if (start >= 0) return start;
  }
  const wanted = new Set(words);
  /** The last position of each query word in the stretch, the earliest first. */
  const positions = new Map<string, number>();
  let [bestStart, bestCount] = [0, 0];
  visitWords(text, ({ terms }, start) => {
    for (const term of terms) {
      if (!wanted.has(term)) continue;
      positions.delete(term);
      positions.set(term, start);
      for (const [earlier, position] of positions) {
        if (position < start - width) positions.delete(earlier);
        else {
          if (positions.size > bestCount) [bestStart, bestCount] = [position, positions.size];
          break;
        }
      }
    }
  });
  return bestStart;
}

function cut(text: string, start: number, lengthMax: number): string {
  if (lengthMax <= 2 * ellipsis.length) return ellipsis.slice(0, Math.max(0, lengthMax));
  const slack = Math.min(wordSearchLength, Math.floor(lengthMax / 4));
  const from = start === 0 ? 0 : start + text.slice(start - 1, start - 1 + slack).indexOf(" ");
  const before = start === 0 ? "" : ellipsis;
  const rest = text.slice(Math.max(from, start)).replace(/^[\udc00-\udfff]/, "");
  if (before.length + rest.length <= lengthMax) return (before + rest).toWellFormed();
  const room = lengthMax - before.length - ellipsis.length;
  const space = rest.lastIndexOf(" ", room);
  const shown = rest.slice(0, space >= room - slack ? space : room).replace(/[\ud800-\udbff]$/, "");
  return (before + shown + ellipsis).toWellFormed();
}
