/** What a program can know about a call that failed. */
export interface Failure {
    /** A gRPC status name, such as INVALID_ARGUMENT. */
    readonly code: string;
    /** Stable name of the cause; UNREACHABLE if no answer of a ledger arrived. */
    readonly reason: string;
    readonly message: string;
    /** The request field at fault, in its proto spelling. */
    readonly field?: string;
    readonly value?: string;
    readonly limit?: string;
    readonly remedy?: string;
    /** Of an answer that no ledger has given, such as that of a proxy. */
    readonly httpStatus?: number;
    /** Where to continue from, for errors about positions in a context. */
    readonly sequence?: string;
    /** How long the server asks to wait before the next attempt; 0 if it does not say. */
    readonly retryAfterMs: number;
    /** True if the same call may succeed later without any change. */
    readonly transient: boolean;
}
/** Returns what is known about anything a call threw. */
export declare function readFailure(thrown: unknown): Failure;
