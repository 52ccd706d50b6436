export interface Window {
    /** Exclusive. */
    readonly after: number;
    readonly through: number;
}
/**
 * Cuts a range into windows from its end, each larger than the one before: for reads that begin with the oldest entry, of which the
 * last `limit` are wanted. `isFiltered` if not every sequence has an entry that counts.
 */
export declare function windowsFromEnd({ after, through }: Window, limit: number, isFiltered: boolean): Generator<Window, void>;
/** What is looked at in an entry. */
interface Dated {
    readonly sequence: bigint;
    readonly appendedAtNs: bigint;
}
/**
 * Returns the newest sequence that was appended before a time, 0 if there is none. It yields sequences, and is given the newest entry
 * below each, or of all for 0. Times ascend in a context, so few entries are read.
 */
export declare function sequenceBefore(timeNs: bigint): Generator<bigint, bigint, Dated | undefined>;
export {};
