/**
 * Lists and reads conversations.
 *
 * @module
 */
import type { Message, MessageInitShape } from "@bufbuild/protobuf";
import { type Client } from "@connectrpc/connect";
import type * as wire from "../gen/converge/ledger/v1/conversations_pb.js";
import type { SendCall } from "./integrity-calls.js";
import { type PointInTime } from "./selection.js";
declare const renamed: {
    readonly contextId: "context";
    readonly timeNs: "time";
    readonly startedAtNs: "started";
    readonly endedAtNs: "ended";
    readonly updatedAtNs: "updated";
    readonly firstSeenNs: "firstSeen";
    readonly lastSeenNs: "lastSeen";
    readonly sinceNs: "since";
    readonly untilNs: "until";
};
type ReadableName<Name> = Name extends keyof typeof renamed ? (typeof renamed)[Name] : Name;
type ReadableField<Name, Value> = Name extends `${string}Ns` ? Date | undefined : Name extends `${string}Tokens` | "tokens" ? number | Extract<Value, undefined> : Readable<Value>;
/** A message of the API as the client, plain HTTP and `--json` give it: times are dates, and tokens are numbers. */
export type Readable<Value> = Value extends readonly (infer Item)[] ? Readable<Item>[] : Value extends Message ? {
    readonly [Name in keyof Value as ReadableName<Exclude<Name, keyof Message>>]: ReadableField<Name, Value[Name]>;
} : Value;
export interface ConversationsOptions {
    readonly prefix?: string | undefined;
    /** Only the ids that also begin with one of these. Empty for all. */
    readonly prefixes?: readonly string[] | undefined;
    readonly user?: string | undefined;
    /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `codex`, `gemini`, `plain` or `otel`. */
    readonly source?: string | undefined;
    /** Bounds of `updated`: inclusive and exclusive. */
    readonly since?: PointInTime | undefined;
    readonly until?: PointInTime | undefined;
    /** Something was said or failed in this period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. */
    readonly during?: string | undefined;
    /** Of `during`, such as `Europe/Berlin`. UTC unless given. */
    readonly timeZone?: string | undefined;
    /** Only conversations with an open approval or interrupt. */
    readonly waiting?: boolean | undefined;
    /** The highest first: `changed` (the default), `time` of the last message, `duration`, `tokens` or `cost`. */
    readonly sort?: string | undefined;
    /** An application, a service or a named agent, as `countConversations` lists them. */
    readonly agent?: string | undefined;
    /** Only conversations with a step, within `during`, that has this tool, this model and this error of a usage report. */
    readonly tool?: string | undefined;
    readonly model?: string | undefined;
    readonly error?: string | undefined;
    /** `flagged`, `any`, `up`, `down`, `note`, or a test of a score such as `relevance<0.5`. */
    readonly feedback?: string | undefined;
    /** One message has all these words and "quoted phrases". */
    readonly text?: string | undefined;
    /** A coding agent's editing tools have changed this file, or one of these. A relative path is the end of a path. */
    readonly changedFile?: string | readonly string[] | undefined;
    /** False lists each half of a chat that is stored and traced by itself. */
    readonly joinTwins?: boolean | undefined;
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
    /** Awaited after each of the server's pages, with the number of contexts that it has looked at so far. */
    readonly onProgress?: ((examined: number) => unknown) | undefined;
    readonly signal?: AbortSignal | undefined;
}
export type ConversationPage = Omit<Readable<wire.ListConversationsResponse>, "examined" | "revision">;
export type ConversationSummary = Readable<wire.ConversationSummary>;
export type Transcript = ConversationSummary & Omit<Readable<wire.ReadConversationResponse>, "summary">;
export type TranscriptMessage = Readable<wire.ConversationMessage>;
export type TranscriptPart = Readable<wire.MessagePart>;
export type ConversationCountOptions = Omit<ConversationsOptions, "failed" | "waiting" | "feedback" | "sort" | "byId" | "limit" | "pageToken" | "pagesMax" | "onProgress"> & {
    /** Stops early, and gives large numbers as lower bounds. */
    readonly quick?: boolean;
};
export type ConversationCounts = Readable<wire.CountConversationsResponse>;
export type HalfList = Readable<wire.ListHalvesResponse>;
export type SendersOptions = Pick<ConversationsOptions, "prefix" | "since" | "signal">;
export type SenderList = Readable<wire.ListSendersResponse>;
export type Sender = Readable<wire.Sender>;
export type SenderLack = Readable<wire.SenderLack>;
export type ExtractRequest = MessageInitShape<typeof wire.SealExtractRequestSchema>;
export type SealedExtract = Pick<wire.SealExtractResponse, "reading" | "seal" | "verifierKeys">;
export interface ConversationCalls {
    /** Returns a page of conversations, the newest first. It is full unless it is the last. */
    conversations(options?: ConversationsOptions): Promise<ConversationPage>;
    /** Counts all conversations of a list, and its failed, waiting and flagged ones. Throws UNIMPLEMENTED up to version 0.4.0. */
    countConversations(options?: ConversationCountOptions): Promise<ConversationCounts>;
    /** Reads the conversation that a context belongs to; throws NOT_FOUND if there is none. */
    conversation(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<Transcript>;
    /** Names the halves of a chat that is stored and traced; none for any other context, and on servers up to version 0.4.0. */
    halves(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<HalfList>;
    /** Lists the sources of data, with what their conversations lack. Throws UNIMPLEMENTED up to version 0.4.0. */
    senders(options?: SendersOptions): Promise<SenderList>;
    /** Has the server select and seal an extract, as `prove --extract` does, without a time limit. Throws UNIMPLEMENTED up to version 0.4.0. */
    sealExtract(request: ExtractRequest, options?: Pick<ConversationsOptions, "signal">): Promise<SealedExtract>;
}
export declare function conversationCalls(service: Client<typeof wire.ConversationService>, call: SendCall): ConversationCalls;
export declare function readableTranscript(responses: readonly wire.ReadConversationResponse[]): Transcript;
export declare function readable<Value>(value: Value): Readable<Value>;
export declare function readableName(name: string): string;
export {};
