import type { GenEnum, GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/membership.proto.
 */
export declare const file_converge_ledger_v1_membership: GenFile;
/**
 * @generated from message converge.ledger.v1.Member
 */
export type Member = Message<"converge.ledger.v1.Member"> & {
    /**
     * Unique in the cluster.
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: converge.ledger.v1.MemberState state = 2;
     */
    state: MemberState;
    /**
     * True for the node that answers.
     *
     * @generated from field: bool is_self = 3;
     */
    isSelf: boolean;
    /**
     * Grows when the member refutes a report about itself.
     *
     * @generated from field: uint64 incarnation = 4;
     */
    incarnation: bigint;
    /**
     * Since when the node that answers has seen it in this state.
     *
     * @generated from field: uint64 state_since_ns = 5;
     */
    stateSinceNs: bigint;
    /**
     * HOST:PORT, UDP and TCP; empty if the node does not gossip.
     *
     * @generated from field: string gossip_address = 6;
     */
    gossipAddress: string;
    /**
     * A ledger node's description of itself; not set for other members.
     *
     * The random id of its data directory: 32 hexadecimal digits.
     *
     * @generated from field: string node_id = 7;
     */
    nodeId: string;
    /**
     * HOST:PORT of its gRPC listener.
     *
     * @generated from field: string rpc_address = 8;
     */
    rpcAddress: string;
    /**
     * HOST:PORT of its HTTP listener.
     *
     * @generated from field: string http_address = 9;
     */
    httpAddress: string;
    /**
     * Of the executable.
     *
     * @generated from field: string version = 10;
     */
    version: string;
    /**
     * The name of its log of logs.
     *
     * @generated from field: string log_name = 11;
     */
    logName: string;
    /**
     * The versions of the protocol between nodes that it speaks.
     *
     * @generated from field: uint32 protocol_min = 12;
     */
    protocolMin: number;
    /**
     * @generated from field: uint32 protocol_max = 13;
     */
    protocolMax: number;
    /**
     * How many nodes of its cluster store each context. This and write_copies are the same on all nodes of a cluster; a node
     * with other values does not become a member. Not set by versions that do not know them.
     *
     * @generated from field: uint32 replicas = 14;
     */
    replicas: number;
    /**
     * @generated from field: converge.ledger.v1.WriteCopies write_copies = 15;
     */
    writeCopies: WriteCopies;
    /**
     * True if it takes no appends now: its disk is full or fails, or something it stores is damaged.
     *
     * @generated from field: bool read_only = 16;
     */
    readOnly: boolean;
    /**
     * True if it is leaving, and other nodes take over its contexts.
     *
     * @generated from field: bool leaving = 17;
     */
    leaving: boolean;
};
/**
 * Describes the message converge.ledger.v1.Member.
 * Use `create(MemberSchema)` to create a new message.
 */
export declare const MemberSchema: GenMessage<Member>;
/**
 * The gossip of the node that answers.
 *
 * @generated from message converge.ledger.v1.GossipStatus
 */
export type GossipStatus = Message<"converge.ledger.v1.GossipStatus"> & {
    /**
     * Nothing else is set if it is false: gossip is off, or the node has left.
     *
     * @generated from field: bool on = 1;
     */
    on: boolean;
    /**
     * HOST:PORT for other nodes.
     *
     * @generated from field: string address = 2;
     */
    address: string;
    /**
     * How long it waits for answers: lan, wan or local.
     *
     * @generated from field: string timing = 3;
     */
    timing: string;
    /**
     * @generated from field: bool encrypted = 4;
     */
    encrypted: boolean;
    /**
     * Nodes with another label are ignored.
     *
     * @generated from field: string label = 5;
     */
    label: string;
    /**
     * 0 if this node answers in time; up to 7 if it seems to be slow itself.
     *
     * @generated from field: uint32 health_score = 6;
     */
    healthScore: number;
};
/**
 * Describes the message converge.ledger.v1.GossipStatus.
 * Use `create(GossipStatusSchema)` to create a new message.
 */
export declare const GossipStatusSchema: GenMessage<GossipStatus>;
/**
 * @generated from message converge.ledger.v1.MembersRequest
 */
export type MembersRequest = Message<"converge.ledger.v1.MembersRequest"> & {};
/**
 * Describes the message converge.ledger.v1.MembersRequest.
 * Use `create(MembersRequestSchema)` to create a new message.
 */
export declare const MembersRequestSchema: GenMessage<MembersRequest>;
/**
 * @generated from message converge.ledger.v1.MembersResponse
 */
export type MembersResponse = Message<"converge.ledger.v1.MembersResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.GossipStatus gossip = 1;
     */
    gossip?: GossipStatus | undefined;
    /**
     * @generated from field: repeated converge.ledger.v1.Member members = 2;
     */
    members: Member[];
};
/**
 * Describes the message converge.ledger.v1.MembersResponse.
 * Use `create(MembersResponseSchema)` to create a new message.
 */
