import type { GenEnum, GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/context/v1/context.proto.
 */
export declare const file_converge_context_v1_context: GenFile;
/**
 * One thing that happened. Entries are never changed; their contents can be erased.
 *
 * @generated from message converge.context.v1.Entry
 */
export type Entry = Message<"converge.context.v1.Entry"> & {
    /**
     * 32 lower-case hexadecimal digits, unique in the context: a UUIDv7, or derived from the
     * idempotency key. Entries loaded under their snapshot's context id keep their ids, of 1 to 128
     * bytes. Under another context id they get new ones.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * What kind of entry this is, such as facts, proposals, evaluations, traces. 1 to 1,024 bytes.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * Up to 4 MiB of any bytes.
     *
     * @generated from field: bytes payload = 3;
     */
    payload: Uint8Array;
    /**
     * Position in the context: 1, 2, 3, without gaps.
     *
     * @generated from field: uint64 sequence = 4;
     */
    sequence: bigint;
    /**
     * Nanoseconds since 1970-01-01 UTC, strictly ascending in a context.
     *
     * @generated from field: uint64 appended_at_ns = 5;
     */
    appendedAtNs: bigint;
    /**
     * At most 64 pairs and 16 KiB of names and values.
     *
     * @generated from field: map<string, string> metadata = 6;
     */
    metadata: {
        [key: string]: string;
    };
    /**
     * Lamport time, strictly ascending in a context.
     *
     * @generated from field: uint64 lamport = 7;
     */
    lamport: bigint;
    /**
     * SHA-256 over every field of the entry and its context id: the entry's hash and its RFC 6962
     * leaf hash.
     *
     * @generated from field: bytes content_hash = 8;
     */
    contentHash: Uint8Array;
    /**
     * Set if the entry was erased: id, key, payload and metadata are empty, and the other fields are what they were.
     *
     * @generated from field: converge.context.v1.Erased erased = 9;
     */
    erased?: Erased | undefined;
};
/**
 * Describes the message converge.context.v1.Entry.
 * Use `create(EntrySchema)` to create a new message.
 */
export declare const EntrySchema: GenMessage<Entry>;
/**
 * What an erased entry has in place of its contents.
 *
 * @generated from message converge.context.v1.Erased
 */
export type Erased = Message<"converge.context.v1.Erased"> & {
    /**
     * Nanoseconds since 1970-01-01 UTC.
     *
     * @generated from field: uint64 erased_at_ns = 1;
     */
    erasedAtNs: bigint;
    /**
     * The caller, "anonymous" for one without credentials, or "retention".
     *
     * @generated from field: string by = 2;
     */
    by: string;
    /**
     * @generated from field: string reason = 3;
     */
    reason: string;
    /**
     * The entry of the same context that records the erasure, and proves the fields above.
     *
     * @generated from field: uint64 record_sequence = 4;
     */
    recordSequence: bigint;
    /**
     * A hash by which the server recognises a retry of the entry; empty if it had no idempotency key.
     *
     * @generated from field: bytes retry_hash = 5;
     */
    retryHash: Uint8Array;
    /**
     * Lets the server detect damage to the rest of the stored entry.
     *
     * @generated from field: bytes checksum = 6;
     */
    checksum: Uint8Array;
};
/**
 * Describes the message converge.context.v1.Erased.
 * Use `create(ErasedSchema)` to create a new message.
 */
export declare const ErasedSchema: GenMessage<Erased>;
/**
 * @generated from message converge.context.v1.AppendRequest
 */
export type AppendRequest = Message<"converge.context.v1.AppendRequest"> & {
    /**
     * 1 to 1,024 bytes without control characters; not "." or "..".
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * 1 to 1,024 bytes without control characters.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * At most 4 MiB.
     *
     * @generated from field: bytes payload = 3;
     */
    payload: Uint8Array;
    /**
     * At most 64 pairs and 16 KiB; no name may begin with "converge-ledger/".
     *
     * @generated from field: map<string, string> metadata = 4;
     */
    metadata: {
        [key: string]: string;
    };
    /**
     * The Lamport time of a message that caused this entry, at most 2^40 above the context's
     * clock: the entry gets max(clock, received_lamport) + 1. 0 means none.
     *
     * @generated from field: uint64 received_lamport = 5;
     */
    receivedLamport: bigint;
    /**
     * At most 128 bytes. A second append with the same key to the same context returns the first
     * one's entry with duplicate set; with other content it returns ALREADY_EXISTS. Keys are
     * remembered permanently, also those of erased entries, and by a Load under the same context id.
     * A copy that is loaded under another context id forgets them. Empty means none.
     *
     * @generated from field: string idempotency_key = 6;
     */
    idempotencyKey: string;
    /**
     * Return an inclusion proof: of the entry in the tree that ends with it.
     *
     * @generated from field: bool proof = 7;
     */
    proof: boolean;
    /**
     * Wait until at least this many nodes have stored the entry. If the context has fewer replicas (1 on a
     * single server), the call returns FAILED_PRECONDITION before anything is written. UNAVAILABLE with the
     * reason MIN_COPIES_NOT_REACHED means that the entry is stored, but on fewer nodes.
     *
     * @generated from field: uint32 min_copies = 8;
     */
    minCopies: number;
    /**
     * An entry with an idempotency key gets random metadata, "converge-ledger/salt", so that its contents cannot be guessed
     * from its hash once it is erased. With proof it gets that only if this is set too, because older verifying clients
     * refuse metadata that they did not send.
     *
     * @generated from field: bool salt = 9;
     */
    salt: boolean;
    /**
     * Up to 64 stored entries that led to this one, in contexts that the caller may read. They become the metadata
     * "converge-ledger/causes", and the entry's Lamport time is above theirs.
     *
     * @generated from field: repeated converge.context.v1.Cause causes = 10;
     */
    causes: Cause[];
};
/**
 * Describes the message converge.context.v1.AppendRequest.
 * Use `create(AppendRequestSchema)` to create a new message.
 */
export declare const AppendRequestSchema: GenMessage<AppendRequest>;
/**
 * An entry that an append names as its cause.
 *
 * @generated from message converge.context.v1.Cause
 */
export type Cause = Message<"converge.context.v1.Cause"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * If set, the append is refused unless the entry has this hash.
     *
     * @generated from field: bytes content_hash = 3;
     */
    contentHash: Uint8Array;
};
/**
 * Describes the message converge.context.v1.Cause.
 * Use `create(CauseSchema)` to create a new message.
 */
