/**
 * The search index of a whole cluster. All nodes count the words in their share of the contexts, and then rank it by the sums, so
 * that scores are those of one server. `rules/search-share.ts` decides the shares.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type {
  EntryIndex,
  FilterQuery,
  Histogram,
  HistogramQuery,
  IndexAnswer,
  IndexQuery,
  IndexScope,
  Located,
  Ranking,
  WordStatistics,
} from "../../indexes/search/index-port.ts";
import { askNode, type ForwardedCall } from "../forwarding/call-codecs.ts";
import { canDoWithout, skippableNode } from "../forwarding/missing-nodes.ts";
import { type Answer, on } from "../forwarding/cluster-ledger.ts";
import type { ClusterParts } from "../forwarding/cluster-parts.ts";
import { notExchanged } from "../replication/refusals.ts";
import { hasReason } from "../rules/failures.ts";
import { othersAlive } from "../rules/view.ts";
import {
  type CountAnswer,
  countCall,
  type FindAnswer,
  findCall,
  histogramCall,
  type LocateAnswer,
  locateCall,
} from "./index-calls.ts";
import { bestCandidates, joinedRanges, sumOfStatistics } from "./joined-answers.ts";
import type { NodeIndex } from "./node-index.ts";

type IndexParts = Pick<ClusterParts, "view" | "rules" | "hasher" | "relays" | "routing" | "timing">;

/** The state of one search. */
interface Search {
  readonly signal: AbortSignal;
  /** The errors of nodes that are not asked again. */
  readonly failed: Map<string, unknown>;
  /** A silent node, which is asked only if the answer is incomplete without it. */
  readonly skipped?: string | undefined;
}

