/**
 * Groups of processes by context id, as the API sees them. Their state is soft: it is kept where the context is at home, and is
 * gone with those who announced it.
 *
 * @module
 */

import type { Holder } from "../../core/shared-pool.ts";
import type { GroupMember, GroupMessage, GroupSink } from "./groups.ts";

/** Who joins what. */
export interface GroupJoin extends Pick<GroupMember, "memberId" | "name" | "metadata"> {
  readonly contextId: string;
}

/** One stream of a member. */
export interface GroupSeat {
  /** Ends it; the member is gone with the last of its streams. Doing it twice is doing it once. The sink hears nothing more. */
  leave(): void;
}

/** What is believed of a server: as in SWIM, and `left` for one that said good-bye. */
export type ServerState = "alive" | "suspect" | "dead" | "left";

/** A node that serves a context. */
export interface GroupServer {
  readonly nodeId: string;
  /** What the roster has of it; empty if it is not there. */
  readonly name: string;
  readonly rpcAddress: string | undefined;
  readonly httpAddress: string | undefined;
  readonly state: ServerState | undefined;
  /** It keeps the group. */
  readonly isHome: boolean;
}

export interface GroupView {
  /** In the byte order of their ids. */
  readonly members: readonly GroupMember[];
  /** The holders of the context, or those it would have, best first. */
  readonly servers: readonly GroupServer[];
  /** Every node with watches of the context, and those that did not say. */
  readonly watchers: readonly {
    readonly nodeId: string;
    readonly name: string;
    readonly watchers: number;
    readonly error: string | undefined;
  }[];
}

/** Arguments are checked before. All reject with LedgerError; with UNAVAILABLE if the home of the group is not reached in time. */
export interface Groups {
  /**
   * Makes somebody a member until its seat is left. Rejects with RESOURCE_EXHAUSTED GROUP_FULL or GROUPS_TOO_MANY. The oldest
   * stream of a member that has too many is ended with ABORTED GROUP_MEMBER_REPLACED.
   */
  join(request: GroupJoin, sink: GroupSink, signal: AbortSignal): Promise<GroupSeat>;
  /** Answers an empty group if nobody is there. */
  view(contextId: string, signal: AbortSignal): Promise<GroupView>;
  /**
   * Hands a message to everybody who is there, and returns how many members that were. Rejects with NOT_FOUND
   * GROUP_MEMBER_NOT_FOUND if its sender is named and is no member.
   */
  broadcast(contextId: string, message: GroupMessage, signal: AbortSignal, holder?: Holder): Promise<number>;
}
