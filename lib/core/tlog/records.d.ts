import { type EntryRecord } from "../entry.js";
import { LedgerError } from "../errors.js";
import { type Hash } from "../hasher.js";
/** Reads the fields of one record from front to back. Every method throws INVALID_ARGUMENT naming the record and the field. */
export declare class RecordReader {
    #private;
    /** `what` names the record in messages. */
    constructor(bytes: Uint8Array, what: string, bytesMax?: number);
    /** Moves over bytes that are always the same. */
    header(header: Uint8Array): void;
    u32(field: string): number;
    /** Reads an integer of 8 bytes that is between `min` and `max`. */
    u64(field: string, bounds: {
        readonly min: bigint;
        readonly max: bigint;
    }): bigint;
    /** Reads text with its length in front, `min` to `max` bytes. */
    text(field: string, bounds: {
        readonly min: number;
        readonly max: number;
    }): string;
    /** Returns a copy of the next `length` bytes. */
    raw(length: number, field: string): Uint8Array;
    end(): void;
    malformed(fault: string, options?: ErrorOptions): LedgerError;
}
/** Throws INVALID_ARGUMENT unless `bytes` are exactly the canonical record of an entry that a ledger can hold. */
export declare function parseEntryRecord(bytes: Uint8Array): EntryRecord;
/** A context's size and root, as the log of logs has them. */
export interface HeadRecord {
    readonly contextId: string;
    /** At least 1. */
    readonly generation: number;
    /** At least 1. */
    readonly size: number;
    readonly root: Hash;
}
/** Returns the bytes whose hash, after a 0x00, is the leaf in the log of logs. */
export declare function headRecord({ contextId, generation, size, root }: HeadRecord): Uint8Array;
/** Throws INVALID_ARGUMENT unless `bytes` are exactly what {@link headRecord} writes. */
export declare function parseHeadRecord(bytes: Uint8Array): HeadRecord;
