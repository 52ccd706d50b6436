/**
 * One run of a worker from one position: reads entries into the window of handlers, as fast as handlers and saves make room.
 *
 * @module
 */
import { type PositionParts } from "./consumer-position.js";
import { type ConsumeHandler } from "./handler-window.js";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.js";
export type ConsumeNotice = Exclude<WatchAllItem, {
    kind: "entry";
}>;
export interface WorkerParts extends Pick<PositionParts, "save" | "saveAfterMs" | "saveAfterEntries"> {
    readonly watch: (options: WatchAllOptions) => AsyncIterable<WatchAllItem>;
    readonly handler: ConsumeHandler;
    readonly concurrency: number;
    readonly untilCaughtUp: boolean;
    readonly signal: AbortSignal | undefined;
    readonly onNotice: (notice: ConsumeNotice) => unknown;
    readonly onErased: (notice: ErasedNotice) => unknown;
    readonly onOtherWorker: () => void;
    /** Takes the entry behind which the window has been full for a while. */
    readonly onHeldUp: (entry: string) => void;
    /** Takes the entry whose handler has thrown neither an Error nor a text. */
    readonly onUnnamedFailure: (entry: string) => void;
}
export declare class WorkerRun {
    #private;
    constructor(parts: WorkerParts, cursor: string);
    /** False if the ledger named another position before anything was read. */
    get hasBegun(): boolean;
    /** Resolves once the position is saved, or with the cursor at which the ledger wants the worker to continue. */
    run(): Promise<string | undefined>;
}