export declare const CauseSchema: GenMessage<Cause>;
/**
 * @generated from message converge.context.v1.AppendResponse
 */
export type AppendResponse = Message<"converge.context.v1.AppendResponse"> & {
    /**
     * @generated from field: converge.context.v1.Entry entry = 1;
     */
    entry?: Entry | undefined;
    /**
     * True if idempotency_key named an entry that existed already; nothing was added.
     *
     * @generated from field: bool duplicate = 2;
     */
    duplicate: boolean;
    /**
     * @generated from field: converge.context.v1.Durability durability = 3;
     */
    durability?: Durability | undefined;
    /**
     * Set if the request asked for it. tree_size is the entry's sequence, so that a retry gets the same
     * proof.
     *
     * @generated from field: converge.context.v1.InclusionProof proof = 4;
     */
    proof?: InclusionProof | undefined;
};
/**
 * Describes the message converge.context.v1.AppendResponse.
 * Use `create(AppendResponseSchema)` to create a new message.
 */
export declare const AppendResponseSchema: GenMessage<AppendResponse>;
/**
 * How many copies an acknowledged entry has.
 *
 * @generated from message converge.context.v1.Durability
 */
export type Durability = Message<"converge.context.v1.Durability"> & {
    /**
     * Nodes that have the entry on disk.
     *
     * @generated from field: uint32 copies = 1;
     */
    copies: number;
    /**
     * Nodes that are to store it: the replicas of its context.
     *
     * @generated from field: uint32 holders = 2;
     */
    holders: number;
};
/**
 * Describes the message converge.context.v1.Durability.
 * Use `create(DurabilitySchema)` to create a new message.
 */
