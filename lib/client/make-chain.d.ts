/**
 * Makes evidence of an entry and of all entries that led to it.
 *
 * @module
 */
import type { EntryReference } from "./causes.js";
import { type ProvenChain } from "./chain.js";
import type { LedgerClient } from "./ledger-client.js";
import { type ProveOptions } from "./when-cosigned.js";
export interface ProveChainOptions extends ProveOptions {
    /** 1 to 10,000 links from the entry: 10,000 unless given. */
    readonly depth?: number | undefined;
    /** 1 to 10,000 entries, with the first: 10,000 unless given. */
    readonly limit?: number | undefined;
}
export interface MadeChain {
    /** The file. */
    readonly text: string;
    /** Verified with the keys that the server names. Look at `complete`. */
    readonly chain: ProvenChain;
}
type ChainClient = Pick<LedgerClient, "why" | "get" | "integrity">;
/** Returns evidence of a chain, which `verifyChain` checks offline. A cause that cannot be proven is listed in `chain.unproven`. */
export declare function proveChain(client: ChainClient, entry: EntryReference, options: ProveChainOptions): Promise<MadeChain>;
export {};
