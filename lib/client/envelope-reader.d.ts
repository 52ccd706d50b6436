/** One byte of flags, four of length. */
export declare const envelopeHeaderBytes = 5;
/** Cuts the body of a Connect stream into messages. Envelopes with flags, such as the last one, are skipped. */
export declare class EnvelopeReader {
    #private;
    /** Returns the messages that a chunk completes. */
    read(chunk: Uint8Array): Uint8Array[];
}
