/**
 * A hit of a search as a model reads it.
 *
 * @module
 */

import type { FoundEntry, SearchHit } from "../../client/index.ts";
import { defined } from "../../core/defined.ts";
import { limits } from "../../core/limits.ts";
import { utf8Of } from "../../core/readable-payload.ts";
import { sentBytes } from "./answer-size.ts";
import type { LinkedEntry } from "./effect-reader.ts";
import { excerptOf } from "./excerpt.ts";
import type { VersionedHit } from "./hit-versions.ts";
import { isNote } from "./notes.ts";
import { refField, refOf } from "./refs.ts";
import { headOf } from "./shown-entry.ts";

const neighbourLengthMax = 200;

export interface LaterTexts {
  /** Of each later entry. */
  readonly textBytes: number;
  /** If set, the answer has each text once: these are the refs of the texts so far, and `shownHit` adds to them. */
  readonly told?: Set<string>;
}

/** The later entries are left out if the hit would take more than `room` bytes with them. */
export function shownHit(
  { hit, mark, later, newestMark }: VersionedHit,
  { textBytes, told }: LaterTexts,
  room: number,
): object {
  const { entries, hasMore, newestOfKey } = later;
  const match = { ...mark, ...shownMatch(hit) };
  if (entries.length === 0 && !hasMore && newestOfKey === undefined) return match;
  for (const { entry } of isNote(hit) ? [] : hit.after) told?.add(refOf(hit.context, entry.sequence));
  const shown = (entry: LinkedEntry): object => {
    if (told?.has(entry.ref) === true) return { ref: entry.ref };
    told?.add(entry.ref);
    return shownLater(entry, textBytes);
  };
  const whole = {
    ...match,
    ...(entries.length > 0 && { later: entries.map(shown) }),
    ...(hasMore && { more_later: true }),
    ...(newestOfKey && { newest_of_key: { ...newestMark, ...shown(newestOfKey) } }),
  };
  return sentBytes(whole) <= room ? whole : { ...match, more_later: true };
}

function shownMatch(hit: SearchHit): object {
  const { context, conversation, title, user, entry, excerpt, shortened, steps } = hit;
  const { before, after } = isNote(hit) ? { before: [], after: [] } : hit;
  const neighbour = (found: FoundEntry): object => ({
    ...refField(context, found.entry.sequence),
    sequence: Number(found.entry.sequence),
    text: found.excerpt.slice(0, neighbourLengthMax).replace(/\p{Cs}$/u, ""),
  });
  const head = headOf(entry);
  // The excerpt of a failed step begins with its error.
  const isWhole = steps === undefined && !shortened && entry.payload.length <= limits.searchExcerptLengthMax;
  const text = isWhole ? utf8Of(entry.payload) : undefined;
  return {
    context,
    ...defined({ conversation, title, user }),
    ...head,
    text: text ?? excerpt,
    ...(steps !== undefined && { steps }),
    ...(text === undefined && { read_on: { context, sequence: head.sequence, offset: 0 } }),
    ...(before.length > 0 && { before: before.map(neighbour) }),
    ...(after.length > 0 && { after: after.map(neighbour) }),
  };
}

function shownLater(
  { ref, context, sequence, beginning, payloadBytes }: LinkedEntry,
  textBytes: number,
): object {
  const { end, content } = excerptOf(beginning, 0, textBytes);
  const offset = "text" in content ? end : 0;
  return {
    ref,
    ...("text" in content && content),
    ...(offset < payloadBytes && { read_on: { context, sequence: Number(sequence), offset } }),
  };
}
