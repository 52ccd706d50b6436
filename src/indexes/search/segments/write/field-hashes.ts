/**
 * Turns the fields of an entry into the hashes of their terms. The hash of a path continues that of its parent, so no term is built.
 *
 * @module
 */

import type { Entry } from "../../../../core/entry.ts";
import { embeddedJson } from "../../../../core/payload.ts";
import { type EmbeddedValues, indexedJsonOf } from "../../documents/entry-json.ts";
import { indexedOwnFieldsOf } from "../../documents/fields.ts";
import { type JsonFieldVisitor, visitJsonFields } from "../../documents/json-fields.ts";
import { indexedJsonValue, isFieldOverflow, isIndexedMember } from "../../documents/indexed-fields.ts";
import { fieldSeparator, overflowTerm } from "../../documents/terms.ts";
import type { ValueType } from "../../documents/value-test.ts";
import { joinedPrefix, prefixHash, termHash, type TermPrefix, termPrefix } from "../format/hashes.ts";
import type { Occurrences } from "./occurrences.ts";

/** It ends after one field more than `indexedFieldsMax`; only `json` fields are ever left out. */
export function addFields(
  occurrences: Occurrences,
  seed: number,
  entry: Entry,
  embedded: EmbeddedValues,
): void {
  const hasher = new FieldHasher(occurrences, embedded);
  for (const [name, value] of indexedOwnFieldsOf(entry)) hasher.add(termPrefix(seed, name), value);
  visitJsonFields(hasher, indexedJsonOf(entry), termPrefix(seed, "json"));
  if (hasher.hasOverflowed) occurrences.add(termHash(seed, overflowTerm));
}

class FieldHasher implements JsonFieldVisitor<TermPrefix> {
  readonly #occurrences: Occurrences;
  readonly #embedded: EmbeddedValues;
  #fields = 0;

  constructor(occurrences: Occurrences, embedded: EmbeddedValues) {
    this.#occurrences = occurrences;
    this.#embedded = embedded;
  }

  get hasOverflowed(): boolean {
    return isFieldOverflow(this.#fields);
  }

  add(name: TermPrefix, value: string): void {
    this.#occurrences.add(prefixHash(joinedPrefix(name, fieldSeparator, value)));
    this.#fields += 1;
  }

  memberPath(path: TermPrefix, name: string): TermPrefix | undefined {
    return isIndexedMember(path.length, name) ? joinedPrefix(path, ".", name) : undefined;
  }

  embeddedJson(text: string): unknown {
    return embeddedJson(text, this.#embedded.parseForIndexedFields);
  }

  visit(path: TermPrefix, written: string, type: ValueType): boolean {
    const value = indexedJsonValue(written, type);
    if (value !== undefined) this.add(path, value);
    return !this.hasOverflowed;
  }
}
