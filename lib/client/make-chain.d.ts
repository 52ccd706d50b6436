/**
 * Makes evidence of an entry and of all entries that led to it.
 *
 * @module
 */
import type { Hasher } from "../core/hasher.js";
import type { EntryReference } from "./causes.js";
import { type ProvenChain } from "./chain.js";
import type { LedgerClient } from "./ledger-client.js";
export interface ProveChainOptions {
    readonly hasher: Hasher;
    /** 1 to 10,000 links from the entry: 10,000 unless given. */
    readonly depth?: number | undefined;
    /** 1 to 10,000 entries, with the first: 10,000 unless given. */
    readonly limit?: number | undefined;
    /** Does not wait for witnesses: the operator alone signs. */
    readonly unwitnessed?: boolean | undefined;
    /** Has the witnesses cosign each context itself, now, which rules out a second history. */
    readonly cosignContext?: boolean | undefined;
    /** Called before each wait for the next round of the witnesses. */
    readonly onWait?: (() => void) | undefined;
    readonly signal?: AbortSignal | undefined;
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
