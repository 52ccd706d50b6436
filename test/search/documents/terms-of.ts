import type { Entry } from "../../../src/core/entry.ts";
import { documentLimits } from "../../../src/core/document-limits.ts";
import { indexedFieldsOf } from "../../../src/indexes/search/documents/fields.ts";
import { entryTextOf, labelledText } from "../../../src/indexes/search/documents/passages.ts";
import { isSearchable } from "../../../src/indexes/search/documents/searchable.ts";
import type { Field } from "../../../src/readers/formats/otel/span-fields.ts";
import { lengthMin, overflowTerm } from "../../../src/indexes/search/documents/terms.ts";
import { aliasTerm } from "../../../src/indexes/search/text/word-forms.ts";
import { visitWords } from "../../../src/indexes/search/text/words.ts";

export interface EntryDocument {
  readonly passages: readonly string[];
  readonly fields: readonly Field[];
}

/** Returns undefined for tombstones and erasure records. */
export function documentOf(entry: Entry): EntryDocument | undefined {
  if (!isSearchable(entry)) return undefined;
  return { passages: entryTextOf(entry).passages.map(labelledText), fields: indexedFieldsOf(entry) };
}

function fieldTermsOf(fields: readonly Field[]): string[] {
  const terms = fields.map(([name, value]) => `${name}\0${value}`);
  return fields.length > documentLimits.indexedFieldsMax ? [...terms, overflowTerm] : terms;
}

export interface DocumentTerms {
  /** Scored terms, each as often as it occurs. */
  readonly words: readonly string[];
  /** The length for BM25. */
  readonly length: number;
  readonly fieldTerms: readonly string[];
}

/** The terms that the index must have for a document, found without its table of words. */
export function termsOf(document: EntryDocument): DocumentTerms {
  const words: string[] = [];
  let length = 0;
  for (const passage of document.passages)
    visitWords(passage, ({ parts, terms }) => {
      words.push(...terms, ...terms.flatMap((term) => aliasTerm(term) ?? []));
      length += parts.length;
    });
  return { words, length: Math.max(length, lengthMin), fieldTerms: fieldTermsOf(document.fields) };
}
