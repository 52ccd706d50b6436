/**
 * What a ledger can do for its clients: what the protocols use. One node answers it from its own store, a node of a cluster
 * with the help of the others. Every failure is a LedgerError.
 *
 * @module
 */

import type { Cursor } from "../../core/cursor.ts";
import type { RecentPosition } from "../../core/recent-position.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { Appended, Receipt } from "./append-unit.ts";
import type { FollowEvent, FollowRequest, Lag, LagRequest } from "./order/follow-port.ts";
import type { GetInput, GetResult } from "./reader.ts";
import type { Head, LastChangedRange, ListRange, StoredEntry } from "./store-port.ts";
import type { WatchSink } from "./watcher.ts";
import type { Inclusion, Integrity } from "../proofs/integrity.ts";
import type { LoadInput, LoadResult } from "../snapshots/loader.ts";
import type { SnapshotPart } from "../snapshots/snapshots.ts";
import type { Turns } from "../../system/tasks/turns.ts";

/** When an append is acknowledged. */
export interface AppendTerms {
  /** How many nodes must have the entry on disk; 0 means the server's own rule. */
  readonly minCopies: number;
  /** True to give salt to entries whose idempotency key somebody may know. */
  readonly salt?: boolean | undefined;
  /** How long the caller waits; undefined if it did not say. */
  readonly timeoutMs?: number | undefined;
  /** Becomes the metadata `converge-ledger/by` of each entry. */
  readonly author?: string | undefined;
  /** The caller whose share of the server's pools it takes. */
  readonly holder?: Holder | undefined;
}

export interface GetRequest extends Omit<GetInput, "contextId" | "key"> {
  readonly contextId: string;
  readonly key: string;
  /** 0 means none. */
  readonly minSequence: bigint;
  /** True if any copy may answer, also one that has not heard of the newest entries. */
  readonly anyCopy?: boolean;
  /** An entry that the caller knows of, as from a list. A cluster fails with UNAVAILABLE if the copy that answers ends before it. */
  readonly knownSequence?: number;
}

/** Reads all entries of a context, from the first one. */
export const getDefaults = {
  key: "",
  afterSequence: 0n,
  minSequence: 0n,
  resumeToken: new Uint8Array(0),
  limit: 0,
  maxBytes: 0,
} as const;

export interface WatchRequest {
  readonly contextId: string;
  /** Empty means all. */
  readonly key: string;
  readonly from: Cursor;
  /** 0 means none. */
  readonly heartbeatMs: number;
  /** True if the sink can tell its client of a reset; otherwise a replaced history is ABORTED. */
  readonly resets: boolean;
  /** Give the sink proof items in the place of entries. */
  readonly proofs: boolean;
  /** The caller whose share of the server's pools it takes. */
  readonly holder?: Holder | undefined;
}

/** A watch that goes on until one side ends it. It sleeps until it is woken. */
export interface Watching {
  /** Sends what the sink takes now. */
  wake(): void;
  /** The sink can take more. */
  resume(): void;
  /** The client has gone. Idempotent; the sink is not called any more. */
  close(): void;
  /** True if it takes up a stream of another node. */
  readonly isElsewhere?: boolean;
}

export interface ContextInfo {
  readonly contextId: string;
  readonly head: Omit<Head, "log">;
  /** The sequence of the last record that erased it as a whole. */
  readonly hiddenAt?: number;
}

/** A context with entries that a node of a cluster stores, and does not know to be committed. */
export interface UncommittedTail {
  readonly contextId: string;
  /** The last sequence on its disk. */
  readonly stored: number;
}

export interface ContextPage {
  readonly contexts: readonly ContextInfo[];
  readonly more: boolean;
  /** Names of nodes that should have been heard and were not: what they alone keep is left out. */
  readonly unanswered?: readonly string[];
  /** Only in the page of a single node, if it has any. Some may lie beyond the page. */
  readonly tails?: readonly UncommittedTail[];
}

export interface RecentPage extends Omit<ContextPage, "more"> {
  /** The next page begins after this position; undefined on the last page. Pages before the last may be short or empty. */
  readonly next: RecentPosition | undefined;
}

export interface LedgerApi {
  /** What can be proven. */
  readonly integrity: Integrity;
  /** For the calls that read much and have no turns of their own, such as lists. */
  readonly turns: Turns;
  /** How often its database may have lost commits. What was read before may then be gone, and its sequences used again. */
  rollbacks?(): number;
  /** Adds one entry; resolves when it is on disk on as many nodes as it must be. */
  append(contextId: string, input: AppendInput, terms: AppendTerms): Promise<Appended>;
  /** Adds entries to one context, all or none, and resolves likewise. */
  appendBatch(
    contextId: string,
    inputs: readonly AppendInput[],
    terms: AppendTerms,
  ): Promise<readonly Receipt[]>;
  /**
   * Proves entries that were acknowledged, each in the tree that ends with it, in ascending order. Usually at once, without a
   * look at the store.
   */
  prove(
    contextId: string,
    entries: readonly Pick<StoredEntry, "sequence" | "contentHash">[],
  ): readonly Inclusion[] | Promise<readonly Inclusion[]>;
  /** Reads entries in sequence order. `signal` ends a wait for `minSequence`. */
  get(request: GetRequest, signal?: AbortSignal): Promise<GetResult>;
  /** Begins a watch and returns it asleep; the caller wakes it when its sink is ready. */
  watch(request: WatchRequest, sink: WatchSink): Promise<Watching>;
  /** Follows all contexts below a prefix in commit order, at the pace of the consumer, until `signal` fires. */
  follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void>;
  /** Tells how far a cursor of `follow` is behind, with bounded work. */
  lag(request: LagRequest): Promise<Lag>;
  /** Lists contexts in the byte order of their ids. */
  list(range: ListRange): Promise<ContextPage>;
  /** Lists contexts by their last change, the newest first. */
  listRecent(range: LastChangedRange): Promise<RecentPage>;
  /**
   * Calls `listener` with the id of a context each time when there is something else to see in this node's copy of it, until the
   * returned function is called. It must be quick, and must not throw.
   */
  onChange(listener: (contextId: string) => void): () => void;
  /** True if contexts may change elsewhere without `onChange` telling of it. */
  readonly hasOthers: boolean;
  /** Describes one context. Throws NOT_FOUND if it has no entries. */
  describe(contextId: string): Promise<ContextInfo>;
  /** Copies a context as it is now: the bytes of a version 3 snapshot, then what they hold. */
  snapshot(contextId: string, holder?: Holder): AsyncGenerator<SnapshotPart, void>;
  /** Restores a snapshot; nothing is visible before all of it is verified. What `chunks` throws comes back as it is. */
  load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult>;
}

/** Tells retries from new entries without appending. */
export interface StoredKeys {
  /** Returns those of the idempotency keys that have an entry in the context. */
  storedKeys(contextId: string, keys: readonly string[]): Promise<readonly string[]>;
}

export interface ChangedRange {
  readonly prefix: string;
  /** The `mark` of an earlier report; empty for none. */
  readonly since: string;
  /** At most this many contexts of each node. */
  readonly limit: number;
}

export interface ChangeReport {
  readonly mark: string;
  /** Ids of the contexts that have changed, maybe repeated. Undefined if any context may have. */
  readonly changed: readonly string[] | undefined;
  /** Contexts whose sizes will change without another report: an erasure is pending, or entries are not committed yet. */
  readonly unsettled: readonly string[];
}

/** Spares periodic work a list of all contexts. */
export interface ChangeFeed {
  changedContexts(range: ChangedRange): Promise<ChangeReport>;
}
