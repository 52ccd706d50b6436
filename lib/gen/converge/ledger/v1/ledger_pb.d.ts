import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { AppendRequest, AppendResponse, Cause, Durability, Entry, InclusionProof, SnapshotMetadata } from "../../context/v1/context_pb.js";
import type { WalkCausesRequestSchema, WalkCausesResponseSchema } from "./causes_pb.js";
import type { GetLatestRequestSchema, GetLatestResponseSchema } from "./latest_pb.js";
import type { CountEntriesRequestSchema, CountEntriesResponseSchema, ScanEntriesRequestSchema, ScanEntriesResponseSchema, SearchRequestSchema, SearchResponseSchema } from "./search_pb.js";
import type { Status } from "../../../google/rpc/status_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/ledger.proto.
 */
export declare const file_converge_ledger_v1_ledger: GenFile;
/**
 * The fields of converge.context.v1.AppendRequest that belong to one entry.
 *
 * @generated from message converge.ledger.v1.NewEntry
 */
export type NewEntry = Message<"converge.ledger.v1.NewEntry"> & {
    /**
     * @generated from field: string key = 1;
     */
    key: string;
    /**
     * @generated from field: bytes payload = 2;
     */
    payload: Uint8Array;
    /**
     * @generated from field: map<string, string> metadata = 3;
     */
    metadata: {
        [key: string]: string;
    };
    /**
     * @generated from field: uint64 received_lamport = 4;
     */
    receivedLamport: bigint;
    /**
     * @generated from field: string idempotency_key = 5;
     */
    idempotencyKey: string;
    /**
     * At most 4,096 in one batch. An entry of the same batch cannot be a cause.
     *
     * @generated from field: repeated converge.context.v1.Cause causes = 6;
     */
    causes: Cause[];
};
/**
 * Describes the message converge.ledger.v1.NewEntry.
 * Use `create(NewEntrySchema)` to create a new message.
 */
export declare const NewEntrySchema: GenMessage<NewEntry>;
/**
 * What the ledger gave an entry. The payload is not sent back.
 *
 * @generated from message converge.ledger.v1.Receipt
 */
export type Receipt = Message<"converge.ledger.v1.Receipt"> & {
    /**
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * @generated from field: uint64 appended_at_ns = 3;
     */
    appendedAtNs: bigint;
    /**
     * @generated from field: uint64 lamport = 4;
     */
    lamport: bigint;
    /**
     * @generated from field: bytes content_hash = 5;
     */
    contentHash: Uint8Array;
    /**
     * True if the idempotency key named an entry that existed already.
     *
     * @generated from field: bool duplicate = 6;
     */
    duplicate: boolean;
    /**
     * Set if the request asked for it; as in converge.context.v1.AppendResponse.
     *
     * @generated from field: converge.context.v1.InclusionProof proof = 7;
     */
    proof?: InclusionProof | undefined;
};
/**
 * Describes the message converge.ledger.v1.Receipt.
 * Use `create(ReceiptSchema)` to create a new message.
 */
export declare const ReceiptSchema: GenMessage<Receipt>;
/**
 * @generated from message converge.ledger.v1.AppendBatchRequest
 */
export type AppendBatchRequest = Message<"converge.ledger.v1.AppendBatchRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * 1 to 1,000 entries, together at most 8 MiB of payloads, keys and metadata.
     *
     * @generated from field: repeated converge.ledger.v1.NewEntry entries = 2;
     */
    entries: NewEntry[];
    /**
     * As in converge.context.v1.AppendRequest.
     *
     * @generated from field: uint32 min_copies = 3;
     */
    minCopies: number;
    /**
     * Return an inclusion proof in every receipt.
     *
     * @generated from field: bool proof = 4;
     */
    proof: boolean;
    /**
     * As in converge.context.v1.AppendRequest.
     *
     * @generated from field: bool salt = 5;
     */
    salt: boolean;
};
/**
 * Describes the message converge.ledger.v1.AppendBatchRequest.
 * Use `create(AppendBatchRequestSchema)` to create a new message.
 */
export declare const AppendBatchRequestSchema: GenMessage<AppendBatchRequest>;
/**
 * @generated from message converge.ledger.v1.AppendBatchResponse
 */
export type AppendBatchResponse = Message<"converge.ledger.v1.AppendBatchResponse"> & {
    /**
     * One for each entry, in their order.
     *
     * @generated from field: repeated converge.ledger.v1.Receipt receipts = 1;
     */
    receipts: Receipt[];
    /**
     * @generated from field: converge.context.v1.Durability durability = 2;
     */
    durability?: Durability | undefined;
};
/**
 * Describes the message converge.ledger.v1.AppendBatchResponse.
 * Use `create(AppendBatchResponseSchema)` to create a new message.
 */
