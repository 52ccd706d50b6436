import { type Backoff } from "../core/backoff.js";
import { Failover, type Nodes } from "./failover.js";
import { type Failure } from "./failure.js";
/** How a client treats a server that is not available. */
export interface RetryPolicy {
    /** Of one call, the first included. */
    readonly attemptsMax: number;
    /** No attempt begins so long after the first; no bound unless given. */
    readonly retryMs?: number | undefined;
    /** For all attempts of one call; no bound unless given. */
    readonly timeoutMs?: number | undefined;
    /** True if the next attempt may have another token. */
    readonly renewsToken?: boolean;
    /** True if waits for a rate limit count towards none of these bounds. */
    readonly waitForRateLimits?: boolean | undefined;
    /** Given if there are several. */
    readonly nodes?: Nodes | undefined;
    readonly backoff: Backoff;
    readonly random: () => number;
    /** Called before each wait. */
    readonly onRetry: (failure: Failure, delayMs: number) => void;
}
/**
 * Tells if a call that began at `beganMs` and has failed `attempts` times in a row is to be given up. So it is if a rate limit or a
 * proxy asks for a longer wait than `retryMs`: after a large write that may be hours.
 */
export declare function isEnough({ attemptsMax, retryMs }: RetryPolicy, { reason, retryAfterMs }: Failure, attempts: number, beganMs: number): boolean;
/** Returns undefined for a client with one address. */
export declare function failoverOf({ nodes, attemptsMax }: RetryPolicy, timeoutMs?: number): Failover | undefined;
/**
 * Repeats a call that may be repeated until it succeeds, fails for good, or is to be given up by the policy. `call` is given how long
 * it may take, and with several nodes a signal that takes the place of `signal`.
 */
export declare function withRetries<T>(policy: RetryPolicy, signal: AbortSignal | undefined, call: (limit: {
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
}) => Promise<T>): Promise<T>;
/** Waits after a failed attempt as long as the policy and the server's answer say. */
export declare function waitBefore(policy: RetryPolicy, signal: AbortSignal | undefined, failure: Failure, attempt: number): Promise<void>;
