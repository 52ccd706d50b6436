/** A default read shows every acknowledged entry or fails as retryable, as long as its context can have a leader. */

import { describe, expect, spyOn, test } from "bun:test";
import { type ReplicatedNode, ReplicatedWorld } from "../support/replicated-world.ts";
import { factsOf, input } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";

const majority = { nodes: 4, replicas: 3, writeCopies: "majority" } as const;
const everywhere = { minCopies: 3 };
const reading = {
  ...{ contextId: "c", key: "", afterSequence: 0n, limit: 0, maxBytes: 0, minSequence: 0n },
  resumeToken: new Uint8Array(),
};
const retryable = { code: "UNAVAILABLE" };

type Nodes = readonly [ReplicatedNode, ReplicatedNode, ReplicatedNode, ReplicatedNode];

const sizeAt = async ({ ledger }: ReplicatedNode): Promise<number> =>
  (await ledger.get(reading)).latestSequence;

/** Returns the leader, the other replicas and the node without a copy, once all replicas show one entry. */
async function withOneEntry(world: ReplicatedWorld): Promise<Nodes> {
  const nodes = (await world.ordered("c")) as Nodes;
  await nodes[0].ledger.append("c", input(), everywhere);
  for (const { local } of nodes.slice(0, 3))
    await until("the commit is known", async () => (await local.get(reading)).latestSequence === 1);
  return nodes;
}

/** The leader dies and misses a second entry. It cannot copy that entry before the returned function is called. */
async function missEntry(world: ReplicatedWorld, [home, second]: Nodes): Promise<() => void> {
  world.kill(home);
  (await home.replication.open("c")).leader.end();
  await second.ledger.append("c", input({ idempotencyKey: "missed" }), { minCopies: 0 });
  const served = Promise.withResolvers<void>();
  for (const { replication } of world.nodes) {
    const { rows } = replication.answers;
    spyOn(replication.answers, "rows").mockImplementation(async (request) => {
      await served.promise;
      return await rows(request);
    });
  }
  return served.resolve;
}

describe("a leader that returns", () => {
  test("shows nothing older than what was acknowledged, however long its takeover takes", async () => {
    using world = new ReplicatedWorld(majority);
    const nodes = await withOneEntry(world);
    const [home, , , other] = nodes;
    const serve = await missEntry(world, nodes);
    world.heal();
    const reads = [home, other].flatMap(({ ledger }) => [
      ledger.get(reading),
      ledger.get({ ...reading, minSequence: 1n }),
      ledger.describe("c"),
      ledger.storedKeys("c", ["missed"]),
    ]);
    const failures = await Promise.all(reads.map((read) => factsOf(read)));
    expect(failures).toMatchObject(reads.map(() => ({ ...retryable, reason: "HOME_NOT_READY" })));
    expect((await home.ledger.get({ ...reading, anyCopy: true })).latestSequence).toBe(1);
    serve();
    await until("the takeover", () => home.replication.isCurrent("c"));
    for (const node of nodes) expect(await sizeAt(node)).toBe(2);
  });

  test("answers from its copy if the other replicas are dead", async () => {
    using world = new ReplicatedWorld(majority);
    const nodes = await withOneEntry(world);
    const [home, second, third, other] = nodes;
    await missEntry(world, nodes);
    for (const node of [second, third]) world.kill(node);
    world.dead.delete(home.nodeId);
    for (const node of [home, other]) expect(await sizeAt(node)).toBe(1);
  });
});

test("while a leader that counts as alive is not reached, only a replica with every acknowledged entry answers", async () => {
  using world = new ReplicatedWorld(majority);
  const [home, second, third, other] = await withOneEntry(world);
  world.cut.add(`${home.nodeId}>${third.nodeId}`);
  await home.ledger.append("c", input(), { minCopies: 0 });
  await until("the commit is known", async () => (await second.local.get(reading)).latestSequence === 2);
  for (const { nodeId } of [second, third, other]) world.cut.add(`${nodeId}>${home.nodeId}`);
  expect(await sizeAt(second)).toBe(2);
  expect(await factsOf(third.ledger.get(reading))).toMatchObject(retryable);
});