export declare const MembersResponseSchema: GenMessage<MembersResponse>;
/**
 * @generated from message converge.ledger.v1.WatchMembersRequest
 */
export type WatchMembersRequest = Message<"converge.ledger.v1.WatchMembersRequest"> & {
    /**
     * Send a heartbeat when nothing was sent for this long: 100 to 3,600,000. 0 means none.
     *
     * @generated from field: uint32 heartbeat_ms = 1;
     */
    heartbeatMs: number;
};
/**
 * Describes the message converge.ledger.v1.WatchMembersRequest.
 * Use `create(WatchMembersRequestSchema)` to create a new message.
 */
export declare const WatchMembersRequestSchema: GenMessage<WatchMembersRequest>;
/**
 * @generated from message converge.ledger.v1.WatchMembersResponse
 */
export type WatchMembersResponse = Message<"converge.ledger.v1.WatchMembersResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.WatchMembersResponse.event
     */
    event: {
        /**
         * A member as it was when the watch began.
         *
         * @generated from field: converge.ledger.v1.Member member = 1;
         */
        value: Member;
        case: "member";
    } | {
        /**
         * Every member of the time when the watch began has been sent. Sent once, before the first change.
         *
         * @generated from field: converge.ledger.v1.MembersComplete complete = 2;
         */
        value: MembersComplete;
        case: "complete";
    } | {
        /**
         * @generated from field: converge.ledger.v1.MemberChange change = 3;
         */
        value: MemberChange;
        case: "change";
    } | {
        /**
         * @generated from field: converge.ledger.v1.MembersHeartbeat heartbeat = 4;
         */
        value: MembersHeartbeat;
        case: "heartbeat";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.WatchMembersResponse.
 * Use `create(WatchMembersResponseSchema)` to create a new message.
 */
export declare const WatchMembersResponseSchema: GenMessage<WatchMembersResponse>;
/**
 * @generated from message converge.ledger.v1.MembersComplete
 */
export type MembersComplete = Message<"converge.ledger.v1.MembersComplete"> & {};
/**
 * Describes the message converge.ledger.v1.MembersComplete.
 * Use `create(MembersCompleteSchema)` to create a new message.
 */
export declare const MembersCompleteSchema: GenMessage<MembersComplete>;
/**
 * Nothing was sent for a while, and the stream is alive.
 *
 * @generated from message converge.ledger.v1.MembersHeartbeat
 */
export type MembersHeartbeat = Message<"converge.ledger.v1.MembersHeartbeat"> & {};
/**
 * Describes the message converge.ledger.v1.MembersHeartbeat.
 * Use `create(MembersHeartbeatSchema)` to create a new message.
 */
export declare const MembersHeartbeatSchema: GenMessage<MembersHeartbeat>;
/**
 * The newest change of a member; it includes those before it that the client did not get.
 *
 * @generated from message converge.ledger.v1.MemberChange
 */
export type MemberChange = Message<"converge.ledger.v1.MemberChange"> & {
    /**
     * @generated from field: converge.ledger.v1.MemberChangeKind kind = 1;
     */
    kind: MemberChangeKind;
    /**
     * After the change.
     *
     * @generated from field: converge.ledger.v1.Member member = 2;
     */
    member?: Member | undefined;
};
/**
 * Describes the message converge.ledger.v1.MemberChange.
 * Use `create(MemberChangeSchema)` to create a new message.
 */
export declare const MemberChangeSchema: GenMessage<MemberChange>;
/**
 * @generated from message converge.ledger.v1.JoinRequest
 */
export type JoinRequest = Message<"converge.ledger.v1.JoinRequest"> & {
    /**
     * 1 to 64 places, HOST or HOST:PORT, an IPv6 address with a port in brackets. Without a port 7946; a name stands for
     * all of its addresses.
     *
     * @generated from field: repeated string addresses = 1;
     */
    addresses: string[];
};
/**
 * Describes the message converge.ledger.v1.JoinRequest.
 * Use `create(JoinRequestSchema)` to create a new message.
 */
export declare const JoinRequestSchema: GenMessage<JoinRequest>;
/**
 * @generated from message converge.ledger.v1.JoinResponse
 */
export type JoinResponse = Message<"converge.ledger.v1.JoinResponse"> & {
    /**
     * One for each address, in their order.
     *
     * @generated from field: repeated converge.ledger.v1.JoinOutcome outcomes = 1;
     */
    outcomes: JoinOutcome[];
};
/**
 * Describes the message converge.ledger.v1.JoinResponse.
 * Use `create(JoinResponseSchema)` to create a new message.
 */
export declare const JoinResponseSchema: GenMessage<JoinResponse>;
/**
 * @generated from message converge.ledger.v1.JoinOutcome
 */
export type JoinOutcome = Message<"converge.ledger.v1.JoinOutcome"> & {
    /**
     * As it was asked for.
     *
     * @generated from field: string address = 1;
     */
    address: string;
    /**
     * How many members the node there knows, itself and dead ones included; 0 if it was not reached.
     *
     * @generated from field: uint32 members = 2;
     */
    members: number;
    /**
     * Why it failed, for people; empty if it did not.
     *
     * @generated from field: string error = 3;
     */
    error: string;
    /**
     * Why it failed, for programs: SETTINGS_DIFFER if the cluster there was started with other values of replicas or
     * write_copies, so that nothing was joined. Empty if it did not fail, or for another reason.
     *
     * @generated from field: string reason = 4;
     */
    reason: string;
};
/**
 * Describes the message converge.ledger.v1.JoinOutcome.
 * Use `create(JoinOutcomeSchema)` to create a new message.
 */
export declare const JoinOutcomeSchema: GenMessage<JoinOutcome>;
/**
 * @generated from message converge.ledger.v1.LeaveRequest
 */
export type LeaveRequest = Message<"converge.ledger.v1.LeaveRequest"> & {};
/**
 * Describes the message converge.ledger.v1.LeaveRequest.
 * Use `create(LeaveRequestSchema)` to create a new message.
 */
export declare const LeaveRequestSchema: GenMessage<LeaveRequest>;
/**
 * @generated from message converge.ledger.v1.LeaveResponse
 */
export type LeaveResponse = Message<"converge.ledger.v1.LeaveResponse"> & {};
/**
 * Describes the message converge.ledger.v1.LeaveResponse.
 * Use `create(LeaveResponseSchema)` to create a new message.
 */
export declare const LeaveResponseSchema: GenMessage<LeaveResponse>;
/**
 * @generated from message converge.ledger.v1.ForgetMemberRequest
 */
export type ForgetMemberRequest = Message<"converge.ledger.v1.ForgetMemberRequest"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
};
/**
 * Describes the message converge.ledger.v1.ForgetMemberRequest.
 * Use `create(ForgetMemberRequestSchema)` to create a new message.
 */
