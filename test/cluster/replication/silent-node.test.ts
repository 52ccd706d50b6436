/** One of three nodes does not answer, and gossip still calls it alive. All times are simulated. */

import { expect, spyOn, test } from "bun:test";
import { replicationTiming } from "../../../src/cluster/replication/timing.ts";
import { assert } from "../../../src/core/assert.ts";
import { CalmCluster } from "../../sim/ledger/calm-cluster.ts";
import { contextsNamed, runningOn, ThreeNodes } from "./three-nodes.ts";

const contexts = contextsNamed("new", 18);
const each = (value: number): number[] => contexts.map(() => value);

test("new contexts begin and go on at both other nodes, and the silent node gets them later", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  const heal = cluster.silence(c);
  expect(await cluster.appendTogether(a, contexts)).toEqual(each(1));
  expect(await cluster.appendTogether(b, contexts)).toEqual(each(2));
  const { view } = runningOn(a).parts;
  expect([view.isAlive(c.nodeId), view.isSilent(c.nodeId)]).toEqual([true, true]);
  heal();
  expect(await cluster.appendTogether(c, contexts)).toEqual(each(3));
  await cluster.world.time.run(10_000);
  expect(view.isSilent(c.nodeId)).toBe(false);
  for (const contextId of contexts) expect((await c.disk.contents.head(contextId))?.latest).toBe(3);
});

test("new contexts begin at the first try right after a crash", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  c.crash();
  expect(await cluster.appendTogether(a, contexts)).toEqual(each(1));
});

test("once the silence is known, no call waits for a timeout", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  const { time } = cluster.world;
  const old = contextsNamed("old", contexts.length);
  await cluster.appendTogether(a, old);
  await time.run(1000);
  cluster.silence(c);
  await cluster.appendTogether(a, contextsNamed("first", 9));
  await time.run(2000);
  const beganMs = time.nowMs;
  expect(await cluster.lengths(a, contexts)).toEqual(each(0));
  expect(await cluster.appendAll(a, contexts)).toEqual(each(1));
  expect(await cluster.lengths(a, old)).toEqual(each(1));
  expect(time.nowMs - beganMs).toBeLessThan(replicationTiming.askMs);
});

test("a node whose disk hangs holds up no context that another one leads", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  c.disk.extraCommitMs = 60_000;
  const beganMs = cluster.world.time.nowMs;
  expect(await cluster.appendAll(a, [cluster.contextOf([a])])).toEqual([1]);
  expect(cluster.world.time.nowMs - beganMs).toBeLessThan(replicationTiming.askMs);
});

test("an append that a paused node has got moves on if it has an idempotency key, and is stored once", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  const { time } = cluster.world;
  const [keyed, plain] = [cluster.contextOf([c, a]), cluster.contextOf([c, b])];
  await cluster.appendTogether(a, contexts);
  runningOn(c).process.hold(5000);
  const appends = Promise.all([cluster.appendOnce(a, keyed, "once"), cluster.append(a, plain)]);
  expect(await time.meanwhile(appends)).toEqual([1, undefined]);
  await time.run(60_000);
  expect(await cluster.lengths(c, [keyed, plain])).toEqual([1, 1]);
});

test("the silent node itself begins nothing", async () => {
  using cluster = await ThreeNodes.balanced();
  const [, , c] = cluster.nodes;
  cluster.silence(c);
  expect(new Set(await cluster.appendTogether(c, contexts))).toEqual(new Set([undefined]));
});

test("nothing begins without a node that has not reported being balanced among today's nodes", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  const joiner = cluster.world.add();
  cluster.silence(c);
  await joiner.start();
  await cluster.world.time.run(10_000);
  expect(new Set(await cluster.appendTogether(a, contexts))).toEqual(new Set([undefined]));
});

