/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */
import type { LedgerClient, NewValue } from "../../client/index.js";
import type { OwnEntries, OwnRange, Subject } from "./own-entries.js";
export declare class Outbox {
    #private;
    constructor(ledger: LedgerClient, own: OwnEntries);
    /** Stores entries; the range ends with their call. Writes wait for the calls under way, and a millisecond more, for a checkpoint. */
    send(contextId: string, entries: readonly NewValue[], subject: Subject): Promise<OwnRange>;
}
