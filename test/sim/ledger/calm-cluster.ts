import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import type { CopyRules } from "../../../src/cluster/rules/view.ts";
import { encodeUtf8 } from "../../../src/core/utf8.ts";
import { loadHasher } from "../../../src/hash/load-hasher.ts";
import type { SimulatedNode } from "./node.ts";
import { goodPeerConditions } from "./peer-network.ts";
import { World } from "./world.ts";

const hasher = await loadHasher();
/** In which nodes that are started have found each other, and everything has its place; or in which deaths are noticed. */
const settleMs = 20_000;

/** Machines that run and reach each other, but for what a test does to them. */
export class CalmCluster implements Disposable {
  readonly world: World;

  constructor(seed: number, rules: CopyRules, options: { readonly hasServerTiming?: boolean } = {}) {
    this.world = new World({ seed, rules, membership: "swim", weather: "usual", ...options });
    this.world.network.conditions = goodPeerConditions;
  }

  /** Adds machines and lets them come to rest with the others, or whatever happens in `forMs`. */
  async start(nodes: number, forMs = settleMs): Promise<readonly SimulatedNode[]> {
    const added = Array.from({ length: nodes }, () => this.world.add());
    for (const node of added) await node.start();
    await this.world.time.run(forMs);
    return added;
  }

  async crash(nodes: readonly SimulatedNode[]): Promise<void> {
    for (const node of nodes) node.crash();
    await this.world.time.run(settleMs);
  }

  /** Nothing goes between two sides for good. */
  cut(some: readonly SimulatedNode[], others: readonly SimulatedNode[]): void {
    for (const one of some)
      for (const other of others) {
        this.world.cut(one, other, Number.MAX_SAFE_INTEGER);
        this.world.cut(other, one, Number.MAX_SAFE_INTEGER);
      }
  }

  /** Appends an entry at a node: resolves with its sequence, or undefined if the ledger gives up. */
  async append(node: SimulatedNode | undefined, contextId: string): Promise<number | undefined> {
    const input = {
      key: "k",
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey: "",
      payload: encodeUtf8("x"),
    };
    try {
      const terms = { minCopies: 0, timeoutMs: 3000 };
      return (await node?.running?.cluster.append(contextId, input, terms))?.sequence;
    } catch {
      return undefined;
    }
  }

  /** As {@link append}, to several contexts in turn, while time goes on. */
  async appendAll(
    node: SimulatedNode | undefined,
    contextIds: readonly string[],
  ): Promise<readonly (number | undefined)[]> {
    const sequences: (number | undefined)[] = [];
    for (const contextId of contextIds)
      sequences.push(await this.world.time.meanwhile(this.append(node, contextId)));
    return sequences;
  }

  /** Returns the id of a context of which these nodes are placed best among all there are, in this order. */
  contextOf(nodes: readonly (SimulatedNode | undefined)[]): string {
    const all = this.world.nodes.map(({ nodeId }) => nodeId);
    for (let number = 0; ; number += 1) {
      const order = placementOrder(`c${number}`, all, hasher);
      if (nodes.every((node, place) => order[place] === node?.nodeId)) return `c${number}`;
    }
  }

  [Symbol.dispose](): void {
    for (const node of this.world.running()) node.crash();
  }
}
