import { expect, test } from "bun:test";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import { MarkSweeps, sweptContextsMax } from "../../../src/cluster/replication/mark-sweeps.ts";
import { replicationTiming } from "../../../src/cluster/replication/timing.ts";
import type { ReplicateItem, ReplicateResult } from "../../../src/cluster/rules/peer-messages.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import { append, hasher } from "../../support/ledger-world.ts";
import { kept } from "../store/cluster-commit.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { contextId, hasNothing, holders, OneNode, rowsOf, second, self, third } from "./one-node.ts";

const { markMs, markSavedMs } = replicationTiming;
const rows = await rowsOf(["one", "two", "three"]);

/** Sends a follower the entries after `after` up to `through`, with the mark `after`. */
async function send(
  { replication }: OneNode,
  after: number,
  through: number,
): Promise<ReplicateResult | undefined> {
  const claim = { contextId, epoch: { counter: 2, nodeId: second }, holders };
  const rootAfter = await replication.rootAt(contextId, after);
  const item = { ...claim, after, rootAfter, rows: rows.slice(after, through), committed: after };
  return (await replication.answers.replicate({ items: [item] })).results[0];
}

/** A node whose followers store all that they are sent. */
function leaderNode(): OneNode {
  const node = new OneNode();
  node.fake.answer = (asked) => {
    if (asked.kind !== "replicate") return hasNothing(asked);
    const { items } = asked.request as PeerRequest<"replicate">;
    return { results: items.map((item) => ({ kind: "stored", latest: item.after + item.rows.length })) };
  };
  return node;
}

function messagesTo({ fake }: OneNode, nodeId: string): (readonly ReplicateItem[])[] {
  const sent = fake.asked.filter(({ to, kind }) => to === nodeId && kind === "replicate");
  return sent.map(({ request }) => (request as PeerRequest<"replicate">).items);
}

const replicaRowsByCommit = ({ store }: OneNode): number[] =>
  store.commits.map(({ also = [] }) => also.length);
const storedMark = async ({ store }: OneNode): Promise<number | undefined> =>
  (await kept(store).replica(contextId))?.committed;

test("a follower writes its replica with the first entry, and the marks of all later ones once", async () => {
  using node = new OneNode();
  for (const after of [0, 1, 2]) await send(node, after, after + 1);
  await send(node, 3, 3);
  await node.fake.time.run(markSavedMs + 1);
  expect(replicaRowsByCommit(node)).toEqual([1, 0, 0, 1]);
  expect(await storedMark(node)).toBe(3);
});

test("a context stays in memory until its mark is saved, and lists show the mark in memory", async () => {
  using node = new OneNode();
  await send(node, 0, 2);
  await send(node, 2, 3);
  const replica = await node.replication.open(contextId);
  const { contexts } = await node.ledger.list({ prefix: "", startAfter: "", limit: 10 });
  expect(contexts.map(({ head }) => head.latest)).toEqual([2]);
  expect([await storedMark(node), replica.isInUse]).toEqual([0, true]);
  await node.fake.time.run(markSavedMs + 1);
  expect([await storedMark(node), replica.isInUse]).toEqual([2, false]);
});

test.each([
  ["succeeded", undefined],
  ["was not answered", { kind: "fails", failure: "unknown", written: true } as const],
])("the next entry removes a stored digest whose commit %s", async (_, fault) => {
  using node = new OneNode();
  await send(node, 0, 1);
  await send(node, 1, 1);
  node.store.faults.push(fault);
  const replica = await node.replication.open(contextId);
  await Promise.allSettled([replica.digested()]);
  expect((await kept(node.store).replica(contextId))?.digestItem).toBeDefined();
  await send(node, 1, 2);
  expect(await kept(node.store).replica(contextId)).toMatchObject({ digestItem: undefined });
});

test("a replica whose first commit failed is written with the next", async () => {
  using node = new OneNode();
  node.store.faults.push({ kind: "fails", failure: "io", written: false });
  expect(await send(node, 0, 1)).toEqual({ kind: "busy" });
  expect(await send(node, 0, 1)).toEqual({ kind: "stored", latest: 1 });
  expect(await storedMark(node)).toBe(0);
});

