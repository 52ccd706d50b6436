/**
 * Exact sums of decimal numbers. They do not depend on the order of the terms, so parts of a count add up to the same result.
 *
 * @module
 */
/** The number `units` / 10^`scale`. */
export interface Decimal {
    readonly units: bigint;
    readonly scale: number;
}
export declare const zero: Decimal;
/** Reads digits with an optional sign, fraction and exponent. Returns undefined for other text, and for more than `lengthMax` characters. */
export declare function parseDecimal(text: string, lengthMax: number): Decimal | undefined;
export declare function addDecimals(a: Decimal, b: Decimal): Decimal;
/** Returns a number of JSON, without an exponent. */
export declare function decimalText({ units, scale }: Decimal): string;
