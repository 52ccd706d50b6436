/**
 * Reads a stream from its start, and follows it to its end or the death of its producer.
 *
 * @module
 */
import { type Chunk } from "./chunks.js";
import { type Change, type Stream, type StreamLog } from "./stream-log.js";
/** `incomplete`: the beginning of the message that the stream continues is erased. */
export type Ending = Exclude<Change, "running"> | "incomplete";
/** Yields the batches of a stream, the empty ones too, and returns how it ended. */
export type Batches = AsyncGenerator<Chunk[], Ending>;
export declare function follow(log: StreamLog, stream: Stream, signal?: AbortSignal): Batches;
/** Reads a stream that is not the current one. Its last batches may have been stored after the start of the next. */
export declare function readEarlier(log: StreamLog, stream: Stream): Batches;
