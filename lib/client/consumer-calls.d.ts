import { type CallOptions, type Client } from "@connectrpc/connect";
import type { Consumer, ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.js";
interface Abortable {
    readonly signal?: AbortSignal;
}
export interface SavedPosition {
    /** As for `consume`. */
    readonly prefix?: string;
    readonly key?: string;
    /** The cursor of an item of `watchAll` with this prefix, "now" for the end of the ledger, or "" for its beginning. */
    readonly cursor: string;
}
export interface ConsumerCalls {
    /** Lists consumers and their lags in the byte order of their names. */
    list(options?: Abortable): AsyncGenerator<Consumer, void>;
    /** Throws NOT_FOUND if there is no such consumer. */
    get(name: string, options?: Abortable): Promise<Consumer>;
    /** Sets the position, and creates the consumer if necessary. A running worker overwrites it with its next save. */
    save(name: string, position: SavedPosition, options?: Abortable): Promise<void>;
    /** Returns false if there is no such consumer. */
    delete(name: string, options?: Abortable): Promise<boolean>;
}
type Call = <T>(signal: AbortSignal | undefined, send: (how: CallOptions) => Promise<T>) => Promise<T>;
export declare function consumerCalls(service: Client<typeof ConsumerService>, callWithRetries: Call): ConsumerCalls;
export {};
