/** One byte of flags, four of length. */
export declare const envelopeHeaderBytes = 5;
/** Cuts the body of a Connect stream into messages. Envelopes with flags, such as the last one, are skipped. */
export declare class EnvelopeReader {
    #private;
    /** The content of the envelope with flags, which ends a stream. */
    last: Uint8Array | undefined;
    /** Returns the messages that a chunk completes. */
    read(chunk: Uint8Array): Uint8Array[];
}
export declare function envelope(message: Uint8Array): Uint8Array;
