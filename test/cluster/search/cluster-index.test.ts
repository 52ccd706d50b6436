/** Nodes that really replicate, each with an index that lists its entries. */

import { expect, test } from "bun:test";
import { clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { Peers } from "../../../src/cluster/peers/peers.ts";
import { type ClusterView, rosterMark } from "../../../src/cluster/rules/view.ts";
import { ClusterIndex } from "../../../src/cluster/search/cluster-index.ts";
import { findCall, type FindQuestion } from "../../../src/cluster/search/index-calls.ts";
import { NodeIndex } from "../../../src/cluster/search/node-index.ts";
import { refused } from "../../../src/core/reasons.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import type { Candidate, IndexQuery, IndexScope } from "../../../src/indexes/search/index-port.ts";
import { hasher, input } from "../../support/ledger-world.ts";
import { turnClock } from "../../support/turn-clock.ts";
import { until } from "../../support/until.ts";
import { type ReplicatedNode, ReplicatedWorld } from "../support/replicated-world.ts";

const { signal } = new AbortController();
const own = { minCopies: 0 };
const everything: IndexQuery = {
  contexts: [{ id: "", isPrefix: true }],
  required: [],
  fromMs: undefined,
  throughMs: undefined,
  ranking: { kind: "words", words: ["w"], near: false },
  limit: 100,
};

async function entriesAt({ local }: ReplicatedNode, { share }: IndexScope): Promise<Candidate[]> {
  const state = await local.replicas.acquire("c");
  local.replicas.release(state);
  const isSelected = (await share?.select(["c"]))?.[0] ?? true;
  const length = isSelected ? (state.local?.latest ?? 0) : 0;
  return Array.from({ length }, (_, at) => ({ contextId: "c", sequence: at + 1, timeMs: 0, score: 1 }));
}

class SearchedWorld extends ReplicatedWorld {
  /** The roster in which the nodes last reported being balanced. */
  balancedAmong = this.nodes.map(({ nodeId }) => nodeId);
  readonly older = new Set<string>();
  /** Of the nodes that do not index all contexts. */
  readonly patterns = new Map<string, string[]>();
  /** Nodes whose indexes have named candidates. */
  readonly answering: string[] = [];
  readonly rankings: IndexQuery["ranking"][] = [];
  beforeFind: (nodeId: string) => Promise<void> = async () => {};
  readonly #indexes = new Map<string, ClusterIndex>();

  constructor(writeCopies: WriteCopies) {
    super({ nodes: 3, replicas: 3, writeCopies });
    for (const node of this.nodes) {
      const { nodeId, replication: routing, view } = node;
      const relays = {
        call: (to: string, _: string, request: PeerRequest<"forward">) => this.#call(to, request),
      };
      const parts = {
        routing,
        clock: turnClock,
        timing: clusterTiming,
        relays: relays as Partial<Peers> as Peers,
      };
      const placed: ClusterView = { ...view, placedAmong: () => rosterMark(this.balancedAmong, hasher) };
      const here = new NodeIndex({ ...parts, view }, node.local.replicas);
      const index = new ClusterIndex(
        { ...parts, view: placed, hasher, rules: { replicas: 3, writeCopies } },
        here,
      );
      index.over({
        async statistics(scope) {
          const { length } = await entriesAt(node, scope);
          return { entries: length, length, frequencies: [length] };
        },
        locate: async (query) => {
          const through = (await entriesAt(node, query)).length;
          return {
            ranges: [{ contextId: "c", from: 1, through }],
            patterns: this.patterns.get(nodeId) ?? ["*"],
          };
        },
        histogram: async (query) => ({ counts: [(await entriesAt(node, query)).length], gaps: [] }),
        find: async (query) => {
          await this.beforeFind(nodeId);
          this.rankings.push(query.ranking);
          const candidates = await entriesAt(node, query);
          if (candidates.length > 0) this.answering.push(nodeId);
          return { candidates, gaps: [] };
        },
      });
      this.#indexes.set(nodeId, index);
    }
  }

  at({ nodeId }: ReplicatedNode): ClusterIndex {
    return this.#indexes.get(nodeId) ?? expect.unreachable();
  }

  async found(node: ReplicatedNode, query = everything): Promise<(number | string)[]> {
    const { candidates, gaps } = await this.at(node).find(query, signal);
    return [...candidates.map(({ sequence }) => sequence), ...gaps];
  }

  /** Appends an entry that all have, and returns the leader first. */
  async begin(): Promise<[ReplicatedNode, ReplicatedNode, ReplicatedNode]> {
    const [leader, second = leader, third = leader] = await this.ordered("c");
    await leader.ledger.append("c", input(), { minCopies: 3 });
    return [leader, second, third];
  }

  async #call(nodeId: string, { method, body, hops }: PeerRequest<"forward">): Promise<{ body: unknown }> {
    if (this.older.has(nodeId)) throw refused("FORWARD_UNKNOWN", "unknown");
    return {
      body: await new Map(this.#indexes.get(nodeId)?.answers).get(method)?.(body, {
        hops,
        signal: new AbortController().signal,
      }),
    };
  }
}

