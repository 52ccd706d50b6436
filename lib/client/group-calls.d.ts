import type { Client } from "@connectrpc/connect";
import type { BroadcastResponse, DiscoveryService, DiscoveryServiceMembersResponse, GroupChangeKind, GroupMember, GroupMessage } from "../gen/converge/ledger/v1/discovery_pb.js";
import type { CallOptions, SendCall } from "./call.js";
import type { RetryPolicy } from "./retry.js";
export type GroupCallOptions = CallOptions;
export interface GroupJoinOptions extends GroupCallOptions {
    /** Who the caller is; made once for the call unless given. */
    readonly memberId?: string;
    readonly name?: string;
    readonly metadata?: Readonly<Record<string, string>>;
    /** A connection that is silent for three times as long is taken for broken. 15,000 unless given. */
    readonly heartbeatMs?: number;
}
/** What a member receives. */
export type GroupItem = 
/** Comes first, and again after each broken connection: it takes the place of what was known; messages may be missing. */
{
    readonly kind: "joined";
    readonly memberId: string;
    readonly members: readonly GroupMember[];
} | {
    readonly kind: "message";
    readonly message: GroupMessage;
} | {
    readonly kind: "change";
    readonly change: GroupChangeKind;
    readonly member: GroupMember;
};
/** Groups of processes by context id. */
export interface GroupCalls {
    /** Who is in a group, which nodes serve its context, and how many watch it. */
    members(contextId: string, options?: GroupCallOptions): Promise<DiscoveryServiceMembersResponse>;
    /** Is a member, across broken connections, until aborted. */
    join(contextId: string, options?: GroupJoinOptions): AsyncGenerator<GroupItem, never>;
    /** Sends a message to all members. Not repeated by itself: that could send it twice. */
    broadcast(contextId: string, payload: Uint8Array, options?: GroupCallOptions & {
        readonly fromMemberId?: string;
    }): Promise<BroadcastResponse>;
}
/** Returns the calls of DiscoveryService. */
export declare function groupCalls(service: Client<typeof DiscoveryService>, call: SendCall, policy: RetryPolicy): GroupCalls;
