/**
 * A tally with the names of its groups and fields.
 *
 * @module
 */
import type { Tallied } from "./tally.js";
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
export declare function countsOf(tally: Tallied, names: CountNames, notices: readonly string[]): Counts;
/** Returns the fields whose sum of 0 means unknown: the totals have no value of them, and some calls lack one. */
export declare function unknownSums({ summed }: CountTotals, { notices }: Counts): string[];
/** Returns counts as plain HTTP and the command line give them. Sums have all their digits, which `JSON.stringify` would round. */
export declare function countsJson(counts: Counts, gaps: readonly string[], next?: string): string;
