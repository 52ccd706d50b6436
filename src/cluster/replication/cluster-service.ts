import { hashBytes } from "../../core/hasher.ts";
import type { Cluster } from "../membership/cluster.ts";
import { createMembershipService } from "../membership/membership-service.ts";
import { compareEpochs, type Epoch } from "../rules/epoch.ts";
import type { Position } from "../rules/peer-messages.ts";
import type { ReplicaCount } from "../rules/replica-count.ts";
import type { Terms } from "../rules/terms.ts";
import type { ForkRecord } from "../store/tables.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { checkContextId } from "../../core/validate.ts";
import {
  ClusterService,
  type ContextStatusSchema,
  type ContextSummarySchema,
  CopiesAgreement,
  type EpochSchema,
  type ForkSchema,
  type Holder,
} from "../../gen/converge/ledger/v1/cluster_pb.ts";
import { MembershipService } from "../../gen/converge/ledger/v1/membership_pb.ts";
import { checkListLimit, checkListRange } from "../../record/ledger/request-checks.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";
import { type Served, served } from "../../api/rpc/router.ts";
import type { ServiceImpl } from "@connectrpc/connect";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { passOf } from "../../api/rpc/guard.ts";
import { listReadable } from "../../record/access/readable-list.ts";

/** converge.ledger.v1.ClusterService over a view of the copies; errors are LedgerErrors. */
export function createClusterService(view: ReplicationView): ServiceImpl<typeof ClusterService> {
  return {
    async getContextStatus({ contextId }, { signal }) {
      checkContextId(contextId);
      return { status: contextStatusMessage(await view.contextStatus(contextId, signal)) };
    },

    async getReplicationStatus() {
      const { contexts, replicated, replicas, unanswered } = await view.replicationStatus();
      return {
        contexts: BigInt(contexts),
        replicated: BigInt(replicated),
        replicas,
        unanswered: [...unanswered],
      };
    },

    async listContextStatus(request, context) {
      const range = {
        prefix: request.prefix,
        startAfter: request.startAfter,
        limit: checkListRange(request),
      };
      const pass = passOf(context);
      await pass.ledger.turns.next(pass.caller);
      const { contexts, more } = await listReadable(pass, range, (part) => view.list(part));
      return { contexts: [...contexts], more };
    },

    async listForks({ contextId, limit: asked, pageToken, hashes }, context) {
      if (contextId !== "") checkContextId(contextId);
      checkListLimit(asked, limits.listForksMax, "next_page_token");
      const from = offsetOf(pageToken);
      const limit = asked === 0 ? limits.listForksDefault : asked;
      const { ledger, caller } = passOf(context);
      await ledger.turns.next(caller);
      // New forks are always last, so that a place in the list stays what it is.
      const known = await view.forks(contextId === "" ? undefined : contextId, from + limit + 1);
      const forks = [];
      let bytes = 0;
      for (const fork of known.slice(from, from + limit)) {
        const message = forkMessage(fork, hashes);
        bytes += message.contentHashes?.length ?? 0;
        if (forks.length > 0 && bytes > limits.forkPageBytesMax) break;
        forks.push(message);
      }
      const next = from + forks.length;
      return { forks, nextPageToken: next < known.length ? String(next) : "" };
    },
  };
}

function offsetOf(pageToken: string): number {
  if (pageToken === "") return 0;
  const offset = /^[1-9]\d{0,6}$/.test(pageToken) ? Number(pageToken) : limits.forksListedMax + 1;
  if (offset <= limits.forksListedMax) return offset;
  throw refused("PAGE_TOKEN_INVALID", "page_token is not one that was given", {
    field: "page_token",
    value: pageToken.slice(0, 64),
  });
}

/** Returns what the cluster adds to the services of the ledger; a single server answers them for itself. Streams end with `draining`. */
export function clusterServices(
  cluster: Cluster,
  replication: ReplicationView,
  draining: AbortSignal,
): readonly Served[] {
  return [
    served(MembershipService, createMembershipService(cluster, draining)),
    served(ClusterService, createClusterService(replication)),
  ];
}

/** One copy of a context, as its holder describes it; without epochs if there is no cluster. */
export interface CopyStatus
  extends Position, Pick<Terms, "committed" | "leaving">, Partial<Pick<Terms, "promised" | "accepted">> {
  /** Archives that are not settled. */
  readonly pendingArchives: number;
}

/** One node that keeps a context. Its name and address are empty if the roster does not have it. */
export interface HolderStatus extends Omit<Holder, `$${string}` | "isHome" | "outcome"> {
  /** What it has, or why it did not say. */
  readonly copy: CopyStatus | { readonly error: string };
}

