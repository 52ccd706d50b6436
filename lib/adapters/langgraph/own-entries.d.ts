/**
 * What a saver knows of a thread from the receipts of its own entries.
 *
 * @module
 */
import type { Receipt } from "../../client/index.js";
/** Sequences, inclusive, among which no other writer has an entry. */
export interface OwnRange {
    readonly from: bigint;
    readonly to: bigint;
}
/** The checkpoint that some entries belong to. */
export interface Subject {
    readonly checkpointId: string;
    /** The key of the last entry, if that is the checkpoint itself. Undefined for writes. */
    readonly checkpointKey?: string;
}
export declare class OwnEntries {
    #private;
    /** Notes a call that has succeeded, and returns the range that ends with it. */
    add(contextId: string, subjects: readonly Subject[], receipts: readonly Receipt[]): OwnRange;
    /**
     * Returns the newest checkpoint under a key if it has no writes, and this saver has stored the whole thread up to it. That holds for
     * as long as the thread ends with it.
     */
    newestCheckpoint(contextId: string, key: string): {
        sequence: bigint;
        id: string;
    } | undefined;
    forget(contextId: string): void;
}
