import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import type {
  BroadcastResponse,
  DiscoveryService,
  DiscoveryServiceJoinResponse,
  DiscoveryServiceMembersResponse,
  GroupChangeKind,
  GroupMember,
  GroupMessage,
} from "../gen/converge/ledger/v1/discovery_pb.ts";
import type { CallOptions, SendCall } from "./call.ts";
import { reconnecting } from "./lively-stream.ts";
import { randomId } from "./random-id.ts";
import type { RetryPolicy } from "./retry.ts";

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
  | { readonly kind: "joined"; readonly memberId: string; readonly members: readonly GroupMember[] }
  | { readonly kind: "message"; readonly message: GroupMessage }
  | { readonly kind: "change"; readonly change: GroupChangeKind; readonly member: GroupMember };

/** Groups of processes by context id. */
export interface GroupCalls {
  /** Who is in a group, which nodes serve its context, and how many watch it. */
  members(contextId: string, options?: GroupCallOptions): Promise<DiscoveryServiceMembersResponse>;
  /** Is a member, across broken connections, until aborted. */
  join(contextId: string, options?: GroupJoinOptions): AsyncGenerator<GroupItem, never>;
  /** Sends a message to all members. Not repeated by itself: that could send it twice. */
  broadcast(
    contextId: string,
    payload: Uint8Array,
    options?: GroupCallOptions & { readonly fromMemberId?: string },
  ): Promise<BroadcastResponse>;
}

/** Returns the calls of DiscoveryService. */
export function groupCalls(
  service: Client<typeof DiscoveryService>,
  call: SendCall,
  policy: RetryPolicy,
): GroupCalls {
  return {
    members: (contextId, { signal } = {}) => call(signal, (how) => service.members({ contextId }, how)),
    join(contextId, { signal, name = "", metadata = {}, heartbeatMs = 15_000, memberId = randomId() } = {}) {
      const request = { contextId, memberId, name, metadata: { ...metadata }, heartbeatMs };
      const open = (both: AbortSignal) => service.join(request, { signal: both });
      return reconnecting({ open, read: itemsOf, heartbeatMs, signal }, policy);
    },
    broadcast: (contextId, payload, { signal, fromMemberId = "" } = {}) =>
      service.broadcast({ contextId, payload, fromMemberId }, defined({ signal })),
  };
}

function itemsOf({ event }: DiscoveryServiceJoinResponse): GroupItem[] {
  if (event.case === "joined")
    return [{ kind: "joined", memberId: event.value.memberId, members: event.value.members }];
  if (event.case === "message") return [{ kind: "message", message: event.value }];
  const member = event.case === "change" ? event.value.member : undefined;
  return event.case === "change" && member !== undefined
    ? [{ kind: "change", change: event.value.kind, member }]
    : [];
}
