/**
 * The hits of a search as a person reads them: talk before the tool calls of coding agents, and messages with their own times.
 *
 * @module
 */

import type { FoundEntry, SearchHit, SearchResult } from "../client/search.ts";
import { asObject } from "../core/json-values.ts";
import { parseTime } from "../core/time-text.ts";
import { parseJson } from "../readers/formats/values.ts";
import { isOfTranscript, isPreferred } from "../readers/hit-roles.ts";
import type { Session } from "./session.ts";

/** Returns the hits after a page token, or from the start. */
export type Searcher = (pageToken: string | undefined, limit: number) => Promise<SearchResult>;

export interface ReorderedHits extends SearchResult {
  /** True if hits were passed over, so that no page token continues the list. */
  readonly hasSkipped: boolean;
}

/** An answer of the search has room for about so many whole lines. A shortened one does not tell its role. */
const hitsPerSearch = 40;
/** Beyond the limit. Tool output that repeats a word can fill whole pages. */
const furtherHitsMax = 400;

/** Returns up to `limit` hits. Talk and entries outside transcripts come first, and both groups keep their order. */
export async function searchTalkFirst(search: Searcher, limit: number): Promise<ReorderedHits> {
  const talk: SearchHit[] = [];
  const work: SearchHit[] = [];
  let page: SearchResult | undefined;
  do {
    const wanted = work.length === 0 ? limit - talk.length : hitsPerSearch;
    page = await search(page?.nextPageToken, Math.min(wanted, hitsPerSearch));
    for (const hit of page.hits) (isPreferred(hit) ? talk : work).push(hit);
  } while (
    page.nextPageToken !== "" &&
    talk.length < limit &&
    talk.length + work.length < limit + furtherHitsMax
  );
  const hasSkipped = talk.length + work.length > limit;
  const nextPageToken = hasSkipped ? "" : page.nextPageToken;
  return { ...page, hits: [...talk, ...work].slice(0, limit), nextPageToken, hasSkipped };
}

/** Returns the times that a hit and its neighbours state themselves, if they are in a conversation. */
export async function ownTimesOf(
  { client, signal }: Session,
  hit: SearchHit,
): Promise<Map<FoundEntry, bigint>> {
  const timesNs = new Map<FoundEntry, bigint>();
  const isLine = isOfTranscript(hit);
  if (!isLine && hit.conversation === undefined) return timesNs;
  for (const found of [...hit.before, hit, ...hit.after]) {
    const whole = { before: found.entry.sequence + 1n, limit: 1, signal };
    const [{ metadata, payload } = found.entry] = found.shortened
      ? await client.last(hit.context, whole)
      : [];
    const stated = metadata["time"] ?? (isLine ? asObject(parseJson(payload))["timestamp"] : undefined);
    const timeNs = typeof stated === "string" && /^\d{4}-/.test(stated) ? parseTime(stated, 0) : undefined;
    if (timeNs !== undefined && timeNs > 0n) timesNs.set(found, timeNs);
  }
  return timesNs;
}