export interface ContextStatus {
  readonly contextId: string;
  /** Best first. */
  readonly holders: readonly HolderStatus[];
  /** Empty if no holder can take appends now. */
  readonly homeNodeId: string;
  readonly copiesRequired: number;
  /** True if copies of different lengths are known to differ where both have entries. */
  readonly isForked: boolean;
  /** How many forks this node knows of. */
  readonly forks: number;
}

/** A context that this node has a copy of, as this node sees it. */
export type ContextSummary = MessageInitShape<typeof ContextSummarySchema>;

/** A fork that this node knows of. */
export interface ForkStatus extends ForkRecord {
  /** True if this node still keeps an archive of it. */
  readonly isPending: boolean;
}

/** How many contexts of the cluster have all their replicas, on the nodes that have answered. */
export interface ReplicationStatus extends ReplicaCount {
  /** How many each should have. */
  readonly replicas: number;
  /** The names of the other nodes. */
  readonly unanswered: readonly string[];
}

/** Arguments are checked before. All reject with LedgerError. */
export interface ReplicationView {
  /**
   * Asks every holder, a bounded time each, until `signal` fires. Rejects with NOT_FOUND CONTEXT_NOT_FOUND if none that
   * answered has the context.
   */
  contextStatus(contextId: string, signal: AbortSignal): Promise<ContextStatus>;
  /** Asks every node once, for a bounded time. */
  replicationStatus(): Promise<ReplicationStatus>;
  /** Returns contexts of this node in the byte order of their ids; asks nobody else. `startAfter` is exclusive. */
  list(range: ListRange): Promise<{ contexts: ContextSummary[]; more: boolean }>;
  /** Returns at most `limit` forks of one context, or of all if none is named, oldest first. New ones are always last. */
  forks(contextId: string | undefined, limit: number): Promise<readonly ForkStatus[]>;
}

function contextStatusMessage(status: ContextStatus): MessageInitShape<typeof ContextStatusSchema> {
  const { contextId, holders, homeNodeId, copiesRequired, forks } = status;
  const copies = holders.flatMap(({ copy }) => ("error" in copy ? [] : [copy]));
  const latest = Math.max(0, ...copies.map((copy) => copy.latest));
  const epochs = copies.flatMap(({ accepted }) => accepted ?? []);
  return {
    contextId,
    holders: holders.map(({ copy, ...holder }) => ({
      ...holder,
      isHome: holder.nodeId === homeNodeId,
      outcome: outcomeOf(copy, latest),
    })),
    homeNodeId,
    epoch: epochMessage(epochs.sort(compareEpochs).at(-1)),
    latestSequence: BigInt(latest),
    committedSequence: BigInt(Math.max(0, ...copies.map(({ committed }) => committed))),
    copiesRequired,
    agreement: agreementOf(status, copies),
    pendingArchives: copies.reduce((sum, { pendingArchives }) => sum + pendingArchives, 0),
    forks,
  };
}

function forkMessage(fork: ForkStatus, withHashes: boolean): MessageInitShape<typeof ForkSchema> {
  const { contextId, after, count, hashes, winner, loser, foundAtNs, isPending } = fork;
  return {
    contextId,
    afterSequence: BigInt(after),
    entries: BigInt(count),
    winner: epochMessage(winner),
    loser: epochMessage(loser),
    foundAtNs,
    pending: isPending,
    contentHashes: withHashes ? hashes.subarray(0, limits.forkHashesSentMax * hashBytes) : nothing,
  };
}

const nothing = new Uint8Array();

function outcomeOf(copy: HolderStatus["copy"], latest: number) {
  if ("error" in copy) return { case: "error", value: copy.error } as const;
  const { promised, accepted, root, leaving, pendingArchives } = copy;
  const value = {
    latestSequence: BigInt(copy.latest),
    committedSequence: BigInt(copy.committed),
    lag: BigInt(latest - copy.latest),
    promised: epochMessage(promised),
    accepted: epochMessage(accepted),
    root,
    leaving,
    pendingArchives,
  };
  return { case: "copy", value } as const;
}

function agreementOf({ holders, isForked }: ContextStatus, copies: readonly CopyStatus[]): CopiesAgreement {
  const roots = new Map<number, Uint8Array>();
  for (const { latest, root } of copies) {
    const other = roots.get(latest);
    if (other !== undefined && !sameBytes(other, root)) return CopiesAgreement.DIFFERENT;
    roots.set(latest, root);
  }
  if (isForked) return CopiesAgreement.DIFFERENT;
  const isComplete = copies.length === holders.length && roots.size === 1;
  return isComplete ? CopiesAgreement.EQUAL : CopiesAgreement.INCOMPLETE;
}

export function epochMessage(epoch: Epoch | undefined): MessageInitShape<typeof EpochSchema> | undefined {
  return epoch && { counter: BigInt(epoch.counter), nodeId: epoch.nodeId };
}
