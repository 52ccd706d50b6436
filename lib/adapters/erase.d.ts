import { type LedgerClient } from "../client/index.js";
/** The key of the entries that record erasures. */
export declare const erasureKey = "converge-ledger/erasure";
/**
 * Erases whole contexts in order; one that does not exist is fine. If a node has not confirmed an erasure, throws after all are
 * recorded. A second call asks the nodes again.
 */
export declare function eraseContexts(ledger: Pick<LedgerClient, "erase">, contextIds: readonly string[], reason: string): Promise<void>;
