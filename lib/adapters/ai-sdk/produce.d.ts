/**
 * Stores a stream while it is produced. The producer needs no watch: a gap between the sequences of its own entries shows that
 * another process has written, perhaps to stop it.
 *
 * @module
 */
import { type Stream, type StreamLog } from "./stream-log.js";
/** `signal` aborts when the stream is stopped, replaced, deleted or given up by its readers. */
export type MakeStream = (signal: AbortSignal) => ReadableStream<string> | Promise<ReadableStream<string>>;
export interface ProduceOptions {
    readonly flushMs: number;
    readonly onError: (error: unknown) => void;
}
/** A batch may begin just before a heartbeat is due, and must still arrive before readers give the producer up. */
export declare function flushMsMaxOf(silenceMs: number): number;
/** Resolves when the source has ended or is cancelled. */
export declare function produce(log: StreamLog, stream: Stream, makeStream: MakeStream, { flushMs, onError }: ProduceOptions): Promise<void>;