export declare const AppendBatchResponseSchema: GenMessage<AppendBatchResponse>;
/**
 * @generated from message converge.ledger.v1.AppendStreamRequest
 */
export type AppendStreamRequest = Message<"converge.ledger.v1.AppendStreamRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * As in AppendBatchRequest; one entry is a batch too.
     *
     * @generated from field: repeated converge.ledger.v1.NewEntry entries = 2;
     */
    entries: NewEntry[];
    /**
     * @generated from field: uint32 min_copies = 3;
     */
    minCopies: number;
    /**
     * @generated from field: bool proof = 4;
     */
    proof: boolean;
    /**
     * As in converge.context.v1.AppendRequest.
     *
     * @generated from field: bool salt = 5;
     */
    salt: boolean;
};
/**
 * Describes the message converge.ledger.v1.AppendStreamRequest.
 * Use `create(AppendStreamRequestSchema)` to create a new message.
 */
export declare const AppendStreamRequestSchema: GenMessage<AppendStreamRequest>;
/**
 * @generated from message converge.ledger.v1.AppendStreamResponse
 */
export type AppendStreamResponse = Message<"converge.ledger.v1.AppendStreamResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.AppendStreamResponse.result
     */
    result: {
        /**
         * @generated from field: converge.ledger.v1.AppendBatchResponse appended = 1;
         */
        value: AppendBatchResponse;
        case: "appended";
    } | {
        /**
         * Nothing of this request was added, or, for UNAVAILABLE and DEADLINE_EXCEEDED, the outcome is unknown.
         *
         * @generated from field: google.rpc.Status error = 2;
         */
        value: Status;
        case: "error";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.AppendStreamResponse.
 * Use `create(AppendStreamResponseSchema)` to create a new message.
 */
export declare const AppendStreamResponseSchema: GenMessage<AppendStreamResponse>;
/**
 * @generated from message converge.ledger.v1.AppendManyRequest
 */
export type AppendManyRequest = Message<"converge.ledger.v1.AppendManyRequest"> & {
    /**
     * At most 1,024.
     *
     * @generated from field: repeated converge.context.v1.AppendRequest appends = 1;
     */
    appends: AppendRequest[];
};
/**
 * Describes the message converge.ledger.v1.AppendManyRequest.
 * Use `create(AppendManyRequestSchema)` to create a new message.
 */
export declare const AppendManyRequestSchema: GenMessage<AppendManyRequest>;
/**
 * @generated from message converge.ledger.v1.AppendManyResponse
 */
export type AppendManyResponse = Message<"converge.ledger.v1.AppendManyResponse"> & {
    /**
     * In any order.
     *
     * @generated from field: repeated converge.ledger.v1.AppendResult results = 1;
     */
    results: AppendResult[];
};
/**
 * Describes the message converge.ledger.v1.AppendManyResponse.
 * Use `create(AppendManyResponseSchema)` to create a new message.
 */
export declare const AppendManyResponseSchema: GenMessage<AppendManyResponse>;
/**
 * @generated from message converge.ledger.v1.AppendResult
 */
export type AppendResult = Message<"converge.ledger.v1.AppendResult"> & {
    /**
     * The position in AppendManyRequest.appends, from 0.
     *
     * @generated from field: uint32 index = 1;
     */
    index: number;
    /**
     * @generated from oneof converge.ledger.v1.AppendResult.result
     */
    result: {
        /**
         * @generated from field: converge.context.v1.AppendResponse appended = 2;
         */
        value: AppendResponse;
        case: "appended";
    } | {
        /**
         * The error that Append returns for the same request.
         *
         * @generated from field: google.rpc.Status error = 3;
         */
        value: Status;
        case: "error";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.AppendResult.
 * Use `create(AppendResultSchema)` to create a new message.
 */
export declare const AppendResultSchema: GenMessage<AppendResult>;
/**
 * @generated from message converge.ledger.v1.SnapshotStreamRequest
 */
export type SnapshotStreamRequest = Message<"converge.ledger.v1.SnapshotStreamRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.SnapshotStreamRequest.
 * Use `create(SnapshotStreamRequestSchema)` to create a new message.
 */
export declare const SnapshotStreamRequestSchema: GenMessage<SnapshotStreamRequest>;
/**
 * @generated from message converge.ledger.v1.SnapshotStreamResponse
 */
export type SnapshotStreamResponse = Message<"converge.ledger.v1.SnapshotStreamResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.SnapshotStreamResponse.part
     */
    part: {
        /**
         * Bytes of a version 3 snapshot, in order.
         *
         * @generated from field: bytes chunk = 1;
         */
        value: Uint8Array;
        case: "chunk";
    } | {
        /**
         * The last message.
         *
         * @generated from field: converge.ledger.v1.SnapshotSummary summary = 2;
         */
        value: SnapshotSummary;
        case: "summary";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.SnapshotStreamResponse.
 * Use `create(SnapshotStreamResponseSchema)` to create a new message.
 */
export declare const SnapshotStreamResponseSchema: GenMessage<SnapshotStreamResponse>;
/**
 * @generated from message converge.ledger.v1.SnapshotSummary
 */
export type SnapshotSummary = Message<"converge.ledger.v1.SnapshotSummary"> & {
    /**
     * The newest sequence in the snapshot.
     *
     * @generated from field: uint64 sequence = 1;
     */
    sequence: bigint;
    /**
     * Bytes of all chunks.
     *
     * @generated from field: uint64 size_bytes = 2;
     */
    sizeBytes: bigint;
    /**
     * @generated from field: converge.context.v1.SnapshotMetadata metadata = 3;
     */
    metadata?: SnapshotMetadata | undefined;
};
/**
 * Describes the message converge.ledger.v1.SnapshotSummary.
 * Use `create(SnapshotSummarySchema)` to create a new message.
 */
export declare const SnapshotSummarySchema: GenMessage<SnapshotSummary>;
/**
 * @generated from message converge.ledger.v1.LoadStreamRequest
 */
export type LoadStreamRequest = Message<"converge.ledger.v1.LoadStreamRequest"> & {
    /**
     * In the first message only.
     *
     * @generated from field: converge.ledger.v1.LoadOptions options = 1;
     */
    options?: LoadOptions | undefined;
    /**
     * Bytes of the snapshot, in order. Version 3 may be of any size; versions 1 and 2 are held whole
     * and may have 64 MiB, as they come and unpacked.
     *
     * @generated from field: bytes chunk = 2;
     */
    chunk: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.LoadStreamRequest.
 * Use `create(LoadStreamRequestSchema)` to create a new message.
 */
export declare const LoadStreamRequestSchema: GenMessage<LoadStreamRequest>;
/**
 * The fields of converge.context.v1.LoadRequest but the snapshot.
 *
 * @generated from message converge.ledger.v1.LoadOptions
 */
export type LoadOptions = Message<"converge.ledger.v1.LoadOptions"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: bool fail_if_exists = 2;
     */
    failIfExists: boolean;
    /**
     * @generated from field: string expected_root = 3;
     */
    expectedRoot: string;
    /**
     * @generated from field: bool allow_unverified = 4;
     */
    allowUnverified: boolean;
};
/**
 * Describes the message converge.ledger.v1.LoadOptions.
 * Use `create(LoadOptionsSchema)` to create a new message.
 */
export declare const LoadOptionsSchema: GenMessage<LoadOptions>;
/**
 * @generated from message converge.ledger.v1.LoadStreamResponse
 */
export type LoadStreamResponse = Message<"converge.ledger.v1.LoadStreamResponse"> & {
    /**
     * @generated from field: uint64 entries_restored = 1;
     */
    entriesRestored: bigint;
    /**
     * @generated from field: uint64 latest_sequence = 2;
     */
    latestSequence: bigint;
    /**
     * @generated from field: uint64 entries_added = 3;
     */
    entriesAdded: bigint;
    /**
     * @generated from field: bool unverified = 4;
     */
    unverified: boolean;
    /**
     * @generated from field: bytes resume_token = 5;
     */
    resumeToken: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.LoadStreamResponse.
 * Use `create(LoadStreamResponseSchema)` to create a new message.
 */
export declare const LoadStreamResponseSchema: GenMessage<LoadStreamResponse>;
/**
 * @generated from message converge.ledger.v1.ListContextsRequest
 */
export type ListContextsRequest = Message<"converge.ledger.v1.ListContextsRequest"> & {
    /**
     * Only contexts whose ids begin with these bytes.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * Only contexts after this id: the last one of the page before.
     *
     * @generated from field: string start_after = 2;
     */
    startAfter: string;
    /**
     * At most this many, up to 1,000; 0 means 100.
     *
     * @generated from field: uint32 limit = 3;
     */
    limit: number;
    /**
     * Also contexts that were erased as a whole.
     *
     * @generated from field: bool with_erased = 4;
     */
    withErased: boolean;
};
/**
 * Describes the message converge.ledger.v1.ListContextsRequest.
 * Use `create(ListContextsRequestSchema)` to create a new message.
 */
export declare const ListContextsRequestSchema: GenMessage<ListContextsRequest>;
/**
 * @generated from message converge.ledger.v1.ListContextsResponse
 */
export type ListContextsResponse = Message<"converge.ledger.v1.ListContextsResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.ContextInfo contexts = 1;
     */
    contexts: ContextInfo[];
    /**
     * True if more contexts follow; continue with the last id as start_after.
     *
     * @generated from field: bool more = 2;
     */
    more: boolean;
    /**
     * Names of the cluster's nodes that did not answer. Contexts that are stored only there are not listed.
     *
     * @generated from field: repeated string unanswered = 3;
     */
    unanswered: string[];
};
/**
 * Describes the message converge.ledger.v1.ListContextsResponse.
 * Use `create(ListContextsResponseSchema)` to create a new message.
 */
export declare const ListContextsResponseSchema: GenMessage<ListContextsResponse>;
/**
 * @generated from message converge.ledger.v1.ListRecentContextsRequest
 */
export type ListRecentContextsRequest = Message<"converge.ledger.v1.ListRecentContextsRequest"> & {
    /**
     * Only contexts whose ids begin with these bytes.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * next_page_token of the page before; empty for the first page.
     *
     * @generated from field: string page_token = 2;
     */
    pageToken: string;
    /**
     * At most this many, up to 1,000; 0 means 100.
     *
     * @generated from field: uint32 limit = 3;
     */
    limit: number;
};
/**
 * Describes the message converge.ledger.v1.ListRecentContextsRequest.
 * Use `create(ListRecentContextsRequestSchema)` to create a new message.
 */
export declare const ListRecentContextsRequestSchema: GenMessage<ListRecentContextsRequest>;
/**
 * @generated from message converge.ledger.v1.ListRecentContextsResponse
 */
export type ListRecentContextsResponse = Message<"converge.ledger.v1.ListRecentContextsResponse"> & {
    /**
     * Without contexts that were erased as a whole. A page before the last may be short or empty.
     *
     * @generated from field: repeated converge.ledger.v1.ContextInfo contexts = 1;
     */
    contexts: ContextInfo[];
    /**
     * Empty on the last page.
     *
     * @generated from field: string next_page_token = 2;
     */
    nextPageToken: string;
    /**
     * Names of the cluster's nodes that did not answer, or are of a version without this call. Contexts that are stored only
     * there are not listed.
     *
     * @generated from field: repeated string unanswered = 3;
     */
    unanswered: string[];
};
/**
 * Describes the message converge.ledger.v1.ListRecentContextsResponse.
 * Use `create(ListRecentContextsResponseSchema)` to create a new message.
 */
export declare const ListRecentContextsResponseSchema: GenMessage<ListRecentContextsResponse>;
/**
 * @generated from message converge.ledger.v1.GetContextRequest
 */
export type GetContextRequest = Message<"converge.ledger.v1.GetContextRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.GetContextRequest.
 * Use `create(GetContextRequestSchema)` to create a new message.
 */
export declare const GetContextRequestSchema: GenMessage<GetContextRequest>;
/**
 * @generated from message converge.ledger.v1.GetContextResponse
 */
export type GetContextResponse = Message<"converge.ledger.v1.GetContextResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.ContextInfo context = 1;
     */
    context?: ContextInfo | undefined;
};
/**
 * Describes the message converge.ledger.v1.GetContextResponse.
 * Use `create(GetContextResponseSchema)` to create a new message.
 */
export declare const GetContextResponseSchema: GenMessage<GetContextResponse>;
/**
 * @generated from message converge.ledger.v1.ContextInfo
 */
export type ContextInfo = Message<"converge.ledger.v1.ContextInfo"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 latest_sequence = 2;
     */
    latestSequence: bigint;
    /**
     * @generated from field: uint64 entry_count = 3;
     */
    entryCount: bigint;
    /**
     * Payloads, keys, metadata names and values of all entries.
     *
     * @generated from field: uint64 bytes = 4;
     */
    bytes: bigint;
    /**
     * When this server first stored an entry of the context.
     *
     * @generated from field: uint64 created_at_ns = 5;
     */
    createdAtNs: bigint;
    /**
     * The time of the newest entry.
     *
     * @generated from field: uint64 last_appended_at_ns = 6;
     */
    lastAppendedAtNs: bigint;
    /**
     * The context's Lamport clock.
     *
     * @generated from field: uint64 lamport = 7;
     */
    lamport: bigint;
    /**
     * The sequence of the last record that erased the context as a whole, if there is one.
     *
     * @generated from field: optional uint64 whole_erasure_sequence = 8;
     */
    wholeErasureSequence?: bigint | undefined;
};
/**
 * Describes the message converge.ledger.v1.ContextInfo.
 * Use `create(ContextInfoSchema)` to create a new message.
 */
export declare const ContextInfoSchema: GenMessage<ContextInfo>;
/**
 * What a reader has of one context.
 *
 * @generated from message converge.ledger.v1.ContextPosition
 */
export type ContextPosition = Message<"converge.ledger.v1.ContextPosition"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The last sequence it has; 0 is the beginning.
     *
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * The cursor after that entry, from an earlier response. Used instead of sequence; it also detects a history that was
     * replaced.
     *
     * @generated from field: bytes resume_token = 3;
     */
    resumeToken: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.ContextPosition.
 * Use `create(ContextPositionSchema)` to create a new message.
 */
export declare const ContextPositionSchema: GenMessage<ContextPosition>;
/**
 * @generated from message converge.ledger.v1.WatchContextsRequest
 */
export type WatchContextsRequest = Message<"converge.ledger.v1.WatchContextsRequest"> & {
    /**
     * Only contexts whose ids begin with these bytes; empty means all.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * Only entries with this key; empty means all.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * What the caller has. Other contexts are sent from their beginning.
     *
     * @generated from field: repeated converge.ledger.v1.ContextPosition positions = 3;
     */
    positions: ContextPosition[];
    /**
     * Leave out entries that exist now, except those after one of the positions. The stream sends the position of each other
     * context before caught_up. Contexts that begin later are sent from their beginning.
     *
     * @generated from field: bool only_new = 4;
     */
    onlyNew: boolean;
    /**
     * Send a heartbeat when nothing was sent for this long: 100 to 3,600,000. 0 means none.
     *
     * @generated from field: uint32 heartbeat_ms = 5;
     */
    heartbeatMs: number;
};
/**
 * Describes the message converge.ledger.v1.WatchContextsRequest.
 * Use `create(WatchContextsRequestSchema)` to create a new message.
 */
export declare const WatchContextsRequestSchema: GenMessage<WatchContextsRequest>;
/**
 * @generated from message converge.ledger.v1.WatchContextsResponse
 */
export type WatchContextsResponse = Message<"converge.ledger.v1.WatchContextsResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.WatchContextsResponse.event
     */
    event: {
        /**
         * @generated from field: converge.ledger.v1.ContextEntry entry = 1;
         */
        value: ContextEntry;
        case: "entry";
    } | {
        /**
         * Where the stream begins in a context, if the request asked for only_new.
         *
         * @generated from field: converge.ledger.v1.ContextPosition position = 2;
         */
        value: ContextPosition;
        case: "position";
    } | {
        /**
         * The history of a context was replaced: what follows sequence is sent next.
         *
         * @generated from field: converge.ledger.v1.ContextPosition reset = 3;
         */
        value: ContextPosition;
        case: "reset";
    } | {
        /**
         * The entries of a context cannot be read now. The others continue, and so does this one once it can be read.
         *
         * @generated from field: converge.ledger.v1.ContextFailure failure = 4;
         */
        value: ContextFailure;
        case: "failure";
    } | {
        /**
         * Everything that existed when the call began has been sent, except for contexts with a failure. Sent once.
         *
         * @generated from field: converge.ledger.v1.AllCaughtUp caught_up = 5;
         */
        value: AllCaughtUp;
        case: "caughtUp";
    } | {
        /**
         * Nothing was sent for a while, and the stream is alive.
         *
         * @generated from field: converge.ledger.v1.StreamAlive heartbeat = 6;
         */
        value: StreamAlive;
        case: "heartbeat";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.WatchContextsResponse.
 * Use `create(WatchContextsResponseSchema)` to create a new message.
 */
export declare const WatchContextsResponseSchema: GenMessage<WatchContextsResponse>;
/**
 * @generated from message converge.ledger.v1.ContextEntry
 */
export type ContextEntry = Message<"converge.ledger.v1.ContextEntry"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: converge.context.v1.Entry entry = 2;
     */
    entry?: Entry | undefined;
};
/**
 * Describes the message converge.ledger.v1.ContextEntry.
 * Use `create(ContextEntrySchema)` to create a new message.
 */
export declare const ContextEntrySchema: GenMessage<ContextEntry>;
/**
 * @generated from message converge.ledger.v1.ContextFailure
 */
export type ContextFailure = Message<"converge.ledger.v1.ContextFailure"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: google.rpc.Status error = 2;
     */
    error?: Status | undefined;
    /**
     * FollowContexts leaves out the entries after after_sequence, up to through_sequence. If both are equal it only delays
     * the context.
     *
     * @generated from field: uint64 after_sequence = 3;
     */
    afterSequence: bigint;
    /**
     * @generated from field: uint64 through_sequence = 4;
     */
    throughSequence: bigint;
};
/**
 * Describes the message converge.ledger.v1.ContextFailure.
 * Use `create(ContextFailureSchema)` to create a new message.
 */
export declare const ContextFailureSchema: GenMessage<ContextFailure>;
/**
 * @generated from message converge.ledger.v1.AllCaughtUp
 */
export type AllCaughtUp = Message<"converge.ledger.v1.AllCaughtUp"> & {
    /**
     * How many contexts there are. FollowContexts does not count them.
     *
     * @generated from field: uint32 contexts = 1;
     */
    contexts: number;
};
/**
 * Describes the message converge.ledger.v1.AllCaughtUp.
 * Use `create(AllCaughtUpSchema)` to create a new message.
 */
export declare const AllCaughtUpSchema: GenMessage<AllCaughtUp>;
/**
 * @generated from message converge.ledger.v1.StreamAlive
 */
export type StreamAlive = Message<"converge.ledger.v1.StreamAlive"> & {};
/**
 * Describes the message converge.ledger.v1.StreamAlive.
 * Use `create(StreamAliveSchema)` to create a new message.
 */
export declare const StreamAliveSchema: GenMessage<StreamAlive>;
/**
 * @generated from message converge.ledger.v1.FollowContextsRequest
 */
export type FollowContextsRequest = Message<"converge.ledger.v1.FollowContextsRequest"> & {
    /**
     * Only contexts whose ids begin with these bytes; empty means all.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * Only entries with this key; empty means all.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * The cursor of an event of an earlier call with the same prefix; empty means the beginning.
     *
     * @generated from field: string after = 3;
     */
    after: string;
    /**
     * Without after: leave out entries that exist now, except those after one of the positions.
     *
     * @generated from field: bool only_new = 4;
     */
    onlyNew: boolean;
    /**
     * Send a heartbeat when nothing was sent for this long: 100 to 3,600,000. 0 means none.
     *
     * @generated from field: uint32 heartbeat_ms = 5;
     */
    heartbeatMs: number;
    /**
     * Without after: the positions of a caller that comes from WatchContexts. It keeps them up to date until an event has a
     * cursor.
     *
     * @generated from field: repeated converge.ledger.v1.ContextPosition positions = 6;
     */
    positions: ContextPosition[];
    /**
     * Only this share of the contexts.
     *
     * @generated from field: converge.ledger.v1.ContextShare share = 7;
     */
    share?: ContextShare | undefined;
};
/**
 * Describes the message converge.ledger.v1.FollowContextsRequest.
 * Use `create(FollowContextsRequestSchema)` to create a new message.
 */
export declare const FollowContextsRequestSchema: GenMessage<FollowContextsRequest>;
/**
 * The contexts for which the CRC-32 of the id, modulo count, is index.
 *
 * @generated from message converge.ledger.v1.ContextShare
 */
export type ContextShare = Message<"converge.ledger.v1.ContextShare"> & {
    /**
     * @generated from field: uint32 index = 1;
     */
    index: number;
    /**
     * At most 50.
     *
     * @generated from field: uint32 count = 2;
     */
    count: number;
};
/**
 * Describes the message converge.ledger.v1.ContextShare.
 * Use `create(ContextShareSchema)` to create a new message.
 */
export declare const ContextShareSchema: GenMessage<ContextShare>;
/**
 * @generated from message converge.ledger.v1.FollowContextsResponse
 */
export type FollowContextsResponse = Message<"converge.ledger.v1.FollowContextsResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.FollowEvent events = 1;
     */
    events: FollowEvent[];
};
/**
 * Describes the message converge.ledger.v1.FollowContextsResponse.
 * Use `create(FollowContextsResponseSchema)` to create a new message.
 */
