/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */
import type { LedgerClient, NewValue } from "../../client/index.js";
export declare class Outbox {
    #private;
    constructor(ledger: LedgerClient);
    /** Resolves when the entries are stored. `soon` waits for the calls under way, and a millisecond more, for entries sent `now`. */
    send(contextId: string, entries: readonly NewValue[], when: "now" | "soon"): Promise<void>;
}
