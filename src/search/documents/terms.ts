/**
 * The terms under which the index has a document, and those that it is asked for by a filter.
 *
 * @module
 */

import type { FieldFilter } from "../selection.ts";
import { visitWords, type WordVisitor } from "../text/words.ts";
import type { DocumentTerms, EntryDocument } from "./document.ts";
import { documentLimits } from "./document-limits.ts";
import { isIndexed } from "./fields.ts";

/** The term of a document that has more fields than the index takes. */
const overflowTerm = "\0";
/** Among short entries the shorter is not the better: "Thanks, the deploy worked" would outrank the message that explains it. */
const lengthMin = 100;

export function termsOf({ passages, fields }: EntryDocument): DocumentTerms {
  const words: string[] = [];
  let length = 0;
  const add: WordVisitor = ({ parts, terms }) => {
    for (const term of terms) words.push(term);
    length += parts.length;
  };
  for (const passage of passages) visitWords(passage, add);
  const fieldTerms = fields.map(([name, value]) => fieldTerm(name, value));
  if (fields.length > documentLimits.indexedFieldsMax) fieldTerms.push(overflowTerm);
  return { words, length: Math.max(length, lengthMin), fieldTerms };
}

/** Returns terms of which every matching entry has one; undefined if the index cannot narrow by the filter. */
export function filterTerms({ field, values }: FieldFilter): readonly string[] | undefined {
  if (!values.every((value) => isIndexed(field, value))) return undefined;
  const terms = values.map((value) => fieldTerm(field, value));
  return field.startsWith("json") ? [...terms, overflowTerm] : terms;
}

/** Returns the term of the entries that name `context@sequence` as a cause. */
export function causeTerm(reference: string): string {
  return fieldTerm("cause", reference);
}

/** No word has a NUL. */
function fieldTerm(name: string, value: string): string {
  return `${name}\0${value}`;
}
