import type { Peers } from "../peers/peers.ts";
import type { Replication } from "../replication/replication.ts";
import type { ClusterView, CopyRules } from "../rules/view.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { ChangeFeed, LedgerApi, StoredKeys } from "../../record/ledger/ledger-api.ts";
import type { Ledger } from "../../record/ledger/ledger.ts";
import type { LocalOrder } from "../../record/ledger/order/local-order.ts";

/** What it takes to answer for a whole cluster. What may restart is read again for each step: it throws UNAVAILABLE meanwhile. */
export interface ClusterParts {
  /** This node's own part, of which clients see the committed prefix. */
  readonly local: LedgerApi &
    StoredKeys & { readonly order: LocalOrder } & ChangeFeed &
    Pick<Ledger, "readableSizeOf">;
  /** Lists what is on its disk, committed or not; without it, `local` is asked. */
  readonly stored?: LedgerApi["list"];
  readonly routing: ContextRouting;
  readonly peers: Peers;
  /** Likewise, and round cut links. */
  readonly relays: Peers;
  readonly view: ClusterView;
  readonly rules: CopyRules;
  readonly clock: Clock;
  readonly hasher: Hasher;
  /** Returns a number from 0 to below 1. */
  readonly random: () => number;
  readonly timing: ClusterTiming;
}

/** What replication knows of contexts, as far as it takes that to answer clients. Methods reject with LedgerError. */
export type ContextRouting = Pick<
  Replication,
  | "isWritable"
  | "isCurrent"
  | "isUnsure"
  | "route"
  | "locate"
  | "keepers"
  | "relocate"
  | "lead"
  | "readable"
  | "isConfirmed"
  | "mustAwaitLeader"
  | "copiesOf"
  | "copied"
>;

/** How long requests of clients are pursued, in milliseconds. */
export const clusterTiming = {
  /** An append is tried again for so long, or until its caller's deadline, as long as nothing was written. */
  appendRetryMs: 3000,
  /** A read is tried again for so long before a copy answers, or it fails. */
  readRetryMs: 1000,
  retryMsMin: 20,
  retryMsMax: 500,
  /** For one answer of another node, if the caller has no earlier deadline. */
  forwardMs: 10_000,
  /** For a read that waits for its `min_sequence` elsewhere. */
  waitingReadMs: 35_000,
  /** How long a copy may take to get an entry that is waited for, before the home is asked. */
  copyLagMs: 500,
  /** For as many copies as an append asks for, if the caller has no earlier deadline. */
  minCopiesMs: 5000,
  /** A watch looks for another node to go on for so long. */
  watchResumeMs: 60_000,
  /** For the contexts of one node. */
  listMs: 5000,
  /** For the next part of a snapshot that another node restores. */
  loadIdleMs: 60_000,
  /** For the end of it: everything is on disk of as many nodes as it must be. */
  loadEndMs: 600_000,
};

export type ClusterTiming = Readonly<typeof clusterTiming>;

/** A call of a client may be passed on so often. */
export const forwardsMax = 2;

/** How a call came to this node. */
export interface CallTerms {
  /** Nodes it has passed; 0 if its client is connected to this one. */
  readonly hops: number;
  /** How long the caller waits; undefined if it did not say. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** True if this node is asked for what it has, because nobody reaches the home or no more is wanted. */
  readonly anyCopy?: boolean;
  /** Its caller, if that is connected to this node. */
  readonly holder?: Holder | undefined;
}
