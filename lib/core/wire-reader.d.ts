/**
 * Reads a protobuf message field by field. Throws RangeError for bytes that end early and numbers that are too long, and
 * TypeError for text that is not UTF-8.
 * [Protocol buffers encoding](https://protobuf.dev/programming-guides/encoding/)
 */
export declare class WireReader {
    #private;
    constructor(bytes: Uint8Array, start?: number, end?: number);
    get done(): boolean;
    /** Reads a varint of at most 53 bits, such as the number and wire type of the next field. */
    uint(): number;
    /** Reads a varint, whose bits beyond the 64th are dropped; `bits` may be up to 70. */
    uint64(bits?: number): bigint;
    /** Reads bytes with their length in front as a view. */
    bytes(): Uint8Array;
    /** Reads so many bytes as a view. */
    take(length: number): Uint8Array;
    /** Reads text with its length in front; more quickly if it is `likely`. */
    text(likely?: string): string;
    /** Returns a reader of a message with its length in front. */
    message(): WireReader;
    /** Passes over the value of a field of this wire type; returns what has its length in front. */
    skip(wireType: number): Uint8Array | undefined;
}