test("only the leader answers for a context, alone or under a prefix", async () => {
  using world = new SearchedWorld("majority");
  const [leader, , third] = await world.begin();
  expect(await world.found(third)).toEqual([1]);
  expect(world.answering).toEqual([leader.nodeId]);
  const asked: string[] = [];
  world.beforeFind = async (nodeId) => void asked.push(nodeId);
  expect(await world.found(third, { ...everything, contexts: [{ id: "c", isPrefix: false }] })).toEqual([1]);
  expect(asked).toEqual([leader.nodeId]);
});

test("an acknowledged entry is found if its leader has died and the next replica lacks it", async () => {
  using world = new SearchedWorld("majority");
  const [leader, second] = await world.begin();
  world.cut.add(`${leader.nodeId}>${second.nodeId}`).add(`${second.nodeId}>${leader.nodeId}`);
  await leader.ledger.append("c", input(), own);
  world.dead.add(leader.nodeId);
  expect(await world.found(second)).toEqual([2, 1]);
  expect((await world.at(second).statistics(everything, ["w"], signal)).entries).toBe(1);
});

test("a context whose leader changes between the answers of two nodes is not missed", async () => {
  using world = new SearchedWorld("majority");
  const [leader, second, third] = await world.begin();
  const move = async (): Promise<void> => {
    await turnClock.yield();
    world.dead.add(leader.nodeId);
    await second.replication.lead("c");
    world.dead.clear();
    await second.ledger.append("c", input(), { minCopies: 3 });
  };
  let moved: Promise<void> | undefined;
  // The next leader answers before the move, the former one after it.
  world.beforeFind = async (nodeId) => (nodeId === leader.nodeId ? await (moved ??= move()) : undefined);
  expect(await world.found(third)).toEqual([2, 1]);
});

test("after a fork each entry counts once", async () => {
  using world = new SearchedWorld("1");
  const [leader, second, third] = await world.begin();
  expect(await world.found(third)).toEqual([1]);
  world.dead.add(leader.nodeId);
  await second.ledger.append("c", input(), own);
  world.dead.clear();
  world.dead.add(second.nodeId).add(third.nodeId);
  await leader.ledger.append("c", input(), own);
  world.heal();
  await until("the fork is settled", async () => {
    const { entries } = await world.at(third).statistics(everything, ["w"], signal);
    return entries === 3 && (await world.found(third)).length === 3;
  });
  expect(await world.found(second)).toEqual([3, 2, 1]);
});

test("a node of an older version is named, unless other replicas have all its entries", async () => {
  for (const [writeCopies, gaps] of [
    ["majority", 0],
    ["1", 1],
  ] as const) {
    using world = new SearchedWorld(writeCopies);
    const [leader, second] = await world.begin();
    world.older.add(leader.nodeId);
    const gap = `node ${leader.view.nameOf(leader.nodeId)} has no search index that answers this, and may have entries that were not searched`;
    for (const contexts of [everything.contexts, [{ id: "c", isPrefix: false }]])
      expect(await world.found(second, { ...everything, contexts })).toEqual([1, gap].slice(0, 1 + gaps));
  }
});

