/**
 * Every check of what a client may append or name, in one place; the bounds are in `limits.ts`.
 *
 * @module
 */
import type { Metadata } from "./entry.js";
import { LedgerError } from "./errors.js";
/** What a client asks to append. */
export interface AppendInput {
    readonly key: string;
    readonly payload: Uint8Array;
    /** In any order; of pairs with one name the last counts. */
    readonly metadata: Iterable<readonly [string, string]>;
    /** 0 means none. */
    readonly receivedLamport: bigint;
    /** Empty means none. */
    readonly idempotencyKey: string;
}
/** An {@link AppendInput} that passed every check which does not need the context. */
export interface CheckedInput extends Omit<AppendInput, "metadata"> {
    readonly metadata: Metadata;
    /** Payload, key, metadata names and values. */
    readonly bytes: number;
    /** Of an entry that has one already, or that gets it from its idempotency key. */
    readonly id?: string;
}
/** Throws INVALID_ARGUMENT unless `id` can name a context. */
export declare function checkContextId(id: string): void;
/** Returns the input with sorted metadata. Throws INVALID_ARGUMENT or RESOURCE_EXHAUSTED naming the field. */
export declare function checkAppend(input: AppendInput): CheckedInput;
/** Returns the input with its author, which does not count towards the limits of metadata. */
export declare function withAuthor(input: CheckedInput, author: string | undefined): CheckedInput;
/** Checks each input, and all as one batch. */
export declare function checkInputs(inputs: readonly AppendInput[]): CheckedInput[];
/** Throws INVALID_ARGUMENT or RESOURCE_EXHAUSTED unless the inputs fit one batch. */
export declare function checkBatch(inputs: readonly CheckedInput[]): void;
/** Throws INVALID_ARGUMENT; empty means none. */
export declare function checkIdempotencyKey(key: string): void;
/** Throws INVALID_ARGUMENT if no entry can have this key; empty is no filter. */
export declare function checkKeyFilter(key: string): void;
/** Throws INVALID_ARGUMENT if `text` has lone surrogates; returns its size in UTF-8. */
export declare function checkText(field: string, text: string): number;
/** Returns the refusal of a payload with too many bytes. */
export declare function payloadTooLarge(bytes: number | string): LedgerError;
/** Returns the refusal of a batch with too many entries. */
export declare function batchTooLong(entries: number | string): LedgerError;
/** Returns the refusal of metadata with too many pairs. */
export declare function tooManyPairs(pairs: number | string): LedgerError;
