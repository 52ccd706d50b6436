/**
 * A hit in the transcript of a coding agent, in its short forms.
 *
 * @module
 */

import type { FoundEntry, SearchHit } from "../../client/index.ts";
import { conversationOf, roleOf } from "../../readers/hit-roles.ts";
import { defined } from "../../core/defined.ts";
import { contentBytesMax } from "./answer-size.ts";
import type { VersionedHit } from "./hit-versions.ts";
import { refField } from "./refs.ts";
import { shownHit } from "./shown-hit.ts";

const textLengthMax = 280;
const neighbourLengthMax = 60;
const laterTextBytes = 200;
const textStep = 20;

/** Returns a hit with all its usual fields, and shorter texts. */
export function shortHit(version: VersionedHit, query: string): object {
  const { hit } = version;
  const cut = (neighbour: FoundEntry): FoundEntry => ({
    ...neighbour,
    excerpt: neighbour.excerpt.slice(0, neighbourLengthMax),
  });
  const withCutNeighbours = { ...hit, before: hit.before.map(cut), after: hit.after.map(cut) };
  return { ...usualHit({ ...version, hit: withCutNeighbours }), ...textFields(hit, query) };
}

/** Returns a hit without neighbours and causes. Its only metadata is the line's own time. */
export function briefHit({ hit, mark }: VersionedHit, query: string): object {
  const { context, entry, steps } = hit;
  const ownTime = entry.metadata["time"]?.slice(0, 40);
  return {
    ...mark,
    context,
    ...(conversationOf(hit) !== context && { conversation: conversationOf(hit) }),
    ...refField(context, entry.sequence),
    sequence: Number(entry.sequence),
    time: entry.time.toISOString(),
    key: entry.key,
    ...(ownTime !== undefined && { metadata: { time: ownTime } }),
    ...defined({ steps }),
    ...textFields(hit, query),
  };
}

export function usualHit(version: VersionedHit): object {
  return shownHit(version, { textBytes: laterTextBytes }, contentBytesMax / 4);
}

function textFields(hit: SearchHit, query: string): object {
  return {
    ...defined({ role: roleOf(hit) }),
    text: densestPart(hit.excerpt, query),
    read_on: { context: hit.context, sequence: Number(hit.entry.sequence), offset: 0 },
  };
}

export function hasAllWords({ excerpt }: SearchHit, query: string): boolean {
  const text = excerpt.toLowerCase();
  return wordsOf(query).every((word) => text.includes(word));
}

function wordsOf(query: string): string[] {
  return query.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** Returns the part of an excerpt that has the most of the query's words. Of several, the middle one has text on both sides. */
function densestPart(excerpt: string, query: string): string {
  const text = excerpt.replaceAll(/\s+/g, " ");
  if (text.length <= textLengthMax) return text;
  const words = wordsOf(query);
  const starts = Array.from(
    { length: Math.ceil((text.length - textLengthMax) / textStep) + 1 },
    (_, at) => at * textStep,
  );
  const byLetters = Map.groupBy(starts, (from) => {
    const part = text.slice(from, from + textLengthMax).toLowerCase();
    return words.filter((word) => part.includes(word)).join("").length;
  });
  const best = byLetters.get(Math.max(...byLetters.keys())) ?? [];
  const start = best[0] === 0 ? 0 : (best[best.length >> 1] ?? 0);
  const end = start + textLengthMax;
  return `${start > 0 ? "…" : ""}${text.slice(start, end).toWellFormed()}${end < text.length ? "…" : ""}`;
}
