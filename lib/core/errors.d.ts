/**
 * Every failure the world can cause, as one closed set. The edges (rpc, cli) map the codes
 * exhaustively; mistakes of this program are assertions, never these.
 *
 * @module
 */
/** The gRPC status codes this ledger uses, as google.rpc.Code numbers them. */
export declare const codeNumbers: {
    readonly CANCELLED: 1;
    readonly INVALID_ARGUMENT: 3;
    readonly DEADLINE_EXCEEDED: 4;
    readonly NOT_FOUND: 5;
    readonly ALREADY_EXISTS: 6;
    readonly PERMISSION_DENIED: 7;
    readonly RESOURCE_EXHAUSTED: 8;
    readonly FAILED_PRECONDITION: 9;
    readonly ABORTED: 10;
    readonly OUT_OF_RANGE: 11;
    readonly UNIMPLEMENTED: 12;
    readonly INTERNAL: 13;
    readonly UNAVAILABLE: 14;
    readonly DATA_LOSS: 15;
    readonly UNAUTHENTICATED: 16;
};
export type ErrorCode = keyof typeof codeNumbers;
/** What a program can know about a failure beside its code. */
export interface ErrorFacts {
    /** UPPER_SNAKE_CASE, stable, unique per cause: what programs switch on. */
    readonly reason: string;
    /** The request field at fault, in its proto spelling. */
    readonly field?: string;
    /** The offending value or size; long text is cut by the thrower. */
    readonly value?: string | number | bigint;
    /** The bound that was crossed. */
    readonly limit?: string | number | bigint;
    /** What the caller can do about it, as an imperative sentence without a full stop. */
    readonly remedy?: string;
    /** Where to continue from, for errors about positions in a context. */
    readonly sequence?: number;
    /** Set if the same call may succeed later. */
    readonly retryAfterMs?: number;
}
/** A failure with a code for protocols, facts for programs and a sentence for people. */
export declare class LedgerError extends Error {
    readonly code: ErrorCode;
    readonly facts: ErrorFacts;
    readonly name = "LedgerError";
    constructor(code: ErrorCode, message: string, facts: ErrorFacts, options?: ErrorOptions);
}
/** Returns `text` in quotes for an error message, cut after 64 characters. */
export declare function quote(text: string): string;
/** Returns `reason` if it is an Error, else an Error that says it. */
export declare function asError(reason: unknown): Error;
/** Returns what the system says of a call that failed, without the call and its path: `ENOENT: no such file or directory`. */
export declare function systemErrorText(error: unknown): string;
/** Returns the code of an error that the system or a driver threw, such as `ENOENT` or `SQLITE_FULL`; otherwise "". */
export declare function errorCode(error: unknown): string;
