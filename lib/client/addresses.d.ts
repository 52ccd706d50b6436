/**
 * The addresses of one ledger: calls go to the first that answers, and stay with it until it does not.
 *
 * @module
 */
import type { Fetch } from "./foreign-answer.js";
/** Returns addresses as the client calls them: with a scheme, without a slash at the end. Throws TypeError for what is none. */
export declare function readAddresses(url: string | readonly string[] | undefined): readonly [string, ...string[]];
/** Tells if a status is that of a proxy whose server is away. */
export declare function isAway(status: number): boolean;
/** The address that calls go to. */
export declare class AddressRotation {
    #private;
    readonly addresses: readonly [string, ...string[]];
    constructor(addresses: readonly [string, ...string[]]);
    get current(): string;
    /** Moves on to the next address, unless another call has left this one already. */
    leave(address: string): void;
}
/**
 * Returns a fetch that sends what is meant for the first address to the one that answered last. When a connection fails, or a proxy
 * says that its server is away, the next call goes to the next address.
 */
export declare function fetchFromAny(addresses: readonly [string, ...string[]], fetch: Fetch | undefined, rotation?: AddressRotation): Fetch;