test.each(["the dead node's mark", "the survivor"])(
  "a context that the silent node missed does not begin again when one replica is dead and the other replaced, as only %s tells",
  async (witness) => {
    using cluster = await ThreeNodes.balanced();
    const [a, b, c] = cluster.nodes;
    const heal = cluster.silence(c);
    expect(await cluster.appendTogether(a, contexts)).toEqual(each(1));
    if (witness === "the survivor") {
      // It cannot report being balanced again without the silent node.
      b.crash();
      await b.start();
      await cluster.world.time.run(6000);
    }
    await cluster.crash([a, b]);
    heal();
    a.isGone = true;
    const newcomer = cluster.world.replace(a);
    await newcomer.start();
    await cluster.world.time.run(20_000);
    if (witness === "the dead node's mark") {
      c.crash();
      await c.start();
      await cluster.world.time.run(6000);
    }
    expect(await cluster.lengths(newcomer, contexts).catch(String)).toContain("do not answer");
    expect(new Set(await cluster.appendTogether(newcomer, contexts))).toEqual(new Set([undefined]));
    await b.start();
    await cluster.world.time.run(60_000);
    expect(await cluster.appendTogether(newcomer, contexts)).toEqual(each(2));
  },
);

test("two nodes that create a context across their cut link end with one leader", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  const { network, time } = cluster.world;
  network.cut(a.nodeId, b.nodeId);
  network.cut(b.nodeId, a.nodeId);
  for (const node of [a, b]) await cluster.appendTogether(node, contextsNamed(node.nodeId, 9));
  await time.run(2000);
  for (const [index, contextId] of contextsNamed("raced", 60).entries()) {
    const later = time.sleep(index % 6).then(() => cluster.appendOnce(b, contextId, "second"));
    await time.meanwhile(Promise.allSettled([cluster.appendOnce(a, contextId, "first"), later]));
    await time.run(200);
    const leaders = [a, b, c].filter((node) => runningOn(node).replication.isCurrent(contextId));
    expect(leaders.length).toBeLessThan(2);
  }
});

test.each([
  [3, "majority", 2],
  [2, "majority", 2],
  [3, "all", 1],
] as const)(
  "with %d replicas and %s, a context that was tried with %d crashed nodes begins once they are dead",
  async (replicas, writeCopies, crashed) => {
    using cluster = new CalmCluster(8, { replicas, writeCopies }, { hasServerTiming: true });
    const [a] = await cluster.start(3);
    const joiners = await cluster.start(crashed);
    const contextId = cluster.contextOf([a, ...joiners]);
    for (const node of joiners) node.crash();
    const early = cluster.append(a, contextId);
    await cluster.world.time.run(20_000);
    expect(await cluster.appendAll(a, [contextId])).toEqual([((await early) ?? 0) + 1]);
  },
);

test("silence does not move the group of a context without entries, whose leader all nodes must agree on", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, , c] = cluster.nodes;
  cluster.silence(c);
  await cluster.appendTogether(a, contexts);
  const { replication, parts } = runningOn(a);
  const [first] = await replication.holdersOf(cluster.contextOf([c]));
  expect([parts.view.isSilent(c.nodeId), first]).toEqual([true, c.nodeId]);
});

test("a node that is no replica opens a watch at a replica that answers", async () => {
  using cluster = new CalmCluster(8, { replicas: 3, writeCopies: "majority" }, { hasServerTiming: true });
  const [a, b, c, outsider] = await cluster.start(4);
  assert(c !== undefined && outsider !== undefined, "there are four nodes");
  const { time } = cluster.world;
  const contextId = cluster.contextOf([c, a, b]);
  await cluster.appendAll(outsider, [contextId]);
  runningOn(c).process.hold(60_000);
  await cluster.appendAll(outsider, [cluster.contextOf([outsider])]);
  await time.run(2000);
  const { cluster: ledger, parts } = runningOn(outsider);
  expect([parts.view.isAlive(c.nodeId), parts.view.isSilent(c.nodeId)]).toEqual([true, true]);
  const request = { contextId, key: "", from: { sequence: 0 }, heartbeatMs: 0, resets: true, proofs: false };
  const sink = { entries: () => true, heartbeat: () => true, caughtUp() {}, reset() {}, ended() {} };
  // The simulation has no streams, so the first attempt is the last.
  using open = spyOn(parts.peers, "open");
  await time.meanwhile(ledger.watch(request, sink)).catch(() => {});
  expect(open.mock.calls.map(([nodeId]) => nodeId)).toEqual([a?.nodeId ?? ""]);
});
