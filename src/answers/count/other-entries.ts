/**
 * Counts the entries that have the words of a list, and belong to no conversation.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import { ConversationNames } from "../search/conversations/conversation-names.ts";
import { entryTextOf, labelledText } from "../../indexes/search/documents/passages.ts";
import { isSearchable } from "../../indexes/search/documents/searchable.ts";
import { feedbackKey } from "../../readers/feedback/contexts.ts";
import { HitReader } from "../search/hit-reader.ts";
import type { ListCall } from "../list/source.ts";
import type { TextFilter } from "../list/text-filter.ts";
import type { Count } from "./subsets.ts";

const readEntriesMax = 500;
const contextsPerLookUp = 64;

export async function countOtherEntries(call: ListCall, text: TextFilter, prefix: string): Promise<Count> {
  const ranges = Map.groupBy(text.located?.ranges ?? [], ({ contextId }) => contextId);
  const contextIds = [...ranges.keys()].filter((id) => id.startsWith(prefix) && !isOwnContext(id));
  const names = new ConversationNames(call, call.catalog, false);
  const reader = new HitReader(call.ledger, () => {}, call.signal);
  // Ranges may overlap.
  const matches = new Set<string>();
  let readsLeft = readEntriesMax;
  for (const [at, contextId] of contextIds.entries()) {
    names.expect(contextIds.slice(at, at + contextsPerLookUp));
    for (const sequence of sequencesIn(ranges.get(contextId) ?? [])) {
      if (readsLeft-- <= 0 || reader.hasReadEnough || matches.size >= limits.conversationsMatchedMax)
        return { count: matches.size, atLeast: true };
      if (names.known(contextId) !== undefined) break;
      await call.pause();
      const { entry } = (await reader.at(contextId, sequence)) ?? {};
      // The list finds a conversation by its title and its notes.
      if (entry === undefined || !isSearchable(entry) || entry.key === feedbackKey) continue;
      if (await names.of(contextId, entry)) continue;
      const written = entryTextOf(entry).passages.map(labelledText).join("\n");
      if (await text.words.sentenceIn(written, call.pause)) matches.add(`${contextId}@${sequence}`);
    }
  }
  return { count: matches.size, atLeast: !text.hasLocatedAll || reader.gaps.size > 0 };
}

function* sequencesIn(ranges: readonly { from: number; through: number }[]): Generator<number, void> {
  for (const { from, through } of ranges)
    for (let sequence = from; sequence <= through; sequence++) yield sequence;
}
