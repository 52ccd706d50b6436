/**
 * Counts and sums by group. The server adds entries to a tally, and the client adds the server's answers to one.
 *
 * @module
 */

import { addDecimals, type Decimal, parseDecimal, zero } from "./decimal.ts";
import { compareCodePoints } from "./entry.ts";

/** One value for each name that is grouped by; null where an entry has none. */
export type GroupValues = readonly (string | null)[];

export interface FieldSum {
  readonly sum: Decimal;
  /** The numbers that were added. */
  readonly values: number;
  /** The values that are no numbers. */
  readonly skipped: number;
}

export interface Totals {
  readonly count: number;
  /** One for each summed field. */
  readonly sums: readonly FieldSum[];
}

export interface Group {
  readonly values: GroupValues;
  readonly totals: Totals;
}

/** Longer values are skipped. */
const numberLengthMax = 100;
const noSum: FieldSum = { sum: zero, values: 0, skipped: 0 };

/** Returns the totals of one entry, from the values of each summed field. */
export function totalsOf(fields: readonly (readonly string[])[]): Totals {
  const sumOf = (texts: readonly string[]): FieldSum => {
    const numbers = texts.flatMap((text) => parseDecimal(text, numberLengthMax) ?? []);
    return {
      sum: numbers.reduce(addDecimals, zero),
      values: numbers.length,
      skipped: texts.length - numbers.length,
    };
  };
  return { count: 1, sums: fields.map(sumOf) };
}

export class Tally {
  /** Of all entries, each once, although an entry may be in several groups. */
  total: Totals;
  /** Characters of the values of all groups. */
  valueLength = 0;
  readonly #groups = new Map<string, { readonly values: GroupValues; totals: Totals }>();

  constructor(summedFields: number) {
    this.total = { count: 0, sums: Array.from({ length: summedFields }, () => noSum) };
  }

  get size(): number {
    return this.#groups.size;
  }

  addTotal(totals: Totals): void {
    this.total = added(this.total, totals);
  }

  addGroup(values: GroupValues, totals: Totals): void {
    const name = JSON.stringify(values);
    const group = this.#groups.get(name);
    if (group !== undefined) {
      group.totals = added(group.totals, totals);
      return;
    }
    // A value may be a slice that keeps its whole payload in memory.
    this.#groups.set(name, { values: JSON.parse(name) as GroupValues, totals });
    this.valueLength += name.length;
  }

  /** Returns the groups in the order of their values, with null last. */
  groups(): Group[] {
    return [...this.#groups.values()].sort((a, b) => compareValues(a.values, b.values));
  }
}

function added(a: Totals, b: Totals): Totals {
  const sums = a.sums.map(({ sum, values, skipped }, index): FieldSum => {
    const other = b.sums[index] ?? noSum;
    return {
      sum: addDecimals(sum, other.sum),
      values: values + other.values,
      skipped: skipped + other.skipped,
    };
  });
  return { count: a.count + b.count, sums };
}

function compareValues(a: GroupValues, b: GroupValues): number {
  for (const [index, value] of a.entries()) {
    const other = b[index] ?? null;
    if (value === other) continue;
    return value === null ? 1 : other === null ? -1 : compareCodePoints(value, other);
  }
  return 0;
}
