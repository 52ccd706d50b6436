import type { Client } from "@connectrpc/connect";
import type { Consumer, ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.js";
import type { CallOptions, SendCall } from "./call.js";
export interface SavedPosition {
    /** As for `consume`. */
    readonly prefix?: string;
    readonly key?: string;
    /**
     * The cursor of an item of `watchAll` with this prefix, "now" for the end of the ledger, "" for its beginning, a time such as "2h" or
     * "2026-12-24T18:30", or "context@5" to pass the first waiting entry.
     */
    readonly cursor: string;
}
export interface ConsumerCalls {
    /** Lists consumers and their lags in the byte order of their names. */
    list(options?: CallOptions): AsyncGenerator<Consumer, void>;
    /** Throws NOT_FOUND if there is no such consumer. */
    get(name: string, options?: CallOptions): Promise<Consumer>;
    /** Sets the position, and creates the consumer if necessary. A running `consume` continues from there. */
    save(name: string, position: SavedPosition, options?: CallOptions): Promise<void>;
    /** Returns false if there is no such consumer. */
    delete(name: string, options?: CallOptions): Promise<boolean>;
}
export declare function consumerCalls(service: Client<typeof ConsumerService>, call: SendCall): ConsumerCalls;
