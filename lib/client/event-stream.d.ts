/**
 * The streams of EraseConversations and ExportUser, with the client's time limit and retries.
 *
 * @module
 */
import { type RetryPolicy } from "./retry.js";
interface AnyEvent {
    readonly case: string | undefined;
}
export interface EventStream<Event extends AnyEvent> {
    /** Such as `erasure`, for messages. */
    readonly name: string;
    /** What to do after the time limit. */
    readonly remedy: string;
    readonly open: (signal: AbortSignal) => AsyncIterable<{
        readonly event: Event;
    }>;
    /** Throws the failure that ends the call. */
    readonly explain: (error: unknown) => never;
    /** Tells if an event reports work that a repetition need not do again. */
    readonly isProgress?: (event: Event) => boolean;
    readonly policy: RetryPolicy;
    /** True if the call is also repeated after its first event, so that events may come twice. */
    readonly restarts: boolean;
}
/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export declare function streamEvents<Event extends AnyEvent>(stream: EventStream<Event>, signal: AbortSignal | undefined): AsyncGenerator<Event, void>;
export {};
