/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */
import type { LedgerClient, NewValue } from "../../client/index.js";
/** Sequences, inclusive, among which no other writer has an entry. */
export interface OwnRange {
    readonly from: bigint;
    readonly to: bigint;
}
export declare class Outbox {
    #private;
    constructor(ledger: LedgerClient);
    /** Stores entries; the range ends with their call. `soon` waits for the calls under way, and a millisecond more, for entries sent `now`. */
    send(contextId: string, entries: readonly NewValue[], when: "now" | "soon"): Promise<OwnRange>;
}
