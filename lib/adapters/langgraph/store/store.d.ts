/**
 * LangGraph's memory across threads.
 *
 * @module
 */
import { BaseStore, type IndexConfig, type Operation, type OperationResults } from "@langchain/langgraph-checkpoint";
import { type AdapterOptions } from "../../connect.js";
export type LedgerStoreOptions = AdapterOptions & {
    /** As for `InMemoryStore`. Without `embeddings`, a query finds the words of `fields`. */
    readonly index?: Partial<IndexConfig>;
    /** The name under which vectors are stored: `langgraph` unless set. Only vectors of the same name are compared. */
    readonly vectorModel?: string;
    /** False to keep the versions of a deleted item in the ledger. */
    readonly erase?: boolean;
    /** How long a query waits for an incomplete index before it fails: 30,000 unless set. */
    readonly indexWaitMs?: number;
};
export declare class LedgerStore extends BaseStore {
    #private;
    constructor(options: LedgerStoreOptions);
    /** Returns the id of the context that has a namespace's items. */
    contextOf(namespace: readonly string[]): string;
    /** As in LangGraph's own stores, reads see the state before the batch, and the last put of an item counts. */
    batch<Op extends Operation[]>(operations: Op): Promise<OperationResults<Op>>;
}
