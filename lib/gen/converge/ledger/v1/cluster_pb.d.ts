import type { GenEnum, GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { MemberState } from "./membership_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/cluster.proto.
 */
export declare const file_converge_ledger_v1_cluster: GenFile;
/**
 * One term of one leader of a context. Epochs are ordered by counter, then by node_id.
 *
 * @generated from message converge.ledger.v1.Epoch
 */
export type Epoch = Message<"converge.ledger.v1.Epoch"> & {
    /**
     * 1 is that of the node that created the context; later leaders have at least 2.
     *
     * @generated from field: uint64 counter = 1;
     */
    counter: bigint;
    /**
     * The leader: 32 hexadecimal digits.
     *
     * @generated from field: string node_id = 2;
     */
    nodeId: string;
};
/**
 * Describes the message converge.ledger.v1.Epoch.
 * Use `create(EpochSchema)` to create a new message.
 */
export declare const EpochSchema: GenMessage<Epoch>;
/**
 * @generated from message converge.ledger.v1.GetContextStatusRequest
 */
export type GetContextStatusRequest = Message<"converge.ledger.v1.GetContextStatusRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.GetContextStatusRequest.
 * Use `create(GetContextStatusRequestSchema)` to create a new message.
 */
export declare const GetContextStatusRequestSchema: GenMessage<GetContextStatusRequest>;
/**
 * @generated from message converge.ledger.v1.GetContextStatusResponse
 */
export type GetContextStatusResponse = Message<"converge.ledger.v1.GetContextStatusResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.ContextStatus status = 1;
     */
    status?: ContextStatus | undefined;
};
/**
 * Describes the message converge.ledger.v1.GetContextStatusResponse.
 * Use `create(GetContextStatusResponseSchema)` to create a new message.
 */
export declare const GetContextStatusResponseSchema: GenMessage<GetContextStatusResponse>;
/**
 * One context and all of its copies.
 *
 * @generated from message converge.ledger.v1.ContextStatus
 */
export type ContextStatus = Message<"converge.ledger.v1.ContextStatus"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Its replicas, best first. Only their copies count.
     *
     * @generated from field: repeated converge.ledger.v1.Holder holders = 2;
     */
    holders: Holder[];
    /**
     * The leader; empty if no replica can lead.
     *
     * @generated from field: string home_node_id = 3;
     */
    homeNodeId: string;
    /**
     * The latest that a replica has accepted; not set for contexts of a node without a cluster.
     *
     * @generated from field: converge.ledger.v1.Epoch epoch = 4;
     */
    epoch?: Epoch | undefined;
    /**
     * The largest of any copy.
     *
     * @generated from field: uint64 latest_sequence = 5;
     */
    latestSequence: bigint;
    /**
     * The largest that a copy knows: entries up to here are final.
     *
     * @generated from field: uint64 committed_sequence = 6;
     */
    committedSequence: bigint;
    /**
     * How many replicas must have stored an entry before it is acknowledged.
     *
     * @generated from field: uint32 copies_required = 7;
     */
    copiesRequired: number;
    /**
     * @generated from field: converge.ledger.v1.CopiesAgreement agreement = 8;
     */
    agreement: CopiesAgreement;
    /**
     * Superseded histories whose entries are not re-appended yet, on all replicas that answered.
     *
     * @generated from field: uint32 pending_archives = 9;
     */
    pendingArchives: number;
    /**
     * Forks that the node that answers knows of.
     *
     * @generated from field: uint32 forks = 10;
     */
    forks: number;
};
/**
 * Describes the message converge.ledger.v1.ContextStatus.
 * Use `create(ContextStatusSchema)` to create a new message.
 */
export declare const ContextStatusSchema: GenMessage<ContextStatus>;
/**
 * One replica of a context.
 *
 * @generated from message converge.ledger.v1.Holder
 */
