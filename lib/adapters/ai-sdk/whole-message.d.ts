/**
 * After a tool in the page or an approval, the SDK continues a message in a new stream, and it replaces the whole message with a
 * replay. So a replay needs the beginning too: the message that was stored with the stream, or else the earlier streams with its id.
 *
 * @module
 */
import { type Chunk, type ChunkEvent } from "./chunks.js";
import { type Batches, type Ending } from "./follow.js";
import type { Stream, StreamLog } from "./stream-log.js";
/** Like `follow`, with the beginning of the message after the `start` event. */
export declare function followMessage(log: StreamLog, stream: Stream, signal?: AbortSignal): Batches;
/** Returns the first `start` event of a stream, and reads no further. */
export declare function startEventOf(batches: Batches): Promise<ChunkEvent | undefined>;
export declare function readAll(batches: Batches): Promise<{
    chunks: Chunk[];
    ending: Ending;
}>;