export class ClusterIndex implements EntryIndex {
  /** To calls of other nodes. */
  readonly answers: readonly [string, Answer][] = [
    on(countCall, (question, { signal }) => this.#here.count(question, signal)),
    on(findCall, (question, { signal }) => this.#here.find(question, signal)),
    on(histogramCall, (question, { signal }) => this.#here.histogram(question, signal)),
    on(locateCall, (query, { signal }) => this.#here.locate(query, signal)),
  ];
  readonly #parts: IndexParts;
  readonly #here: NodeIndex;

  constructor(parts: IndexParts, here: NodeIndex) {
    this.#parts = parts;
    this.#here = here;
  }

  /** Takes the index of this node's store, and returns that of the cluster. */
  over(local: EntryIndex): EntryIndex {
    this.#here.local = local;
    return this;
  }

  async statistics(
    scope: IndexScope,
    words: readonly string[],
    signal: AbortSignal,
  ): Promise<WordStatistics> {
    const counts = await this.#count(scope, words, this.#skippingSearch(signal));
    return sumOfStatistics([...counts.values()], words);
  }

  async find(query: IndexQuery, signal: AbortSignal): Promise<IndexAnswer> {
    const search = this.#skippingSearch(signal);
    const answer = await this.#find(query, search);
    const isFinal = answer.gaps.length === 0 || search.skipped === undefined;
    return isFinal ? answer : await this.#find(query, { ...search, skipped: undefined });
  }

  async #find(query: IndexQuery, search: Search): Promise<IndexAnswer> {
    const ofLeader = await this.#findAtLeader(query, search);
    if (ofLeader !== undefined) return { candidates: ofLeader.candidates, gaps: ofLeader.gaps };
    for (;;) {
      const answers = await this.#findEverywhere(query, search);
      if (answers === undefined) continue;
      const found = [...answers.values()];
      return {
        candidates: bestCandidates(
          found.flatMap(({ candidates }) => candidates),
          query.limit,
        ),
        gaps: [
          ...new Set(found.flatMap(({ gaps }) => gaps)),
          ...this.#gapsWithout(answers, search, "searched"),
        ],
      };
    }
  }

  /**
   * A context that moves to another node during the call may be counted twice, or not at all. A silent node is asked too, because the
   * replica that would count in its place may be behind.
   */
  async histogram(query: HistogramQuery, signal: AbortSignal): Promise<Histogram> {
    const search: Search = { signal, failed: new Map() };
    const answers = await this.#askAlive(search, (nodeId, nodes) =>
      this.#at(nodeId).histogram({ ...query, nodes }, signal),
    );
    const parts = [...answers.values()];
    return {
      counts: Array.from({ length: query.steps }, (_, step) =>
        parts.reduce((sum, { counts }) => sum + (counts[step] ?? 0), 0),
      ),
      gaps: [...new Set(parts.flatMap(({ gaps }) => gaps)), ...this.#gapsWithout(answers, search, "counted")],
    };
  }

  /** Needs every node that it asks: one that fails is a gap, which the scan then reports, and one of an older version may have other terms. */
  async locate(query: FilterQuery, signal: AbortSignal): Promise<Located | undefined> {
    const { view } = this.#parts;
    const search = this.#skippingSearch(signal);
    const before = await this.#count(query, [], search);
    if (view.roster().some((nodeId) => !before.has(nodeId) && nodeId !== search.skipped)) return undefined;
    const locateEverywhere = (): Promise<Map<string, LocateAnswer> | undefined> =>
      this.#askAll([...before.keys()], search, (nodeId) => this.#at(nodeId).locate(query, signal));
    const first = await locateEverywhere();
    if (first === undefined) return undefined;
    const located = joinedRanges([...first.values()]);
    const hasMoved = [...first].some(
      ([nodeId, { assignment }]) => assignment !== before.get(nodeId)?.assignment,
    );
    if (located === undefined || !hasMoved) return located;
    // A context that has moved between two nodes while they answered is found the second time.
    const second = await locateEverywhere();
    return second && joinedRanges([...first.values(), ...second.values()]);
  }

  #skippingSearch(signal: AbortSignal): Search {
    return { signal, failed: new Map(), skipped: skippableNode(this.#parts) };
  }

  /** Returns undefined unless the query is about one context, and its leader answers. */
  async #findAtLeader(query: IndexQuery, search: Search): Promise<FindAnswer | undefined> {
    const [part, ...others] = query.contexts;
    if (part === undefined || part.isPrefix || others.length > 0) return undefined;
    const { routing, view } = this.#parts;
    let nodeId: string | undefined;
    try {
      const route = await routing.route(part.id);
      nodeId = route.kind === "here" ? view.selfId : route.nodeId;
      if (nodeId === search.skipped) return undefined;
      return await this.#at(nodeId).find({ ...query, nodes: [], asLeader: true }, search.signal);
    } catch (error) {
      if (search.signal.aborted || !(error instanceof LedgerError)) throw error;
      if (nodeId !== undefined && hasReason(error, "PEER_TIMEOUT")) search.failed.set(nodeId, error);
      return undefined;
    }
  }

  /** Returns undefined if a node has failed: its contexts are to be assigned to others. */
  async #findEverywhere(query: IndexQuery, search: Search): Promise<Map<string, FindAnswer> | undefined> {
    const words =
      query.ranking.kind === "words" && query.ranking.statistics === undefined ? query.ranking.words : [];
    const counts = await this.#count(query, words, search);
    const ranking = withStatistics(query.ranking, sumOfStatistics([...counts.values()], words));
    const asked = [...counts.keys()];
    const findAmong = (nodes: readonly string[]): Promise<Map<string, FindAnswer> | undefined> =>
      this.#askAll(asked, search, (nodeId) =>
        this.#at(nodeId).find({ ...query, ranking, nodes, asLeader: false }, search.signal),
      );
    const answers = await findAmong(asked);
    if (answers === undefined) return undefined;
    // A context that has moved meanwhile may have been in no share: one node was asked before the move, the other after it.
    const hasMoved = asked.some(
      (nodeId) => answers.get(nodeId)?.assignment !== counts.get(nodeId)?.assignment,
    );
    return hasMoved ? await findAmong([]) : answers;
  }

  /** Returns the counts of the nodes that take part, in the order of their ids. */
  #count(scope: IndexScope, words: readonly string[], search: Search): Promise<Map<string, CountAnswer>> {
    return this.#askAlive(search, (nodeId, nodes) =>
      this.#at(nodeId).count({ ...scope, nodes, words }, search.signal),
    );
  }

  /** Asks the nodes that are alive. If some fail, the others are asked again with their new shares. */
  async #askAlive<Output>(
    search: Search,
    ask: (nodeId: string, nodes: readonly string[]) => Promise<Output>,
  ): Promise<Map<string, Output>> {
    for (;;) {
      const { view } = this.#parts;
      if (!view.hasExchanged && view.roster().every((nodeId) => nodeId === view.selfId)) throw notExchanged();
      const nodes = [view.selfId, ...othersAlive(view)]
        .filter((nodeId) => !search.failed.has(nodeId) && nodeId !== search.skipped)
        .toSorted();
      const answers = await this.#askAll(nodes, search, (nodeId) => ask(nodeId, nodes));
      if (answers !== undefined) return answers;
    }
  }

  /** Returns undefined if other nodes have failed. Rejects if this one does. */
  async #askAll<Output>(
    nodes: readonly string[],
    { failed, signal }: Search,
    ask: (nodeId: string) => Promise<Output>,
  ): Promise<Map<string, Output> | undefined> {
    const { selfId } = this.#parts.view;
    const answers = await Promise.all(
      nodes.map(async (nodeId): Promise<[string, Output][]> => {
        try {
          return [[nodeId, await ask(nodeId)]];
        } catch (error) {
          if (nodeId === selfId || signal.aborted) throw error;
          failed.set(nodeId, error);
          return [];
        }
      }),
    );
    return nodes.some((nodeId) => failed.has(nodeId)) ? undefined : new Map(answers.flat());
  }

  /** Returns the index of a node, this one or another. */
  #at(nodeId: string): Pick<NodeIndex, "count" | "find" | "histogram" | "locate"> {
    if (nodeId === this.#parts.view.selfId) return this.#here;
    const asking =
      <Input, Output>(call: ForwardedCall<Input, Output>) =>
      async (input: Input, signal: AbortSignal): Promise<Output> =>
        await askNode(this.#parts.relays, nodeId, call, input, {
          timeoutMs: this.#parts.timing.listMs,
          signal,
        });
    return {
      count: asking(countCall),
      find: asking(findCall),
      histogram: asking(histogramCall),
      locate: asking(locateCall),
    };
  }

  #gapsWithout(
    answers: ReadonlyMap<string, unknown>,
    { failed }: Search,
    verb: "searched" | "counted",
  ): string[] {
    const { view } = this.#parts;
    const missing = view.roster().filter((nodeId) => !answers.has(nodeId));
    if (canDoWithout(missing, this.#parts)) return [];
    return missing.map((nodeId) => {
      const why = hasReason(failed.get(nodeId), "FORWARD_UNKNOWN")
        ? "has no search index that answers this"
        : "does not answer";
      return `node ${view.nameOf(nodeId)} ${why}, and may have entries that were not ${verb}`;
    });
  }
}

/** Entries may have arrived since none were counted. Each node then ranks by its own statistics. */
function withStatistics(ranking: Ranking, sums: WordStatistics): Ranking {
  return ranking.kind === "words" && sums.entries > 0 ? { ...ranking, statistics: sums } : ranking;
}
