/**
 * The `extra` line of evidence that leads from an entry to the log of logs. The rest of the file proves the head record.
 *
 * @module
 */
import { type Hash } from "../hasher.js";
/** A checkpoint of the log of logs with a trusted time. */
export interface Stamp {
    /** A signed note, whose SHA-256 is stamped. */
    readonly checkpoint: string;
    /** An RFC 3161 TimeStampResp. */
    readonly response: Uint8Array;
}
export interface TwoSteps {
    readonly headRecord: Uint8Array;
    readonly entryRecord: Uint8Array;
    /** From the entry to the root in the head record. */
    readonly hashes: readonly Hash[];
    /** Its hashes lead from the head record to the root of its checkpoint. */
    readonly stamp: (Stamp & {
        readonly hashes: readonly Hash[];
    }) | undefined;
}
export declare function hasTwoSteps(extra: Uint8Array): boolean;
export declare function formatTwoSteps({ headRecord, entryRecord, hashes, stamp }: TwoSteps): Uint8Array;
/** Throws INVALID_ARGUMENT unless `extra` is exactly what {@link formatTwoSteps} writes. */
export declare function parseTwoSteps(extra: Uint8Array): TwoSteps;
