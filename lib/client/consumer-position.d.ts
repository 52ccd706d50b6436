/**
 * Decides when a worker's position is saved: after a time, after a number of entries, and at the end. A save also tells of a reset.
 *
 * @module
 */
import type { SaveConsumerResponse } from "../gen/converge/ledger/v1/consumer_pb.js";
export type SaveAnswer = Pick<SaveConsumerResponse, "continueAt" | "hasOtherWorker">;
export interface PositionParts {
    /** The position that the ledger has. */
    readonly cursor: string;
    readonly save: (cursor: string, previous: string, signal: AbortSignal) => Promise<SaveAnswer>;
    readonly saveAfterMs: number;
    readonly saveAfterEntries: number;
    /** Ends the worker and all saves but the last. A refused save and a reset abort it. */
    readonly ending: AbortController;
    readonly onSaved: (answer: SaveAnswer) => void;
}
export declare class ConsumerPosition {
    #private;
    constructor(parts: PositionParts);
    get unsavedItems(): number;
    /** Set once the ledger has named another position. Nothing is saved after that. */
    get continueAt(): string | undefined;
    /** Creates the consumer if necessary. Rejects if the ledger refuses the position. */
    begin(): Promise<void>;
    /** Notes a newer position. A save begins when half of the allowed items are unsaved, so that the worker need not wait for it. */
    readonly moved: (cursor: string, items: number) => void;
    /** Saves the last position. Rejects if the ledger does not take it within a few seconds. */
    finish(): Promise<void>;
}
