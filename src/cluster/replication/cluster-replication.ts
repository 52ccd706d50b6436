import type { ClusterNode } from "../cluster-node.ts";
import type { Cluster } from "../membership/cluster.ts";
import { type Member, memberOf } from "../membership/member.ts";
import { hasReason, ofContext } from "../rules/failures.ts";
import {
  type ContextStatus,
  type ContextSummary,
  epochMessage,
  type ForkStatus,
  type HolderStatus,
  type ReplicationStatus,
  type ReplicationView,
} from "./cluster-service.ts";
import type { Holding } from "../rules/peer-messages.ts";
import { ableHolder, othersAlive } from "../rules/view.ts";
import type { SharedLedger } from "../shared-ledger.ts";
import type { ForkRecord } from "../store/tables.ts";
import { asError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { patternHint } from "../../core/context-pattern.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import { memberStateNumber } from "../../api/rpc/discovery-service.ts";
import type { Ledger } from "../../record/ledger/ledger.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";

/** How long one holder may take to say what it has. */
const askMs = 2000;

type Answer = Holding | { readonly error: string };

/** Where copies are, in a cluster: this node asks the holders. */
export class ClusterReplication implements ReplicationView {
  readonly #node: ClusterNode;
  readonly #ledger: SharedLedger;
  readonly #cluster: Pick<Cluster, "members">;

  constructor(node: ClusterNode, ledger: SharedLedger, cluster: Pick<Cluster, "members">) {
    this.#node = node;
    this.#ledger = ledger;
    this.#cluster = cluster;
  }

  async contextStatus(contextId: string, signal: AbortSignal): Promise<ContextStatus> {
    const { replication, view, rules } = this.#node.running;
    // A node that is no replica is not told when the replicas change.
    if (!(await replication.open(contextId)).isHolder) await replication.relocate(contextId);
    const nodeIds = await replication.keepers(contextId);
    const answers = await Promise.all(nodeIds.map((nodeId) => this.#ask(nodeId, contextId, signal)));
    if (!answers.some((answer) => !("error" in answer)))
      throw refused(
        "CONTEXT_NOT_FOUND",
        `no replica that answered has context ${quote(contextId)}${patternHint(contextId)}`,
        ofContext(contextId),
      );
    const holders = await Promise.all(
      nodeIds.map((nodeId, index) => this.#holder(contextId, nodeId, answers[index] ?? noCopy)),
    );
    const forks = await this.#forksOf(contextId, limits.forksPerContextMax);
    return {
      contextId,
      holders,
      homeNodeId: ableHolder(nodeIds, view) ?? "",
      copiesRequired: copiesRequired(rules.writeCopies, nodeIds.length),
      isForked: await this.#isForked(contextId, nodeIds, answers),
      forks: forks.length,
    };
  }

  async replicationStatus(): Promise<ReplicationStatus> {
    return await this.#node.replicaCensus.status(this.#node.running.rules);
  }

  async list(range: ListRange): Promise<{ contexts: ContextSummary[]; more: boolean }> {
    const { view } = this.#node.running;
    const { contexts, more } = await this.#ledger.list(range);
    const summaries = contexts.map(async ({ contextId, head }): Promise<ContextSummary> => {
      const replica = await this.#ledger.replicas.replica(contextId);
      const { holders = [view.selfId], accepted, committed = 0, leaving = false } = replica ?? {};
      return {
        contextId,
        holderNodeIds: [...holders],
        homeNodeId: ableHolder(holders, view) ?? "",
        epoch: epochMessage(accepted),
        latestSequence: BigInt(head.latest),
        leaving,
        committedSequence: BigInt(Math.max(committed, head.latest)),
      };
    });
    return { contexts: await Promise.all(summaries), more };
  }

  async forks(contextId: string | undefined, limit: number): Promise<readonly ForkStatus[]> {
    const { replicas } = this.#ledger;
    const [records, archives] = await Promise.all([
      contextId === undefined ? replicas.forks(undefined, limit) : this.#forksOf(contextId, limit),
      replicas.archives(contextId),
    ]);
    return records.map((fork) => ({
      ...fork,
      isPending: archives.some(
        (archive) => archive.contextId === fork.contextId && archive.first === fork.after + 1,
      ),
    }));
  }

  /** Returns what this node knows of a context's forks; if that is nothing, what the first holder knows that answers. */
  async #forksOf(contextId: string, limit: number): Promise<readonly ForkRecord[]> {
    const own = await this.#ledger.replicas.forks(contextId, limit);
    const { replication, view, network } = this.#node.running;
    const holders = own.length === 0 ? await replication.keepers(contextId) : [];
    if (holders.includes(view.selfId)) return own;
    const question = { contextId, known: new Uint8Array(), forks: [] };
    for (const nodeId of othersAlive(view, holders)) {
      try {
        const { forks } = await network.call(nodeId, "forks", question, { timeoutMs: askMs });
        return forks.slice(0, limit).map((fork) => ({ ...fork, contextId }));
      } catch {
        // The next one knows them as well.
      }
    }
    return own;
  }

  async #ask(nodeId: string, contextId: string, signal: AbortSignal): Promise<Answer> {
    const { replication, view, network } = this.#node.running;
    try {
      const { holding } =
        nodeId === view.selfId
          ? await replication.answers.holding({ contextId }, nodeId)
          : await network.call(nodeId, "holding", { contextId }, { timeoutMs: askMs, signal });
      return holding ?? noCopy;
    } catch (error) {
      if (hasReason(error, "NO_HOME")) return noCopy;
      return { error: asError(error).message };
    }
  }

  async #holder(contextId: string, nodeId: string, answer: Answer): Promise<HolderStatus> {
    const { view } = this.#node.running;
    const isSelf = nodeId === view.selfId;
    const member = memberOf(nodeId, this.#cluster.members());
    const known = this.#ledger.roster.members().find((one) => one.nodeId === nodeId);
    const archives = isSelf ? await this.#ledger.replicas.archives(contextId) : [];
    return {
      nodeId,
      isSelf,
      state: memberStateNumber(isSelf ? "alive" : member?.state),
      readOnly: !view.canWrite(nodeId),
      name: member?.name ?? known?.name ?? "",
      rpcAddress: member?.tags.rpcAddress ?? known?.rpcAddress ?? "",
      copy: "error" in answer ? answer : { ...answer, pendingArchives: archives.length },
    };
  }

  /** Compares shorter copies with the beginning of this node's, if it has one. */
  async #isForked(
    contextId: string,
    nodeIds: readonly string[],
    answers: readonly Answer[],
  ): Promise<boolean> {
    const { replication, view } = this.#node.running;
    const copies = answers.filter((answer): answer is Holding => !("error" in answer));
    const own = answers[nodeIds.indexOf(view.selfId)];
    if (own === undefined || "error" in own) return false;
    for (const { latest, root } of copies) {
      if (latest === 0 || latest >= own.latest) continue;
      if (!sameBytes(await replication.rootAt(contextId, latest), root)) return true;
    }
    return false;
  }
}

const noCopy = { error: "it has no copy of the context" } as const;

/** Returns the view of a node that keeps all of its contexts alone: one holder, which is home, and no forks. */
export function aloneReplication(
  ledger: Pick<Ledger, "describe" | "list" | "integrity" | "totals">,
  cluster: Pick<Cluster, "members">,
): ReplicationView {
  const self = (): Member | undefined => cluster.members().find(({ isSelf }) => isSelf);
  const selfId = (): string => self()?.tags.nodeId ?? "";
  return {
    async contextStatus(contextId) {
      await ledger.describe(contextId);
      const { size: latest, root } = await ledger.integrity.treeHead(
        { kind: "context", contextId },
        undefined,
        "rfc6962",
      );
      const { name = "", tags: { rpcAddress = "", canWrite = true } = {} } = self() ?? {};
      const holder: HolderStatus = {
        nodeId: selfId(),
        name,
        rpcAddress,
        readOnly: !canWrite,
        state: memberStateNumber("alive"),
        isSelf: true,
        copy: { latest, committed: latest, root, leaving: false, pendingArchives: 0 },
      };
      const homeNodeId = canWrite ? selfId() : "";
      return { contextId, holders: [holder], homeNodeId, copiesRequired: 1, isForked: false, forks: 0 };
    },

    async replicationStatus() {
      const { contexts } = await ledger.totals();
      return { contexts, replicated: contexts, replicas: 1, unanswered: [] };
    },

    async list(range) {
      const { contexts, more } = await ledger.list(range);
      const homeNodeId = self()?.tags.canWrite === false ? "" : selfId();
      const summaries = contexts.map(({ contextId, head }): ContextSummary => {
        const latest = BigInt(head.latest);
        const sequences = { latestSequence: latest, committedSequence: latest };
        return { contextId, holderNodeIds: [selfId()], homeNodeId, ...sequences };
      });
      return { contexts: summaries, more };
    },

    forks: async () => [],
  };
}
