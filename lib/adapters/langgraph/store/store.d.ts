/**
 * LangGraph's memory across threads.
 *
 * @module
 */
import { BaseStore, type IndexConfig, type Operation, type OperationResults, type PutOperation, type SearchItem } from "@langchain/langgraph-checkpoint";
import { type AdapterOptions } from "../../connect.js";
import type { FilterRules } from "./filter.js";
export type LedgerStoreOptions = AdapterOptions & {
    /** As for `InMemoryStore`. Without `embeddings`, a query ranks by the words of `fields`. */
    readonly index?: Partial<IndexConfig>;
    /** The name under which vectors are stored: `langgraph` unless set. Only vectors of the same name are compared. */
    readonly vectorModel?: string;
    /** False to keep the versions of a deleted item in the ledger. */
    readonly erase?: boolean;
    /** How long a query waits for an incomplete index before it fails: 30,000 unless set. */
    readonly indexWaitMs?: number;
    /** As for `PostgresStore`. */
    readonly ttl?: TtlOptions;
    /** Whose answers filters give where LangGraph's stores disagree: `postgres` unless set. */
    readonly filterRules?: FilterRules;
};
interface TtlOptions {
    /** Minutes, for a put without a TTL of its own. */
    readonly defaultTtl?: number;
    /** True to start an item's TTL again when a read returns it. */
    readonly refreshOnRead?: boolean;
    /** Erases expired items at this interval, until `stop`. */
    readonly sweepIntervalMinutes?: number;
}
/** `ttl` is in minutes. */
type Put = PutOperation & {
    readonly options?: {
        readonly ttl?: number;
    };
};
type SearchOptions = Parameters<BaseStore["search"]>[1];
type ListOptions = Parameters<BaseStore["listNamespaces"]>[0];
export declare class LedgerStore extends BaseStore {
    #private;
    constructor(options: LedgerStoreOptions);
    /** Sweeps at `ttl.sweepIntervalMinutes`, as a new store does. The timer does not keep the process alive. */
    start(): void;
    /** Stops sweeping, and waits for a sweep that has begun. */
    stop(): Promise<void>;
    /** Erases the expired items with all their versions, and returns their number. With the option `erase` false, it is 0. */
    sweepExpiredItems(): Promise<number>;
    put(namespace: string[], key: string, value: NonNullable<Put["value"]>, index?: Put["index"], options?: Put["options"]): Promise<void>;
    search(namespacePrefix: string[], options?: SearchOptions): Promise<SearchItem[]>;
    listNamespaces(options?: ListOptions): Promise<string[][]>;
    /** Returns the id of the context that has a namespace's items. */
    contextOf(namespace: readonly string[]): string;
    /** As in LangGraph's own stores, reads see the state before the batch, and the last put of an item counts. */
    batch<Op extends Operation[]>(operations: Op): Promise<OperationResults<Op>>;
}
export {};
