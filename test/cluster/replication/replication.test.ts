import { expect, test } from "bun:test";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { AdoptRequest } from "../../../src/cluster/rules/peer-messages.ts";
import type { AskedPeer } from "./fake-parts.ts";
import { contextId, hasNothing, holders, OneNode, rowsOf, second, self, third } from "./one-node.ts";
import { contextId as sharedContext, RepairWorld } from "./repair-world.ts";
import { loadSnapshot, snapshotOf } from "../../support/ledger-snapshot.ts";
import { append, factsOf, ledgerWorld } from "../../support/ledger-world.ts";

test("the only holder of a context stays its home while it cannot write, and says itself why", async () => {
  using node = new OneNode();
  const { replication, ledger, fake, store } = node;
  fake.roster = [self];
  await node.meanwhile(replication.lead(contextId));
  await append(ledger, contextId, {});
  fake.full.add(self);
  store.faults.push({ kind: "fails", failure: "full", written: false });
  expect(await replication.route(contextId)).toEqual({ kind: "here" });
  expect(await factsOf(append(ledger, contextId, {}))).toMatchObject({ reason: "DISK_FULL" });
});

test.each([
  ["none can write", [self, second, third], [], "/readyz"],
  ["one is away and the others cannot write", [self, second], [third], "/readyz"],
  ["all are away", [], [self, second, third], "start one of them"],
])("of several holders, %s: the remedy is named", async (_, full, dead, remedy) => {
  using node = new OneNode();
  const { replication, fake } = node;
  for (const nodeId of full) fake.full.add(nodeId);
  for (const nodeId of dead) fake.dead.add(nodeId);
  expect(await factsOf(replication.route(contextId))).toMatchObject({
    reason: "NO_HOME",
    remedy: expect.stringContaining(remedy),
  });
});

test("answers that are on their way when a home is none any more name the copies that made their entries final", async () => {
  using world = new RepairWorld();
  await world.append(5);
  await world.equal();
  const [home] = await world.ordered();
  const { lead, terms, state } = await home.replication.open(sharedContext);
  expect(lead?.holders.length).toBe(3);
  const later = { counter: 99, nodeId: "e".repeat(32) };
  const claim = { contextId: sharedContext, epoch: later, holders: terms?.holders ?? [] };
  expect(await home.replication.answers.prepare(claim)).toMatchObject({ kind: "promised" });
  expect((await home.replication.open(sharedContext)).lead).toBeUndefined();
  const { shared } = state;
  expect([shared?.copiesOf(1), shared?.copiesOf(5), shared?.holders]).toEqual([2, 2, 3]);
  expect(shared?.copiesOf(6)).toBe(1);
  expect(home.replication.copiesOf(sharedContext, 5)).toEqual({ copies: 2, holders: 3 });
});

/** What a node does about a context that it has a copy of, in place of a home that is not there. */

const writer = { counter: 2, nodeId: second };

/** A node with the first of `payloads` of a context whose home is `second`; `tell` brings it the next ones. */
async function following(node: OneNode, payloads: readonly string[], keptBy: readonly string[] = holders) {
  const rows = await rowsOf(payloads);
  const { replication } = node;
  let after = 0;
  const tell = async (committed: number, count = 1): Promise<void> => {
    const rootAfter = await replication.rootAt(contextId, after);
    const item = { contextId, epoch: writer, holders: keptBy, committed, after, rootAfter };
    await replication.answers.replicate({ items: [{ ...item, rows: rows.slice(after, after + count) }] });
    after += count;
  };
  await tell(0);
  return tell;
}

test("it cannot say that there is nothing before it knows of something that is committed", async () => {
  using node = new OneNode();
  const tell = await following(node, ["one", "two"]);
  expect(node.replication.isUnsure(contextId)).toBe(true);
  await tell(1);
  expect(node.replication.isUnsure(contextId)).toBe(false);
});

test("another node that copies a long history gets pages later while entries are stored here", async () => {
  using node = new OneNode();
  const { replication, fake } = node;
  const tell = await following(node, ["one", "two", "three"]);
  const waitedMs = async (): Promise<number> => {
    const beganMs = fake.time.nowMs;
    let endedMs = Number.NaN;
    const page = replication.answers.rows({ contextId, after: 0, through: 5000, bytesMax: 1 });
    void page.then(() => (endedMs = fake.time.nowMs));
    await fake.time.run(1000);
    return endedMs - beganMs;
  };
  expect(await waitedMs()).toBe(0);
  expect(await waitedMs()).toBe(0);
  await tell(0);
  expect(await waitedMs()).toBe(250);
});

