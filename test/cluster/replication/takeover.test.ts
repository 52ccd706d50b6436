import { expect, test } from "bun:test";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { Follower } from "../../../src/cluster/replication/follower.ts";
import { SerialQueue } from "../../../src/system/tasks/serial.ts";
import { CatchUp, takeOver } from "../../../src/cluster/replication/takeover.ts";
import type { Holding } from "../../../src/cluster/rules/peer-messages.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import type { Terms } from "../../../src/cluster/rules/terms.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { holding, later, root, terms } from "./later-holders.ts";
import { hasNothing, holders, OneNode, self } from "./one-node.ts";
import { factsOf, hasher } from "../../support/ledger-world.ts";

const position = { latest: 5, root };

test("a takeover asks the holders that stand when it promises itself, not those it began with", async () => {
  const fake = new FakeParts();
  const turns = new SerialQueue();
  const begun: (readonly string[])[] = [];
  const leader = {
    ...{ heard: later, seesPromises: () => true, hear: () => {} },
    begin: (_epoch: unknown, holders: readonly string[]) => void begun.push(holders),
  };
  const copy = {
    ...{ contextId: "x", parts: fake.parts, isHolder: true, turns, leader },
    uses: { holdersChanged: () => {} },
    terms: { ...terms(["a", "b", "c"]), promised: later },
    position: async () => position,
    view: async () => ({ ...position, selfId: "a", terms: copy.terms }),
    holding: async () => ({ ...position, ...copy.terms }),
    save: async (next: Terms) => void (copy.terms = next),
    holdPromise: async (_: unknown, act: (now: Terms) => Promise<void>) => await act(copy.terms),
    takeHistory: async () => {},
  };
  fake.answer = ({ to }) => ({
    kind: "promised",
    ...holding(["a", "b", "d"], copy.terms.accepted),
    nodeId: to,
  });
  // What it promised another home is accepted before it comes to its own promise.
  void turns.run(async () => {
    copy.terms = { ...copy.terms, holders: ["a", "b", "d"], accepted: later };
  });
  const claim = { holders: ["a", "b", "c"], isNew: false };
  const run = takeOver(copy as unknown as Follower, claim);
  await fake.time.run(10_000);
  await run;
  const asked = fake.asked.map(({ request }) => (request as PeerRequest<"prepare">).holders.join());
  expect(new Set(asked)).toEqual(new Set(["a,b,d"]));
  expect(begun).toEqual([["a", "b", "d"]]);
});

test("a context begins once everybody has promised it who is alive, also those that are not to keep it", async () => {
  using node = new OneNode();
  const { fake, replication } = node;
  const other = "d".repeat(32);
  fake.roster = [...holders, other];
  const contextIds = Array.from({ length: 50 }, (_, number) => `new ${number}`);
  const id = contextIds.find((one) => {
    const order = placementOrder(one, fake.roster, hasher);
    return order[0] === self && order[3] === other;
  });
  let promises = false;
  fake.answer = (asked) => {
    if (asked.kind === "prepare" && asked.to === other && !promises) unreachable();
    return hasNothing(asked);
  };
  expect(await factsOf(node.meanwhile(replication.lead(id ?? "")))).toMatchObject({ reason: "NO_HOME" });
  promises = true;
  await node.meanwhile(replication.lead(id ?? ""));
  expect(replication.isWritable(id ?? "")).toBe(true);
});

const three = ["a", "b", "c"];

function copyOf(counter: number, latest: number): Holding {
  const epoch = { counter, nodeId: "b" };
  const rest = { committed: latest, leaving: false, root: new Uint8Array(32) };
  return { holders: three, promised: epoch, accepted: epoch, latest, ...rest };
}

/** Node a, which has 10 entries of the first epoch, and others with what is given; no answer where that is nothing. */
function world(others: Readonly<Record<string, Holding | undefined>>) {
  const fake = new FakeParts();
  fake.answer = ({ to }) => (others[to] === undefined ? unreachable() : { holding: others[to] });
  const state = { own: copyOf(1, 10), copied: Promise.withResolvers<void>(), caughtUp: 0 };
  const asked: string[] = [];
  const copy: Partial<Follower> = {
    ...{ contextId: "x", parts: fake.parts, holding: async () => state.own },
    takeHistory: async (from, { epoch, target }) => {
      asked.push(`${from} ${target.latest}`);
      await state.copied.promise;
      state.own = { ...state.own, accepted: epoch, promised: epoch, latest: target.latest };
    },
  };
  const catchUp = new CatchUp(copy as Follower, () => void (state.caughtUp += 1));
  return { fake, state, asked, catchUp };
}

test("a node that lacks much copies it while the one that has it goes on as the home", async () => {
  const others = { b: copyOf(2, 5000), c: copyOf(2, 5000) };
  const { fake, state, asked, catchUp } = world(others);
  expect([await catchUp.isBehind(three), catchUp.standIn]).toEqual([true, "b"]);
  expect([await catchUp.isBehind(three), asked]).toEqual([true, ["b 5000"]]);
  fake.dead.add("b");
  expect(catchUp.standIn).toBeUndefined();
  state.copied.resolve();
  await fake.time.run(1);
  expect([state.caughtUp, catchUp.standIn, await catchUp.isBehind(three)]).toEqual([1, undefined, false]);
});

test("a node leaves the context to who writes it, whoever tells of it first, and waits for those that do not answer at once", async () => {
  const { fake, asked, catchUp } = world({ b: undefined, c: copyOf(2, 5000) });
  expect([await catchUp.isBehind(three), catchUp.standIn, asked]).toEqual([true, "b", ["b 5000"]]);
  fake.dead.add("b");
  const alone = world({ c: copyOf(2, 5000) });
  alone.fake.dead.add("b");
  expect(await alone.catchUp.isBehind(three)).toBe(false);
});

test.each([
  ["little is missing", { b: copyOf(2, 1000), c: copyOf(2, 1000) }],
  ["what others have is of its own epoch", { b: copyOf(1, 5000), c: copyOf(1, 5000) }],
  ["nobody answers", {}],
  ["others do not know it as a holder", { b: { ...copyOf(2, 5000), holders: ["b", "c"] } }],
])("a node takes over at once if %s", async (_, others) => {
  const { asked, catchUp } = world(others);
  expect([await catchUp.isBehind(three), asked]).toEqual([false, []]);
});

test("a node that cannot copy what it lacks takes over all the same, and copies it then", async () => {
  const { fake, state, catchUp } = world({ b: copyOf(2, 5000), c: copyOf(2, 5000) });
  expect(await catchUp.isBehind(three)).toBe(true);
  state.copied.reject(new Error("the other does not send it"));
  await fake.time.run(1);
  expect([state.caughtUp, await catchUp.isBehind(three)]).toEqual([1, false]);
});
