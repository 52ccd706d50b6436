/**
 * The streams of one id, in one context. The newest `start` entry is the current stream. Its state changes by entries whose
 * idempotency key names the state that they follow, so of several processes that change a state, one succeeds.
 *
 * @module
 */
import { type LedgerClient, type LedgerEntry } from "../../client/index.js";
import { type Chunk } from "./chunks.js";
import type { ChatRequest, Message } from "./message.js";
export type State = "running" | "finished" | "stopped" | "failed" | "interrupted";
/** A state, or what has happened to the stream as a whole. */
export type Change = State | "replaced" | "deleted";
export interface Stream {
    /** The sequence of its `start` entry. */
    readonly start: bigint;
    readonly state: State;
    /** The sequence of the entry that set the state. While the stream runs, it names the producer. */
    readonly since: bigint;
    /** After this long without an entry the producer counts as dead. */
    readonly silenceMs: number;
    /** Null if the stream begins a message, and undefined if the application has not said. */
    readonly continues?: ContinuedMessage | null;
}
export interface ContinuedMessage {
    /** Of the entry that has the message. */
    readonly sequence: number;
    readonly partCount: number;
}
export declare const chunksKey = "chunks";
/** Returns what an entry after its start means for a stream, if anything. */
export declare function changeIn(entry: LedgerEntry, { start }: Stream): Change | undefined;
export declare class StreamLog {
    #private;
    readonly ledger: LedgerClient;
    readonly contextId: string;
    constructor(ledger: LedgerClient, contextId: string);
    newest(key?: string): Promise<LedgerEntry | undefined>;
    latestSequence(): Promise<bigint>;
    current(): Promise<Stream | undefined>;
    /** Yields the streams before this one, the newest first. */
    before({ start }: Stream): AsyncGenerator<Stream, void>;
    /** Returns undefined if the message is erased. */
    message({ sequence }: ContinuedMessage): Promise<Message | undefined>;
    /** Starts a stream that replaces the current one. The metadata has its user and labels. */
    start(silenceMs: number, request?: ChatRequest, metadata?: Record<string, string>): Promise<Stream>;
    /**
     * Returns the sequence of the batch. The first one that starts a message has an idempotency key of its id, which outlasts an erasure.
     * So a later one learns that it continues a message, and names that first batch in the metadata `begunAt`.
     */
    putBatch(stream: Stream, batch: readonly Chunk[], count: number): Promise<bigint>;
    /** Starts a stream unless there is one. */
    startFirst(silenceMs: number, metadata?: Record<string, string>): Promise<Stream | undefined>;
    /** Returns undefined if another change came first. */
    change(stream: Stream, state: State): Promise<Stream | undefined>;
}