export declare const ForgetMemberRequestSchema: GenMessage<ForgetMemberRequest>;
/**
 * @generated from message converge.ledger.v1.ForgetMemberResponse
 */
export type ForgetMemberResponse = Message<"converge.ledger.v1.ForgetMemberResponse"> & {};
/**
 * Describes the message converge.ledger.v1.ForgetMemberResponse.
 * Use `create(ForgetMemberResponseSchema)` to create a new message.
 */
export declare const ForgetMemberResponseSchema: GenMessage<ForgetMemberResponse>;
/**
 * @generated from message converge.ledger.v1.ListGossipKeysRequest
 */
export type ListGossipKeysRequest = Message<"converge.ledger.v1.ListGossipKeysRequest"> & {};
/**
 * Describes the message converge.ledger.v1.ListGossipKeysRequest.
 * Use `create(ListGossipKeysRequestSchema)` to create a new message.
 */
export declare const ListGossipKeysRequestSchema: GenMessage<ListGossipKeysRequest>;
/**
 * @generated from message converge.ledger.v1.AddGossipKeyRequest
 */
export type AddGossipKeyRequest = Message<"converge.ledger.v1.AddGossipKeyRequest"> & {
    /**
     * 16, 24 or 32 bytes.
     *
     * @generated from field: bytes key = 1;
     */
    key: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.AddGossipKeyRequest.
 * Use `create(AddGossipKeyRequestSchema)` to create a new message.
 */
export declare const AddGossipKeyRequestSchema: GenMessage<AddGossipKeyRequest>;
/**
 * @generated from message converge.ledger.v1.UseGossipKeyRequest
 */
export type UseGossipKeyRequest = Message<"converge.ledger.v1.UseGossipKeyRequest"> & {
    /**
     * As in GossipKey.
     *
     * @generated from field: string id = 1;
     */
    id: string;
};
/**
 * Describes the message converge.ledger.v1.UseGossipKeyRequest.
 * Use `create(UseGossipKeyRequestSchema)` to create a new message.
 */
export declare const UseGossipKeyRequestSchema: GenMessage<UseGossipKeyRequest>;
/**
 * @generated from message converge.ledger.v1.RemoveGossipKeyRequest
 */
export type RemoveGossipKeyRequest = Message<"converge.ledger.v1.RemoveGossipKeyRequest"> & {
    /**
     * As in GossipKey.
     *
     * @generated from field: string id = 1;
     */
    id: string;
};
/**
 * Describes the message converge.ledger.v1.RemoveGossipKeyRequest.
 * Use `create(RemoveGossipKeyRequestSchema)` to create a new message.
 */
export declare const RemoveGossipKeyRequestSchema: GenMessage<RemoveGossipKeyRequest>;
/**
 * Which members have which keys, after what was asked for.
 *
 * @generated from message converge.ledger.v1.GossipKeyReport
 */
export type GossipKeyReport = Message<"converge.ledger.v1.GossipKeyReport"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.GossipKey keys = 1;
     */
    keys: GossipKey[];
    /**
     * Members that did not answer in time, or refused. Repeat the call for them.
     *
     * @generated from field: repeated converge.ledger.v1.GossipKeyFailure failures = 2;
     */
    failures: GossipKeyFailure[];
};
/**
 * Describes the message converge.ledger.v1.GossipKeyReport.
 * Use `create(GossipKeyReportSchema)` to create a new message.
 */
