/**
 * Reads and writes the context of one chat. The idempotency key of a message, a start or a change of the branch names the one
 * before it, so of several processes that write after the same history, one succeeds.
 *
 * @module
 */
import { type LedgerClient, type LedgerEntry } from "../../../client/index.js";
import { ChatHistory } from "./history.js";
import { type ChatValue, type Metadata } from "./layout.js";
/** `overtaken`: another process wrote first. `deleted`: the chat was erased meanwhile, and so are now this writer's entries. */
export type WriteResult = "stored" | "overtaken" | "deleted";
export declare class ChatLog {
    #private;
    readonly ledger: LedgerClient;
    readonly contextId: string;
    history: ChatHistory;
    /** The history has all entries up to this sequence. */
    seen: bigint;
    /** True if the history may hold erased messages. */
    isOutdated: boolean;
    /** The number of requests to the ledger, without repetitions after a failure. */
    requests: number;
    /** Each message that it writes gets `messageMetadata`. */
    constructor(ledger: LedgerClient, contextId: string, messageMetadata?: Metadata);
    read(): Promise<this>;
    /** Leaves the history empty if the newest entry shows that no run is open. */
    readIfRunning(): Promise<this>;
    /** Watches the entries after those of the history. */
    watch(options: {
        key?: string;
        signal: AbortSignal;
    }): ReturnType<LedgerClient["watch"]>;
    catchUp(before?: bigint): Promise<void>;
    /** Takes the next entry of the context. */
    add(entry: LedgerEntry): Promise<void>;
    /** Appends entries that need no turn: events, or a request to stop. */
    append(value: ChatValue): Promise<WriteResult>;
    /** Appends entries that change the history, unless another process has changed it. */
    claim(values: readonly ChatValue[]): Promise<WriteResult>;
}
