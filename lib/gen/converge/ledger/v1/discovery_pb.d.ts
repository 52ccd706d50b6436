import type { GenEnum, GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { MemberState } from "./membership_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/discovery.proto.
 */
export declare const file_converge_ledger_v1_discovery: GenFile;
/**
 * @generated from message converge.ledger.v1.DiscoveryServiceJoinRequest
 */
export type DiscoveryServiceJoinRequest = Message<"converge.ledger.v1.DiscoveryServiceJoinRequest"> & {
    /**
     * 1 to 1,024 bytes without control characters; not "." or "..".
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The id of the caller in this group, at most 128 bytes without control characters. Use the same one to join again after a
     * broken connection. Empty: the server makes one, and sends it in `joined`.
     *
     * @generated from field: string member_id = 2;
     */
    memberId: string;
    /**
     * A name for people, at most 255 bytes without control characters.
     *
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * At most 16 pairs and 4 KiB, such as the role or the address of a process. As with the name, that of the last Join counts.
     *
     * @generated from field: map<string, string> metadata = 4;
     */
    metadata: {
        [key: string]: string;
    };
    /**
     * Send a heartbeat when nothing was sent for this long: 100 to 3,600,000. 0 means none.
     *
     * @generated from field: uint32 heartbeat_ms = 5;
     */
    heartbeatMs: number;
};
/**
 * Describes the message converge.ledger.v1.DiscoveryServiceJoinRequest.
 * Use `create(DiscoveryServiceJoinRequestSchema)` to create a new message.
 */
export declare const DiscoveryServiceJoinRequestSchema: GenMessage<DiscoveryServiceJoinRequest>;
/**
 * @generated from message converge.ledger.v1.DiscoveryServiceJoinResponse
 */
export type DiscoveryServiceJoinResponse = Message<"converge.ledger.v1.DiscoveryServiceJoinResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.DiscoveryServiceJoinResponse.event
     */
    event: {
        /**
         * The first event. It comes again if the state of the group was lost, as when the context has a new leader: then it
         * replaces what was known, and messages sent meanwhile may be missing.
         *
         * @generated from field: converge.ledger.v1.GroupJoined joined = 1;
         */
        value: GroupJoined;
        case: "joined";
    } | {
        /**
         * @generated from field: converge.ledger.v1.GroupMessage message = 2;
         */
        value: GroupMessage;
        case: "message";
    } | {
        /**
         * @generated from field: converge.ledger.v1.GroupChange change = 3;
         */
        value: GroupChange;
        case: "change";
    } | {
        /**
         * Nothing was sent for a while, and the stream is alive.
         *
         * @generated from field: converge.ledger.v1.GroupHeartbeat heartbeat = 4;
         */
        value: GroupHeartbeat;
        case: "heartbeat";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.DiscoveryServiceJoinResponse.
 * Use `create(DiscoveryServiceJoinResponseSchema)` to create a new message.
 */
export declare const DiscoveryServiceJoinResponseSchema: GenMessage<DiscoveryServiceJoinResponse>;
/**
 * @generated from message converge.ledger.v1.GroupJoined
 */
export type GroupJoined = Message<"converge.ledger.v1.GroupJoined"> & {
    /**
     * Of the caller.
     *
     * @generated from field: string member_id = 1;
     */
    memberId: string;
    /**
     * All members, the caller included, in the byte order of their ids.
     *
     * @generated from field: repeated converge.ledger.v1.GroupMember members = 2;
     */
    members: GroupMember[];
};
/**
 * Describes the message converge.ledger.v1.GroupJoined.
 * Use `create(GroupJoinedSchema)` to create a new message.
 */
export declare const GroupJoinedSchema: GenMessage<GroupJoined>;
/**
 * @generated from message converge.ledger.v1.GroupMember
 */
export type GroupMember = Message<"converge.ledger.v1.GroupMember"> & {
    /**
     * Unique in its group.
     *
     * @generated from field: string member_id = 1;
     */
    memberId: string;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: map<string, string> metadata = 3;
     */
    metadata: {
        [key: string]: string;
    };
    /**
     * The node that it joined last.
     *
     * @generated from field: string node_id = 4;
     */
    nodeId: string;
    /**
     * When it joined, by the clock of that node. It stays the same until the member leaves.
     *
     * @generated from field: uint64 joined_at_ns = 5;
     */
    joinedAtNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.GroupMember.
 * Use `create(GroupMemberSchema)` to create a new message.
 */
export declare const GroupMemberSchema: GenMessage<GroupMember>;
/**
 * @generated from message converge.ledger.v1.GroupChange
 */
export type GroupChange = Message<"converge.ledger.v1.GroupChange"> & {
    /**
     * @generated from field: converge.ledger.v1.GroupChangeKind kind = 1;
     */
    kind: GroupChangeKind;
    /**
     * After the change.
     *
     * @generated from field: converge.ledger.v1.GroupMember member = 2;
     */
    member?: GroupMember | undefined;
};
/**
 * Describes the message converge.ledger.v1.GroupChange.
 * Use `create(GroupChangeSchema)` to create a new message.
 */
export declare const GroupChangeSchema: GenMessage<GroupChange>;
/**
 * @generated from message converge.ledger.v1.GroupMessage
 */
export type GroupMessage = Message<"converge.ledger.v1.GroupMessage"> & {
    /**
     * 32 hexadecimal digits, as in BroadcastResponse.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * The sender, if it gave its id.
     *
     * @generated from field: string from_member_id = 2;
     */
    fromMemberId: string;
    /**
     * @generated from field: bytes payload = 3;
     */
    payload: Uint8Array;
    /**
     * When the node of the sender took it.
     *
     * @generated from field: uint64 sent_at_ns = 4;
     */
    sentAtNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.GroupMessage.
 * Use `create(GroupMessageSchema)` to create a new message.
 */
export declare const GroupMessageSchema: GenMessage<GroupMessage>;
/**
 * @generated from message converge.ledger.v1.GroupHeartbeat
 */
export type GroupHeartbeat = Message<"converge.ledger.v1.GroupHeartbeat"> & {};
/**
 * Describes the message converge.ledger.v1.GroupHeartbeat.
 * Use `create(GroupHeartbeatSchema)` to create a new message.
 */
export declare const GroupHeartbeatSchema: GenMessage<GroupHeartbeat>;
/**
 * @generated from message converge.ledger.v1.DiscoveryServiceMembersRequest
 */
export type DiscoveryServiceMembersRequest = Message<"converge.ledger.v1.DiscoveryServiceMembersRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.DiscoveryServiceMembersRequest.
 * Use `create(DiscoveryServiceMembersRequestSchema)` to create a new message.
 */
export declare const DiscoveryServiceMembersRequestSchema: GenMessage<DiscoveryServiceMembersRequest>;
/**
 * @generated from message converge.ledger.v1.DiscoveryServiceMembersResponse
 */
export type DiscoveryServiceMembersResponse = Message<"converge.ledger.v1.DiscoveryServiceMembersResponse"> & {
    /**
     * In the byte order of their ids.
     *
     * @generated from field: repeated converge.ledger.v1.GroupMember members = 1;
     */
    members: GroupMember[];
    /**
     * The replicas of the context, or the nodes that would be if it had entries, best first.
     *
     * @generated from field: repeated converge.ledger.v1.GroupServer servers = 2;
     */
    servers: GroupServer[];
    /**
     * Every node that has watches of the context, or did not answer.
     *
     * @generated from field: repeated converge.ledger.v1.GroupWatchers watchers = 3;
     */
    watchers: GroupWatchers[];
};
/**
 * Describes the message converge.ledger.v1.DiscoveryServiceMembersResponse.
 * Use `create(DiscoveryServiceMembersResponseSchema)` to create a new message.
 */
export declare const DiscoveryServiceMembersResponseSchema: GenMessage<DiscoveryServiceMembersResponse>;
/**
 * A node that serves a context.
 *
 * @generated from message converge.ledger.v1.GroupServer
 */
export type GroupServer = Message<"converge.ledger.v1.GroupServer"> & {
    /**
     * @generated from field: string node_id = 1;
     */
    nodeId: string;
    /**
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
     * HOST:PORT of its HTTP listener, if it is known.
     *
     * @generated from field: string http_address = 4;
     */
    httpAddress: string;
    /**
     * As the node that answers sees it.
     *
     * @generated from field: converge.ledger.v1.MemberState state = 5;
     */
    state: MemberState;
    /**
     * True for the node that leads the group: the first that is alive. It leads the context too if it can write.
     *
     * @generated from field: bool is_home = 6;
     */
    isHome: boolean;
};
/**
 * Describes the message converge.ledger.v1.GroupServer.
 * Use `create(GroupServerSchema)` to create a new message.
 */
export declare const GroupServerSchema: GenMessage<GroupServer>;
/**
 * The watches of a context by clients of one node.
 *
 * @generated from message converge.ledger.v1.GroupWatchers
 */
export type GroupWatchers = Message<"converge.ledger.v1.GroupWatchers"> & {
    /**
     * @generated from field: string node_id = 1;
     */
    nodeId: string;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: uint32 watchers = 3;
     */
    watchers: number;
    /**
     * Why the node did not answer, for people; empty if it did.
     *
     * @generated from field: string error = 4;
     */
    error: string;
};
/**
 * Describes the message converge.ledger.v1.GroupWatchers.
 * Use `create(GroupWatchersSchema)` to create a new message.
 */
export declare const GroupWatchersSchema: GenMessage<GroupWatchers>;
/**
 * @generated from message converge.ledger.v1.BroadcastRequest
 */
export type BroadcastRequest = Message<"converge.ledger.v1.BroadcastRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * At most 64 KiB.
     *
     * @generated from field: bytes payload = 2;
     */
    payload: Uint8Array;
    /**
     * The member that sends; NOT_FOUND if the group does not have it. Empty: no particular sender.
     *
     * @generated from field: string from_member_id = 3;
     */
    fromMemberId: string;
};
/**
 * Describes the message converge.ledger.v1.BroadcastRequest.
 * Use `create(BroadcastRequestSchema)` to create a new message.
 */
export declare const BroadcastRequestSchema: GenMessage<BroadcastRequest>;
/**
 * @generated from message converge.ledger.v1.BroadcastResponse
 */
export type BroadcastResponse = Message<"converge.ledger.v1.BroadcastResponse"> & {
    /**
     * Of the message: 32 hexadecimal digits.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * How many members the group had.
     *
     * @generated from field: uint32 members = 2;
     */
    members: number;
};
/**
 * Describes the message converge.ledger.v1.BroadcastResponse.
 * Use `create(BroadcastResponseSchema)` to create a new message.
 */
export declare const BroadcastResponseSchema: GenMessage<BroadcastResponse>;
/**
 * @generated from enum converge.ledger.v1.GroupChangeKind
 */
export declare enum GroupChangeKind {
    /**
     * @generated from enum value: GROUP_CHANGE_KIND_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: GROUP_CHANGE_KIND_JOINED = 1;
     */
    JOINED = 1,
    /**
     * It has another name, other metadata, or joined at another node too.
     *
     * @generated from enum value: GROUP_CHANGE_KIND_UPDATED = 2;
     */
    UPDATED = 2,
    /**
     * Its last stream has ended, or its node has died or left.
     *
     * @generated from enum value: GROUP_CHANGE_KIND_LEFT = 3;
     */
    LEFT = 3
}
/**
 * Describes the enum converge.ledger.v1.GroupChangeKind.
 */
export declare const GroupChangeKindSchema: GenEnum<GroupChangeKind>;
/**
 * A group is named by a context id; the context need not exist. Groups are not stored: the leader of the context has them in
 * memory, while they have a member. Messages reach the members that are present, at most once; append what must not be lost to
 * the context instead. UNAVAILABLE if the leader cannot be reached. Errors are as described for
 * converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.DiscoveryService
 */
export declare const DiscoveryService: GenService<{
    /**
     * Makes the caller a member of a group, until the stream ends. `joined` comes first and lists the members; then come messages
     * and changes, in one order for all members. Joining again with the same member_id, from anywhere, adds a stream to the same
     * member, which leaves when the last of its streams has ended. A stream that falls behind is ended with RESOURCE_EXHAUSTED
     * and the reason GROUP_MEMBER_TOO_SLOW, others with UNAVAILABLE when their node stops or the context has had no leader for a
     * while: join again, with the same member_id.
     *
     * @generated from rpc converge.ledger.v1.DiscoveryService.Join
     */
    join: {
        methodKind: "server_streaming";
        input: typeof DiscoveryServiceJoinRequestSchema;
        output: typeof DiscoveryServiceJoinResponseSchema;
    };
    /**
     * Returns the members of a group, the nodes that serve its context, and how many clients watch the context.
     *
     * @generated from rpc converge.ledger.v1.DiscoveryService.Members
     */
    members: {
        methodKind: "unary";
        input: typeof DiscoveryServiceMembersRequestSchema;
        output: typeof DiscoveryServiceMembersResponseSchema;
    };
    /**
     * Sends a message to all members of a group, the sender included, wherever they are connected. Returns once it is on its way,
     * also if the group has no members. A retry may send it twice, also after OUTCOME_UNKNOWN.
     *
     * @generated from rpc converge.ledger.v1.DiscoveryService.Broadcast
     */
    broadcast: {
        methodKind: "unary";
        input: typeof BroadcastRequestSchema;
        output: typeof BroadcastResponseSchema;
    };
}>;
