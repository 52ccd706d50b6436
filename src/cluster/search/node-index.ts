/**
 * One node's part of a search in a cluster.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { ContextShare, EntryIndex, FilterQuery, Histogram } from "../../indexes/search/index-port.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import type { Replicas } from "../replication/replicas.ts";
import { notHome } from "../replication/refusals.ts";
import type { SharePurpose } from "../rules/search-share.ts";
import { ContextShares } from "./context-shares.ts";
import type {
  CountAnswer,
  CountQuestion,
  FindAnswer,
  FindQuestion,
  HistogramQuestion,
  LocateAnswer,
} from "./index-calls.ts";

type NodeParts = Pick<ClusterParts, "view" | "routing" | "clock">;

/** Methods reject with LedgerError. */
export class NodeIndex {
  /** The index of this node's store. The server sets it before it starts. */
  local: EntryIndex | undefined;
  readonly #parts: NodeParts;
  readonly #replicas: Replicas;
  /** Undefined until the first search. */
  #knownShares: ContextShares | undefined;

  constructor(parts: NodeParts, replicas: Replicas) {
    this.#parts = parts;
    this.#replicas = replicas;
  }

  async count({ nodes, words, ...scope }: CountQuestion, signal: AbortSignal): Promise<CountAnswer> {
    const index = this.#index;
    const assignment = this.#shares.version;
    if (words.length === 0) return { entries: 0, length: 0, frequencies: [], assignment };
    const share = this.#shareAmong(nodes, "statistics");
    return { ...(await index.statistics({ ...scope, share }, words, signal)), assignment };
  }

  async find({ nodes, asLeader, ...query }: FindQuestion, signal: AbortSignal): Promise<FindAnswer> {
    if (asLeader) await this.#requireCurrent(query.contexts[0]?.id ?? "");
    const answer = await this.#index.find({ ...query, share: this.#shareAmong(nodes, "candidates") }, signal);
    return { ...answer, assignment: this.#shares.version };
  }

  async histogram({ nodes, ...query }: HistogramQuestion, signal: AbortSignal): Promise<Histogram> {
    return await this.#index.histogram({ ...query, share: this.#shareAmong(nodes, "statistics") }, signal);
  }

  /** Answers for all replicas of this node. */
  async locate(query: FilterQuery, signal: AbortSignal): Promise<LocateAnswer> {
    const located = await this.#index.locate(query, signal);
    return { located, assignment: this.#shares.version };
  }

  async #requireCurrent(contextId: string): Promise<void> {
    const { routing } = this.#parts;
    if ((await routing.readable(contextId)) !== "current") throw notHome(contextId);
  }

  #shareAmong(nodes: readonly string[], purpose: SharePurpose): ContextShare | undefined {
    return nodes.length === 0 ? undefined : this.#shares.among(nodes, purpose);
  }

  get #shares(): ContextShares {
    return (this.#knownShares ??= new ContextShares(
      this.#replicas,
      this.#parts.clock,
      this.#parts.view.selfId,
    ));
  }

  get #index(): EntryIndex {
    if (this.local === undefined) throw refused("FORWARD_UNKNOWN", "this node has no search index");
    return this.local;
  }
}
