/**
 * What nodes tell each other, as the rules need it. `cluster/peers/messages.ts` makes calls of it.
 *
 * @module
 */

import type { Epoch } from "./epoch.ts";
import type { Refusal, Terms } from "./terms.ts";
import type { GroupEvent, GroupMember } from "../../record/groups/groups.ts";

/** Where the history of one context ends: how many entries, and the RFC 6962 root over them. */
export interface Position {
  readonly latest: number;
  readonly root: Uint8Array;
}

/** One entry as it travels: its sequence follows from its place. */
export interface PeerRow {
  readonly contentHash: Uint8Array;
  /** Fields 1 to 7 of the entry's protobuf encoding. */
  readonly wire: Uint8Array;
}

/** What a node holds of a context. */
export interface Holding extends Position, Terms {}

/** One context's part of a replication message. */
export interface ReplicateItem extends Claim {
  /** The rows follow this entry; the receiver must have the same history up to it. */
  readonly after: number;
  readonly rootAfter: Uint8Array;
  readonly rows: readonly PeerRow[];
  /** Entries of the writer up to here are committed. */
  readonly committed: number;
}

export type ReplicateResult =
  /** Everything up to `latest` is on disk, in the history of the writer. */
  | { readonly kind: "stored"; readonly latest: number }
  /** The receiver's history is the writer's as far as it goes; rows are missing in between. */
  | { readonly kind: "gap"; readonly latest: number }
  /** The receiver's history is another, or of an older epoch: it must adopt the writer's. */
  | { readonly kind: "behind"; readonly latest: number }
  | Refusal
  | { readonly kind: "busy" };

export type PrepareResult = ({ readonly kind: "promised" } & Holding) | Refusal;

/** Makes a node take over the whole history of the sender at least up to `target`. */
export interface AdoptRequest extends Claim {
  readonly target: Position;
  readonly committed: number;
}

export type DigestResult =
  | { readonly kind: "equal" }
  | { readonly kind: "differs" }
  /** The numbers of the buckets that differ. */
  | { readonly kind: "buckets"; readonly differing: readonly number[] };

/** Two histories of one context that were found to differ, and what became of that. */
export interface PeerFork {
  /** Entries up to this one are in both. */
  readonly after: number;
  /** How many entries were superseded: those from sequence `after` + 1 on. */
  readonly count: number;
  /** Their content hashes, packed, of which the store keeps the first `forkHashesMax`. */
  readonly hashes: Uint8Array;
  /** Whose history stands. */
  readonly winner: Epoch;
  readonly loser: Epoch;
  readonly foundAtNs: bigint;
}

/** What has changed about a node's own members of one group. */
export interface AnnounceItem {
  readonly contextId: string;
  /** Those that are there now, also those that are there already and say something else about themselves. */
  readonly joins: readonly GroupMember[];
  /** Ids of those that are not there any more; applied first. */
  readonly leaves: readonly string[];
}

export interface AnnounceRequest {
  /** Of the stream on which the node hears of its groups. What is announced is forgotten when that ends. */
  readonly session: number;
  /** Counts the announcements of a session. */
  readonly number: number;
  readonly items: readonly AnnounceItem[];
}

export type AnnounceRefusal =
  /** The receiver does not lead the group, and ignored the request. */
  | { readonly kind: "not-home"; readonly contextId: string }
  /** The group, or the number of groups, is at its limit. */
  | { readonly kind: "full" | "too-many"; readonly contextId: string; readonly memberId: string };

/** What a node hears of the groups that it has members of. All that concerns one group comes in order. */
export type GroupNews =
  /** Who is there now that the announcement `number` was taken. Those that it brought hear what comes after this. */
  | {
      readonly kind: "state";
      readonly contextId: string;
      readonly number: number;
      readonly members: readonly GroupMember[];
    }
  | { readonly kind: "event"; readonly contextId: string; readonly event: GroupEvent }
  /** A member of the node joined at too many others since. */
  | { readonly kind: "replaced"; readonly contextId: string; readonly memberId: string }
  /** The sender does not keep the group any more. */
  | { readonly kind: "moved"; readonly contextId: string };

/** What a writer says of a context. */
interface Claim {
  readonly contextId: string;
  readonly epoch: Epoch;
  readonly holders: readonly string[];
}