export declare const DurabilitySchema: GenMessage<Durability>;
/**
 * Shows that a leaf is in a tree: RFC 6962, section 2.1.1, unless asked for in another shape. The leaf of an
 * entry is its content_hash.
 *
 * @generated from message converge.context.v1.InclusionProof
 */
export type InclusionProof = Message<"converge.context.v1.InclusionProof"> & {
    /**
     * The entry's sequence - 1.
     *
     * @generated from field: uint64 leaf_index = 1;
     */
    leafIndex: bigint;
    /**
     * @generated from field: uint64 tree_size = 2;
     */
    treeSize: bigint;
    /**
     * @generated from field: bytes root = 3;
     */
    root: Uint8Array;
    /**
     * From the leaf's sibling upwards.
     *
     * @generated from field: repeated bytes hashes = 4;
     */
    hashes: Uint8Array[];
};
/**
 * Describes the message converge.context.v1.InclusionProof.
 * Use `create(InclusionProofSchema)` to create a new message.
 */
export declare const InclusionProofSchema: GenMessage<InclusionProof>;
/**
 * @generated from message converge.context.v1.GetRequest
 */
export type GetRequest = Message<"converge.context.v1.GetRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Only entries with this key; empty means all.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * Exclusive: the last sequence the caller has. 0 is the beginning.
     *
     * @generated from field: uint64 after_sequence = 3;
     */
    afterSequence: bigint;
    /**
     * At most this many entries; 0 means no limit. A response over 64 MiB is refused with
     * RESOURCE_EXHAUSTED, never cut.
     *
     * @generated from field: uint32 limit = 4;
     */
    limit: number;
    /**
     * Cut the response before it grows beyond this many bytes of entries (it has at least one),
     * and set more. 0 means never cut.
     *
     * @generated from field: uint32 max_bytes = 5;
     */
    maxBytes: number;
    /**
     * Wait until the context has this sequence, at most until the deadline. 0 means none.
     *
     * @generated from field: uint64 min_sequence = 6;
     */
    minSequence: bigint;
    /**
     * Continue where a response with more ended. Used instead of after_sequence.
     *
     * @generated from field: bytes resume_token = 7;
     */
    resumeToken: Uint8Array;
    /**
     * @generated from field: converge.context.v1.Read read = 8;
     */
    read: Read;
    /**
     * Newest entries first. after_sequence and resume_token stay the lower bound. For the next page, set before_sequence
     * to the sequence of the last entry of this one.
     *
     * @generated from field: bool newest_first = 9;
     */
    newestFirst: boolean;
    /**
     * Exclusive: only entries below this sequence. 0 means no bound.
     *
     * @generated from field: uint64 before_sequence = 10;
     */
    beforeSequence: bigint;
};
/**
 * Describes the message converge.context.v1.GetRequest.
 * Use `create(GetRequestSchema)` to create a new message.
 */
export declare const GetRequestSchema: GenMessage<GetRequest>;
/**
 * @generated from message converge.context.v1.GetResponse
 */
