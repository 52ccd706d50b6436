import type { Client } from "@connectrpc/connect";
import type { CompactResponse, EraseResponse, ErasureService } from "../gen/converge/ledger/v1/erasure_pb.js";
import type { SendCall } from "./call.js";
/** One entry by its sequence, with its parts; a range with both ends inclusive; or the whole context. */
export type ErasedEntries = number | bigint | {
    readonly from: number | bigint;
    readonly to?: number | bigint;
} | {
    readonly from?: number | bigint;
    readonly to: number | bigint;
} | "all";
export interface EraseOptions {
    /** At most 256 bytes. Every reader sees it, and it cannot be erased. */
    readonly reason?: string;
    readonly signal?: AbortSignal;
}
export interface EraseRangeOptions extends EraseOptions {
    /** Also erases the feedback, copies and long outputs of this entry, as `eraseValue` does. The range must be the entry, or parts of it. */
    readonly attachmentsOf?: bigint | undefined;
}
export interface ErasureCalls {
    /** Destroys the contents of entries, and keeps their hashes. `pending` of the answer names nodes that may still have them. */
    erase(contextId: string, entries: ErasedEntries, options?: EraseRangeOptions): Promise<EraseResponse>;
    /** Gives free space in the storage of the server that answers back to its disk. */
    compact(options?: Pick<EraseOptions, "signal">): Promise<CompactResponse>;
}
export declare function erasureCalls(service: Client<typeof ErasureService>, call: SendCall, callOneNode: SendCall): ErasureCalls;
export declare function isSequence(value: unknown): value is number | bigint;
