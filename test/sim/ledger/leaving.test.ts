/** A node hands its contexts over, with the waits of a server, although changes of holders fail at first. */

import { expect, spyOn, test } from "bun:test";
import type { PeerCallKind } from "../../../src/cluster/peers/messages.ts";
import { unreachable } from "../../../src/cluster/peers/peers.ts";
import { CalmCluster } from "./calm-cluster.ts";
import type { SimulatedNode } from "./node.ts";

const majority = { replicas: 3, writeCopies: "majority" } as const;
/** How long the command `leave` waits. */
const commandMs = 10_000;

type Nodes = readonly [SimulatedNode, SimulatedNode, SimulatedNode];

/** Drops the first call of a kind from one node to another. */
function dropCall(from: SimulatedNode, to: SimulatedNode, kind: PeerCallKind): { isDropped: boolean } {
  const peers = from.running?.parts.peers;
  if (peers === undefined) throw new Error("the node does not run");
  const call = peers.call.bind(peers);
  const outcome = { isDropped: false };
  spyOn(peers, "call").mockImplementation(async (...args) => {
    if (outcome.isDropped || args[0] !== to.nodeId || args[1] !== kind) return await call(...args);
    outcome.isDropped = true;
    throw unreachable(to.nodeId, "the call was dropped");
  });
  return outcome;
}

test("a node leaves an idle context whose new holders did not reach the holder that stays", async () => {
  using cluster = new CalmCluster(2, majority, { hasServerTiming: true });
  const { time } = cluster.world;
  const nodes = (await cluster.start(3, 6000)) as Nodes;
  const [leader, staying, leaving] = nodes;
  const contextId = cluster.contextOf(nodes);
  expect(await cluster.appendAll(leader, [contextId])).toEqual([1]);
  const call = dropCall(leader, staying, "holders");
  leaving.isLeaving = true;
  await time.run(commandMs);
  expect(call.isDropped).toBe(true);
  expect(await time.meanwhile(leaving.isHandedOver())).toBe(true);
  expect(await cluster.appendAll(leader, [contextId])).toEqual([2]);
});

test("a node leaves although the holder that stays needs longer to catch up than a change waits", async () => {
  using cluster = new CalmCluster(2, majority, { hasServerTiming: true });
  const { time } = cluster.world;
  const nodes = (await cluster.start(3, 2000)) as Nodes;
  const [leader, staying, leaving] = nodes;
  const contextIds = Array.from({ length: 64 }, (_, context) => `c${context}`);
  await cluster.appendAll(leader, contextIds);
  staying.disk.extraCommitMs = 400;
  // A leader that has ended, as after a restart, takes over again, and its followers adopt its history a few contexts at a time.
  for (const contextId of contextIds) (await leader.running?.replication.open(contextId))?.leader.end();
  leaving.isLeaving = true;
  await time.run(2 * commandMs);
  expect(await time.meanwhile(leaving.isHandedOver())).toBe(true);
});
