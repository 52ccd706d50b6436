/**
 * The text that is shown for an entry.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import type { QueryText } from "../text/query-text.ts";
import { queryTermsOf, TextMatch } from "../text/text-match.ts";
import { newWordCursor, visitWordsUntil } from "../text/words.ts";
import { type Findings, findingsOf } from "./findings.ts";
import type { Passage } from "./passage-writer.ts";
import { entryTextOf, labelledText } from "./passages.ts";

const ellipsis = "…";
/** A cut moves this far at most to fall between words. */
const wordSearchLength = 16;
/** An excerpt is chosen from so many characters on each side of the best match in a passage. */
const reachLength = 4000;

/** Returns at most `lengthMax` UTF-16 units of decoded text: around the best match, or from the beginning. */
export function excerptOf(entry: Entry, query: QueryText | undefined, lengthMax: number): string {
  const findings = query && findingsOf(entry, query);
  return excerptOfPassages((findings?.text ?? entryTextOf(entry)).passages, findings, lengthMax);
}

/** `passages` are of `findings.text`. */
export function excerptOfPassages(
  passages: readonly Passage[],
  findings: Findings | undefined,
  lengthMax: number,
): string {
  const text = textAroundMatch(shownPassages(passages, findings), findings)
    .replaceAll(/[\s\p{Cc}]{2,}|(?! )[\s\p{Cc}]/gu, " ")
    .trim();
  if (text.length <= lengthMax) return text.toWellFormed();
  const lead = Math.floor(lengthMax / 4);
  const match = findings === undefined ? 0 : bestMatchStart(text, findings.query, lengthMax - 2 * lead);
  return cut(text, Math.max(0, Math.min(match - lead, text.length - lengthMax + 1)), lengthMax);
}

function shownPassages(passages: readonly Passage[], findings: Findings | undefined): readonly Passage[] {
  const matches = (passage: Passage): boolean => findings?.of(passage)?.isInText === true;
  const hasContent = passages.some(({ kind, text }) => kind === "content" && text !== "");
  return passages.filter(
    (passage) =>
      passage.kind === "content" || (passage.kind === "detail" && (!hasContent || matches(passage))),
  );
}

/** Joins the passages, and returns the part around the first phrase, or else around the most query words, or else the beginning. */
function textAroundMatch(passages: readonly Passage[], findings: Findings | undefined): string {
  const pieces: string[] = [];
  let [length, bestStart, bestRank] = [0, 0, 0];
  for (const [at, passage] of passages.entries()) {
    const separator = at === 0 ? "" : passages[at - 1]?.text === "" ? " " : " · ";
    const { phraseStart = -1, stretchStart = 0, stretchWords = 0 } = findings?.of(passage) ?? {};
    const [start, rank] = phraseStart >= 0 ? [phraseStart, Infinity] : [stretchStart, stretchWords];
    if (rank > bestRank) [bestStart, bestRank] = [length + separator.length + start, rank];
    const piece = separator + labelledText(passage);
    pieces.push(piece);
    length += piece.length;
  }
  const from = Math.max(0, Math.min(bestStart - reachLength, length - 2 * reachLength));
  return pieces
    .join("")
    .slice(from)
    .trimStart()
    .slice(0, 2 * reachLength);
}

/** Returns where a phrase begins, or else the first stretch of `width` with the most different query words. */
function bestMatchStart(text: string, query: QueryText, width: number): number {
  const match = new TextMatch(query, text, width);
  visitWordsUntil(text, newWordCursor(queryTermsOf(query).skippedInitials), text.length, match.visit);
  return match.phraseStart >= 0 ? match.phraseStart : match.stretchStart;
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
