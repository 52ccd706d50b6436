import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Erased } from "../../context/v1/context_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/causes.proto.
 */
export declare const file_converge_ledger_v1_causes: GenFile;
/**
 * @generated from message converge.ledger.v1.WalkCausesRequest
 */
export type WalkCausesRequest = Message<"converge.ledger.v1.WalkCausesRequest"> & {
    /**
     * The entry at which the walk begins.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * Walk to the entries that name it as a cause, and on to those that name them. Entries of contexts that the caller may not
     * read are left out without a trace.
     *
     * @generated from field: bool effects = 3;
     */
    effects: boolean;
    /**
     * 1 to 10,000 links from the first entry; 0 means 100.
     *
     * @generated from field: uint32 depth = 4;
     */
    depth: number;
    /**
     * 1 to 10,000 entries, with the first; 0 means 200.
     *
     * @generated from field: uint32 limit = 5;
     */
    limit: number;
    /**
     * Also follow the links that the server infers from conversations, traces and results of the tool recall.
     *
     * @generated from field: bool inferred = 6;
     */
    inferred: boolean;
};
/**
 * Describes the message converge.ledger.v1.WalkCausesRequest.
 * Use `create(WalkCausesRequestSchema)` to create a new message.
 */
export declare const WalkCausesRequestSchema: GenMessage<WalkCausesRequest>;
/**
 * @generated from message converge.ledger.v1.WalkCausesResponse
 */
export type WalkCausesResponse = Message<"converge.ledger.v1.WalkCausesResponse"> & {
    /**
     * The entry of the request, then the others by their distance from it. Each is listed once for a hash and a state; with
     * inferred links, once for each of its messages that the walk has reached.
     *
     * @generated from field: repeated converge.ledger.v1.LinkedEntry entries = 1;
     */
    entries: LinkedEntry[];
    /**
     * The bounds that were in force.
     *
     * @generated from field: uint32 depth = 2;
     */
    depth: number;
    /**
     * @generated from field: uint32 limit = 3;
     */
    limit: number;
    /**
     * Why entries may be lacking: a bound was reached, or an entry or the index could not be read. Empty if the answer is complete.
     *
     * @generated from field: repeated string gaps = 4;
     */
    gaps: string[];
    /**
     * True if inferred links were followed.
     *
     * @generated from field: bool inferred = 5;
     */
    inferred: boolean;
};
/**
 * Describes the message converge.ledger.v1.WalkCausesResponse.
 * Use `create(WalkCausesResponseSchema)` to create a new message.
 */
export declare const WalkCausesResponseSchema: GenMessage<WalkCausesResponse>;
/**
 * @generated from message converge.ledger.v1.LinkedEntry
 */
export type LinkedEntry = Message<"converge.ledger.v1.LinkedEntry"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * Of a cause that has no contents here, the hash in the link.
     *
     * @generated from field: bytes content_hash = 3;
     */
    contentHash: Uint8Array;
    /**
     * @generated from field: converge.ledger.v1.LinkState state = 4;
     */
    state: LinkState;
    /**
     * The least number of links from the first entry.
     *
     * @generated from field: uint32 depth = 5;
     */
    depth: number;
    /**
     * Its named causes, or with effects its effects, as positions in WalkCausesResponse.entries.
     *
     * @generated from field: repeated uint32 links = 6;
     */
    links: number[];
    /**
     * True if it may have further links, which a bound has cut off.
     *
     * @generated from field: bool more = 7;
     */
    more: boolean;
    /**
     * @generated from field: string key = 8;
     */
    key: string;
    /**
     * @generated from field: uint64 appended_at_ns = 9;
     */
    appendedAtNs: bigint;
    /**
     * @generated from field: uint64 lamport = 10;
     */
    lamport: bigint;
    /**
     * The metadata converge-ledger/by.
     *
     * @generated from field: string by = 11;
     */
    by: string;
    /**
     * The beginning of its decoded text.
     *
     * @generated from field: string excerpt = 12;
     */
    excerpt: string;
    /**
     * @generated from field: converge.context.v1.Erased erased = 13;
     */
    erased?: Erased | undefined;
    /**
     * Like links, for those that no author has named. Only with WalkCausesRequest.inferred, like role and text.
     *
     * @generated from field: repeated uint32 inferred = 14;
     */
    inferred: number[];
    /**
     * Of an entry of a conversation: user, assistant, tool, task, prompt, summary, retrieval, notice, span or state.
     *
     * @generated from field: string role = 15;
     */
    role: string;
    /**
     * With a role: the beginning of the message, tool call or result, in words.
     *
     * @generated from field: string text = 16;
     */
    text: string;
    /**
     * With a role: when the message was said, which may be long before its entry was appended. 0 if it is not known.
     *
     * @generated from field: uint64 message_time_ns = 17;
     */
    messageTimeNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.LinkedEntry.
 * Use `create(LinkedEntrySchema)` to create a new message.
 */
export declare const LinkedEntrySchema: GenMessage<LinkedEntry>;
/**
 * @generated from enum converge.ledger.v1.LinkState
 */
export declare enum LinkState {
    /**
     * @generated from enum value: LINK_STATE_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * The entry is stored, and the link has the right hash.
     *
     * @generated from enum value: LINK_STATE_STORED = 1;
     */
    STORED = 1,
    /**
     * The entry was erased, and its causes with it. It has time, lamport and erased.
     *
     * @generated from enum value: LINK_STATE_ERASED = 2;
     */
    ERASED = 2,
    /**
     * The caller may not read the cause's context. Nothing else is known of it.
     *
     * @generated from enum value: LINK_STATE_FORBIDDEN = 3;
     */
    FORBIDDEN = 3,
    /**
     * The cause's context has no entry at that sequence, as after a restore.
     *
     * @generated from enum value: LINK_STATE_MISSING = 4;
     */
    MISSING = 4,
    /**
     * The link names another hash than the cause's sequence has now, as after a restore. A cause in this state has no contents; an
     * effect has. The walk does not continue from either.
     *
     * @generated from enum value: LINK_STATE_DIFFERS = 5;
     */
    DIFFERS = 5,
    /**
     * The cause is damaged, or its nodes do not answer. A gap says which.
     *
     * @generated from enum value: LINK_STATE_UNAVAILABLE = 6;
     */
    UNAVAILABLE = 6
}
/**
 * Describes the enum converge.ledger.v1.LinkState.
 */
export declare const LinkStateSchema: GenEnum<LinkState>;
