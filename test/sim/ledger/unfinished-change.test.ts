/** A change of replicas has reached only one node when others are lost for good. */

import { expect, test } from "bun:test";
import { runningOn } from "../../cluster/replication/three-nodes.ts";
import { CalmCluster } from "./calm-cluster.ts";
import type { SimulatedNode } from "./node.ts";

type Nodes = readonly [SimulatedNode, SimulatedNode, SimulatedNode, SimulatedNode];

const majority = { replicas: 3, writeCopies: "majority" } as const;

/** Lets a node copy a context from its leader, and accept other replicas under a later epoch. */
async function accept(
  node: SimulatedNode,
  contextId: string,
  leader: SimulatedNode,
  replicas: readonly SimulatedNode[],
): Promise<void> {
  const target = await (await runningOn(leader).replication.open(contextId)).holding();
  const copy = await runningOn(node).replication.open(contextId);
  const { accepted: epoch, holders, committed } = target;
  await copy.takeHistory(leader.nodeId, { contextId, epoch, holders, target, committed });
  const nodeIds = replicas.map(({ nodeId }) => nodeId);
  await copy.save(copy.accepted(nodeIds, { counter: 5, nodeId: leader.nodeId }, committed));
}

test.each(["the new replicas", "both the old and the new replicas"])(
  "two survivors of which one has missed a change go on, once half of %s are forgotten",
  async (lacking) => {
    using cluster = new CalmCluster(2, majority, { hasServerTiming: true });
    const { time, swim } = cluster.world;
    const [leader, lost, informed, unaware] = (await cluster.start(4)) as Nodes;
    const contextId = cluster.contextOf([leader, lacking === "the new replicas" ? informed : lost, unaware]);
    expect(await cluster.appendAll(leader, [contextId])).toEqual([1]);
    await time.run(1000);

    await time.meanwhile(accept(informed, contextId, leader, [lost, unaware, informed, leader]));
    await cluster.crash([leader, lost]);
    for (const { machine } of [leader, lost]) swim.forget(informed.machine, machine);
    await time.run(120_000);

    expect(await cluster.appendAll(unaware, [contextId])).toEqual([2]);
    expect(await cluster.appendAll(informed, [contextId])).toEqual([3]);
  },
);
