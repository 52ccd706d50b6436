/**
 * A tally with the names of its groups and fields.
 *
 * @module
 */

import { decimalText } from "./decimal.ts";
import type { Tally, Totals } from "./tally.ts";

/** The records are by field. */
export interface CountTotals {
  readonly count: number;
  readonly sums: Readonly<Record<string, number>>;
  /** The sums with all their digits. */
  readonly exactSums: Readonly<Record<string, string>>;
  /** The numbers that were added. */
  readonly summed: Readonly<Record<string, number>>;
  /** The values that are no numbers. */
  readonly skipped: Readonly<Record<string, number>>;
}

export interface CountGroup extends CountTotals {
  /** By the names of `groupBy`; null where the entries have no value. */
  readonly group: Readonly<Record<string, string | null>>;
}

/** The totals count each entry once, also one that is in several groups because its field is in a list. */
export interface Counts extends CountTotals {
  /** In the order of their values. */
  readonly groups: readonly CountGroup[];
  /** Set if a count of steps may differ from what happened: each cause, with its remedy. */
  readonly notices?: readonly string[];
}

export function countsOf(
  tally: Tally,
  groupBy: readonly string[],
  sums: readonly string[],
  notices: readonly string[] = [],
): Counts {
  const groups = tally.groups().map(({ values, totals }) => ({
    group: Object.fromEntries(groupBy.map((name, index) => [name, values[index] ?? null])),
    ...named(totals, sums),
  }));
  return { ...named(tally.total, sums), groups, ...(notices.length > 0 && { notices }) };
}

function named(totals: Totals, fields: readonly string[]): CountTotals {
  const byField = <Value>(valueOf: (sum: Totals["sums"][number]) => Value): Record<string, Value> =>
    Object.fromEntries(totals.sums.map((sum, index) => [fields[index] ?? "", valueOf(sum)]));
  return {
    count: totals.count,
    sums: byField(({ sum }) => Number(decimalText(sum))),
    exactSums: byField(({ sum }) => decimalText(sum)),
    summed: byField(({ values }) => values),
    skipped: byField(({ skipped }) => skipped),
  };
}

/** Returns counts as plain HTTP and the command line give them. Sums have all their digits, which `JSON.stringify` would round. */
export function countsJson(counts: Counts, gaps: readonly string[], next?: string): string {
  const totalsText = ({ count, exactSums }: CountTotals): string => {
    const sums = Object.entries(exactSums).map(([field, sum]) => `${JSON.stringify(field)}:${sum}`);
    return `"count":${count},"sums":{${sums.join(",")}}`;
  };
  const groups = counts.groups.map(
    (group) => `{"group":${JSON.stringify(group.group)},${totalsText(group)}}`,
  );
  const end = JSON.stringify({
    complete: next === undefined && gaps.length === 0,
    gaps,
    notices: counts.notices,
    next,
  }).slice(1);
  return `{${totalsText(counts)},"skipped":${JSON.stringify(counts.skipped)},"groups":[${groups.join(",")}],${end}`;
}