export type Holder = Message<"converge.ledger.v1.Holder"> & {
    /**
     * The random id of its data directory: 32 hexadecimal digits.
     *
     * @generated from field: string node_id = 1;
     */
    nodeId: string;
    /**
     * As on the roster of the node that answers; empty if it is not there.
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * HOST:PORT of its gRPC listener, if it is known.
     *
     * @generated from field: string rpc_address = 3;
     */
    rpcAddress: string;
    /**
     * As the node that answers sees it; not set if it is not there.
     *
     * @generated from field: converge.ledger.v1.MemberState state = 4;
     */
    state: MemberState;
    /**
     * @generated from field: bool is_home = 5;
     */
    isHome: boolean;
    /**
     * True for the node that answers.
     *
     * @generated from field: bool is_self = 6;
     */
    isSelf: boolean;
    /**
     * True if it takes no appends now, so that it cannot lead.
     *
     * @generated from field: bool read_only = 7;
     */
    readOnly: boolean;
    /**
     * @generated from oneof converge.ledger.v1.Holder.outcome
     */
    outcome: {
        /**
         * The state of its copy.
         *
         * @generated from field: converge.ledger.v1.Copy copy = 8;
         */
        value: Copy;
        case: "copy";
    } | {
        /**
         * Why it did not answer, for people.
         *
         * @generated from field: string error = 9;
         */
        value: string;
        case: "error";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.Holder.
 * Use `create(HolderSchema)` to create a new message.
 */
export declare const HolderSchema: GenMessage<Holder>;
/**
 * One copy of a context, as its node describes it.
 *
 * @generated from message converge.ledger.v1.Copy
 */
export type Copy = Message<"converge.ledger.v1.Copy"> & {
    /**
     * 0 if it has no entries yet.
     *
     * @generated from field: uint64 latest_sequence = 1;
     */
    latestSequence: bigint;
    /**
     * Entries up to here are committed as far as this node knows.
     *
     * @generated from field: uint64 committed_sequence = 2;
     */
    committedSequence: bigint;
    /**
     * The RFC 6962 root over all of its entries.
     *
     * @generated from field: bytes root = 3;
     */
    root: Uint8Array;
    /**
     * How many entries the longest copy has that this one lacks.
     *
     * @generated from field: uint64 lag = 4;
     */
    lag: bigint;
    /**
     * It refuses everything of an older epoch. Like accepted, not set on a node without a cluster.
     *
     * @generated from field: converge.ledger.v1.Epoch promised = 5;
     */
    promised?: Epoch | undefined;
    /**
     * The epoch whose history the copy has.
     *
     * @generated from field: converge.ledger.v1.Epoch accepted = 6;
     */
    accepted?: Epoch | undefined;
    /**
     * True if it is no longer a replica, and will delete its copy.
     *
     * @generated from field: bool leaving = 7;
     */
    leaving: boolean;
    /**
     * Histories that were superseded here, and whose entries are not re-appended yet.
     *
     * @generated from field: uint32 pending_archives = 8;
     */
    pendingArchives: number;
};
/**
 * Describes the message converge.ledger.v1.Copy.
 * Use `create(CopySchema)` to create a new message.
 */
export declare const CopySchema: GenMessage<Copy>;
/**
 * @generated from message converge.ledger.v1.ListContextStatusRequest
 */
export type ListContextStatusRequest = Message<"converge.ledger.v1.ListContextStatusRequest"> & {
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
};
/**
 * Describes the message converge.ledger.v1.ListContextStatusRequest.
 * Use `create(ListContextStatusRequestSchema)` to create a new message.
 */
export declare const ListContextStatusRequestSchema: GenMessage<ListContextStatusRequest>;
/**
 * @generated from message converge.ledger.v1.ListContextStatusResponse
 */
export type ListContextStatusResponse = Message<"converge.ledger.v1.ListContextStatusResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.ContextSummary contexts = 1;
     */
    contexts: ContextSummary[];
    /**
     * True if more contexts follow; continue with the last id as start_after.
     *
     * @generated from field: bool more = 2;
     */
    more: boolean;
};
/**
 * Describes the message converge.ledger.v1.ListContextStatusResponse.
 * Use `create(ListContextStatusResponseSchema)` to create a new message.
 */
export declare const ListContextStatusResponseSchema: GenMessage<ListContextStatusResponse>;
/**
 * One context as one of its replicas sees it.
 *
 * @generated from message converge.ledger.v1.ContextSummary
 */
export type ContextSummary = Message<"converge.ledger.v1.ContextSummary"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Node ids of its replicas, best first.
     *
     * @generated from field: repeated string holder_node_ids = 2;
     */
    holderNodeIds: string[];
    /**
     * The leader, as this node sees it; empty if no replica can lead.
     *
     * @generated from field: string home_node_id = 3;
     */
    homeNodeId: string;
    /**
     * The epoch whose history this node has; not set on a node without a cluster.
     *
     * @generated from field: converge.ledger.v1.Epoch epoch = 4;
     */
    epoch?: Epoch | undefined;
    /**
     * Of the copy of this node, as is committed_sequence.
     *
     * @generated from field: uint64 latest_sequence = 5;
     */
    latestSequence: bigint;
    /**
     * @generated from field: uint64 committed_sequence = 6;
     */
    committedSequence: bigint;
    /**
     * True if this node is no longer a replica, and will delete its copy.
     *
     * @generated from field: bool leaving = 7;
     */
    leaving: boolean;
};
/**
 * Describes the message converge.ledger.v1.ContextSummary.
 * Use `create(ContextSummarySchema)` to create a new message.
 */
