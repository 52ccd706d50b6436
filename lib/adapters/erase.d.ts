import { type LedgerClient, type LedgerEntry } from "../client/index.js";
/** The key of the entries that record erasures. */
export declare const erasureKey = "converge-ledger/erasure";
/** Any client can use the key, but none can append this metadata. */
export declare function isErasureRecord({ key, metadata }: LedgerEntry): boolean;
/** Returns the sequences, both inclusive, that an erasure record names. */
export declare function erasedRangeOf(record: LedgerEntry): {
    readonly from: number;
    readonly to: number;
};
/**
 * Erases whole contexts in order; one that does not exist is fine. If a node has not confirmed an erasure, throws after all are
 * recorded. A second call asks the nodes again.
 */
export declare function eraseContexts(ledger: Pick<LedgerClient, "erase">, contextIds: readonly string[], reason: string): Promise<void>;
