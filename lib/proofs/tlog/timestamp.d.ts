/**
 * Requests to a timestamp authority, and what its responses say. [RFC 3161](https://www.rfc-editor.org/rfc/rfc3161)
 *
 * @module
 */
export interface Timestamp {
    /** What was stamped existed before this: the authority's time plus the accuracy that it states, rounded up. */
    readonly timeMs: number;
    /** The authority's time alone, rounded down. */
    readonly generatedMs: number;
    /** SHA-256 of what was stamped. */
    readonly digest: Uint8Array;
    /** The content of its INTEGER. */
    readonly nonce: Uint8Array | undefined;
    /** The TSTInfo: what is signed. */
    readonly signed: Uint8Array;
    /** Not read yet: certificates, one after the other. */
    readonly certificates: Uint8Array;
    /** Not read yet: the content of the one SignerInfo. */
    readonly signer: Uint8Array;
}
export declare const sha256Oid = "608648016503040201";
export declare const tstInfoOid = "2a864886f70d0109100104";
/** Returns a TimeStampReq for a SHA-256 digest that asks for the authority's certificate. `nonce` is 8 random bytes. */
export declare function timestampRequest(digest: Uint8Array, nonce: Uint8Array): Uint8Array;
export declare function answersRequest(stamp: Timestamp, digest: Uint8Array, nonce: Uint8Array): boolean;
/** Returns what a TimeStampResp says. Says nothing about who signed. Throws TIMESTAMP_MALFORMED. */
export declare function readTimestamp(response: Uint8Array): Timestamp;
