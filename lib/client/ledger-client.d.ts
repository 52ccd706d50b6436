/**
 * The client of a ledger for browsers, Bun, Node, Deno and edge workers: anything with fetch.
 *
 *     const ledger = createLedgerClient({ url: "http://127.0.0.1:8080" });
 *     await ledger.append("demo", "facts", { any: "json" });
 *     for (const entry of await ledger.last("demo")) console.log(entry.time, entry.key, entry.json());
 *     for await (const entry of ledger.entries("demo")) { ... }
 *
 * Calls that can be repeated without harm are repeated while the server is unavailable.
 *
 * @module
 */
import { type Interceptor } from "@connectrpc/connect";
import type { Backoff } from "../core/backoff.js";
import type { Counts } from "../core/counts.js";
import { type AppendResponse, type LoadResponse, type SnapshotResponse } from "../gen/converge/context/v1/context_pb.js";
import { type AppendBatchResponse, type ContextInfo, type SnapshotStreamResponse } from "../gen/converge/ledger/v1/ledger_pb.js";
import { AddressRotation } from "./addresses.js";
import { type AttributeCalls } from "./attribute-calls.js";
import type { EntryReference } from "./causes.js";
import { type ClusterCalls } from "./cluster-calls.js";
import { type ConsumeHandler, type ConsumeOptions } from "./consume.js";
import { type ConsumerCalls } from "./consumer-calls.js";
import { type ConversationCalls } from "./conversations.js";
import { type CountOptions } from "./count.js";
import { type LedgerEntry, type Payload } from "./entry.js";
import { type ConversationErasureCalls } from "./erase-conversations.js";
import { type ErasureCalls } from "./erasure-calls.js";
import { type ExportCalls } from "./export-user.js";
import { type Failure } from "./failure.js";
import { type FeedbackCalls } from "./feedback.js";
import type { Fetch } from "./foreign-answer.js";
import { type GroupCalls } from "./group-calls.js";
import { type InputCalls } from "./inputs.js";
import { type IntegrityCalls } from "./integrity-calls.js";
import { type LatestOptions, type LatestPage } from "./latest.js";
import { type ListRecentOptions, type RecentContexts } from "./list-recent.js";
import { type MembershipCalls } from "./membership-calls.js";
import { type NewEntry } from "./new-entry.js";
import { type PriceCalls } from "./price-calls.js";
import { type PageRange } from "./read-pages.js";
import { type SearchOptions, type SearchResult } from "./search.js";
import { type ScannedEntry, type ScanOptions } from "./scan.js";
import type { Token } from "./token.js";
import { type UsageCalls } from "./usage.js";
import { type Receipt, type ValueCalls } from "./value-calls.js";
import { type WatchAllItem, type WatchAllOptions } from "./watch-all.js";
import { type WatchItem, type WatchOptions } from "./watch.js";
import { type WhyOptions, type WhyResult } from "./why.js";
import { type AccessCalls } from "./access-calls.js";
import type { CallOptions } from "./call.js";
export interface LedgerClientOptions {
    /** The server's HTTP address, such as http://127.0.0.1:8080, or those of several nodes of one cluster. */
    readonly url: string | readonly string[];
    /**
     * Sent with every call. A function is asked before each attempt, so it can renew the token; a watch whose token has expired
     * continues with the new one.
     */
    readonly token?: Token;
    /** Takes the place of the global fetch. */
    readonly fetch?: Fetch;
    /** Run around every call, for tracing and the like. */
    readonly interceptors?: readonly Interceptor[];
    /**
     * How long one call is repeated while the server is unavailable: 30,000 unless this or `attemptsMax` is given. A watch that was
     * connected once never gives up.
     */
    readonly retryMs?: number;
    /** Attempts of one call while the server is unavailable; no bound unless given. */
    readonly attemptsMax?: number;
    /**
     * A write that meets a rate limit is always repeated after the wait that the server names. If this is true, it is repeated until it
     * passes: `retryMs`, `attemptsMax` and `timeoutMs` begin again after each such wait.
     */
    readonly waitForRateLimits?: boolean;
    readonly backoff?: Backoff;
    /** How long a call with a single answer may take, with all its attempts; no bound unless given. Streams have no end. */
    readonly timeoutMs?: number;
    /**
     * Reads wait until the context has what was acknowledged to this client last, whichever node answers. On unless it is
     * false. The last acknowledgements of 10,000 contexts are remembered.
     */
    readonly readYourWrites?: boolean;
    /** Called before each wait for the next attempt. Unless given, the console gets a warning once if no ledger answers for 2 s. */
    readonly onRetry?: (failure: Failure, delayMs: number) => void;
}
export type { NewEntry };
export interface AppendOptions extends CallOptions {
    /** Up to 64 entries that led to this one. In a batch, every entry gets them after its own. */
    readonly causes?: readonly EntryReference[] | undefined;
    /** Asks for an inclusion proof in the answer, or in each receipt. */
    readonly proof?: boolean;
    /** With `proof`: lets the server add salt to the metadata of an entry that has an `idempotencyKey`, as it does without. */
    readonly salt?: boolean;
    /** Wait until at least this many nodes have stored it; the number that the cluster requires unless given. */
    readonly minCopies?: number;
}
/** What an entry has beside its key and its payload. */
export interface EntryOptions extends AppendOptions {
    readonly metadata?: Readonly<Record<string, string>>;
    /** A second append with the same one adds nothing. Made for each call unless given. */
    readonly idempotencyKey?: string;
}
/** The answer to an append, whose entry is always there. */
export type Appended = AppendResponse & {
    readonly entry: LedgerEntry;
};
export type AppendedBatch = Omit<AppendBatchResponse, "receipts"> & {
    receipts: Receipt[];
};
export type GetOptions = CallOptions & PageRange;
export interface ListOptions extends CallOptions {
    readonly prefix?: string;
    /** Exclusive: the last id the caller has. */
    readonly startAfter?: string;
    /** At most this many contexts; all unless given. */
    readonly limit?: number;
    /** Also contexts that were erased as a whole. */
    readonly withErased?: boolean;
    /** Takes the nodes that did not answer, at most once for each page; their contexts may be missing. Without it, the list fails. */
    readonly onUnanswered?: (nodes: readonly string[]) => void;
}
export interface LoadOptions extends CallOptions {
    readonly failIfExists?: boolean;
    /** `<entries>:<root in hexadecimal>`: refuse any other snapshot. */
    readonly expectedRoot?: string;
    /** Accept a version 1 snapshot of the first implementation, which carries no root. */
    readonly allowUnverified?: boolean;
}
export interface LedgerClient extends ConversationCalls, ConversationErasureCalls, ErasureCalls, ExportCalls, FeedbackCalls, InputCalls, UsageCalls, ValueCalls {
    /** Adds one entry; the answer means that it is on disk. The payload is text, bytes, or any value that JSON has. */
    append(contextId: string, key: string, payload: Payload, options?: EntryOptions): Promise<Appended>;
    append(contextId: string, entry: NewEntry, options?: AppendOptions): Promise<Appended>;
    /** Adds up to 1,000 entries or 8 MiB, all or none. */
    appendBatch(contextId: string, entries: readonly NewEntry[], options?: AppendOptions): Promise<AppendedBatch>;
    /** Reads entries in order, or the newest first, one page of a few megabytes at a time. */
    get(contextId: string, options?: GetOptions): AsyncGenerator<LedgerEntry, void>;
    /** Returns the last entries of a context, or of one key in it, in order: 10 unless `limit` says how many. */
    last(contextId: string, options?: GetOptions): Promise<LedgerEntry[]>;
    /** Follows a context across broken connections: every entry once, in order, until aborted. */
    watch(contextId: string, options?: WatchOptions): AsyncGenerator<WatchItem, never>;
    /** Like `watch`, but yields nothing else than entries. */
    entries(contextId: string, options?: WatchOptions): AsyncGenerator<LedgerEntry, never>;
    /**
     * Follows every context below a prefix, also those that begin later, across broken connections: every entry once unless a
     * `replay` item says otherwise, in order within its context, until aborted. The `cursor` of an item is where a later call continues.
     */
    watchAll(options?: WatchAllOptions): AsyncGenerator<WatchAllItem, never>;
    /**
     * Like `watchAll`, but the ledger keeps the position under `name`, so a later call continues there. Calls `handler` for one entry of
     * a context at a time; after a crash some come again. Resolves once it is aborted and the position is saved. Rejects with the handler's error.
     */
    consume(name: string, options: ConsumeOptions, handler: ConsumeHandler): Promise<void>;
    /** Lists contexts in the byte order of their ids. */
    list(options?: ListOptions): AsyncGenerator<ContextInfo, void>;
    /** Returns a page of the contexts by their last change, the newest first. */
    listRecent(options?: ListRecentOptions): Promise<RecentContexts>;
    /** Finds entries by words, fields and time: the best first, or without text the newest first. */
    search(text: string, options?: SearchOptions): Promise<SearchResult>;
    search(options?: SearchOptions): Promise<SearchResult>;
    /** Reads all selected entries that exist now, oldest first across contexts: each once, also across broken connections. */
    scan(options?: ScanOptions): AsyncGenerator<ScannedEntry, void>;
    /** Counts the selected entries and adds up their fields, in groups. */
    count(options?: CountOptions): Promise<Counts>;
    /** Returns the newest entry of each key, if it is selected. */
    latest(options?: LatestOptions): Promise<LatestPage>;
    /** Returns the entries that led to an entry, or with `effects` those that were built on it. */
    why(entry: EntryReference, options?: WhyOptions): Promise<WhyResult>;
    /** Describes one context; throws NOT_FOUND if it has no entries. */
    describe(contextId: string, options?: CallOptions): Promise<ContextInfo>;
    /** Copies a context of up to 64 MiB. */
    snapshot(contextId: string, options?: CallOptions): Promise<SnapshotResponse>;
    /** Copies a context of any size, in chunks and then a summary. Not repeated by itself. */
    snapshotStream(contextId: string, options?: CallOptions): AsyncIterable<SnapshotStreamResponse>;
    /** Restores a snapshot of up to 64 MiB; larger ones need LoadStream, which fetch cannot send everywhere. */
    load(contextId: string, snapshot: Uint8Array, options?: LoadOptions): Promise<LoadResponse>;
    /** What shows that nothing was changed. */
    readonly integrity: IntegrityCalls;
    /** Which nodes there are. */
    readonly membership: MembershipCalls;
    /** Where copies are. */
    readonly cluster: ClusterCalls;
    /** The positions that `consume` keeps, and their lags. */
    readonly consumers: ConsumerCalls;
    /** The operator's own prices of models. */
    readonly prices: PriceCalls;
    /** The operator's own names for the attributes of spans. */
    readonly attributes: AttributeCalls;
    /** Tokens and tickets. */
    readonly access: AccessCalls;
    /** Processes that belong to a context. */
    readonly groups: GroupCalls;
}
/** Returns a client; connections are made as needed, there is nothing to close. Its calls refuse options that they do not have. */
export declare function createLedgerClient(options: LedgerClientOptions): LedgerClient;
/**
 * Returns a client for the commands, the tools and the console, which check their own input and pass undefined or "" for no filter.
 * Its `list` passes over a silent node. Clients of the same rotation share their current node.
 */
export declare function uncheckedClient(options: LedgerClientOptions, rotation?: AddressRotation): LedgerClient;
