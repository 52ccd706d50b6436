/**
 * Numbers the groups of a tally from 0 on. A group has no object of its own, and finding it builds no text.
 *
 * @module
 */
/** One value for each name that is grouped by; null where an entry has none. */
export type GroupValues = readonly (string | null)[];
export declare class GroupNumbers {
    #private;
    /** An estimate of its memory. */
    bytes: number;
    /** All calls give the same number of values. */
    numberOf(group: GroupValues): number;
    valuesOf(group: number): GroupValues;
}
