/**
 * The log records without a trace that name a chat. Any of many attributes may do so, which no filter of a scan can say.
 *
 * @module
 */

import {
  attributesOfConversation,
  namesAt,
  type NameTable,
  rowsFor,
  rowsIn,
  serviceKeyOf,
  valuesOfId,
} from "../../../core/attribute-names.ts";
import { hashMark } from "../../../core/trace-contexts.ts";
import { equalityTerms } from "../../../indexes/search/documents/terms.ts";
import type { CallerIndex } from "../../../indexes/search/index-port.ts";
import { valueOfFact } from "../../../readers/formats/otel/own-dialect.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import {
  attributeValue,
  conversationAttributes,
  conversationOf,
} from "../../../readers/formats/otel/span-conversation.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { segmentOf } from "../../../readers/read-context.ts";
import { nameIn } from "../model/names.ts";
import type { FoundEntry } from "../model/port.ts";

/** Returns the last segment of the id of the chat in which a log record would be if it were a span. */
export async function segmentNamedBy(
  names: NameTable,
  { contextId, entry }: FoundEntry,
): Promise<string | undefined> {
  const record = recordIn(parseJson(entry.payload));
  if (record === undefined) return undefined;
  const rows = rowsFor(names, serviceKeyOf(record.resourceAttributes["service.name"]), contextId);
  const { conversation: own } = namesAt(rows, entry.appendedAtNs);
  const name =
    own === undefined
      ? conversationOf(record.attributes, record.resourceAttributes)
      : valueOfFact(record, "conversation", own);
  return await segmentOf(name);
}

/** Returns an index that leaves out the records that name none of the chats. */
export function indexOfChatLogs(
  index: CallerIndex,
  names: NameTable,
  chatIds: readonly string[],
): CallerIndex {
  return {
    costEntries: index.costEntries,
    locate(part, conditions, signal) {
      const terms = chatIds.map((chatId) => termsOf(names, chatId));
      const own = terms.every((each) => each !== undefined) ? [[...new Set(terms.flat())]] : [];
      const required = [...conditions.required, ...own];
      return index.locate(part, { ...conditions, required }, signal);
    },
  };
}

/** Returns undefined if the index cannot tell: it has neither long values nor positions in lists. */
function termsOf(names: NameTable, chatId: string): string[] | undefined {
  if (conversationSegmentOf(chatId).includes(hashMark)) return undefined;
  const name = nameIn(chatId);
  const own = rowsIn(names)
    .flatMap(({ groupings }) => groupings)
    .flatMap(({ conversation }) => {
      const attributes = conversation ? attributesOfConversation(conversation) : [];
      const [attribute, value] = [attributes[0], valuesOfId(name, attributes.length)?.[0]];
      return attribute === undefined || value === undefined ? [] : { attribute, value };
    });
  if (own.some(({ attribute }) => /\.\d+(?:\.|$)/.test(attribute))) return undefined;
  const builtIn = conversationAttributes.map((attribute) => ({ attribute, value: name }));
  const terms: string[] = [];
  for (const { attribute, value } of [...builtIn, ...own]) {
    // Some tracers write the value as JSON.
    const quoted = JSON.stringify(value);
    const values = attributeValue({ [attribute]: quoted }, attribute) === value ? [value, quoted] : [value];
    for (const field of [`json.attributes.${attribute}`, `json.resource.attributes.${attribute}`]) {
      const ofField = equalityTerms({ field, values });
      if (ofField === undefined) return undefined;
      terms.push(...ofField);
    }
  }
  return terms;
}
