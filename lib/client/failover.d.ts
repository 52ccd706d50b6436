/**
 * Moves a call on from a node that is frozen. A health check tells such a node from one that works on a slow call.
 *
 * @module
 */
import { type AddressRotation } from "./addresses.js";
import type { Failure } from "./failure.js";
import type { Fetch } from "./foreign-answer.js";
/** The nodes of a client that has several. */
export declare class Nodes {
    #private;
    readonly rotation: AddressRotation;
    constructor(rotation: AddressRotation, fetch: Fetch | undefined);
    /** Never rejects. A check ends early once `unwanted` has been aborted for all who wait for it. */
    isAlive(address: string, limitMs: number, unwanted: AbortSignal): Promise<boolean>;
}
/** The attempts of one call. Once a node has timed out, every other gets an attempt before the call fails. */
export declare class Failover {
    #private;
    constructor(nodes: Nodes, attemptsMax: number, timeoutMs?: number);
    /** Makes one attempt of a call with a single answer. Throws UNAVAILABLE if its node is frozen. */
    attempt<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T>;
    /** Begins an attempt, and aborts `cut` if its node is frozen. Returns a function that ends the health checks. */
    watch(cut: AbortController): () => void;
    /** Notes that the node of the latest attempt has timed out. */
    leave(): void;
    /** Notes that the node of the latest attempt cannot serve, so that the next attempt goes to another. */
    avoid(): void;
    /** Notes a failure. Returns true if the next node is to be tried at once, whatever `retryMs` says. */
    movesOn({ transient, httpStatus, retryAfterMs }: Failure): boolean;
}
