import type { PeerAnswer } from "../../../src/cluster/peers/messages.ts";
import { sharedOf } from "../../../src/cluster/replication/shared-context.ts";
import { decodeEntry, encodeEntry } from "../../../src/core/entry-wire.ts";
import { contentHash } from "../../../src/core/entry.ts";
import { ReplicationCounts } from "../../../src/cluster/replication/counts.ts";
import { Rewriter, type RewriterParts } from "../../../src/cluster/replication/repair-keeper.ts";
import { contextId, flipped, type RepairNode, RepairWorld, textOf } from "./repair-world.ts";
import { factsOf, hasher, input } from "../../support/ledger-world.ts";
import { silentLog } from "../../support/silent-log.ts";
import { patienceMs, until } from "../../support/until.ts";
import { expect, setDefaultTimeout, test } from "bun:test";

setDefaultTimeout(4 * patienceMs);

function rewriterOf(world: RepairWorld, node: RepairNode, more: Partial<RewriterParts> = {}): Rewriter {
  return new Rewriter({
    ...{ replicas: node.ledger.replicas, clock: world.clock, hasher, random: Math.random, log: silentLog },
    ...{ peers: world.peersOf(node.nodeId), view: world.viewOf(node.nodeId) },
    ...{ rules: { replicas: 3, writeCopies: world.writeCopies }, counts: new ReplicationCounts() },
    signal: new AbortController().signal,
    ...more,
  });
}

/** Three equal copies, and the second holder. */
async function copies(
  count: number,
): Promise<{ readonly world: RepairWorld; readonly follower: RepairNode }> {
  const world = new RepairWorld();
  await world.append(count);
  await world.equal();
  const [, follower] = await world.ordered();
  return { world, follower };
}

test("a copy that is given up meanwhile is not written", async () => {
  const { world, follower } = await copies(20_000);
  using _ = world;
  const replica = await follower.replication.open(contextId);
  let yields = 0;
  const giveUp = async (): Promise<void> => {
    yields += 1;
    if (yields === 1) await replica.alone(() => follower.ledger.replicas.drop(replica.state));
    await world.clock.yield();
  };
  const clock = Object.assign(Object.create(world.clock), { yield: giveUp }) as typeof world.clock;
  for (const other of world.nodes) if (other !== follower) world.away.add(other.nodeId);
  expect(await rewriterOf(world, follower, { clock }).rewrite(replica, [])).toBe(false);
  expect(yields).toBeLessThan(5);
});

test("a copy that got another history meanwhile keeps that", async () => {
  const { world, follower } = await copies(100);
  using _ = world;
  const { replicas } = follower.ledger;
  const replica = await follower.replication.open(contextId);
  for (const other of world.nodes) if (other !== follower) world.away.add(other.nodeId);
  const others = (await follower.rows()).slice(10).map((row) => {
    const entry = { ...decodeEntry(row.wire), payload: Buffer.from("of another fork") };
    return { wire: encodeEntry(entry), contentHash: contentHash(contextId, entry, hasher) };
  });
  let isReplaced = false;
  const replace = async (): Promise<void> => {
    if (!isReplaced) {
      isReplaced = true;
      const { state } = replica;
      const before = sharedOf(state)?.replica;
      if (before === undefined) throw new Error("others keep it too");
      await replicas.truncate(state, 10, { replica: { ...before, committed: 10 }, fork: undefined });
      await replicas.extend(state, others, before);
    }
    await world.clock.yield();
  };
  const clock = Object.assign(Object.create(world.clock), { yield: replace }) as typeof world.clock;
  expect(await rewriterOf(world, follower, { clock }).rewrite(replica, [])).toBe(false);
  const wires = (await follower.rows()).slice(10).map(({ wire }) => Buffer.from(wire).toString("latin1"));
  expect(wires.every((wire) => wire.includes("of another fork"))).toBe(true);
});

test("a copy is rebuilt without a rest when the other replicas answer again", async () => {
  const { world, follower } = await copies(20);
  using _ = world;
  const replica = await follower.replication.open(contextId);
  const rewriter = rewriterOf(world, follower);
  const log = await follower.log();
  // The node's own repair is not to do the work.
  const { replicas } = follower.ledger;
  replicas.repairs.contexts = async () => [];
  follower.broken.push({ log, after: 9, through: 10 });
  world.away.add(follower.nodeId);
  expect(await rewriter.rewrite(replica, [])).toBe(false);
  world.away.clear();
  expect(await rewriter.rewrite(replica, [10])).toBe(true);
  expect(await follower.log()).not.toBe(log);
  await world.equal();
});

