/**
 * Lists, reads and names conversations.
 *
 * @module
 */
import type { Message, MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { type FilterTable, type FilterValues, type Without } from "../core/filters/filter.js";
import { type FilterRequest } from "../core/filters/request.js";
import { countFilters, listFilters } from "../core/filters/tables.js";
import type * as wire from "../gen/converge/ledger/v1/conversations_pb.js";
import type { SendCall } from "./call.js";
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
/** The options that a table of filters gives. */
export type FilterOptions<Table extends FilterTable> = FilterValues<Without<Table, {
    field: false;
}>, PointInTime>;
export interface ConversationsOptions extends FilterOptions<typeof listFilters> {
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
export type Transcript = ConversationSummary & Omit<Readable<wire.ReadConversationResponse>, "summary" | "view" | "stepRecord">;
export type TranscriptMessage = Readable<wire.ConversationMessage>;
export type TranscriptPart = Readable<wire.MessagePart>;
export type ConversationCountOptions = FilterOptions<typeof countFilters> & Pick<ConversationsOptions, "signal"> & {
    /** Stops early, and gives large numbers as lower bounds. */
    readonly quick?: boolean;
    /** Counts nothing, and takes `agents` and `labels` from all conversations of the period. */
    readonly choicesOnly?: boolean;
};
export type ConversationCounts = Readable<wire.CountConversationsResponse>;
export interface TitleOptions {
    readonly idempotencyKey?: string | undefined;
    readonly signal?: AbortSignal | undefined;
}
export type TitledConversation = Readable<wire.SetTitleResponse>;
export type HalfList = Readable<wire.ListHalvesResponse>;
export type SendersOptions = Pick<ConversationsOptions, "prefix" | "since" | "signal">;
export type SenderList = Readable<wire.ListSendersResponse>;
export type Sender = Readable<wire.Sender>;
export type SenderLack = Readable<wire.SenderLack>;
export type ExtractRequest = MessageInitShape<typeof wire.SealExtractRequestSchema>;
export type SealedExtract = Pick<wire.SealExtractResponse, "reading" | "seal" | "verifierKeys" | "withholdsPrivate">;
export interface ConversationCalls {
    /** Returns a page of conversations, the newest first. It is full unless it is the last. */
    conversations(options?: ConversationsOptions): Promise<ConversationPage>;
    /** Counts all conversations of a list, and its failed, waiting and flagged ones. */
    countConversations(options?: ConversationCountOptions): Promise<ConversationCounts>;
    /** Reads the conversation that a context belongs to; throws NOT_FOUND if there is none. */
    conversation(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<Transcript>;
    /** Returns the facts of a LangGraph thread's steps, which `LedgerSaver.prune` stores. It is empty if the server has none. */
    stepRecord(contextId: string): Promise<string>;
    /**
     * Sets the title of the conversation that a context belongs to; throws NOT_FOUND if there is none. An empty title returns to that of
     * its source.
     */
    setTitle(contextId: string, title: string, options?: TitleOptions): Promise<TitledConversation>;
    /** Returns the ids of a stored chat and of its traces; none for any other context. */
    halves(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<HalfList>;
    /** Lists the sources of data, with what their conversations lack. */
    senders(options?: SendersOptions): Promise<SenderList>;
    /** Has the server seal the reading of an extract, or with `complete` of a complete file, as `prove --conversation` does, without a time limit. */
    sealExtract(request: ExtractRequest, options?: Pick<ConversationsOptions, "signal">): Promise<SealedExtract>;
}
export declare function conversationCalls(service: Client<typeof wire.ConversationService>, call: SendCall): ConversationCalls;
/** Returns the fields of a request for the filters among the options. Throws RangeError. */
export declare function filterFields<Table extends FilterTable>(table: Table, options: object): FilterRequest<Table>;
export declare function readableTranscript(responses: readonly wire.ReadConversationResponse[]): Transcript;
export declare function readable<Value>(value: Value): Readable<Value>;
export declare function readableName(name: string): string;
export {};
