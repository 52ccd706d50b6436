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
    /** True to include the beginning of a message that the stream continues. */
    readonly isWholeMessage?: boolean;
}
/** Makes no call until the stream is read. */
export declare function replay(log: StreamLog, stream: Stream, { skipCharacters, keepAlive, isWholeMessage }: ReplayOptions): ReadableStream<string>;
export {};
