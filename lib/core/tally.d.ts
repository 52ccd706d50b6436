/**
 * Counts and sums by group. The server adds entries to a tally, and the client adds the server's answers to one.
 *
 * @module
 */
import { type Decimal } from "./decimal.js";
import { type GroupValues } from "./group-numbers.js";
import { type FieldSum } from "./sum-column.js";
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
export declare const totalRow = 0;
/** Percentiles and the order of groups do not follow from those of the parts. */
export declare function isAddedUpByServer(request: {
    readonly medians?: readonly string[];
    readonly p95s?: readonly string[];
    readonly top?: number;
    readonly sort?: string;
}): boolean;
/** Returns undefined for a value that a count skips. */
export declare function decimalIn(text: string): Decimal | undefined;
/** Returns the totals of one entry, from the values of each summed field. */
export declare function totalsOf(fields: readonly (readonly string[])[]): Totals;
/** A table with a row for the total, and one for each group. */
export declare class Tally {
    #private;
    /** Characters of the values of all groups. */
    valueLength: number;
    constructor(summedFields: number);
    get total(): Totals;
    /** The number of groups. */
    get size(): number;
    /** An estimate of its memory. */
    get bytes(): number;
    /** Adds the group if it is new. */
    rowOf(values: GroupValues): number;
    add(row: number, { count, sums }: Totals): void;
    addGroup(values: GroupValues, totals: Totals): void;
    addOne(row: number): void;
    /** `field` is a position among the summed fields. */
    addValue(row: number, field: number, value: number | string): void;
    groupRows(): Generator<number, void>;
    valuesAt(row: number): GroupValues;
    totalsAt(row: number): Totals;
    /** Returns the groups in the order of their values. */
    groups(): Group[];
}
export declare function lengthOf(values: GroupValues): number;
/** Null comes last. */
export declare function compareValues(a: GroupValues, b: GroupValues): number;
