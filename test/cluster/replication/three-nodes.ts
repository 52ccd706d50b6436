import type { AppendInput } from "../../../src/core/validate.ts";
import { assert } from "../../../src/core/assert.ts";
import { encodeUtf8 } from "../../../src/core/utf8.ts";
import { CalmCluster } from "../../sim/ledger/calm-cluster.ts";
import type { Running, SimulatedNode } from "../../sim/ledger/node.ts";

type Trio = readonly [SimulatedNode, SimulatedNode, SimulatedNode];

/** Three balanced nodes in simulated time, with the waits of a server. */
export class ThreeNodes extends CalmCluster {
  static async balanced(): Promise<ThreeNodes> {
    const cluster = new ThreeNodes(8, { replicas: 3, writeCopies: "majority" }, { hasServerTiming: true });
    await cluster.start(3);
    return cluster;
  }

  get nodes(): Trio {
    const [a, b, c] = this.world.present();
    assert(a !== undefined && b !== undefined && c !== undefined, "there are three nodes");
    return [a, b, c];
  }

  get commits(): number {
    return this.world.nodes.reduce((sum, { disk }) => sum + disk.commits, 0);
  }

  /** No call reaches a node or leaves it, while gossip goes on. Returns what ends that. */
  silence({ nodeId }: SimulatedNode): () => void {
    const { network, nodes } = this.world;
    const heals = nodes.flatMap((other) => [
      network.cut(nodeId, other.nodeId),
      network.cut(other.nodeId, nodeId),
    ]);
    return () => {
      for (const heal of heals) heal();
    };
  }

  /** Appends to all contexts at once. */
  appendTogether(node: SimulatedNode, contextIds: readonly string[]): Promise<(number | undefined)[]> {
    return this.world.time.meanwhile(
      Promise.all(contextIds.map((contextId) => this.append(node, contextId))),
    );
  }

  async appendOnce(node: SimulatedNode, contextId: string, idempotencyKey: string): Promise<number> {
    const input: AppendInput = {
      key: "k",
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey,
      payload: encodeUtf8("x"),
    };
    return (await runningOn(node).cluster.append(contextId, input, { minCopies: 0, timeoutMs: 3000 }))
      .sequence;
  }

  /** Reads all contexts at once, and returns how many entries each has. */
  lengths(node: SimulatedNode, contextIds: readonly string[]): Promise<number[]> {
    const all = {
      key: "",
      afterSequence: 0n,
      minSequence: 0n,
      limit: 0,
      maxBytes: 0,
      resumeToken: new Uint8Array(),
    };
    const reads = contextIds.map(
      async (contextId) => (await runningOn(node).cluster.get({ contextId, ...all })).entries.length,
    );
    return this.world.time.meanwhile(Promise.all(reads));
  }

  /** Afterwards no context has a leader. */
  async restart(): Promise<void> {
    await this.world.time.run(5000);
    for (const node of this.nodes) node.crash();
    for (const node of this.nodes) await node.start();
    await this.world.time.run(20_000);
  }
}

export function runningOn({ running }: SimulatedNode): Running {
  assert(running !== undefined, "the node runs");
  return running;
}

export function contextsNamed(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, number) => `${prefix}/${number}`);
}
