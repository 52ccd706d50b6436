/**
 * Counts and sums by group. The server adds entries to a tally, and the client adds the server's answers to one.
 *
 * @module
 */
import { type Decimal } from "./decimal.js";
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
/** Returns the totals of one entry, from the values of each summed field. */
export declare function totalsOf(fields: readonly (readonly string[])[]): Totals;
export declare class Tally {
    #private;
    /** Of all entries, each once, although an entry may be in several groups. */
    total: Totals;
    /** Characters of the values of all groups. */
    valueLength: number;
    constructor(summedFields: number);
    get size(): number;
    addTotal(totals: Totals): void;
    addGroup(values: GroupValues, totals: Totals): void;
    /** Returns the groups in the order of their values, with null last. */
    groups(): Group[];
}
