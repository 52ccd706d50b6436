/**
 * A stored stream as the text that its producer wrote.
 *
 * @module
 */
import type { Stream, StreamLog } from "./stream-log.js";
interface ReplayOptions {
    readonly skipCharacters?: number | undefined;
    /** Sent for each heartbeat of the producer. */
    readonly keepAlive?: string;
}
/** Makes no call until the stream is read. */
export declare function replay(log: StreamLog, stream: Stream, { skipCharacters, keepAlive }: ReplayOptions): ReadableStream<string>;
export {};
