/**
 * Following all contexts below a prefix in commit order: the requests and events of `LedgerApi.follow` and `LedgerApi.lag`.
 *
 * @module
 */

import type { EntryReference } from "../../../core/causes.ts";
import type { ContextShare } from "../../../core/context-share.ts";
import type { LedgerError } from "../../../core/errors.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import type { StoredEntry } from "../store-port.ts";

/** The contexts of a call. */
export interface FollowedContexts {
  /** Cursors are valid for this prefix only. */
  readonly prefix: string;
  /** Set if the caller may read only some contexts below `prefix`. */
  readonly readable?: ReadableContexts | undefined;
  readonly share?: ContextShare | undefined;
}

export interface ReadableContexts {
  /** All of them begin with it. */
  readonly prefix: string;
  includes(contextId: string): boolean;
}

export interface FollowRequest extends FollowedContexts {
  /** Empty means all. */
  readonly key: string;
  /** The cursor of an event, "now" for new entries only, or empty for the beginning. */
  readonly after: string;
  /** The name of `after` in refusals. */
  readonly afterField: string;
  /** 0 means none. */
  readonly heartbeatMs: number;
  /** By context, a sequence before which the caller has no use for entries. Such entries may be left out. */
  readonly wantedFrom?: ReadonlyMap<string, number> | undefined;
  /** The caller whose share of the server's pools it takes. */
  readonly holder?: Holder | undefined;
}

/** Why entries may come again. */
export type ReplayReason = "order-replaced" | "failover" | "context-moved";

/** Entries `after + 1` to `through` of a context. */
export interface EntryRange {
  readonly contextId: string;
  readonly after: number;
  readonly through: number;
}

export type FollowNews =
  | { readonly kind: "entry"; readonly contextId: string; readonly entry: StoredEntry }
  /** The history of a context was replaced: its next entry is the one after `sequence`. */
  | { readonly kind: "reset"; readonly contextId: string; readonly sequence: number }
  /** These entries cannot be read, and are left out. With an empty range the context is only delayed. */
  | ({ readonly kind: "failure"; readonly error: LedgerError } & EntryRange)
  /** Only with a key: these entries are erased, and nobody knows if they had it. */
  | ({ readonly kind: "erased" } & EntryRange)
  | { readonly kind: "replay"; readonly reason: ReplayReason; readonly message: string }
  | { readonly kind: "caughtUp" }
  /** The first event, and a sign of life. */
  | { readonly kind: "heartbeat" };

export interface FollowEvent {
  readonly news: FollowNews;
  /** A later call continues here, after this event. */
  readonly cursor: string;
}

export interface LagRequest extends FollowedContexts {
  /** Empty for the beginning. */
  readonly cursor: string;
  /** All keys unless given. */
  readonly key?: string;
}

export interface WaitingEntry extends EntryReference {
  /** After this entry. */
  readonly cursor: string;
}

/** How far a cursor is behind. */
export interface Lag extends EntryCount {
  /** The next entry of the follower, if it was found. */
  readonly first?: WaitingEntry | undefined;
  /** True if the cursor is of another order, so that the follower begins again. */
  readonly isReplaced?: boolean;
}

export interface EntryCount {
  readonly entries: number;
  /** True if the count ended at the bound of its work: there may be more. */
  readonly isLowerBound: boolean;
  /** The time of the first of them; undefined if none was found. */
  readonly oldestAtNs: bigint | undefined;
}

/** One follower's way through the commit order of a store, or through those of several nodes. */
export interface OrderWalk {
  /** After all events that `step` has returned. */
  readonly cursor: string;
  /** True once `step` has returned every entry that existed at the beginning. */
  readonly hasCaughtUp: boolean;
  /** Returns the next events, with bounded work; tombstones also with a key. Rejects with LedgerError or StoreError. */
  step(): Promise<WalkStep>;
  /** Calls `listener` when there may be new events, until the returned function is called. */
  onNews(listener: () => void): () => void;
}

export interface WalkStep {
  readonly events: readonly FollowEvent[];
  /** The next step is due after so long, or with the next news; 0 means at once. */
  readonly restMs: number;
}
