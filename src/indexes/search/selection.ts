/**
 * The entries that a search, a scan or a count is about.
 *
 * @module
 */

import type { Operator } from "../../core/filter-text.ts";

/** One context, or all contexts whose ids begin with `id`. */
export interface ContextPart {
  readonly id: string;
  readonly isPrefix: boolean;
}

export function isInPart({ id, isPrefix }: ContextPart, contextId: string): boolean {
  return isPrefix ? contextId.startsWith(id) : contextId === id;
}

/** Matches an entry in which `field` has one of `values`, or a value that compares so with the only one; with `!`, all other entries. */
export interface FieldFilter {
  /** `key`, `by`, `cause`, `meta.NAME`, `json.PATH`, `span.NAME` or `step.NAME`. */
  readonly field: string;
  /** `=` unless set. */
  readonly operator?: Operator;
  readonly values: readonly string[];
}

/** Erased entries and erasure records match no selection. */
export interface Selection {
  readonly contexts: ContextPart;
  /** Plain text: any word may occur, and every quoted phrase must. Empty matches all entries. */
  readonly text: string;
  /** All must match. */
  readonly filters: readonly FieldFilter[];
  /** Inclusive. */
  readonly sinceNs: bigint | undefined;
  /** Exclusive. */
  readonly untilNs: bigint | undefined;
  /** The field that has an entry's time, such as `meta.time` of imported entries. Empty for the time of the append. */
  readonly timeField: string;
}
