/**
 * Lists and reads conversations.
 *
 * @module
 */
import { type Client } from "@connectrpc/connect";
import type { ConversationMessage as WireMessage, ConversationService, ConversationSummary as WireSummary, ReadConversationResponse } from "../gen/converge/ledger/v1/conversations_pb.js";
import type { SendCall } from "./integrity-calls.js";
import { type PointInTime } from "./selection.js";
export interface ConversationsOptions {
    readonly prefix?: string | undefined;
    readonly user?: string | undefined;
    /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `plain` or `otel`. */
    readonly source?: string | undefined;
    /** Bounds of `updated`: inclusive and exclusive. */
    readonly since?: PointInTime | undefined;
    readonly until?: PointInTime | undefined;
    /** Only conversations with a failure. */
    readonly failed?: boolean | undefined;
    /** Lists in the order of ids, which misses no conversation that grows meanwhile. */
    readonly byId?: boolean | undefined;
    /** At most this many: 20 unless given. `Infinity` lists all. */
    readonly limit?: number | undefined;
    /** `nextPageToken` of the previous page. */
    readonly pageToken?: string | undefined;
    /** Returns after this many of the server's pages, even if the page is not full. */
    readonly pagesMax?: number | undefined;
    /** Called with each of the server's pages, which may be short or empty. */
    readonly onPage?: ((page: ConversationPage) => void) | undefined;
    readonly signal?: AbortSignal | undefined;
}
export interface ConversationPage {
    readonly conversations: ConversationSummary[];
    /** Empty on the last page. */
    readonly nextPageToken: string;
    /** Why conversations may be lacking. Empty if none is. */
    readonly gaps: string[];
}
/** See docs/conversations.md. A text that the source does not have is empty. */
export interface ConversationSummary {
    readonly id: string;
    readonly source: string;
    readonly user: string;
    readonly firstQuestion: string;
    readonly turns: number;
    readonly toolCalls: number;
    readonly failures: number;
    readonly inputTokens: number;
    readonly outputTokens: number;
    readonly cost: number | undefined;
    readonly started: Date | undefined;
    readonly updated: Date | undefined;
    readonly erasedEntries: number;
    /** Why the other fields may be incomplete. */
    readonly problem: string;
}
export interface Transcript extends ConversationSummary {
    /** The contexts that belong to the conversation, the main one first. */
    readonly members: {
        context: string;
        role: string;
        size: bigint;
        sharedWith: string[];
    }[];
    readonly messages: TranscriptMessage[];
}
export interface TranscriptMessage {
    readonly context: string;
    readonly sequence: bigint;
    readonly role: string;
    readonly time: Date | undefined;
    readonly model: string;
    /** The subgraph or subagent. */
    readonly agent: string;
    /** `removed` or `branch`, if the framework's history no longer has the message. */
    readonly dropped: string;
    readonly inputTokens: number;
    readonly outputTokens: number;
    readonly parts: TranscriptPart[];
}
export interface TranscriptPart {
    /** `text`, `reasoning`, `call`, `result` (one without a call), `file`, `data`, `notice` or `gap`. */
    readonly kind: string;
    /** Of a call its arguments, and of a file its address. */
    readonly text: string;
    readonly name: string;
    readonly callId: string;
    readonly failed: boolean;
    readonly result: {
        context: string;
        sequence: bigint;
        text: string;
    } | undefined;
}
export interface ConversationCalls {
    /** Returns a page of conversations, the newest first. It is full unless it is the last. */
    conversations(options?: ConversationsOptions): Promise<ConversationPage>;
    /** Reads the conversation that a context belongs to; throws NOT_FOUND if there is none. */
    conversation(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<Transcript>;
}
export declare function conversationCalls(service: Client<typeof ConversationService>, call: SendCall): ConversationCalls;
export declare function readableSummary(summary: WireSummary): ConversationSummary;
export declare function readableTranscript(responses: readonly ReadConversationResponse[]): Transcript;
export declare function readableMessage(message: WireMessage): TranscriptMessage;
