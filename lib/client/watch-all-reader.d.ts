/**
 * Makes the items of a watch of many contexts from the server's events, and knows where the next connection continues.
 *
 * @module
 */
import type { FollowContextsResponse } from "../gen/converge/ledger/v1/ledger_pb.js";
import { type LedgerEntry } from "./entry.js";
import { type Failure } from "./failure.js";
/** What a watch of many contexts delivers. */
export type WatchAllEvent = {
    readonly kind: "entry";
    readonly contextId: string;
    readonly entry: LedgerEntry;
}
/** Everything that existed when the watch began was delivered. Once in a watch. */
 | {
    readonly kind: "caught-up";
}
/** The history of a context was replaced; what follows comes after `sequence`, the last entry both have. */
 | {
    readonly kind: "reset";
    readonly contextId: string;
    readonly sequence: bigint;
}
/** Entries of a context cannot be read. The watch continues; it leaves out the entries of `skipped`, and delays any others. */
 | {
    readonly kind: "failure";
    readonly contextId: string;
    readonly failure: Failure;
    readonly skipped?: {
        readonly after: bigint;
        readonly through: bigint;
    };
}
/** Entries that were delivered may come again. `reason` is order-replaced, failover, context-moved, or in `consume` consumer-reset. */
 | {
    readonly kind: "replay";
    readonly reason: string;
    readonly message: string;
};
/** An event, and where the reader is after it. */
export type WatchAllItem = WatchAllEvent & {
    /**
     * Where a later `watchAll` continues: after this item. Its size does not depend on the number of contexts. Only for a while after
     * a saved cursor that names every context, it does so too, and is known until 4,096 other items have come.
     */
    readonly cursor: string;
};
/** The entries after `after`, up to `through`, are erased, and may have had the key of the watch. */
export interface ErasedNotice {
    readonly kind: "erased";
    readonly contextId: string;
    readonly after: bigint;
    readonly through: bigint;
    readonly message: string;
}
export type ReadItem = WatchAllItem | (ErasedNotice & {
    readonly cursor: string;
});
export type WatchAllProgress = (cursor: string) => void;
interface RequestedPosition {
    readonly contextId: string;
    readonly sequence?: bigint;
    readonly resumeToken?: Uint8Array;
}
/** Keeps a position for each context until the server sends its first cursor. */
export declare class WatchAllReader {
    #private;
    /** Throws TypeError for what is no cursor. */
    constructor(options: {
        after?: string;
        onErased?: unknown;
        onProgress?: WatchAllProgress;
    });
    /** Asks for what follows. */
    get request(): {
        after: string;
        positions: RequestedPosition[];
        onlyNew: boolean;
    };
    /** Yields the items of a message. The reader's position moves as they are taken. */
    read(message: FollowContextsResponse): Generator<ReadItem, void>;
}
export {};
