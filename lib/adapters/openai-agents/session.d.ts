import { type AdapterOptions } from "../connect.js";
import { type LabelsOption } from "../labels.js";
import { type UserId } from "../user.js";
import type { HistoryMutation, HistoryTransactionArgs, RunContext } from "./contract.js";
export type LedgerSessionOptions = AdapterOptions & {
    /** A random UUID unless given. */
    readonly sessionId?: string;
    /** The `userId` or `user_id` of the run's context unless given. */
    readonly userId?: UserId;
    /** Of the turns that this object stores, such as `{ environment: "staging", release: "1.5" }`. */
    readonly labels?: LabelsOption;
};
/** A `Session` of the OpenAI Agents SDK. `Item` is the SDK's `AgentInputItem`. */
export declare class LedgerSession<Item = any> {
    #private;
    /** Makes the SDK pass the context of a run, which may name the user. */
    readonly acceptsRunContext = true;
    constructor(options: LedgerSessionOptions);
    getSessionId(): Promise<string>;
    /** Returns the id of the session's context, to watch, search or prove it. */
    getContextId(): Promise<string>;
    /** Returns the history, or its last `limit` items, oldest first. */
    getItems(limit?: number, run?: RunContext): Promise<Item[]>;
    /** Adds all of the items or none. */
    addItems(items: readonly Item[], run?: RunContext): Promise<void>;
    /** Removes the last item from the history and returns it. Its entry stays in the ledger. */
    popItem(): Promise<Item | undefined>;
    /** Empties the history. Its entries stay in the ledger: `erase` destroys them. */
    clearSession(): Promise<void>;
    /**
     * Replaces in one step what the caller has read and added, or all items if it has read nothing. What other writers have added since
     * then follows the new items. Throws if they have removed one of the replaced items. The former items stay in the ledger.
     */
    replaceHistoryWithCompaction(items: readonly Item[], run?: RunContext): Promise<void>;
    /** Appends items or replaces the last ones, once for each `operationId`. */
    applyHistoryTransaction(args: HistoryTransactionArgs<Item>, run?: RunContext): Promise<void>;
    applyHistoryMutations({ mutations }: {
        mutations: readonly HistoryMutation<Item>[];
    }): Promise<void>;
    /** Erases every entry of the session, also popped, cleared and compacted items. The session can be used again. */
    erase(): Promise<void>;
}