test("a copy that cannot be written rests before the next try", async () => {
  const { world, follower } = await copies(300);
  using _ = world;
  const replica = await follower.replication.open(contextId);
  const rewriter = rewriterOf(world, follower);
  const nextLog = follower.store.newLog() + 1;
  follower.broken.push({ log: nextLog, after: 0, through: 300, what: "tree" });
  expect(await rewriter.rewrite(replica, [])).toBe(false);
  expect(rewriter.isResting(contextId)).toBe(true);
});

test("nothing is appended while the last of it is written", async () => {
  const { world } = await copies(20);
  using _ = world;
  const home = await world.home();
  const replica = await home.replication.open(contextId);
  const shared = sharedOf(replica.state);
  if (shared === undefined) throw new Error("others keep it too");
  const idle = shared.idle.bind(shared);
  let refused: object | undefined;
  shared.idle = async () => {
    refused ??= await factsOf(() => home.ledger.append(contextId, input({ key: "k" }), { minCopies: 0 }));
    await idle();
  };
  expect(await rewriterOf(world, home).rewrite(replica, [])).toBe(true);
  expect(refused).toMatchObject({ code: "UNAVAILABLE", reason: "NOT_HOME" });
});

test("what another holder has does not take the place of what can be read here after all", async () => {
  const { world, follower } = await copies(20);
  using _ = world;
  const replica = await follower.replication.open(contextId);
  const before = textOf(await follower.rows());
  follower.broken.push({ log: await follower.log(), after: 9, through: 10 });
  const real = world.peersOf(follower.nodeId);
  const call: typeof real.call = async (nodeId, kind, request, options) => {
    const answer = await real.call(nodeId, kind, request, options);
    if (kind !== "rows") return answer;
    // The disk answers again, and that node has another entry, which was never committed.
    follower.broken.length = 0;
    const [row] = (answer as PeerAnswer<"rows">).rows;
    const entry = { ...decodeEntry(row?.wire ?? new Uint8Array()), payload: Buffer.from("never committed") };
    const other = { wire: encodeEntry(entry), contentHash: contentHash(contextId, entry, hasher) };
    return { rows: [other] } as unknown as typeof answer;
  };
  await rewriterOf(world, follower, { peers: { ...real, call } }).rewrite(replica, []);
  expect(textOf(await follower.rows())).toBe(before);
});

test("marks of what was damaged go in the commit that puts the new log in its place", async () => {
  const { world, follower } = await copies(20);
  using _ = world;
  const rows = await follower.rows();
  for (const other of world.nodes) if (other !== follower) world.away.add(other.nodeId);
  await follower.spoilRow(7, flipped);
  await follower.verify();
  expect(await follower.store.damaged(10)).toEqual([{ log: await follower.log(), sequence: 7 }]);
  const { state } = await follower.replication.open(contextId);
  follower.discards = false;
  const staged = follower.ledger.replicas.stage(state, { isAnew: true });
  await staged.add(rows);
  const shared = sharedOf(state);
  if (shared === undefined) throw new Error("others keep it too");
  await staged.publish(shared.replica);
  expect(await follower.store.damaged(10)).toEqual([]);
});

test("a home that is appended to all the time is paused for a moment, and loses nothing", async () => {
  const { world } = await copies(2000);
  using _ = world;
  const home = await world.home();
  const replica = await home.replication.open(contextId);
  const log = await home.log();
  const sequences: number[] = [];
  let isOver = false;
  const clients = Array.from({ length: 32 }, async () => {
    while (!isOver) {
      const appended = home.ledger.append(contextId, input({ key: "k" }), { minCopies: 0 });
      await appended.then(
        ({ sequence }) => sequences.push(sequence),
        () => {},
      );
      await Bun.sleep(1);
    }
  });
  const isWritten = await rewriterOf(world, home).rewrite(replica, []);
  const during = sequences.length;
  await until("appends go on", () => sequences.length > during + 100).finally(() => (isOver = true));
  await Promise.all(clients);
  expect(isWritten).toBe(true);
  await world.equal();
  expect(await home.log()).not.toBe(log);
  expect(new Set(sequences).size).toBe(sequences.length);
  expect((await home.rows()).length).toBe(2000 + sequences.length);
});
