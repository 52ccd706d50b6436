/**
 * The fields that the page suggests: those that every ledger may have, and those of the hits.
 *
 * @module
 */

import type { SearchHit } from "../../src/client/search.ts";
import type { Entry } from "../../src/core/entry.ts";
import { embeddedJson, fieldJsonOf, parsedForFields } from "../../src/core/payload.ts";
import { decimalIn } from "../../src/core/tally.ts";
import type { Entry as EntryMessage } from "../../src/gen/converge/context/v1/context_pb.ts";
import { stepValues } from "../../src/indexes/search/documents/step-fields.ts";
import { indexedFieldsOf } from "../../src/indexes/search/documents/fields.ts";
import { isIndexedMember } from "../../src/indexes/search/documents/indexed-fields.ts";
import { type JsonFieldVisitor, visitJsonFields } from "../../src/indexes/search/documents/json-fields.ts";
import { spanFieldsOf } from "../../src/readers/formats/otel/span-fields.ts";

type Hit = Pick<SearchHit, "context" | "steps"> & { entry: EntryMessage };

/** The values of each field. */
export type Suggestions = ReadonlyMap<string, ReadonlySet<string>>;

/** The fields to filter and group by. */
export const namedFields: ReadonlyMap<string, string> = new Map([
  ["key", "Key"],
  ["by", "Author"],
  ["context", "Context"],
  ["step.kind", "Step"],
  ["step.status", "Status"],
  ["step.tool", "Tool"],
  ["step.model", "Model"],
  ["step.user", "User"],
  ["step.source", "Source"],
  ["step.conversation", "Conversation"],
  ["span.status", "Span status"],
  ["span.kind", "Span kind"],
  ["span.tool", "Span tool"],
  ["span.model", "Span model"],
  ["span.service", "Service"],
  ["span.conversation", "Span conversation"],
  ["span.name", "Span name"],
]);

export const namedSums: ReadonlyMap<string, string> = new Map([
  ["step.total_tokens", "Tokens"],
  ["step.input_tokens", "Input tokens"],
  ["step.output_tokens", "Output tokens"],
  ["step.cached_tokens", "Cached tokens"],
  ["step.cache_write_tokens", "Tokens written to the cache"],
  ["step.reasoning_tokens", "Reasoning tokens"],
  ["step.duration_ms", "Milliseconds"],
  ["step.cost", "Reported cost"],
  ["span.total_tokens", "Tokens of spans"],
  ["span.input_tokens", "Input tokens of spans"],
  ["span.output_tokens", "Output tokens of spans"],
  ["span.duration_ms", "Milliseconds of spans"],
]);

const fixedValues: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(stepValues),
  "span.status": ["error", "ok"],
  "span.kind": ["llm", "tool", "agent", "chain", "retriever", "embedding", "reranker", "other"],
};
const fieldsMax = 200;
const valuesMax = 12;

export function fieldLabel(field: string): string {
  return namedFields.get(field) ?? namedSums.get(field) ?? field;
}

export function suggestionsOf(hits: readonly Hit[]): Suggestions {
  const suggestions = new Map(namedFields.keys().map((field) => [field, new Set(fixedValues[field])]));
  for (const { context, entry, steps = [] } of hits)
    for (const [field, value] of [
      ["context", context] as const,
      ...steps.flatMap((step) => Object.entries(step)),
      ...indexedFieldsOf(searchedEntry(entry)),
    ]) {
      const values = suggestions.get(field) ?? new Set();
      if (value === "" || values.size >= valuesMax) continue;
      if (suggestions.has(field) || suggestions.size < fieldsMax) suggestions.set(field, values.add(value));
    }
  return suggestions;
}

/** Returns the suggested fields of metadata and payloads, in alphabetical order. */
export function ownFields(suggestions: Suggestions): string[] {
  return [...suggestions.keys()].filter((field) => /^(?:meta|json)\./.test(field)).toSorted();
}

/** Returns the fields of which a hit has a number, in alphabetical order. A sum leaves out their other values. */
export function summableFields(hits: readonly Hit[]): string[] {
  const fields = new Set<string>();
  const visit = (field: string, value: string): boolean => {
    if (decimalIn(value) !== undefined) fields.add(field);
    return true;
  };
  const visitor: JsonFieldVisitor<string> = {
    memberPath: (path, name) => (isIndexedMember(path.length, name) ? `${path}.${name}` : undefined),
    embeddedJson: (text) => embeddedJson(text, parsedForFields),
    visit,
  };
  for (const { entry, steps = [] } of hits) {
    for (const [name, value] of Object.entries(entry.metadata)) visit(`meta.${name}`, value);
    for (const [name, value] of steps.flatMap((step) => Object.entries(step)))
      if (!namedFields.has(name)) visit(name, value);
    visitJsonFields(visitor, fieldJsonOf(searchedEntry(entry)), "json");
  }
  return [...fields].toSorted();
}

/** Returns the fields `span.*` of an entry; none unless it is a span. */
export function spanFields(entry: EntryMessage): ReadonlyMap<string, string> {
  return new Map(spanFieldsOf(searchedEntry(entry)));
}

/** Returns an entry in the form that the server's search reads. */
function searchedEntry({ id, key, payload, sequence, appendedAtNs, metadata, lamport }: EntryMessage): Entry {
  const pairs = Object.entries(metadata);
  return { id, key, payload, sequence: Number(sequence), appendedAtNs, metadata: pairs, lamport };
}
