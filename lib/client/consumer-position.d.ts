/**
 * Decides when a worker's position is saved: after a time, after a number of entries, and at the end.
 *
 * @module
 */
export interface PositionParts {
    /** The position that the ledger has. */
    readonly cursor: string;
    readonly save: (cursor: string, signal: AbortSignal) => Promise<void>;
    readonly saveAfterMs: number;
    readonly saveAfterEntries: number;
    /** Ends the worker and all saves but the last. A refused save aborts it. */
    readonly ending: AbortController;
}
export declare class ConsumerPosition {
    #private;
    constructor(parts: PositionParts);
    /** Notes a newer position, such as one behind entries that the watch has left out. */
    readonly moved: (cursor: string) => void;
    /** Notes a handled item. Waits for a save if too many are unsaved. */
    advance(cursor: string): Promise<void>;
    /** Saves the last position. Rejects if the ledger does not take it within a few seconds. */
    finish(): Promise<void>;
}