export type GetResponse = Message<"converge.context.v1.GetResponse"> & {
    /**
     * @generated from field: repeated converge.context.v1.Entry entries = 1;
     */
    entries: Entry[];
    /**
     * The context's newest sequence, 0 if it has none.
     *
     * @generated from field: uint64 latest_sequence = 2;
     */
    latestSequence: bigint;
    /**
     * True if max_bytes cut the response.
     *
     * @generated from field: bool more = 3;
     */
    more: boolean;
    /**
     * The cursor after the last entry of this response, for resume_token of Get and Watch. With newest_first: the cursor after
     * the newest entry that was read, also if it has another key, so that a Watch continues with what is new.
     *
     * @generated from field: bytes resume_token = 4;
     */
    resumeToken: Uint8Array;
    /**
     * True if entries are newest first.
     *
     * @generated from field: bool newest_first = 5;
     */
    newestFirst: boolean;
};
/**
 * Describes the message converge.context.v1.GetResponse.
 * Use `create(GetResponseSchema)` to create a new message.
 */
export declare const GetResponseSchema: GenMessage<GetResponse>;
/**
 * @generated from message converge.context.v1.SnapshotRequest
 */
export type SnapshotRequest = Message<"converge.context.v1.SnapshotRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.context.v1.SnapshotRequest.
 * Use `create(SnapshotRequestSchema)` to create a new message.
 */
export declare const SnapshotRequestSchema: GenMessage<SnapshotRequest>;
/**
 * @generated from message converge.context.v1.SnapshotResponse
 */
export type SnapshotResponse = Message<"converge.context.v1.SnapshotResponse"> & {
    /**
     * A version 3 snapshot.
     *
     * @generated from field: bytes snapshot = 1;
     */
    snapshot: Uint8Array;
    /**
     * The newest sequence in it.
     *
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * @generated from field: converge.context.v1.SnapshotMetadata metadata = 3;
     */
    metadata?: SnapshotMetadata | undefined;
};
/**
 * Describes the message converge.context.v1.SnapshotResponse.
 * Use `create(SnapshotResponseSchema)` to create a new message.
 */
export declare const SnapshotResponseSchema: GenMessage<SnapshotResponse>;
/**
 * @generated from message converge.context.v1.SnapshotMetadata
 */
export type SnapshotMetadata = Message<"converge.context.v1.SnapshotMetadata"> & {
    /**
     * Nanoseconds since 1970-01-01 UTC.
     *
     * @generated from field: uint64 created_at_ns = 1;
     */
    createdAtNs: bigint;
    /**
     * @generated from field: uint64 entry_count = 2;
     */
    entryCount: bigint;
    /**
     * Of the snapshot format: 3.
     *
     * @generated from field: uint32 version = 3;
     */
    version: number;
    /**
     * RFC 6962 root over the entries' content hashes.
     *
     * @generated from field: bytes root = 4;
     */
    root: Uint8Array;
    /**
     * Root in the tree shape of the first implementation.
     *
     * @generated from field: bytes seed_root = 5;
     */
    seedRoot: Uint8Array;
};
/**
 * Describes the message converge.context.v1.SnapshotMetadata.
 * Use `create(SnapshotMetadataSchema)` to create a new message.
 */
export declare const SnapshotMetadataSchema: GenMessage<SnapshotMetadata>;
/**
 * @generated from message converge.context.v1.LoadRequest
 */
export type LoadRequest = Message<"converge.context.v1.LoadRequest"> & {
    /**
     * If this is not the context id of the snapshot, the entries get new ids and hashes, and their
     * idempotency keys are forgotten: a retry of an earlier append adds a second entry to the copy.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Version 3, or 1 or 2 of the first implementation. At most 64 MiB; larger ones of version 3 go
     * through converge.ledger.v1.LedgerService/LoadStream.
     *
     * @generated from field: bytes snapshot = 2;
     */
    snapshot: Uint8Array;
    /**
     * Return ALREADY_EXISTS if the context has entries.
     *
     * @generated from field: bool fail_if_exists = 3;
     */
    failIfExists: boolean;
    /**
     * "<entries>:<root in hexadecimal>", of either tree shape: refuse any other snapshot.
     *
     * @generated from field: string expected_root = 4;
     */
    expectedRoot: string;
    /**
     * Accept a snapshot of version 1, which has no root. Versions 2 and 3 have one, and are always
     * verified.
     *
     * @generated from field: bool allow_unverified = 5;
     */
    allowUnverified: boolean;
};
/**
 * Describes the message converge.context.v1.LoadRequest.
 * Use `create(LoadRequestSchema)` to create a new message.
 */
