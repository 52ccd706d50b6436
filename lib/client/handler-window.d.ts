/**
 * The entries that a worker has read and its position has not passed. Runs their handlers: one for each context, after those of an
 * entry's causes, the oldest first.
 *
 * @module
 */
import type { LedgerEntry } from "./entry.js";
export interface ConsumedEntry {
    readonly contextId: string;
    readonly entry: LedgerEntry;
}
/** The entry counts as handled when the result has resolved. */
export type ConsumeHandler = (consumed: ConsumedEntry) => unknown;
export interface WindowParts {
    readonly handler: ConsumeHandler;
    readonly concurrency: number;
    /** Everything up to the cursor is handled, of which so many entries are new. */
    readonly onPassed: (cursor: string, entries: number) => void;
    /** Is called after each handler. */
    readonly onEnded: () => void;
}
export interface HandlerFailure {
    readonly error: unknown;
    readonly consumed: ConsumedEntry;
}
export declare class HandlerWindow {
    #private;
    constructor(parts: WindowParts);
    get length(): number;
    get isIdle(): boolean;
    get wantsEntry(): boolean;
    /** The entry that holds the position back, while a handler is free. */
    get obstacle(): ConsumedEntry | undefined;
    /** That of the oldest entry that has failed. Entries before it still run, so that the position ends just before it. */
    get failure(): HandlerFailure | undefined;
    add(consumed: ConsumedEntry, cursor: string): void;
    /** Notes a cursor that follows all entries that were added. */
    readonly moved: (cursor: string) => void;
    /** Starts no more handlers. */
    stop(): void;
}
