import { HolderGroupsQuestionSchema, HolderGroupsSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import type { ReplicationStatus } from "../replication/cluster-service.ts";
import { notExchanged } from "../replication/refusals.ts";
import type { Replicas } from "../replication/replicas.ts";
import { countReplicas, type HolderGroup } from "../rules/replica-count.ts";
import { type CopyRules, stayingNodes } from "../rules/view.ts";
import { askNode, type ForwardedCall, mapped } from "./call-codecs.ts";
import { type Answer, on } from "./cluster-ledger.ts";
import type { ClusterParts } from "./cluster-parts.ts";

const forwardedHolderGroups: ForwardedCall<undefined, readonly HolderGroup[]> = {
  method: "holderGroups",
  question: mapped(
    HolderGroupsQuestionSchema,
    () => ({}),
    () => undefined,
  ),
  answer: mapped(
    HolderGroupsSchema,
    (groups) => ({ groups }),
    ({ groups }) => groups,
  ),
};

/** A statement over so many takes a few milliseconds, which other calls wait for. */
const contextsPerPage = 2048;

type CensusParts = Pick<ClusterParts, "view" | "relays" | "clock" | "timing">;

/** Counts the contexts of the cluster that have all their replicas. Costs one call for each node, which scans its table of replicas. */
export class ReplicaCensus {
  readonly answers: readonly [string, Answer][] = [on(forwardedHolderGroups, () => this.#ownGroups())];
  readonly #parts: CensusParts;
  readonly #replicas: Pick<Replicas, "holderGroups">;
  /** Calls that come during a scan share it. */
  #scan: Promise<readonly HolderGroup[]> | undefined;

  constructor(parts: CensusParts, replicas: Pick<Replicas, "holderGroups">) {
    this.#parts = parts;
    this.#replicas = replicas;
  }

  /** Rejects with UNAVAILABLE before this node has heard from its cluster. */
  async status(rules: Pick<CopyRules, "replicas">): Promise<ReplicationStatus> {
    const { view } = this.#parts;
    if (!view.hasExchanged) throw notExchanged();
    const staying = stayingNodes(view);
    const answers = new Map<string, readonly HolderGroup[]>();
    const unanswered: string[] = [];
    await Promise.all(
      view.roster().map(async (nodeId) => {
        const groups = await this.#groupsOf(nodeId).catch(() => undefined);
        if (groups === undefined) unanswered.push(view.nameOf(nodeId));
        else answers.set(nodeId, groups);
      }),
    );
    const replicas = Math.min(rules.replicas, staying.length);
    return { ...countReplicas(answers, staying, replicas), replicas, unanswered: unanswered.sort() };
  }

  /** Returns undefined for a node that is dead or silent. */
  async #groupsOf(nodeId: string): Promise<readonly HolderGroup[] | undefined> {
    const { view, relays, timing } = this.#parts;
    if (nodeId === view.selfId) return await this.#ownGroups();
    if (!view.isAlive(nodeId) || view.isSilent(nodeId)) return undefined;
    return await askNode(relays, nodeId, forwardedHolderGroups, undefined, { timeoutMs: timing.listMs });
  }

  #ownGroups(): Promise<readonly HolderGroup[]> {
    return (this.#scan ??= this.#scanGroups().finally(() => (this.#scan = undefined)));
  }

  async #scanGroups(): Promise<readonly HolderGroup[]> {
    const { view, clock } = this.#parts;
    const counts = new Map<string, number>();
    for (let startAfter: string | undefined = ""; startAfter !== undefined; await clock.yield()) {
      const page = await this.#replicas.holderGroups(view.selfId, startAfter, contextsPerPage);
      for (const { holders, contexts } of page.groups) {
        const name = holders.toSorted().join();
        counts.set(name, (counts.get(name) ?? 0) + contexts);
      }
      startAfter = page.next;
    }
    return Array.from(counts, ([name, contexts]) => ({ holders: name.split(","), contexts }));
  }
}
