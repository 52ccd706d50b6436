/**
 * The stream of EraseConversations, with the client's time limit and retries.
 *
 * @module
 */
import type { ErasureEvent } from "./erasure-report.js";
import { type EventStream } from "./event-stream.js";
export type ErasureStream = Pick<EventStream<ErasureEvent>, "open" | "policy" | "restarts">;
/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export declare function streamErasure(stream: ErasureStream, signal: AbortSignal | undefined): AsyncGenerator<ErasureEvent, void>;