export declare const LoadRequestSchema: GenMessage<LoadRequest>;
/**
 * @generated from message converge.context.v1.LoadResponse
 */
export type LoadResponse = Message<"converge.context.v1.LoadResponse"> & {
    /**
     * Entries in the snapshot, also if all of them existed.
     *
     * @generated from field: uint64 entries_restored = 1;
     */
    entriesRestored: bigint;
    /**
     * The context's newest sequence now.
     *
     * @generated from field: uint64 latest_sequence = 2;
     */
    latestSequence: bigint;
    /**
     * Entries that were not there before.
     *
     * @generated from field: uint64 entries_added = 3;
     */
    entriesAdded: bigint;
    /**
     * True if the snapshot had no root, and was accepted because of allow_unverified.
     *
     * @generated from field: bool unverified = 4;
     */
    unverified: boolean;
    /**
     * The cursor after the newest entry.
     *
     * @generated from field: bytes resume_token = 5;
     */
    resumeToken: Uint8Array;
};
/**
 * Describes the message converge.context.v1.LoadResponse.
 * Use `create(LoadResponseSchema)` to create a new message.
 */
export declare const LoadResponseSchema: GenMessage<LoadResponse>;
/**
 * @generated from message converge.context.v1.WatchRequest
 */
export type WatchRequest = Message<"converge.context.v1.WatchRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Only entries with this key; empty means all.
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * Exclusive: the last sequence the caller has. 0 is the beginning, 2^64-1 means only new
     * entries. Any other value above the newest sequence ends with OUT_OF_RANGE.
     *
     * @generated from field: uint64 from_sequence = 3;
     */
    fromSequence: bigint;
    /**
     * A cursor from an earlier response. Used instead of from_sequence; it also detects a history
     * that was replaced.
     *
     * @generated from field: bytes resume_token = 4;
     */
    resumeToken: Uint8Array;
    /**
     * Send a heartbeat when nothing was sent for this long: 100 to 3,600,000. 0 means none.
     *
     * @generated from field: uint32 heartbeat_ms = 5;
     */
    heartbeatMs: number;
    /**
     * Send what is needed to verify every event: the first event of the stream is a frontier, every entry comes
     * with its root, and, if key is set, hashes take the place of the entries that are left out.
     *
     * @generated from field: bool proofs = 6;
     */
    proofs: boolean;
    /**
     * Send caught_up, gap and reset events. Without it (and without heartbeat_ms) every event
     * carries an entry, and a gap or reset ends the stream with OUT_OF_RANGE or ABORTED.
     *
     * @generated from field: bool control_events = 7;
     */
    controlEvents: boolean;
};
/**
 * Describes the message converge.context.v1.WatchRequest.
 * Use `create(WatchRequestSchema)` to create a new message.
 */
export declare const WatchRequestSchema: GenMessage<WatchRequest>;
/**
 * An entry, or, only if the request asked for them, a control event.
 *
 * @generated from message converge.context.v1.WatchEvent
 */
