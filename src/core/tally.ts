/**
 * Counts and sums by group. The server adds entries to a tally, and the client adds the server's answers to one.
 *
 * @module
 */

import { addDecimals, type Decimal, parseDecimal, zero } from "./decimal.ts";
import { compareCodePoints } from "./entry.ts";
import { GroupNumbers, type GroupValues } from "./group-numbers.ts";
import { type FieldSum, SumColumn } from "./sum-column.ts";

export type { GroupValues };

/** Each list has a value for each field that was asked for; null if it has no number. */
export interface Percentiles {
  readonly medians: readonly (number | null)[];
  readonly p95s: readonly (number | null)[];
  /** The part of their size by which the numbers may have been rounded; 0 if none was. */
  readonly error: number;
}

export interface Totals {
  readonly count: number;
  /** One for each summed field. */
  readonly sums: readonly FieldSum[];
  /** A tally does not add them. */
  readonly percentiles?: Percentiles | undefined;
}

export interface Group {
  readonly values: GroupValues;
  readonly totals: Totals;
}

/** The result of a count, or of a part. */
export type Tallied = Pick<Tally, "total" | "size" | "groups">;

/** The row of a tally that counts each entry once, although an entry may be in several groups. */
export const totalRow = 0;
/** Longer values are skipped. */
const numberLengthMax = 100;
const countBytes = 12;

/** Percentiles and the order of groups do not follow from those of the parts. */
export function isAddedUpByServer(request: {
  readonly medians?: readonly string[];
  readonly p95s?: readonly string[];
  readonly top?: number;
  readonly sort?: string;
}): boolean {
  const { medians = [], p95s = [], top = 0, sort = "" } = request;
  return medians.length > 0 || p95s.length > 0 || top > 0 || sort !== "";
}

/** Returns undefined for a value that a count skips. */
export function decimalIn(text: string): Decimal | undefined {
  return parseDecimal(text, numberLengthMax);
}

/** Returns the totals of one entry, from the values of each summed field. */
export function totalsOf(fields: readonly (readonly string[])[]): Totals {
  return { count: 1, sums: fields.map(sumOf) };
}

function sumOf(texts: readonly string[]): FieldSum {
  const numbers = texts.flatMap((text) => decimalIn(text) ?? []);
  return {
    sum: numbers.reduce(addDecimals, zero),
    values: numbers.length,
    skipped: texts.length - numbers.length,
  };
}

/** A table with a row for the total, and one for each group. */
export class Tally {
  /** Characters of the values of all groups. */
  valueLength = 0;
  readonly #groups = new GroupNumbers();
  readonly #counts = [0];
  readonly #sums: readonly SumColumn[];

  constructor(summedFields: number) {
    this.#sums = Array.from({ length: summedFields }, () => new SumColumn());
  }

  get total(): Totals {
    return this.totalsAt(totalRow);
  }

  /** The number of groups. */
  get size(): number {
    return this.#counts.length - 1;
  }

  /** An estimate of its memory. */
  get bytes(): number {
    let bytes = this.#groups.bytes + this.#counts.length * countBytes;
    for (const column of this.#sums) bytes += column.bytes;
    return bytes;
  }

  /** Adds the group if it is new. */
  rowOf(values: GroupValues): number {
    const row = this.#groups.numberOf(values) + 1;
    if (row === this.#counts.length) {
      this.#counts.push(0);
      this.valueLength += lengthOf(values);
    }
    return row;
  }

  add(row: number, { count, sums }: Totals): void {
    this.#counts[row] = (this.#counts[row] ?? 0) + count;
    for (const [field, sum] of sums.entries()) this.#sums[field]?.add(row, sum);
  }

  addGroup(values: GroupValues, totals: Totals): void {
    this.add(this.rowOf(values), totals);
  }

  addOne(row: number): void {
    this.#counts[row] = (this.#counts[row] ?? 0) + 1;
  }

  /** `field` is a position among the summed fields. */
  addValue(row: number, field: number, value: number | string): void {
    if (typeof value === "number") this.#sums[field]?.addNumber(row, value);
    else this.#sums[field]?.add(row, sumOf([value]));
  }

  *groupRows(): Generator<number, void> {
    for (let row = 1; row <= this.size; row += 1) yield row;
  }

  valuesAt(row: number): GroupValues {
    return this.#groups.valuesOf(row - 1);
  }

  totalsAt(row: number): Totals {
    return { count: this.#counts[row] ?? 0, sums: this.#sums.map((column) => column.at(row)) };
  }

  /** Returns the groups in the order of their values. */
  groups(): Group[] {
    const groups = Array.from(this.groupRows(), (row) => ({
      values: this.valuesAt(row),
      totals: this.totalsAt(row),
    }));
    return groups.sort((a, b) => compareValues(a.values, b.values));
  }
}

export function lengthOf(values: GroupValues): number {
  return JSON.stringify(values).length;
}

/** Null comes last. */
export function compareValues(a: GroupValues, b: GroupValues): number {
  for (const [index, value] of a.entries()) {
    const other = b[index] ?? null;
    if (value === other) continue;
    return value === null ? 1 : other === null ? -1 : compareCodePoints(value, other);
  }
  return 0;
}