export declare const ContextSummarySchema: GenMessage<ContextSummary>;
/**
 * @generated from message converge.ledger.v1.ListForksRequest
 */
export type ListForksRequest = Message<"converge.ledger.v1.ListForksRequest"> & {
    /**
     * Only forks of this context; empty means all.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * At most this many, up to 1,000; 0 means 100. Pages are also cut where their hashes make them large.
     *
     * @generated from field: uint32 limit = 2;
     */
    limit: number;
    /**
     * next_page_token of the page before, asked for with the same context_id; empty for the first page.
     *
     * @generated from field: string page_token = 3;
     */
    pageToken: string;
    /**
     * Send the content hashes of the superseded entries.
     *
     * @generated from field: bool hashes = 4;
     */
    hashes: boolean;
};
/**
 * Describes the message converge.ledger.v1.ListForksRequest.
 * Use `create(ListForksRequestSchema)` to create a new message.
 */
export declare const ListForksRequestSchema: GenMessage<ListForksRequest>;
/**
 * @generated from message converge.ledger.v1.ListForksResponse
 */
export type ListForksResponse = Message<"converge.ledger.v1.ListForksResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.Fork forks = 1;
     */
    forks: Fork[];
    /**
     * Empty if no more forks follow.
     *
     * @generated from field: string next_page_token = 2;
     */
    nextPageToken: string;
};
/**
 * Describes the message converge.ledger.v1.ListForksResponse.
 * Use `create(ListForksResponseSchema)` to create a new message.
 */
export declare const ListForksResponseSchema: GenMessage<ListForksResponse>;
/**
 * Two different histories of one context. One of them wins; the entries of the other are superseded, and appended to it again
 * with the same ids.
 *
 * @generated from message converge.ledger.v1.Fork
 */
export type Fork = Message<"converge.ledger.v1.Fork"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Entries up to this one are in both histories.
     *
     * @generated from field: uint64 after_sequence = 2;
     */
    afterSequence: bigint;
    /**
     * How many entries were superseded: the sequences from after_sequence + 1 on.
     *
     * @generated from field: uint64 entries = 3;
     */
    entries: bigint;
    /**
     * Of the winning history.
     *
     * @generated from field: converge.ledger.v1.Epoch winner = 4;
     */
    winner?: Epoch | undefined;
    /**
     * Of the history that was superseded.
     *
     * @generated from field: converge.ledger.v1.Epoch loser = 5;
     */
    loser?: Epoch | undefined;
    /**
     * @generated from field: uint64 found_at_ns = 6;
     */
    foundAtNs: bigint;
    /**
     * True if this node has superseded entries that may not be re-appended yet.
     *
     * @generated from field: bool pending = 7;
     */
    pending: boolean;
    /**
     * If asked for: content hashes of the superseded entries, 32 bytes each, in order; at most the first 4,096.
     *
     * @generated from field: bytes content_hashes = 8;
     */
    contentHashes: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.Fork.
 * Use `create(ForkSchema)` to create a new message.
 */
export declare const ForkSchema: GenMessage<Fork>;
/**
 * @generated from message converge.ledger.v1.GetReplicationStatusRequest
 */
export type GetReplicationStatusRequest = Message<"converge.ledger.v1.GetReplicationStatusRequest"> & {};
/**
 * Describes the message converge.ledger.v1.GetReplicationStatusRequest.
 * Use `create(GetReplicationStatusRequestSchema)` to create a new message.
 */
