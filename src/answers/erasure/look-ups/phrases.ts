/**
 * Finds the contexts that have certain phrases. Unlike a search, it indexes no new entries unless the index cannot locate them.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { LedgerError } from "../../../core/errors.ts";
import { coversPrefix } from "../../../core/index-patterns.ts";
import { isOwnContext } from "../../../core/own-contexts.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import type { SequenceRange } from "../../../indexes/derived/segments.ts";
import type { IndexConditions } from "../../../indexes/search/index-port.ts";
import { parseQueryText } from "../../../indexes/search/text/query-text.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import type { Matches } from "../model/port.ts";
import type { NewEntries } from "./new-entries.ts";
import { lanes, pagesIn } from "./pass.ts";
import { testOfValues } from "./raw-words.ts";
import { folderOf } from "../model/names.ts";

export interface PhraseQuery extends Partial<Omit<IndexConditions, "required">> {
  readonly prefix: string;
  /** A match has one of them. */
  readonly phrases: readonly string[];
  readonly leftOutAmong: (contextIds: readonly string[]) => Promise<ReadonlySet<string>>;
  readonly matches: (entry: Entry) => boolean;
}

const rangesMax = 1000;
const idsPerQuery = 64;

/** Rejects with LedgerError. */
export async function contextsWithPhrases(newEntries: NewEntries, query: PhraseQuery): Promise<Matches> {
  const { parts } = newEntries;
  const { prefix, phrases, fromMs, throughMs } = query;
  const contexts = { id: prefix, isPrefix: true };
  const conditions = { required: wordGroupsOf(phrases), fromMs, throughMs };
  const toRead = async (ranges: readonly SequenceRange[]): Promise<SequenceRange[]> => {
    const leftOut = await query.leftOutAmong([...new Set(ranges.map(({ contextId }) => contextId))]);
    return ranges.filter(({ contextId }) => !leftOut.has(contextId) && !isOwnContext(contextId));
  };
  const index = newEntries.indexFor(testOfValues(phrases));
  const located = await index.locate(contexts, conditions, parts.signal);
  let ranges = located && coversPrefix(located.patterns, prefix) ? await toRead(located.ranges) : undefined;
  let isComplete = true;
  if (ranges === undefined || ranges.length > rangesMax) {
    const { candidates, gaps } = await parts.newest(contexts, conditions, rangesMax);
    const newest = candidates.map(({ contextId, sequence: from }) => ({ contextId, from, through: from }));
    ranges = await toRead(newest);
    isComplete = gaps.length === 0 && candidates.length < rangesMax;
  }
  const found = new Set<string>();
  await inLanes(ranges, lanes, async (range) => {
    try {
      for await (const { entries } of found.has(range.contextId) ? [] : pagesIn(parts, range))
        if (entries.some(query.matches)) found.add(range.contextId);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      isComplete &&= error.code === "NOT_FOUND";
    }
  });
  return { contextIds: [...found].sort(), isComplete };
}

/** Returns groups of words. Each has a word of every phrase: the first their last, and so on. */
function wordGroupsOf(phrases: readonly string[]): string[][] {
  const words = phrases.map((phrase) => parseQueryText(`"${phrase}"`).phraseWords.toReversed());
  const length = words.some((own) => own.length === 0) ? 0 : Math.max(...words.map((own) => own.length));
  return Array.from({ length }, (_, at) => [...new Set(words.flatMap((own) => own[at] ?? own.slice(-1)))]);
}

/** Finds the other contexts that quote entries of the erased ones. A result of `recall` names each as `CONTEXT@SEQUENCE`. */
export async function quotersOf(newEntries: NewEntries, erased: ReadonlySet<string>): Promise<Matches> {
  const contextIds: string[] = [];
  // Ids from several folders would make groups of common words.
  const batches = [...Map.groupBy(erased, folderOf).values()];
  for (const ids of batches) {
    if (ids.length > idsPerQuery) batches.push(ids.splice(idsPerQuery));
    const phrases = ids.map((id) => `${id}@`);
    const anyId = phrases.map((phrase) => RegExp.escape(phrase)).join("|");
    const reference = new RegExp(String.raw`(?<![\w/-])(?:${anyId})\d`);
    const found = await contextsWithPhrases(newEntries, {
      prefix: "",
      phrases,
      leftOutAmong: async () => erased,
      matches: ({ payload }) => reference.test(withoutEscapes(decodeUtf8(payload))),
    });
    contextIds.push(...found.contextIds);
    if (!found.isComplete) return { contextIds, isComplete: false };
  }
  return { contextIds, isComplete: true };
}

/** JSON within a string doubles its backslashes. */
function withoutEscapes(text: string): string {
  return text.replaceAll(/\\+(?:u([\da-fA-F]{4})|([bfnrt]))?/g, (_, digits?: string, letter?: string) =>
    digits ? String.fromCharCode(Number.parseInt(digits, 16)) : letter ? " " : "",
  );
}
