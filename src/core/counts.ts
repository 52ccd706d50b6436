/**
 * A tally with the names of its groups and fields.
 *
 * @module
 */

import { decimalText } from "./decimal.ts";
import { isPartialSumNotice } from "./parsed-sentences.ts";
import type { Tallied, Totals } from "./tally.ts";

/** The records are by field. */
export interface CountTotals {
  readonly count: number;
  readonly sums: Readonly<Record<string, number>>;
  /** The sums with all their digits. */
  readonly exactSums: Readonly<Record<string, string>>;
  /** The numbers that were added. A sum of none is 0, which does not mean that the calls were free. */
  readonly summed: Readonly<Record<string, number>>;
  /** The values that are no numbers. */
  readonly skipped: Readonly<Record<string, number>>;
  /** Set if percentiles were asked for, like the next two. Null for a field without any number. */
  readonly median?: Readonly<Record<string, number | null>>;
  readonly p95?: Readonly<Record<string, number | null>>;
  /** The part of their size by which the numbers of the percentiles may have been rounded; 0 if none was. */
  readonly percentileError?: number;
}

export interface CountGroup extends CountTotals {
  /** By the names of `groupBy`; null where the entries have no value. */
  readonly group: Readonly<Record<string, string | null>>;
}

/** The totals count each entry once, also one that is in several groups because its field is in a list. */
export interface Counts extends CountTotals {
  /** In the order of their values, or that of `top` and `sort`. */
  readonly groups: readonly CountGroup[];
  /** Set if the count may differ from what happened: each cause, with its remedy. */
  readonly notices?: readonly string[];
}

export type CountNames = Readonly<Record<"groupBy" | "sums" | "medians" | "p95s", readonly string[]>>;

export function countsOf(tally: Tallied, names: CountNames, notices: readonly string[]): Counts {
  const groups = tally.groups().map(({ values, totals }) => ({
    group: byName(names.groupBy, values),
    ...named(totals, names),
  }));
  return { ...named(tally.total, names), groups, ...(notices.length > 0 && { notices }) };
}

function named(totals: Totals, names: CountNames): CountTotals {
  const { percentiles } = totals;
  const byField = <Value>(valueOf: (sum: Totals["sums"][number]) => Value): Record<string, Value> =>
    Object.fromEntries(totals.sums.map((sum, index) => [names.sums[index] ?? "", valueOf(sum)]));
  return {
    count: totals.count,
    sums: byField(({ sum }) => Number(decimalText(sum))),
    exactSums: byField(({ sum }) => decimalText(sum)),
    summed: byField(({ values }) => values),
    skipped: byField(({ skipped }) => skipped),
    ...(percentiles && {
      median: byName(names.medians, percentiles.medians),
      p95: byName(names.p95s, percentiles.p95s),
      percentileError: percentiles.error,
    }),
  };
}

function byName<Value>(names: readonly string[], values: readonly Value[]): Record<string, Value | null> {
  return Object.fromEntries(names.map((name, index) => [name, values[index] ?? null]));
}

/** Returns the fields whose sum of 0 means unknown: the totals have no value of them, and some calls lack one. */
export function unknownSums({ summed }: CountTotals, { notices = [] }: Counts): string[] {
  return Object.keys(summed).filter(
    (field) => summed[field] === 0 && notices.some((notice) => isPartialSumNotice(notice, field)),
  );
}

/** Returns counts as plain HTTP and the command line give them. Sums have all their digits, which `JSON.stringify` would round. */
export function countsJson(counts: Counts, gaps: readonly string[], next?: string): string {
  const totalsText = (totals: CountTotals): string => {
    const { count, exactSums, median, p95, percentileError } = totals;
    const unknown = unknownSums(totals, counts);
    const unknownText = unknown.length === 0 ? "" : `,"unknown":${JSON.stringify(unknown)}`;
    const sums = Object.entries(exactSums).map(([field, sum]) => `${JSON.stringify(field)}:${sum}`);
    const percentiles =
      median === undefined ? "" : `,${JSON.stringify({ median, p95, percentileError }).slice(1, -1)}`;
    return `"count":${count},"sums":{${sums.join(",")}}${unknownText}${percentiles}`;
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