export declare const GetReplicationStatusRequestSchema: GenMessage<GetReplicationStatusRequest>;
/**
 * The counts are approximate while contexts are created or moved.
 *
 * @generated from message converge.ledger.v1.GetReplicationStatusResponse
 */
export type GetReplicationStatusResponse = Message<"converge.ledger.v1.GetReplicationStatusResponse"> & {
    /**
     * Contexts of which a node that answered is a replica.
     *
     * @generated from field: uint64 contexts = 1;
     */
    contexts: bigint;
    /**
     * Those of them that have `replicas` replicas on nodes that are not leaving, and none on a node that is lost or did not answer.
     * A replica may still lack recent entries.
     *
     * @generated from field: uint64 replicated = 2;
     */
    replicated: bigint;
    /**
     * How many replicas a context should have: the setting, or the number of nodes that are not leaving if that is less.
     *
     * @generated from field: uint32 replicas = 3;
     */
    replicas: number;
    /**
     * The names of nodes that gave no count: dead or silent ones.
     *
     * @generated from field: repeated string unanswered = 4;
     */
    unanswered: string[];
};
/**
 * Describes the message converge.ledger.v1.GetReplicationStatusResponse.
 * Use `create(GetReplicationStatusResponseSchema)` to create a new message.
 */
export declare const GetReplicationStatusResponseSchema: GenMessage<GetReplicationStatusResponse>;
/**
 * How the copies of a context compare.
 *
 * @generated from enum converge.ledger.v1.CopiesAgreement
 */
export declare enum CopiesAgreement {
    /**
     * @generated from enum value: COPIES_AGREEMENT_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * Every replica answered, and all have the same entries: the same latest_sequence and root.
     *
     * @generated from enum value: COPIES_AGREEMENT_EQUAL = 1;
     */
    EQUAL = 1,
    /**
     * Nothing differs as far as is known, but a replica has fewer entries or did not answer.
     *
     * @generated from enum value: COPIES_AGREEMENT_INCOMPLETE = 2;
     */
    INCOMPLETE = 2,
    /**
     * Two copies have different entries at one sequence. It is being settled, or one of them is damaged.
     *
     * @generated from enum value: COPIES_AGREEMENT_DIFFERENT = 3;
     */
    DIFFERENT = 3
}
/**
 * Describes the enum converge.ledger.v1.CopiesAgreement.
 */
export declare const CopiesAgreementSchema: GenEnum<CopiesAgreement>;
/**
 * A node without a cluster is the only replica of all its contexts. These calls change nothing.
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.ClusterService
 */
export declare const ClusterService: GenService<{
    /**
     * Asks every replica of one context how far it is. A replica that does not answer in time is part of the response, with
     * the reason. NOT_FOUND if no node that answered has the context.
     *
     * @generated from rpc converge.ledger.v1.ClusterService.GetContextStatus
     */
    getContextStatus: {
        methodKind: "unary";
        input: typeof GetContextStatusRequestSchema;
        output: typeof GetContextStatusResponseSchema;
    };
    /**
     * Lists the contexts of which the node that answers has a copy, in the byte order of their ids, as that node sees them. It
     * asks no other node, so it says nothing about other copies.
     *
     * @generated from rpc converge.ledger.v1.ClusterService.ListContextStatus
     */
    listContextStatus: {
        methodKind: "unary";
        input: typeof ListContextStatusRequestSchema;
        output: typeof ListContextStatusResponseSchema;
    };
    /**
     * Lists the forks that the node that answers knows of, oldest first: of one context, or of all. An unknown context
     * has none.
     *
     * @generated from rpc converge.ledger.v1.ClusterService.ListForks
     */
    listForks: {
        methodKind: "unary";
        input: typeof ListForksRequestSchema;
        output: typeof ListForksResponseSchema;
    };
    /**
     * Counts the contexts of the whole cluster, and those that have all their replicas. It asks each node once. UNAVAILABLE
     * until the node that answers has heard from its cluster.
     *
     * @generated from rpc converge.ledger.v1.ClusterService.GetReplicationStatus
     */
    getReplicationStatus: {
        methodKind: "unary";
        input: typeof GetReplicationStatusRequestSchema;
        output: typeof GetReplicationStatusResponseSchema;
    };
}>;