test("questions arrive as they were asked", () => {
  const statistics = { entries: 2 ** 40, length: 7, frequencies: [1] };
  const before = { timeMs: -1, contextId: "é", sequence: 2 ** 50 };
  const rankings: IndexQuery["ranking"][] = [
    everything.ranking,
    { kind: "words", words: ["w"], near: true, statistics },
    { kind: "newest", before },
    { kind: "newest", before: undefined },
  ];
  for (const ranking of rankings) {
    const question: FindQuestion = {
      ...everything,
      required: [["a", "b"], []],
      fromMs: 0,
      ranking,
      nodes: ["n"],
      asLeader: true,
      inEmbeddings: true,
    };
    expect(findCall.question.decode(findCall.question.encode(question))).toEqual(question);
  }
});

test("a vector reaches the index of the leader with its model and its signs", async () => {
  using world = new SearchedWorld("majority");
  const [leader, , third] = await world.begin();
  const ranking = {
    kind: "vector",
    vector: { model: "m", values: Int8Array.of(9, -128, 0, 127).subarray(1) },
  } as const;
  expect(await world.found(third, { ...everything, ranking })).toEqual([1]);
  expect([world.answering, world.rankings]).toEqual([[leader.nodeId], [ranking, ranking, ranking]]);
});

test("a histogram counts an entry once, and names the older nodes that it cannot do without", async () => {
  using world = new SearchedWorld("majority");
  const [leader, second, third] = await world.begin();
  const query = { contexts: everything.contexts, fromMs: 0, stepMs: 1, steps: 1 };
  expect(await world.at(third).histogram(query, signal)).toEqual({ counts: [1], gaps: [] });
  world.older.add(leader.nodeId);
  expect(await world.at(third).histogram(query, signal)).toEqual({ counts: [1], gaps: [] });
  world.older.add(second.nodeId);
  const gap = expect.stringContaining(
    "has no search index that answers this, and may have entries that were not counted",
  );
  expect(await world.at(third).histogram(query, signal)).toEqual({ counts: [1], gaps: [gap, gap] });
});

test("a scan gets the candidates of all replicas, and none beside an older node or one with another --index", async () => {
  using world = new SearchedWorld("majority");
  const [, second, third] = await world.begin();
  const range = { contextId: "c", from: 1, through: 1 };
  expect(await world.at(third).locate(everything, signal)).toEqual({
    ranges: [range, range, range],
    patterns: ["*"],
  });
  world.patterns.set(second.nodeId, ["a/*"]);
  expect(await world.at(third).locate(everything, signal)).toBeUndefined();
  world.patterns.clear();
  world.older.add(second.nodeId);
  expect(await world.at(third).locate(everything, signal)).toBeUndefined();
});

test("a silent leader is asked only if the answer is incomplete without it", async () => {
  using world = new SearchedWorld("majority");
  const [leader, second, third] = await world.begin();
  world.silent.add(leader.nodeId);
  expect(await world.found(second)).toEqual([1]);
  expect(await world.found(second, { ...everything, contexts: [{ id: "c", isPrefix: false }] })).toEqual([1]);
  expect(world.answering).not.toContain(leader.nodeId);
  expect((await world.at(second).locate(everything, signal))?.ranges).toHaveLength(2);
  world.older.add(third.nodeId);
  expect(await world.found(second)).toEqual([1]);
  expect(world.answering).toContain(leader.nodeId);
});

test("a replacement names a dead node that shared its contexts with the lost one", async () => {
  using world = new SearchedWorld("majority");
  const [leader, second, replacement] = await world.begin();
  world.kill(leader);
  expect(await world.found(replacement)).toEqual([1]);
  world.balancedAmong = [leader.nodeId, second.nodeId, "lost"];
  expect(await world.found(replacement)).toEqual([1, expect.stringContaining("does not answer")]);
});
