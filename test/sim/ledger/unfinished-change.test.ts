/** A change of replicas has reached only one node when others are lost for good. */

import { expect, test } from "bun:test";
import { runningOn } from "../../cluster/replication/three-nodes.ts";
import { CalmCluster } from "./calm-cluster.ts";
import type { SimulatedNode } from "./node.ts";

type Nodes = readonly [SimulatedNode, SimulatedNode, SimulatedNode, SimulatedNode];

test("two survivors that each take the other for the leader go on, once half of the new replicas are forgotten", async () => {
  using cluster = new CalmCluster(2, { replicas: 3, writeCopies: "majority" }, { hasServerTiming: true });
  const { time, swim } = cluster.world;
  const [lost, changer, unaware, newcomer] = (await cluster.start(4)) as Nodes;
  const contextId = cluster.contextOf([lost, changer, unaware]);
  expect(await cluster.appendAll(lost, [contextId])).toEqual([1]);
  await time.run(1000);

  const copy = await runningOn(changer).replication.open(contextId);
  const holders = [newcomer, unaware, changer, lost].map(({ nodeId }) => nodeId);
  await time.meanwhile(copy.save(copy.accepted(holders, { counter: 5, nodeId: changer.nodeId }, 1)));
  await cluster.crash([lost, newcomer]);
  for (const { machine } of [lost, newcomer]) swim.forget(changer.machine, machine);
  await time.run(120_000);

  expect(await cluster.appendAll(unaware, [contextId])).toEqual([2]);
  expect(await cluster.appendAll(changer, [contextId])).toEqual([3]);
});