export type WatchEvent = Message<"converge.context.v1.WatchEvent"> & {
    /**
     * @generated from field: converge.context.v1.Entry entry = 1;
     */
    entry?: Entry | undefined;
    /**
     * @generated from oneof converge.context.v1.WatchEvent.control
     */
    control: {
        /**
         * @generated from field: converge.context.v1.Heartbeat heartbeat = 2;
         */
        value: Heartbeat;
        case: "heartbeat";
    } | {
        /**
         * @generated from field: converge.context.v1.CaughtUp caught_up = 3;
         */
        value: CaughtUp;
        case: "caughtUp";
    } | {
        /**
         * @generated from field: converge.context.v1.Gap gap = 4;
         */
        value: Gap;
        case: "gap";
    } | {
        /**
         * @generated from field: converge.context.v1.Reset reset = 5;
         */
        value: Reset;
        case: "reset";
    } | {
        /**
         * Only if the request set proofs.
         *
         * @generated from field: converge.context.v1.Frontier frontier = 6;
         */
        value: Frontier;
        case: "frontier";
    } | {
        /**
         * Only if the request set proofs and key.
         *
         * @generated from field: converge.context.v1.Skipped skipped = 7;
         */
        value: Skipped;
        case: "skipped";
    } | {
        case: undefined;
        value?: undefined;
    };
    /**
     * If the request set proofs and there is an entry: the root of the tree that ends with it.
     *
     * @generated from field: bytes root = 8;
     */
    root: Uint8Array;
};
/**
 * Describes the message converge.context.v1.WatchEvent.
 * Use `create(WatchEventSchema)` to create a new message.
 */
export declare const WatchEventSchema: GenMessage<WatchEvent>;
/**
 * What the reader of a watch with proofs extends with every entry's content_hash: the roots of the perfect subtrees
 * that cover the entries up to its cursor. After a reset or a gap a new one follows.
 *
 * @generated from message converge.context.v1.Frontier
 */
export type Frontier = Message<"converge.context.v1.Frontier"> & {
    /**
     * How many entries it covers: the sequence of the last.
     *
     * @generated from field: uint64 size = 1;
     */
    size: bigint;
    /**
     * One for each 1-bit of size, largest subtree first.
     *
     * @generated from field: repeated bytes subtrees = 2;
     */
    subtrees: Uint8Array[];
};
/**
 * Describes the message converge.context.v1.Frontier.
 * Use `create(FrontierSchema)` to create a new message.
 */
export declare const FrontierSchema: GenMessage<Frontier>;
/**
 * Entries that do not have the key of the watch.
 *
 * @generated from message converge.context.v1.Skipped
 */
export type Skipped = Message<"converge.context.v1.Skipped"> & {
    /**
     * Content hashes of consecutive entries, 32 bytes each, at most 4,096 of them.
     *
     * @generated from field: bytes content_hashes = 1;
     */
    contentHashes: Uint8Array;
    /**
     * The sequence of the last of them.
     *
     * @generated from field: uint64 through = 2;
     */
    through: bigint;
    /**
     * The root of the tree that ends there.
     *
     * @generated from field: bytes root = 3;
     */
    root: Uint8Array;
};
/**
 * Describes the message converge.context.v1.Skipped.
 * Use `create(SkippedSchema)` to create a new message.
 */
export declare const SkippedSchema: GenMessage<Skipped>;
/**
 * Nothing was sent for a while, and the stream is alive.
 *
 * @generated from message converge.context.v1.Heartbeat
 */
export type Heartbeat = Message<"converge.context.v1.Heartbeat"> & {
    /**
     * The context's newest sequence.
     *
     * @generated from field: uint64 latest_sequence = 1;
     */
    latestSequence: bigint;
};
/**
 * Describes the message converge.context.v1.Heartbeat.
 * Use `create(HeartbeatSchema)` to create a new message.
 */
export declare const HeartbeatSchema: GenMessage<Heartbeat>;
/**
 * Everything that existed when the watch began has been sent.
 *
 * @generated from message converge.context.v1.CaughtUp
 */
export type CaughtUp = Message<"converge.context.v1.CaughtUp"> & {
    /**
     * @generated from field: uint64 latest_sequence = 1;
     */
    latestSequence: bigint;
};
/**
 * Describes the message converge.context.v1.CaughtUp.
 * Use `create(CaughtUpSchema)` to create a new message.
 */
export declare const CaughtUpSchema: GenMessage<CaughtUp>;
/**
 * Entries after the cursor are not available any more.
 *
 * @generated from message converge.context.v1.Gap
 */
