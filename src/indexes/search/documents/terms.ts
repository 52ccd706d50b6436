/**
 * The terms of fields, and those that the index is asked for by a filter.
 *
 * @module
 */

import type { FieldFilter } from "../selection.ts";
import { wordsOf } from "../text/words.ts";
import { isIndexed } from "./fields.ts";
import { indexedSpellings } from "./numbers.ts";
import { isNumericSpanField } from "../../../readers/formats/otel/span-fields.ts";

/** Between the name and the value in the term of a field. No word has it. */
export const fieldSeparator = "\0";
/** The term of a document that has more fields than the index takes. */
export const overflowTerm = "\0";
const nonFiniteWords = wordsOf("nan infinity");
/** Among short entries the shorter is not the better: "Thanks, the deploy worked" would outrank the message that explains it. */
export const lengthMin: number = 100;

/** Returns groups of terms. Every matching entry has a term of each; there is none if the index cannot narrow by the filter. */
export function filterGroups(filter: FieldFilter): readonly (readonly string[])[] {
  const terms = equalityTerms(filter);
  if (terms === undefined) return [];
  if (!filter.field.startsWith("json")) return [terms];
  // Version 0.3.0 indexes only the words of JSON with NaN or Infinity. Such an entry has one of these, and the words of its value.
  const groups = [nonFiniteWords, firstWords(spellingsOf(filter))].filter((words) => words !== undefined);
  return groups.map((words) => [...terms, ...words]);
}

/** In a segment of the current revision, every matching entry has one of these terms. Undefined if the index has no such terms. */
export function equalityTerms(filter: FieldFilter): readonly string[] | undefined {
  const { field, operator = "=" } = filter;
  const spellings = spellingsOf(filter);
  if (operator !== "=" || !spellings.every((value) => isIndexed(field, value))) return undefined;
  const terms = spellings.map((value) => fieldTerm(field, value));
  return field.startsWith("json") ? [...terms, overflowTerm] : terms;
}

function spellingsOf({ field, values }: FieldFilter): string[] {
  const mayBeNumber = field.startsWith("json") || isNumericSpanField(field);
  return [...new Set(mayBeNumber ? [...values, ...values.flatMap(indexedSpellings)] : values)];
}

/** Returns the first term of each value, also as Python writes a float; undefined if a value has no word. */
function firstWords(values: readonly string[]): string[] | undefined {
  const words = new Set<string>();
  for (const value of values.flatMap((text) => [text, ...floatSpellings(text)])) {
    const [word] = wordsOf(value);
    if (word === undefined) return undefined;
    words.add(word);
  }
  return [...words];
}

function floatSpellings(text: string): string[] {
  if (indexedSpellings(text).length === 0) return [];
  const exponential = Number(text).toExponential();
  return [exponential.replace(/(?<=e[+-])\d$/, "0$&"), ...(/^-?\d+$/.test(text) ? [`${text}.0`] : [])];
}

/** Returns the term of the entries that name `context@sequence` as a cause. */
export function causeTerm(reference: string): string {
  return fieldTerm("cause", reference);
}

function fieldTerm(name: string, value: string): string {
  return `${name}${fieldSeparator}${value}`;
}