export declare const GossipKeyReportSchema: GenMessage<GossipKeyReport>;
/**
 * A key by its id; no response has the key itself.
 *
 * @generated from message converge.ledger.v1.GossipKey
 */
export type GossipKey = Message<"converge.ledger.v1.GossipKey"> & {
    /**
     * The first 8 bytes of the key's SHA-256, in hexadecimal digits.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * Names of the members that can decrypt with it.
     *
     * @generated from field: repeated string members = 2;
     */
    members: string[];
    /**
     * Names of the members that encrypt with it.
     *
     * @generated from field: repeated string primary_of = 3;
     */
    primaryOf: string[];
};
/**
 * Describes the message converge.ledger.v1.GossipKey.
 * Use `create(GossipKeySchema)` to create a new message.
 */
export declare const GossipKeySchema: GenMessage<GossipKey>;
/**
 * @generated from message converge.ledger.v1.GossipKeyFailure
 */
export type GossipKeyFailure = Message<"converge.ledger.v1.GossipKeyFailure"> & {
    /**
     * @generated from field: string member = 1;
     */
    member: string;
    /**
     * Why, for people.
     *
     * @generated from field: string error = 2;
     */
    error: string;
};
/**
 * Describes the message converge.ledger.v1.GossipKeyFailure.
 * Use `create(GossipKeyFailureSchema)` to create a new message.
 */
export declare const GossipKeyFailureSchema: GenMessage<GossipKeyFailure>;
/**
 * How many replicas of a context must have stored an entry before it is acknowledged.
 *
 * @generated from enum converge.ledger.v1.WriteCopies
 */
export declare enum WriteCopies {
    /**
     * @generated from enum value: WRITE_COPIES_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: WRITE_COPIES_ONE = 1;
     */
    ONE = 1,
    /**
     * More than half of them, dead or alive.
     *
     * @generated from enum value: WRITE_COPIES_MAJORITY = 2;
     */
    MAJORITY = 2,
    /**
     * @generated from enum value: WRITE_COPIES_ALL = 3;
     */
    ALL = 3
}
/**
 * Describes the enum converge.ledger.v1.WriteCopies.
 */
export declare const WriteCopiesSchema: GenEnum<WriteCopies>;
/**
 * @generated from enum converge.ledger.v1.MemberState
 */
export declare enum MemberState {
    /**
     * @generated from enum value: MEMBER_STATE_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: MEMBER_STATE_ALIVE = 1;
     */
    ALIVE = 1,
    /**
     * It did not answer another member, and has some seconds to contradict before it is dead.
     *
     * @generated from enum value: MEMBER_STATE_SUSPECT = 2;
     */
    SUSPECT = 2,
    /**
     * @generated from enum value: MEMBER_STATE_DEAD = 3;
     */
    DEAD = 3,
    /**
     * It has left the cluster.
     *
     * @generated from enum value: MEMBER_STATE_LEFT = 4;
     */
    LEFT = 4
}
/**
 * Describes the enum converge.ledger.v1.MemberState.
 */
export declare const MemberStateSchema: GenEnum<MemberState>;
/**
 * @generated from enum converge.ledger.v1.MemberChangeKind
 */