export declare const FollowContextsResponseSchema: GenMessage<FollowContextsResponse>;
/**
 * @generated from message converge.ledger.v1.FollowEvent
 */
export type FollowEvent = Message<"converge.ledger.v1.FollowEvent"> & {
    /**
     * @generated from oneof converge.ledger.v1.FollowEvent.event
     */
    event: {
        /**
         * @generated from field: converge.ledger.v1.ContextEntry entry = 1;
         */
        value: ContextEntry;
        case: "entry";
    } | {
        /**
         * The history of a context was replaced: what follows sequence is sent next.
         *
         * @generated from field: converge.ledger.v1.ContextPosition reset = 2;
         */
        value: ContextPosition;
        case: "reset";
    } | {
        /**
         * Entries of a context cannot be read. The stream continues.
         *
         * @generated from field: converge.ledger.v1.ContextFailure failure = 3;
         */
        value: ContextFailure;
        case: "failure";
    } | {
        /**
         * Entries that were sent may come again.
         *
         * @generated from field: converge.ledger.v1.Replay replay = 4;
         */
        value: Replay;
        case: "replay";
    } | {
        /**
         * Everything that existed when the call began has been sent. Sent once.
         *
         * @generated from field: converge.ledger.v1.AllCaughtUp caught_up = 5;
         */
        value: AllCaughtUp;
        case: "caughtUp";
    } | {
        /**
         * The stream has begun, or nothing was sent for a while. Its cursor has passed the entries that the call leaves out.
         *
         * @generated from field: converge.ledger.v1.StreamAlive heartbeat = 6;
         */
        value: StreamAlive;
        case: "heartbeat";
    } | {
        case: undefined;
        value?: undefined;
    };
    /**
     * Where a later call continues. Letters, digits, - and _: 55 of them, and 48 for each further node of a cluster.
     *
     * @generated from field: string cursor = 7;
     */
    cursor: string;
    /**
     * Only with a heartbeat, in a call with a key.
     *
     * @generated from field: converge.ledger.v1.ErasedEntries erased = 8;
     */
    erased?: ErasedEntries | undefined;
};
/**
 * Describes the message converge.ledger.v1.FollowEvent.
 * Use `create(FollowEventSchema)` to create a new message.
 */
