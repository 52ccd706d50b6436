/**
 * Values of any size: `put` splits what is too large for one entry, `read` joins it.
 *
 * @module
 */
import type { ErasedAttachment, PendingNode, Remnant } from "../gen/converge/ledger/v1/erasure_pb.js";
import type { AppendBatchResponse } from "../gen/converge/ledger/v1/ledger_pb.js";
import type { LedgerEntry } from "./entry.js";
import { type EraseOptions, type ErasureCalls } from "./erasure-calls.js";
import type { AppendOptions, EntryOptions, LedgerClient } from "./ledger-client.js";
import type { CallOptions } from "./call.js";
import { type NewValue, type PartList, type Value } from "./split-value.js";
export type Receipt = AppendBatchResponse["receipts"][number] & {
    /** The id of the entry's context. It is not enumerable, so `{ ...receipt }` does not copy it. */
    readonly context: string;
};
/** An entry that was read, or its sequence. */
export type ValueEntry = LedgerEntry | number | bigint;
/** A value that is fetched while it is read. Each method, and each loop over it, reads it from the beginning. */
export interface StoredValue extends AsyncIterable<Uint8Array> {
    bytes(): Promise<Uint8Array>;
    text(): Promise<string>;
    json<T = unknown>(): Promise<T>;
    stream(): ReadableStream<Uint8Array>;
}
export interface ErasedValue {
    /** Nodes that may still have something of it. */
    readonly pending: readonly PendingNode[];
    /** Places in the storage where its bytes can stay; set on PostgreSQL. */
    readonly remnants?: readonly Remnant[];
    /** The feedback and the long outputs of the entry, if it has any. Those with `whyStays` are not erased. */
    readonly attachments?: readonly ErasedAttachment[];
}
export interface ValueCalls {
    /** Like `append`, for a value of any size, also from a stream. The receipt is that of the entry with the key. */
    put(contextId: string, key: string, value: Value, options?: EntryOptions): Promise<Receipt>;
    /**
     * Like `appendBatch`, for any number of values of any size, with one receipt for each. What fits in one batch is stored all or
     * none. More is stored in order, so if the last value is there, all are.
     */
    putBatch(contextId: string, values: Iterable<NewValue>, options?: AppendOptions): Promise<Receipt[]>;
    /** Returns the value of an entry: its payload, or its joined parts. Makes no call for a given entry that was not split. */
    read(contextId: string, entry: ValueEntry, options?: CallOptions): StoredValue;
    /** Erases an entry together with its parts, feedback, long outputs and copies in traces. It is incomplete if one of `attachments` has `whyStays`. */
    eraseValue(contextId: string, entry: ValueEntry, options?: EraseOptions): Promise<ErasedValue>;
}
type Calls = Pick<LedgerClient, "get" | "last" | "erase">;
type PutCalls = Pick<LedgerClient, "appendBatch" | "why">;
export declare function valueCalls(ledger: Calls & PutCalls): ValueCalls & Pick<ErasureCalls, "erase">;
/** Like `rangesOfValue`. An entry that cannot be read goes alone, and `onDamage` gets the reason if it is damaged. */
export declare function rangesOfSequence(ledger: Calls, contextId: string, sequence: bigint, how: CallOptions, onDamage?: (reason: string) => Promise<void>): Promise<{
    from: bigint;
    to: bigint;
}[]>;
/** Returns what an entry says about the parts of its value, or undefined if its payload is the value. */
export declare function partListOf(entry: LedgerEntry): PartList | undefined;
export {};