export declare enum MemberChangeKind {
    /**
     * @generated from enum value: MEMBER_CHANGE_KIND_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * It is new, or has returned after it had died or left.
     *
     * @generated from enum value: MEMBER_CHANGE_KIND_JOINED = 1;
     */
    JOINED = 1,
    /**
     * Its description of itself has changed.
     *
     * @generated from enum value: MEMBER_CHANGE_KIND_UPDATED = 2;
     */
    UPDATED = 2,
    /**
     * @generated from enum value: MEMBER_CHANGE_KIND_SUSPECTED = 3;
     */
    SUSPECTED = 3,
    /**
     * It was suspected, and is alive.
     *
     * @generated from enum value: MEMBER_CHANGE_KIND_RECOVERED = 4;
     */
    RECOVERED = 4,
    /**
     * @generated from enum value: MEMBER_CHANGE_KIND_DIED = 5;
     */
    DIED = 5,
    /**
     * @generated from enum value: MEMBER_CHANGE_KIND_LEFT = 6;
     */
    LEFT = 6,
    /**
     * It is no longer listed.
     *
     * @generated from enum value: MEMBER_CHANGE_KIND_FORGOTTEN = 7;
     */
    FORGOTTEN = 7
}
/**
 * Describes the enum converge.ledger.v1.MemberChangeKind.
 */
export declare const MemberChangeKindSchema: GenEnum<MemberChangeKind>;
/**
 * A node without gossip is a cluster of its own: Members and WatchMembers return the node itself, all other calls
 * FAILED_PRECONDITION with the reason GOSSIP_OFF. The same holds for a node that has left, with GOSSIP_LEFT; it can Join.
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.MembershipService
 */
export declare const MembershipService: GenService<{
    /**
     * Returns every member as this node sees it, this node first, the others by name. Clients that refuse large messages
     * use WatchMembers in a cluster of thousands.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.Members
     */
    members: {
        methodKind: "unary";
        input: typeof MembersRequestSchema;
        output: typeof MembersResponseSchema;
    };
    /**
     * Sends every member, then `complete`, then every change, until the client ends it. If changes of one member come
     * faster than the client reads, it gets the newest.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.WatchMembers
     */
    watchMembers: {
        methodKind: "server_streaming";
        input: typeof WatchMembersRequestSchema;
        output: typeof WatchMembersResponseSchema;
    };
    /**
     * Joins the cluster of the nodes at these addresses. Joining a node that is a member already changes nothing.
     * OK does not mean that one was reached: see the outcomes.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.Join
     */
    join: {
        methodKind: "unary";
        input: typeof JoinRequestSchema;
        output: typeof JoinResponseSchema;
    };
    /**
     * Lets other nodes take over every context that this node stores, then leaves the cluster, until a Join or a restart of the
     * process. The node stores nothing then, and takes no appends.
     * Waits 10 s for the others. FAILED_PRECONDITION with the reason COPIES_MISSING if contexts are left by then, or if no node can
     * take them. The others continue, so that a later Leave succeeds, until a Join or a restart of the process.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.Leave
     */
    leave: {
        methodKind: "unary";
        input: typeof LeaveRequestSchema;
        output: typeof LeaveResponseSchema;
    };
    /**
     * Removes a dead member from the list of every node, and one that has left from that of this node. NOT_FOUND if there is no such
     * member, FAILED_PRECONDITION if it is alive or suspect.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.ForgetMember
     */
    forgetMember: {
        methodKind: "unary";
        input: typeof ForgetMemberRequestSchema;
        output: typeof ForgetMemberResponseSchema;
    };
    /**
     * Asks every member which gossip keys it has.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.ListGossipKeys
     */
    listGossipKeys: {
        methodKind: "unary";
        input: typeof ListGossipKeysRequestSchema;
        output: typeof GossipKeyReportSchema;
    };
    /**
     * Gives every member a key to decrypt with; they still encrypt with the one they use. The key is part of the request:
     * without TLS anyone who sees the traffic has it.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.AddGossipKey
     */
    addGossipKey: {
        methodKind: "unary";
        input: typeof AddGossipKeyRequestSchema;
        output: typeof GossipKeyReportSchema;
    };
    /**
     * Makes every member encrypt with a key that all of them have.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.UseGossipKey
     */
    useGossipKey: {
        methodKind: "unary";
        input: typeof UseGossipKeyRequestSchema;
        output: typeof GossipKeyReportSchema;
    };
    /**
     * Makes every member forget a key that none encrypts with.
     *
     * @generated from rpc converge.ledger.v1.MembershipService.RemoveGossipKey
     */
    removeGossipKey: {
        methodKind: "unary";
        input: typeof RemoveGossipKeyRequestSchema;
        output: typeof GossipKeyReportSchema;
    };
}>;
