/**
 * The request and the answer of a count.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Tallied } from "../../core/tally.ts";
import { checkFieldName, checkSelection } from "../../indexes/search/documents/check-selection.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import { checkNames } from "./check-names.ts";

export interface CountRequest {
  readonly selection: Selection;
  readonly groupBy: readonly string[];
  /** Fields, like `medians` and `p95s`. */
  readonly sums: readonly string[];
  readonly medians?: readonly string[];
  readonly p95s?: readonly string[];
  /** The number of groups with the highest values of `sort`; 0 for all. */
  readonly top?: number;
  /** `count`, a field, `sum(FIELD)`, `median(FIELD)` or `p95(FIELD)`. */
  readonly sort?: string;
  /** Empty for UTC. */
  readonly timeZone: string;
  readonly allowGaps: boolean;
  readonly pageToken: string;
}

export interface CountPage {
  readonly tally: Tallied;
  readonly gaps: readonly string[];
  /** Why the count may differ from what happened. */
  readonly notices: readonly string[];
  /** Empty unless the answer was cut. */
  readonly nextPageToken: string;
}

export type CountBounds = Readonly<Record<"countEntriesMax" | "countBytesMax" | "countGroupsMax", number>>;

/** Throws INVALID_ARGUMENT. */
export function checkCountRequest({ selection, sums, medians = [], p95s = [] }: CountRequest): void {
  checkSelection(selection);
  for (const [parameter, fields] of Object.entries({ sums, medians, p95s })) {
    checkNames(parameter, fields, limits.countSumsMax);
    for (const field of fields) checkFieldName(field, parameter);
  }
}
