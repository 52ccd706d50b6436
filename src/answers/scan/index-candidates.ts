/**
 * Asks the search index for the entries that may pass a selection's words and its filters with `=`.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { typeName } from "../../core/readable-payload.ts";
import { partListType } from "../../core/split-values.ts";
import { equalityTerms } from "../../indexes/search/documents/terms.ts";
import type { CallerIndex, Located } from "../../indexes/search/index-port.ts";
import type { FieldFilter, Selection } from "../../indexes/search/selection.ts";
import { parseQueryText, queryLimits } from "../../indexes/search/text/query-text.ts";

const typeField = `meta.${typeName}`;
/** The list of parts stands for a split value, but is indexed without the words, payload and type of that value. */
const partListTerms = equalityTerms({ field: typeField, values: [partListType] }) ?? [];

/** Returns undefined if all entries must be read. A failure of the index is none of the scan. */
export async function indexCandidates(
  index: CallerIndex,
  { contexts, text, filters, timeField, sinceNs, untilNs }: Selection,
  signal: AbortSignal,
): Promise<Located | undefined> {
  const required = [...wordGroups(text), ...filters.map(termsOf).filter((terms) => terms !== undefined)];
  if (required.length === 0) return undefined;
  const appendMs = (timeNs: bigint | undefined): number | undefined =>
    timeField === "" && timeNs !== undefined ? Number(timeNs / 1_000_000n) : undefined;
  try {
    const conditions = { required, fromMs: appendMs(sinceNs), throughMs: appendMs(untilNs) };
    return await index.locate(contexts, conditions, signal);
  } catch (error) {
    if (signal.aborted || !(error instanceof LedgerError)) throw error;
    return undefined;
  }
}

/** Returns groups of terms. A match has all words of the phrases, or any word of a text without phrases. */
function wordGroups(text: string): (readonly string[])[] {
  const { words, phraseWords } = parseQueryText(text);
  if (phraseWords.length > 0) return phraseWords.map((word) => [word, ...partListTerms]);
  // At the limit, the list may lack the terms of ids.
  return words.length === 0 || words.length >= queryLimits.termsMax ? [] : [[...words, ...partListTerms]];
}

function termsOf(filter: FieldFilter): readonly string[] | undefined {
  const terms = equalityTerms(filter);
  const isOfValue = filter.field === typeField || /^(?:json|span)\./.test(filter.field);
  return terms === undefined || !isOfValue ? terms : [...terms, ...partListTerms];
}
