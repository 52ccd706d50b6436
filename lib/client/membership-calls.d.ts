import type { Client } from "@connectrpc/connect";
import type { GossipKeyReport, JoinResponse, MembershipService, MembersResponse } from "../gen/converge/ledger/v1/membership_pb.js";
import type { IntegrityCallOptions } from "./integrity-calls.js";
import type { SendCall } from "./call.js";
import { type MemberWatchItem, type MemberWatchOptions } from "./member-watch.js";
import type { RetryPolicy } from "./retry.js";
/** The cluster as one of its nodes sees it. Calls of the same thing twice are as good as one. */
export interface MembershipCalls {
    members(options?: IntegrityCallOptions): Promise<MembersResponse>;
    /** Follows the members across broken connections, until aborted. */
    watch(options?: MemberWatchOptions): AsyncGenerator<MemberWatchItem, never>;
    /** Resolves also if none was reached. */
    join(addresses: readonly string[], options?: IntegrityCallOptions): Promise<JoinResponse>;
    /** Ends the gossip of the node until it is started again. */
    leave(options?: IntegrityCallOptions): Promise<void>;
    /** Takes a dead member off the roster. Not repeated by itself. */
    forget(name: string, options?: IntegrityCallOptions): Promise<void>;
    listGossipKeys(options?: IntegrityCallOptions): Promise<GossipKeyReport>;
    addGossipKey(key: Uint8Array, options?: IntegrityCallOptions): Promise<GossipKeyReport>;
    useGossipKey(id: string, options?: IntegrityCallOptions): Promise<GossipKeyReport>;
    removeGossipKey(id: string, options?: IntegrityCallOptions): Promise<GossipKeyReport>;
}
/** Returns the calls of MembershipService. */
export declare function membershipCalls(service: Client<typeof MembershipService>, call: SendCall, callOneNode: SendCall, policy: RetryPolicy): MembershipCalls;