export declare const FollowEventSchema: GenMessage<FollowEvent>;
/**
 * The entries after after_sequence, up to through_sequence, were erased before the call reached them. Erased entries have no keys,
 * so any of them may have had the key of the call.
 *
 * @generated from message converge.ledger.v1.ErasedEntries
 */
export type ErasedEntries = Message<"converge.ledger.v1.ErasedEntries"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 after_sequence = 2;
     */
    afterSequence: bigint;
    /**
     * @generated from field: uint64 through_sequence = 3;
     */
    throughSequence: bigint;
};
/**
 * Describes the message converge.ledger.v1.ErasedEntries.
 * Use `create(ErasedEntriesSchema)` to create a new message.
 */
export declare const ErasedEntriesSchema: GenMessage<ErasedEntries>;
/**
 * @generated from message converge.ledger.v1.Replay
 */
export type Replay = Message<"converge.ledger.v1.Replay"> & {
    /**
     * order-replaced: the cursor is of another ledger, or the ledger was restored or has lost commits, so the stream begins
     * again. failover: a node of a cluster has failed. context-moved: a context has moved between nodes.
     *
     * @generated from field: string reason = 1;
     */
    reason: string;
    /**
     * @generated from field: string message = 2;
     */
    message: string;
};
/**
 * Describes the message converge.ledger.v1.Replay.
 * Use `create(ReplaySchema)` to create a new message.
 */
