/**
 * The exact sums of one field, for each row of a tally. Usual numbers are added as integers in doubles, and only the others as
 * decimals.
 *
 * @module
 */
import { type Decimal } from "./decimal.js";
export interface FieldSum {
    readonly sum: Decimal;
    /** The numbers that were added. */
    readonly values: number;
    /** The values that are no numbers. */
    readonly skipped: number;
}
export declare class SumColumn {
    #private;
    /** An estimate of its memory. */
    get bytes(): number;
    /** Adds the decimal that JavaScript prints for `value`. */
    addNumber(row: number, value: number): void;
    add(row: number, { sum, values, skipped }: FieldSum): void;
    at(row: number): FieldSum;
}
