/**
 * The fields of an entry, by which it is filtered, grouped and summed.
 *
 * @module
 */

import { causesOf, referenceText } from "../../../core/causes.ts";
import { authorMetadataName, causesMetadataName, type Entry, saltMetadataName } from "../../../core/entry.ts";
import { limits } from "../../../core/limits.ts";
import type { FieldFilter } from "../selection.ts";
import { indexedJsonValue, isFieldOverflow, isIndexedMember, isIndexedValue } from "./indexed-fields.ts";
import { type JsonFieldVisitor, visitJsonFields } from "./json-fields.ts";
import { canonicalNumber } from "./numbers.ts";
import { embeddedJson, fieldJsonOf, parsedForFields } from "../../../core/payload.ts";
import { type Field, isNumericSpanField, spanFieldsOf } from "../../../readers/formats/otel/span-fields.ts";
import { isNegated, type ValueType, valueTest } from "./value-test.ts";

const unindexedFields: ReadonlySet<string> = new Set(
  ["vector", "vector-model", saltMetadataName, authorMetadataName, causesMetadataName].map(
    (name) => `meta.${name}`,
  ),
);

/** Returns the values of a field in the order of the payload. */
export function fieldValues(entry: Entry, field: string): readonly string[] {
  if (field === "key") return [entry.key];
  if (field === "by") return metadataValues(entry, authorMetadataName);
  if (field === "cause") return causesOf(entry).map(referenceText);
  if (field.startsWith("meta.")) return metadataValues(entry, field.slice("meta.".length));
  if (field.startsWith("span."))
    return spanFieldsOf(entry).flatMap(([name, value]) => (name === field ? [value] : []));
  const values: string[] = [];
  visitJsonValues(entry, field, (value) => values.push(value));
  return values;
}

export type TypedValue = readonly [value: string, type: ValueType];

/** Returns the values as filters see them. An author is also there by its name alone. */
export function typedValues(entry: Entry, field: string): readonly TypedValue[] {
  if (!field.startsWith("json.")) {
    const [found, type] = [
      fieldValues(entry, field),
      isNumericSpanField(field) ? "number" : "string",
    ] as const;
    return (field === "by" ? found.flatMap(authorSpellings) : found).map((value) => [value, type]);
  }
  const values: TypedValue[] = [];
  visitJsonValues(entry, field, (value, type) => values.push([value, type]));
  return values;
}

/** Returns the test of a filter. Texts match as they are written, and numbers by value. */
export function valuesTest(filter: FieldFilter): (values: readonly TypedValue[]) => boolean {
  const [test, negates] = [valueTest(filter), isNegated(filter)];
  return (values) => values.some(([value, type]) => test(value, type)) !== negates;
}

export function fieldTest(filter: FieldFilter): (entry: Entry) => boolean {
  const test = valuesTest(filter);
  return (entry) => test(typedValues(entry, filter.field));
}

export function isIndexed(name: string, value: string): boolean {
  if (name === "cause") return true;
  return isIndexedValue(value) && !unindexedFields.has(name);
}

/** Returns the fields that the index has, which `addFields` hashes. It ends after one more than `indexedFieldsMax`. */
export function indexedFieldsOf(entry: Entry): Field[] {
  const fields = indexedOwnFieldsOf(entry);
  const visitor: JsonFieldVisitor<string> = {
    memberPath: (path, name) => (isIndexedMember(path.length, name) ? `${path}.${name}` : undefined),
    embeddedJson: (text) => embeddedJson(text, parsedForFields),
    visit(path, written, type) {
      const value = indexedJsonValue(written, type);
      if (value !== undefined) fields.push([path, value]);
      return !isFieldOverflow(fields.length);
    },
  };
  visitJsonFields(visitor, fieldJsonOf(entry), "json");
  return fields;
}

/** Returns the fields that the index has, apart from those named `json`. */
export function indexedOwnFieldsOf(entry: Entry): Field[] {
  const fields: Field[] = [];
  const add = (name: string, value: string): void => {
    if (isIndexed(name, value)) fields.push([name, value]);
  };
  add("key", entry.key);
  for (const [name, value] of entry.metadata) {
    if (name === authorMetadataName) for (const spelling of authorSpellings(value)) add("by", spelling);
    else add(`meta.${name}`, value);
  }
  for (const cause of fieldValues(entry, "cause").slice(0, limits.causesMax)) add("cause", cause);
  for (const [name, value] of spanFieldsOf(entry)) add(name, value);
  return fields;
}

function metadataValues({ metadata }: Entry, wanted: string): string[] {
  const pair = wanted === saltMetadataName ? undefined : metadata.find(([name]) => name === wanted);
  return pair === undefined ? [] : [pair[1]];
}

/** The author of a token is `NAME (ID)`. */
function authorSpellings(author: string): string[] {
  const [, name, id] = /^(.+) \(([a-z\d]+)\)$/.exec(author) ?? [];
  return name === undefined || id === undefined ? [author] : [author, name];
}

/** Numbers are given as by `canonicalNumber`. */
function visitJsonValues(
  entry: Entry,
  field: string,
  visit: (value: string, type: ValueType) => unknown,
): void {
  const visitor: JsonFieldVisitor<number> = {
    // A path is a beginning of `field`, given by its length.
    memberPath(length, name) {
      const end = length + 1 + name.length;
      return field.startsWith(name, length + 1) && (end === field.length || field[end] === ".")
        ? end
        : undefined;
    },
    embeddedJson: (text) => embeddedJson(text, parsedForFields),
    visit(length, value, type) {
      if (length === field.length) visit(type === "number" ? (canonicalNumber(value) ?? value) : value, type);
      return true;
    },
  };
  if (field === "json" || field.startsWith("json."))
    visitJsonFields(visitor, fieldJsonOf(entry), "json".length);
}