test("nobody has to promise anything to one whose holders are lost before others say if they keep the context", async () => {
  using node = new OneNode();
  const { replication, fake } = node;
  const lost = ["x", "y"].map((letter) => letter.repeat(32));
  await following(node, ["one"], [self, ...lost]);
  for (const nodeId of lost) fake.gone.add(nodeId);
  const accepted = { counter: 5, nodeId: second };
  const kept = { holders: [second, third], promised: accepted, accepted, committed: 1, leaving: false };
  fake.answer = (asked) =>
    asked.kind === "holding"
      ? { holding: { ...kept, latest: 1, root: new Uint8Array(32) } }
      : hasNothing(asked);
  const outcome = replication.lead(contextId).then(
    () => "home",
    () => "refused",
  );
  expect(await node.meanwhile(outcome)).toBe("refused");
  expect(fake.asked.filter(({ kind }) => kind === "prepare")).toEqual([]);
});

test.each([
  [1100, "BEING_COPIED"],
  [10, "TOO_FEW_COPIES"],
])("while others have not copied %i entries, appends are refused with %s", async (entries, reason) => {
  using node = new OneNode();
  const { replication, ledger, fake } = node;
  await replication.lead(contextId);
  // The others are alive, and take their time.
  fake.answer = (asked) => (asked.kind === "replicate" ? new Promise(() => {}) : hasNothing(asked));
  const waiting = Promise.allSettled(Array.from({ length: entries }, () => append(ledger, contextId, {})));
  await fake.time.run(5000);
  await waiting;
  expect(await factsOf(replication.lead(contextId))).toMatchObject({ reason });
});

test("behind a long history that was loaded nothing is taken until others have it, and what was on its way waits as the load does", async () => {
  using node = new OneNode();
  const { replication, ledger, fake, store } = node;
  const long = 1100;
  const { ledger: source } = ledgerWorld();
  await Promise.all(Array.from({ length: long }, () => append(source, "source", {})));
  const snapshot = await snapshotOf(source, "source");

  await replication.lead(contextId);
  const copied = Promise.withResolvers<void>();
  fake.answer = async (asked) => {
    if (asked.kind === "adopt") await copied.promise;
    return takesAll(asked);
  };
  const behind = Promise.withResolvers<{ readonly sequence: number }>();
  store.whenPublishing = () => {
    store.whenPublishing = () => {};
    behind.resolve(append(ledger, contextId, {}));
  };
  let answered = 0;
  const loaded = loadSnapshot(ledger, contextId, snapshot);
  for (const answer of [loaded, behind.promise])
    answer.then(
      () => (answered += 1),
      () => (answered += 1),
    );
  while (!fake.asked.some(({ kind }) => kind === "adopt")) await fake.time.run(1);
  expect(replication.isWritable(contextId)).toBe(false);
  expect(await factsOf(append(ledger, contextId, {}))).toMatchObject({ reason: "NOT_HOME" });
  expect(await factsOf(replication.lead(contextId))).toMatchObject({ reason: "BEING_COPIED" });
  expect(await replication.route(contextId)).toEqual({ kind: "here" });
  await fake.time.run(60_000);
  expect(answered).toBe(0);

  copied.resolve();
  await fake.time.run(100);
  expect(await loaded).toMatchObject({ entriesAdded: long });
  expect(await behind.promise).toMatchObject({ sequence: long + 1 });
  expect(replication.isWritable(contextId)).toBe(true);
});

/** Answers for a node that has everything it is sent, and everything it is to copy. */
function takesAll(asked: AskedPeer): unknown {
  if (asked.kind === "adopt")
    return { kind: "stored", latest: (asked.request as AdoptRequest).target.latest };
  if (asked.kind !== "replicate") return hasNothing(asked);
  const { items } = asked.request as PeerRequest<"replicate">;
  return { results: items.map(({ after, rows }) => ({ kind: "stored", latest: after + rows.length })) };
}
