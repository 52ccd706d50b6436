/** Lists with a silent node, and with replicas that do not know what is committed. */

import { expect, spyOn, test } from "bun:test";
import { rosterMark } from "../../../src/cluster/rules/view.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import type { ContextPage } from "../../../src/record/ledger/ledger-api.ts";
import { hasher, input } from "../../support/ledger-world.ts";
import { type ReplicatedNode, ReplicatedWorld } from "../support/replicated-world.ts";

const byId = { prefix: "", startAfter: "", limit: 0 };
const byTime = { prefix: "", before: undefined, limit: 0 };

/** Three balanced nodes, which all have two entries of `c`. */
class ListedWorld extends ReplicatedWorld {
  constructor(writeCopies: WriteCopies = "majority") {
    super({ nodes: 3, replicas: 3, writeCopies });
    for (const { view } of this.nodes) view.placedAmong = () => rosterMark(view.roster(), hasher);
  }

  async begin(): Promise<Record<"leader" | "second" | "third", ReplicatedNode>> {
    const [leader, second = leader, third = leader] = await this.ordered("c");
    await leader.ledger.appendBatch("c", [input(), input()], { minCopies: 3 });
    return { leader, second, third };
  }
}

/** Makes the node's own lists end at `committed`, as after a crash that has lost the later mark. */
function loseMark({ local }: ReplicatedNode, committed: number): void {
  local.visible = async (stored) =>
    committed === 0
      ? []
      : stored.map(({ contextId, head }) => ({ contextId, head: { ...head, latest: committed } }));
}

function linesOf({ contexts, unanswered = [] }: Omit<ContextPage, "more">): string[] {
  return [...contexts.map(({ contextId, head }) => `${contextId}@${head.latest}`), ...unanswered];
}

async function expectLists({ ledger }: ReplicatedNode, lines: string[]): Promise<void> {
  expect([await ledger.list(byId), await ledger.listRecent(byTime)].map(linesOf)).toEqual([lines, lines]);
}

test.each([0, 1])(
  "lists have every acknowledged entry, although all nodes know only %d to be committed",
  async (known) => {
    using world = new ListedWorld();
    const { leader, second } = await world.begin();
    for (const node of world.nodes) loseMark(node, known);
    leader.replication.isCurrent = () => false;
    await expectLists(second, ["c@2"]);

    spyOn(second.ledger, "describe").mockImplementation(() => Promise.reject(new Error("no leader")));
    expect((await second.ledger.list(byId)).unanswered).toEqual(["n1", "n2", "n3"]);
  },
);

test("a list does not look up the entries that a leader has yet to commit", async () => {
  using world = new ListedWorld();
  const { leader, second } = await world.begin();
  for (const node of world.nodes) loseMark(node, 1);
  leader.local.readableSizeOf = () => 1;
  await expectLists(second, ["c@1"]);
});

test.each([0, 1])(
  "a leader does not vouch for a page of %d entries that it read before it knew of more",
  async (shown) => {
    using world = new ListedWorld();
    const { leader, second } = await world.begin();
    for (const node of world.nodes) loseMark(node, shown);
    for (const node of [leader, second]) await expectLists(node, ["c@2"]);
  },
);

test("lists and the changes for quotas are complete without a silent leader", async () => {
  using world = new ListedWorld();
  const { leader, second, third } = await world.begin();
  const { mark } = await second.ledger.changedContexts({ prefix: "", since: "", limit: 10 });
  await leader.ledger.append("c", input(), { minCopies: 3 });
  for (const node of [second, third]) loseMark(node, 0);
  world.silent.add(leader.nodeId);
  const calls = (["list", "listRecent", "changedContexts"] as const).map((name) => spyOn(leader.local, name));
  await expectLists(second, ["c@3"]);
  expect((await second.ledger.changedContexts({ prefix: "", since: mark, limit: 10 })).changed).toContain(
    "c",
  );
  for (const call of calls) expect(call).not.toHaveBeenCalled();
});

test.each(["majority", "1"] as const)(
  "a list names a dead node only if it may have entries alone: %s",
  async (copies) => {
    using world = new ListedWorld(copies);
    const { leader, second, third } = await world.begin();
    const nameOf = ({ nodeId }: ReplicatedNode): string => leader.view.nameOf(nodeId);
    world.kill(third);
    await expectLists(leader, copies === "1" ? ["c@2", nameOf(third)] : ["c@2"]);
    expect((await leader.ledger.list({ ...byId, asksAllNodes: true })).unanswered).toEqual([nameOf(third)]);
    world.kill(second);
    await expectLists(leader, ["c@2", ...[second, third].map(nameOf).sort()]);
  },
);

test("an erasure's list names a silent node", async () => {
  using world = new ListedWorld();
  const { leader, third } = await world.begin();
  world.silent.add(third.nodeId);
  world.cut.add(`${leader.nodeId}>${third.nodeId}`);
  await expectLists(leader, ["c@2"]);
  expect(linesOf(await leader.ledger.list({ ...byId, asksAllNodes: true }))).toEqual([
    "c@2",
    leader.view.nameOf(third.nodeId),
  ]);
});

test.each(["one copy is enough", "all copies are needed", "another node fails"])(
  "a silent node is still asked if %s",
  async (why) => {
    using world = new ListedWorld(why.startsWith("one") ? "1" : why.startsWith("all") ? "all" : "majority");
    const { leader, second, third } = await world.begin();
    world.silent.add(leader.nodeId);
    if (why.endsWith("fails")) world.cut.add(`${second.nodeId}>${third.nodeId}`);
    const list = spyOn(leader.local, "list");
    expect(linesOf(await second.ledger.list(byId))).toContain("c@2");
    expect(list).toHaveBeenCalledTimes(1);
  },
);

test("a list that already waits for a node goes on once that node is silent", async () => {
  using world = new ListedWorld();
  const { leader, third } = await world.begin();
  third.ledger.handleForward = () => {
    world.silent.add(third.nodeId);
    return new Promise(() => {});
  };
  expect(linesOf(await leader.ledger.list(byId))).toEqual(["c@2"]);
});

test("a list does not wait for the look-up of a context whose leader hangs, and names that node", async () => {
  using world = new ListedWorld();
  const { leader, second } = await world.begin();
  for (const node of world.nodes) loseMark(node, 1);
  world.silent.add(leader.nodeId);
  world.cut.add(`${second.nodeId}>${leader.nodeId}`);
  second.ledger.describe = () => new Promise(() => {});
  expect(linesOf(await second.ledger.list(byId))).toEqual(["c@1", second.view.nameOf(leader.nodeId)]);
});
