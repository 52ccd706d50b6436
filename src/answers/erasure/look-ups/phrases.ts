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
import type { IndexAnswer, IndexConditions } from "../../../indexes/search/index-port.ts";
import type { ContextPart } from "../../../indexes/search/selection.ts";
import { parseQueryText } from "../../../indexes/search/text/query-text.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import type { Matches } from "../model/port.ts";
import type { NewEntries } from "./new-entries.ts";
import { lanes, pagesIn, type PassParts } from "./pass.ts";
import { testOfValues } from "./raw-words.ts";

export interface PhraseParts extends PassParts {
  readonly newEntries: NewEntries;
  readonly newest: (
    contexts: ContextPart,
    conditions: IndexConditions,
    limit: number,
  ) => Promise<IndexAnswer>;
}

export interface PhraseQuery extends Omit<IndexConditions, "required"> {
  readonly prefix: string;
  /** A match has one of them. */
  readonly phrases: readonly string[];
  readonly leftOutAmong: (contextIds: readonly string[]) => Promise<ReadonlySet<string>>;
  readonly matches: (entry: Entry) => boolean;
}

const rangesMax = 1000;
const idsPerQuery = 64;

/** Rejects with LedgerError. */
export async function contextsWithPhrases(parts: PhraseParts, query: PhraseQuery): Promise<Matches> {
  const { prefix, phrases, fromMs, throughMs } = query;
  const contexts = { id: prefix, isPrefix: true };
  const conditions = { required: wordGroupsOf(phrases), fromMs, throughMs };
  const toRead = async (ranges: readonly SequenceRange[]): Promise<SequenceRange[]> => {
    const leftOut = await query.leftOutAmong([...new Set(ranges.map(({ contextId }) => contextId))]);
    return ranges.filter(({ contextId }) => !leftOut.has(contextId) && !isOwnContext(contextId));
  };
  const index = parts.newEntries.indexFor(testOfValues(phrases));
  const located = await index.locate(contexts, conditions, parts.signal);
  let ranges = located && coversPrefix(located.patterns, prefix) ? await toRead(located.ranges) : undefined;
  let isComplete = true;
  if (ranges === undefined || ranges.length > rangesMax) {
    const { candidates, gaps } = await parts.newest(contexts, conditions, rangesMax);
    ranges = await toRead(
      candidates.map(({ contextId, sequence: from }) => ({ contextId, from, through: from })),
    );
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

/** Returns groups of words. Each has a word of every phrase: the first their longest, and so on. */
function wordGroupsOf(phrases: readonly string[]): string[][] {
  const words = phrases.map((phrase) =>
    parseQueryText(`"${phrase}"`).phraseWords.toSorted((a, b) => b.length - a.length),
  );
  const length = words.some((own) => own.length === 0) ? 0 : Math.max(...words.map((own) => own.length));
  return Array.from({ length }, (_, at) => [...new Set(words.flatMap((own) => own[at] ?? own.slice(-1)))]);
}

/** Finds the other contexts that quote entries of the erased ones. A result of `recall` names each as `CONTEXT@SEQUENCE`. */
export async function quotersOf(parts: PhraseParts, erased: ReadonlySet<string>): Promise<Matches> {
  const contextIds: string[] = [];
  for (const rest = [...erased]; rest.length > 0;) {
    const phrases = rest.splice(0, idsPerQuery).map((id) => `${id}@`);
    const reference = new RegExp(String.raw`(?<![\w/-])(?:${phrases.map(RegExp.escape).join("|")})\d`);
    const found = await contextsWithPhrases(parts, {
      prefix: "",
      fromMs: undefined,
      throughMs: undefined,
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
