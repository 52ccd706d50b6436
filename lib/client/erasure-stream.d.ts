/**
 * The stream of EraseConversations, with the client's time limit and retries.
 *
 * @module
 */
import type { EraseConversationsResponse } from "../gen/converge/ledger/v1/erasure_pb.js";
import type { ErasureEvent } from "./erasure-report.js";
import { type RetryPolicy } from "./retry.js";
export interface ErasureStream {
    readonly open: (signal: AbortSignal) => AsyncIterable<EraseConversationsResponse>;
    readonly policy: RetryPolicy;
    /** True if the call is also repeated after its first event, so that events may come twice. */
    readonly restarts: boolean;
}
/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export declare function streamErasure(stream: ErasureStream, signal: AbortSignal | undefined): AsyncGenerator<ErasureEvent, void>;
