/**
 * A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps.
 *
 * @module
 */
import type { ConsumerCalls } from "./consumer-calls.js";
import type { LedgerEntry } from "./entry.js";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.js";
export interface ConsumeOptions {
    /** Only contexts whose ids begin with it; all unless given. A consumer keeps its prefix and its key. */
    readonly prefix?: string;
    /** Only entries with this key. */
    readonly key?: string;
    /** Ends the call once the running handler has returned and the position is saved. */
    readonly signal?: AbortSignal;
    /** Ends the call in the same way once all entries that existed at its start are handled. */
    readonly untilCaughtUp?: boolean;
    /** A position is saved so long after its entry was handled, at the latest: 1,000 unless given. */
    readonly saveAfterMs?: number;
    /** The worker waits for a save after so many entries, so a crash repeats no more: 1,000 unless given. */
    readonly saveAfterEntries?: number;
    /**
     * Takes the items of `watchAll` that are no entries, such as a reset, and is awaited like the handler. Without it, entries that cannot
     * be read end the call, so that none is skipped unnoticed.
     */
    readonly onNotice?: (notice: ConsumeNotice) => unknown;
    /** With `key`: takes erased entries that may have had it, and is awaited like the handler. Without it, a warning is logged. */
    readonly onErased?: (notice: ErasedNotice) => unknown;
}
export type ConsumeNotice = Exclude<WatchAllItem, {
    kind: "entry";
}>;
export interface ConsumedEntry {
    readonly contextId: string;
    readonly entry: LedgerEntry;
}
/** The entry counts as handled when the result has resolved. */
export type ConsumeHandler = (consumed: ConsumedEntry) => unknown;
export interface ConsumeCalls {
    readonly consumers: ConsumerCalls;
    watchAll(options: WatchAllOptions): AsyncIterable<WatchAllItem>;
}
/** See `LedgerClient.consume`. */
export declare function consume(ledger: ConsumeCalls, name: string, options: ConsumeOptions, handler: ConsumeHandler): Promise<void>;
