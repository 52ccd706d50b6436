/**
 * A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps.
 *
 * @module
 */
import { type ContextShare } from "../core/context-share.js";
import type { SaveConsumerRequest } from "../gen/converge/ledger/v1/consumer_pb.js";
import type { ConsumerCalls } from "./consumer-calls.js";
import type { SaveAnswer } from "./consumer-position.js";
import type { ConsumeHandler } from "./handler-window.js";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.js";
import { type ConsumeNotice } from "./worker-run.js";
export type { ConsumedEntry, ConsumeHandler } from "./handler-window.js";
export type { ConsumeNotice } from "./worker-run.js";
export interface ConsumeOptions {
    /** Only contexts whose ids begin with it; all unless given. A consumer keeps its prefix and its key. */
    readonly prefix?: string;
    /** Only entries with this key. */
    readonly key?: string;
    /** Handlers that may run at once, each for another context: 1 unless given. An entry waits for its unfinished causes. */
    readonly concurrency?: number;
    /** For one of several processes: only this share of the contexts, such as `{ index: 0, count: 4 }`. The count may change. */
    readonly share?: ContextShare | undefined;
    /** Ends the call once the running handlers have returned and the position is saved. */
    readonly signal?: AbortSignal;
    /** Ends the call in the same way once all entries that existed at its start are handled. */
    readonly untilCaughtUp?: boolean;
    /** A position is saved so long after its entry was handled, at the latest: 1,000 unless given. */
    readonly saveAfterMs?: number;
    /** The worker reads so many entries beyond the saved position, so a crash repeats no more: 1,000, or 4 for each handler, unless given. */
    readonly saveAfterEntries?: number;
    /**
     * Takes the items of `watchAll` that are no entries, such as a reset, and is awaited while no handler runs. Without it, entries that
     * cannot be read end the call, so that none is skipped unnoticed.
     */
    readonly onNotice?: (notice: ConsumeNotice) => unknown;
    /** With `key`: takes erased entries that may have had it, and is awaited like `onNotice`. Without it, a warning is logged. */
    readonly onErased?: (notice: ErasedNotice) => unknown;
}
export interface ConsumeCalls {
    readonly consumers: Pick<ConsumerCalls, "get">;
    saveProgress(progress: Progress, signal: AbortSignal): Promise<SaveAnswer>;
    watchAll(options: WatchAllOptions): AsyncIterable<WatchAllItem>;
}
type Progress = Pick<SaveConsumerRequest, "name" | "prefix" | "key" | "cursor"> & {
    readonly previous: string;
};
/** See `LedgerClient.consume`. */
export declare function consume(ledger: ConsumeCalls, consumer: string, options: ConsumeOptions, handler: ConsumeHandler): Promise<void>;
