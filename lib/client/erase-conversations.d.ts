/**
 * Erases a conversation, or those of a user.
 *
 * @module
 */
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { LedgerError } from "../core/errors.js";
import type { EraseConversationsRequestSchema, ErasureService } from "../gen/converge/ledger/v1/erasure_pb.js";
import { type ErasureEvent, type ErasureReport } from "./erasure-report.js";
import type { RetryPolicy } from "./retry.js";
import { type Applications } from "./applications.js";
type ErasureRequest = MessageInitShape<typeof EraseConversationsRequestSchema>;
export interface EraseConversationOptions {
    /** Plan and check the scopes, but erase nothing. */
    readonly dryRun?: boolean;
    /** At most 256 bytes. Every reader sees it, and it cannot be erased. */
    readonly reason?: string | undefined;
    /** Also erase the records of other conversations in shared traces, and other people's turns with the same conversation id. */
    readonly wholeTraces?: boolean | undefined;
    /** Erase only spans and log records. Stored chats stay. */
    readonly onlyTraces?: boolean;
    /** With `false`, the user's items in stores and the forks of conversations stay. */
    readonly related?: boolean | undefined;
    readonly signal?: AbortSignal | undefined;
}
export type EraseUserOptions = EraseConversationOptions & Applications & {
    /** The namespaces of the user's items, such as `users/{user}`. They replace the guess from a store's words. */
    readonly namespaces?: readonly string[];
};
export interface ConversationErasureCalls {
    /**
     * Erases a conversation, stored and traced, with its subagents. If unrelated users have its id, `user` says whose turns go. Throws
     * IncompleteErasureError if something may be left.
     */
    eraseConversation(id: string, options?: EraseConversationOptions & {
        readonly user?: string;
    }): Promise<ErasureReport>;
    /** Like `eraseConversation`, for all that `conversations({ user, prefix })` lists. */
    eraseUser(user: string, options: EraseUserOptions): Promise<ErasureReport>;
    /** Yields the events of one EraseConversations, which is not repeated after the first. Ending the loop stops the erasure. */
    erasureEvents(request: ErasureRequest, options?: Pick<EraseConversationOptions, "signal">): AsyncGenerator<ErasureEvent, void>;
}
/** An erasure has ended with gaps or pending nodes. */
export declare class IncompleteErasureError extends LedgerError {
    readonly report: ErasureReport;
    constructor(report: ErasureReport);
}
export declare function conversationErasureCalls(service: Client<typeof ErasureService>, policy: RetryPolicy): ConversationErasureCalls;
export {};
