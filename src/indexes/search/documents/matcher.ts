/**
 * Decides whether an entry belongs to a selection. The index only proposes candidates.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import type { FieldFilter, Selection } from "../selection.ts";
import { parseQueryText, type QueryText } from "../text/query-text.ts";
import { fieldTimeNs } from "../../../core/field-time.ts";
import { fieldTest, fieldValues } from "./fields.ts";
import { findingsOf } from "./findings.ts";
import { isSearchable } from "./searchable.ts";

type EntryTest = (entry: Entry) => boolean;

/** It does not look at `Selection.contexts`. */
export class Matcher {
  readonly query: QueryText;
  /** True if the text has no word, as `???` has none. An empty text and `*` match all entries. */
  readonly matchesNothing: boolean;
  readonly #selection: Selection;
  readonly #headerFilters: readonly EntryTest[];
  readonly #payloadFilters: readonly EntryTest[];

  constructor(selection: Selection) {
    this.query = parseQueryText(selection.text);
    this.matchesNothing = this.query.words.length === 0 && /[^\s*]/.test(selection.text);
    this.#selection = selection;
    const needsPayload = ({ field }: FieldFilter): boolean => /^(?:json|span)\./.test(field);
    this.#headerFilters = selection.filters.filter((filter) => !needsPayload(filter)).map(fieldTest);
    this.#payloadFilters = selection.filters.filter(needsPayload).map(fieldTest);
  }

  matches(entry: Entry): boolean {
    return !this.matchesNothing && this.passesFilters(entry) && this.#hasText(entry);
  }

  /** Tells if an entry passes the filters and the bounds of time, whatever its words are. */
  passesFilters(entry: Entry): boolean {
    return (
      isSearchable(entry) &&
      passes(entry, this.#headerFilters) &&
      this.#isInTime(entry) &&
      passes(entry, this.#payloadFilters)
    );
  }

  /** Returns nanoseconds since 1970; undefined if the selection's time field has no time in this entry. */
  timeOf(entry: Entry): bigint | undefined {
    const { timeField } = this.#selection;
    if (timeField === "") return entry.appendedAtNs;
    for (const value of fieldValues(entry, timeField)) {
      const timeNs = fieldTimeNs(value);
      if (timeNs !== undefined) return timeNs;
    }
    return undefined;
  }

  #isInTime(entry: Entry): boolean {
    const { sinceNs, untilNs } = this.#selection;
    if (sinceNs === undefined && untilNs === undefined) return true;
    const timeNs = this.timeOf(entry);
    if (timeNs === undefined) return false;
    return (sinceNs === undefined || timeNs >= sinceNs) && (untilNs === undefined || timeNs < untilNs);
  }

  #hasText(entry: Entry): boolean {
    return this.query.words.length === 0 || findingsOf(entry, this.query).isMatch();
  }
}

function passes(entry: Entry, filters: readonly EntryTest[]): boolean {
  return filters.every((test) => test(entry));
}
