/**
 * Reads a stream from its start, and follows it to its end or the death of its producer.
 *
 * @module
 */
import { type Chunk } from "./chunks.js";
import { type Change, type Stream, type StreamLog } from "./stream-log.js";
export type Ending = Exclude<Change, "running">;
/** Yields the batches of a stream, the empty ones too, and returns how it ended. */
export declare function follow(log: StreamLog, stream: Stream, signal?: AbortSignal): AsyncGenerator<Chunk[], Ending>;