export declare const ReplaySchema: GenMessage<Replay>;
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.LedgerService
 */
export declare const LedgerService: GenService<{
    /**
     * Adds up to 1,000 entries or 8 MiB to one context, all or none, at consecutive sequences
     * (entries whose idempotency key existed already are returned, not added). A response means
     * that all are on disk.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.AppendBatch
     */
    appendBatch: {
        methodKind: "unary";
        input: typeof AppendBatchRequestSchema;
        output: typeof AppendBatchResponseSchema;
    };
    /**
     * A pipeline of batches for many contexts. Each request is one atomic batch as in AppendBatch;
     * responses come in the order of the requests. A refused request gets an error, and the stream
     * continues. Not available over gRPC-Web, whose clients cannot stream requests:
     * UNIMPLEMENTED there, use AppendBatch.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.AppendStream
     */
    appendStream: {
        methodKind: "bidi_streaming";
        input: typeof AppendStreamRequestSchema;
        output: typeof AppendStreamResponseSchema;
    };
    /**
     * Several calls of converge.context.v1.ContextService/Append in one request of at most 64 KiB, to any
     * contexts. They begin in order. Each succeeds or fails by itself, and is answered once, as soon as it
     * has ended.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.AppendMany
     */
    appendMany: {
        methodKind: "server_streaming";
        input: typeof AppendManyRequestSchema;
        output: typeof AppendManyResponseSchema;
    };
    /**
     * Copies a context of any size: chunks in order, then one message with the metadata.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.SnapshotStream
     */
    snapshotStream: {
        methodKind: "server_streaming";
        input: typeof SnapshotStreamRequestSchema;
        output: typeof SnapshotStreamResponseSchema;
    };
    /**
     * Restores a snapshot of any size; the rules of converge.context.v1.ContextService/Load hold.
     * The first message has options, every message may have a chunk.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.LoadStream
     */
    loadStream: {
        methodKind: "client_streaming";
        input: typeof LoadStreamRequestSchema;
        output: typeof LoadStreamResponseSchema;
    };
    /**
     * Lists contexts in the byte order of their ids: those of all nodes of the cluster that answer.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.ListContexts
     */
    listContexts: {
        methodKind: "unary";
        input: typeof ListContextsRequestSchema;
        output: typeof ListContextsResponseSchema;
    };
    /**
     * Lists contexts by the time of their newest entry, the newest first: those of all nodes of the cluster that answer.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.ListRecentContexts
     */
    listRecentContexts: {
        methodKind: "unary";
        input: typeof ListRecentContextsRequestSchema;
        output: typeof ListRecentContextsResponseSchema;
    };
    /**
     * Describes one context; NOT_FOUND if it has no entries.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.GetContext
     */
    getContext: {
        methodKind: "unary";
        input: typeof GetContextRequestSchema;
        output: typeof GetContextResponseSchema;
    };
    /**
     * Follows every context whose id begins with a prefix, also those that begin later. Every entry comes once, and in order
     * within its context; those of different contexts come in any order. To continue on a new connection, send the position
     * of each context: that of its last entry, or of a later position or reset. Its cost grows with the number of contexts:
     * prefer FollowContexts.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.WatchContexts
     */
    watchContexts: {
        methodKind: "server_streaming";
        input: typeof WatchContextsRequestSchema;
        output: typeof WatchContextsResponseSchema;
    };
    /**
     * Follows any number of contexts whose ids begin with a prefix, in the order of their commits. No entry is left out, and
     * the entries of one context come in order. Each comes once, unless a replay event says otherwise. To continue on a new
     * connection, send the cursor of the last event.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.FollowContexts
     */
    followContexts: {
        methodKind: "server_streaming";
        input: typeof FollowContextsRequestSchema;
        output: typeof FollowContextsResponseSchema;
    };
    /**
     * Finds entries by words, fields and time, in the contexts that the caller may read. It finds every entry that was
     * acknowledged before the call, or names a gap.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.Search
     */
    search: {
        methodKind: "unary";
        input: typeof SearchRequestSchema;
        output: typeof SearchResponseSchema;
    };
    /**
     * Streams the selected entries that exist when it begins, in the order of their appends' times, then of their contexts' ids.
     * It is whole if it ends with OK.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.ScanEntries
     */
    scanEntries: {
        methodKind: "server_streaming";
        input: typeof ScanEntriesRequestSchema;
        output: typeof ScanEntriesResponseSchema;
    };
    /**
     * Counts the selected entries and adds up their fields, in groups.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.CountEntries
     */
    countEntries: {
        methodKind: "unary";
        input: typeof CountEntriesRequestSchema;
        output: typeof CountEntriesResponseSchema;
    };
    /**
     * Returns the newest entry of each key in each selected context. Erased entries do not count.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.GetLatest
     */
    getLatest: {
        methodKind: "unary";
        input: typeof GetLatestRequestSchema;
        output: typeof GetLatestResponseSchema;
    };
    /**
     * Returns the entries that led to an entry, or those that were built on it; NOT_FOUND if there is no such entry.
     *
     * @generated from rpc converge.ledger.v1.LedgerService.WalkCauses
     */
    walkCauses: {
        methodKind: "unary";
        input: typeof WalkCausesRequestSchema;
        output: typeof WalkCausesResponseSchema;
    };
}>;