test("a mark is refused once a later epoch is promised", async () => {
  using node = new OneNode();
  const epoch = { counter: 3, nodeId: third };
  await send(node, 0, 1);
  await node.replication.answers.prepare({ contextId, epoch, holders });
  expect(await send(node, 1, 1)).toEqual({ kind: "refused", promised: epoch });
});

test("a leader tells the marks of many contexts in one message, and saves them in one commit", async () => {
  using node = leaderNode();
  const ids = Array.from({ length: 100 }, (_, number) => `c${number}`)
    .filter((id) => placementOrder(id, holders, hasher)[0] === self)
    .slice(0, 8);
  await node.meanwhile(Promise.all(ids.map((id) => node.replication.lead(id))));
  await node.fake.time.run(markSavedMs);
  node.fake.asked.length = node.store.commits.length = 0;
  for (const id of ids) {
    await append(node.ledger, id);
    await node.fake.time.run(markMs / 10);
  }
  await node.fake.time.run(markSavedMs);
  expect(messagesTo(node, second).map(({ length }) => length)).toEqual([...ids.map(() => 1), 8]);
  expect(replicaRowsByCommit(node)).toEqual([...ids.map(() => 0), 8]);
});

test("followers hear of a new context with its first entry, once that is on the leader's disk", async () => {
  using node = leaderNode();
  await node.replication.lead(contextId);
  node.store.hold();
  const appended = append(node.ledger, contextId);
  await node.fake.time.run(20 * markMs);
  expect(messagesTo(node, second)).toEqual([]);
  node.store.release();
  await appended;
  expect(messagesTo(node, second)).toMatchObject([[{ after: 0, rows: [{}] }]]);
});

test("followers hear of a new context that gets no entry", async () => {
  using node = leaderNode();
  await node.replication.lead(contextId);
  await node.fake.time.run(20 * markMs);
  expect(messagesTo(node, second)).toMatchObject([[{ after: 0, rows: [] }]]);
});

test("a leader that stops tells and saves its marks, although a follower hangs", async () => {
  using node = leaderNode();
  const { replication, fake } = node;
  await replication.lead(contextId);
  const { answer } = fake;
  fake.answer = (asked) => (asked.to === third ? undefined : answer(asked));
  await append(node.ledger, contextId);
  const told = replication.tellMarks();
  await fake.time.run(markMs / 10);
  expect(messagesTo(node, second).at(-1)).toMatchObject([{ committed: 1 }]);
  await replication.saveMarks();
  expect(await storedMark(node)).toBe(1);
  await node.meanwhile(told);
});

test("a follower that stops saves the mark of a message that it is still storing", async () => {
  using node = new OneNode();
  await send(node, 0, 1);
  node.store.hold();
  const sent = send(node, 1, 2);
  await node.fake.time.run(1);
  const saved = node.replication.saveMarks();
  node.replication.stop();
  node.store.release();
  await Promise.all([sent, saved]);
  expect(await storedMark(node)).toBe(1);
});

test("a context does not stay in memory for a follower that counts as alive and is not reached", async () => {
  using node = leaderNode();
  const { replication, fake } = node;
  await replication.lead(contextId);
  const { answer } = fake;
  fake.answer = (asked) => (asked.to === third ? unreachable() : answer(asked));
  await append(node.ledger, contextId);
  await fake.time.run(2 * markSavedMs);
  expect((await replication.open(contextId)).isInUse).toBe(false);
});

test("marks are saved at once when there are many, later under load, and soon again after a pause", async () => {
  const { parts, time } = new FakeParts();
  const { unsaved } = new MarkSweeps(parts.clock);
  const delayOf = async (contexts: number, runMs: number): Promise<number> => {
    const beganMs = time.nowMs;
    let savedMs = Infinity;
    const saveMark = async (): Promise<void> => {
      savedMs = time.nowMs;
    };
    for (let count = 0; count < contexts; count += 1) unsaved.add({ saveMark });
    await time.run(runMs);
    return Math.round(savedMs - beganMs);
  };
  expect(await delayOf(sweptContextsMax, 1)).toBe(0);
  expect(await delayOf(500, 10_000)).toBe(10 * markSavedMs - 1);
  expect(await delayOf(1, 10_000)).toBe(markSavedMs);
});