export type Gap = Message<"converge.context.v1.Gap"> & {
    /**
     * The first sequence that is sent next.
     *
     * @generated from field: uint64 next_sequence = 1;
     */
    nextSequence: bigint;
};
/**
 * Describes the message converge.context.v1.Gap.
 * Use `create(GapSchema)` to create a new message.
 */
export declare const GapSchema: GenMessage<Gap>;
/**
 * The cursor belongs to a history that was replaced.
 *
 * @generated from message converge.context.v1.Reset
 */
export type Reset = Message<"converge.context.v1.Reset"> & {
    /**
     * The last sequence that both histories have in common; everything after it is sent next.
     *
     * @generated from field: uint64 sequence = 1;
     */
    sequence: bigint;
};
/**
 * Describes the message converge.context.v1.Reset.
 * Use `create(ResetSchema)` to create a new message.
 */
export declare const ResetSchema: GenMessage<Reset>;
/**
 * Which replica of a context may answer.
 *
 * @generated from enum converge.context.v1.Read
 */
export declare enum Read {
    /**
     * The same as READ_HOME.
     *
     * @generated from enum value: READ_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * The leader of the context, which has everything that was acknowledged. If too few replicas are alive, any answers.
     *
     * @generated from enum value: READ_HOME = 1;
     */
    HOME = 1,
    /**
     * Any replica, which may not have the newest entries yet.
     *
     * @generated from enum value: READ_ANY = 2;
     */
    ANY = 2
}
/**
 * Describes the enum converge.context.v1.Read.
 */
export declare const ReadSchema: GenEnum<Read>;
/**
 * Append-only contexts: add entries, read them back, copy them, watch them live.
 *
 * Errors carry google.rpc.ErrorInfo (domain "converge-ledger", a reason, and metadata naming
 * field, value, limit and remedy where they apply) and, for bad input, google.rpc.BadRequest.
 *
 * @generated from service converge.context.v1.ContextService
 */
export declare const ContextService: GenService<{
    /**
     * Adds one entry at the end of a context, which begins to exist with its first entry.
     * A response means that the entry is on disk (fsync). A retry without idempotency_key may add the
     * entry twice.
     *
     * @generated from rpc converge.context.v1.ContextService.Append
     */
    append: {
        methodKind: "unary";
        input: typeof AppendRequestSchema;
        output: typeof AppendResponseSchema;
    };
    /**
     * Reads entries in sequence order, or the newest first. An unknown context has no entries and
     * latest_sequence 0.
     *
     * @generated from rpc converge.context.v1.ContextService.Get
     */
    get: {
        methodKind: "unary";
        input: typeof GetRequestSchema;
        output: typeof GetResponseSchema;
    };
    /**
     * Copies a whole context into one message of at most 64 MiB; for larger contexts it
     * returns RESOURCE_EXHAUSTED: copy them with converge.ledger.v1.LedgerService/SnapshotStream.
     *
     * @generated from rpc converge.context.v1.ContextService.Snapshot
     */
    snapshot: {
        methodKind: "unary";
        input: typeof SnapshotRequestSchema;
        output: typeof SnapshotResponseSchema;
    };
    /**
     * Restores a snapshot. Everything is verified before the first entry becomes visible. If the
     * context has entries, only what follows them is added; a different history is refused with
     * FAILED_PRECONDITION, which names the first sequence that differs.
     *
     * @generated from rpc converge.context.v1.ContextService.Load
     */
    load: {
        methodKind: "unary";
        input: typeof LoadRequestSchema;
        output: typeof LoadResponseSchema;
    };
    /**
     * Streams the entries after a cursor, then new ones as they are appended: in order, without
     * gaps or duplicates, until the client ends it.
     *
     * @generated from rpc converge.context.v1.ContextService.Watch
     */
    watch: {
        methodKind: "server_streaming";
        input: typeof WatchRequestSchema;
        output: typeof WatchEventSchema;
    };
}>;
