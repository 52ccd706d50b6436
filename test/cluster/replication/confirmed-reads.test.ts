import { expect, test } from "bun:test";
import { contextsNamed, runningOn, ThreeNodes } from "./three-nodes.ts";

test("reading contexts on which the replicas agree writes nothing, however often, also with a dead node", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  const contexts = contextsNamed("old", 9);
  await cluster.appendTogether(a, contexts);
  await cluster.restart();
  const before = cluster.commits;
  for (let round = 0; round < 8; round += 1)
    for (const node of [a, b, c])
      expect(await cluster.lengths(node, contexts)).toEqual(contexts.map(() => 1));
  await cluster.crash([c]);
  expect(await cluster.lengths(a, contexts)).toEqual(contexts.map(() => 1));
  await cluster.world.time.run(3000);
  expect(cluster.commits).toBe(before);
});

test("a replica that missed an entry does not answer for a silent leader", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b, c] = cluster.nodes;
  const contextId = cluster.contextOf([a, b]);
  await cluster.appendAll(a, [contextId]);
  await cluster.world.time.run(1000);
  const heal = cluster.silence(b);
  expect(await cluster.appendAll(a, [contextId])).toEqual([2]);
  await cluster.world.time.run(100);
  cluster.silence(a);
  heal();
  expect(await cluster.lengths(b, [contextId]).catch(() => "refused")).not.toEqual([1]);
  await cluster.crash([a]);
  for (const node of [b, c]) expect(await cluster.lengths(node, [contextId])).toEqual([2]);
});

test("an acknowledged entry is read although its leader fell silent before it told the mark", async () => {
  using cluster = await ThreeNodes.balanced();
  const [a, b] = cluster.nodes;
  const contextId = cluster.contextOf([a]);
  await cluster.world.time.meanwhile(cluster.append(a, contextId).then(() => cluster.silence(a)));
  await cluster.world.time.run(100);
  expect((await runningOn(b).replication.open(contextId)).isUnsettled).toBe(true);
  expect(await cluster.lengths(b, [contextId])).toEqual([1]);
});
