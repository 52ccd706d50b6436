/** What the upkeep of many small contexts costs, in messages and commits. */

import { expect, test } from "bun:test";
import type { SimulatedNode } from "../../sim/ledger/node.ts";
import { contextsNamed, runningOn, ThreeNodes } from "./three-nodes.ts";

const contexts = contextsNamed("traces", 300);

/** Returns the messages and commits for each context during a minute. */
async function costOfMinute(cluster: ThreeNodes): Promise<{ messages: number; commits: number }> {
  const { network, time } = cluster.world;
  const [calls, commits] = [network.calls, cluster.commits];
  await time.run(60_000);
  return {
    messages: (network.calls - calls) / contexts.length,
    commits: (cluster.commits - commits) / contexts.length,
  };
}

async function expectAllOn(cluster: ThreeNodes, node: SimulatedNode): Promise<void> {
  const nodeIds = cluster.nodes.map(({ nodeId }) => nodeId).toSorted();
  const replicas = await runningOn(node).ledger.replicas.replicas("", 2 * contexts.length);
  expect(replicas.map(({ holders, committed }) => [holders.toSorted(), committed])).toEqual(
    contexts.map(() => [nodeIds, 1]),
  );
}

test("digests share commits, and a replaced node gets its contexts in sets", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  await cluster.appendTogether(a, contexts);
  expect((await costOfMinute(cluster)).commits).toBeLessThan(0.1);
  await cluster.restart();
  await cluster.crash([c]);
  c.isGone = true;
  const newcomer = cluster.world.replace(c);
  await newcomer.start();
  const cost = await costOfMinute(cluster);
  await expectAllOn(cluster, newcomer);
  expect(cost.messages).toBeLessThan(2);
  expect(cost.commits).toBeLessThan(1);
});

test("a node that was away gets the contexts that it missed in sets", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  await cluster.crash([c]);
  await cluster.appendTogether(a, contexts);
  await cluster.world.time.run(5000);
  await cluster.crash([a, b]);
  for (const node of cluster.nodes) await node.start();
  const cost = await costOfMinute(cluster);
  await expectAllOn(cluster, c);
  expect(cost.messages).toBeLessThan(2);
  expect(cost.commits).toBeLessThan(1);
});
