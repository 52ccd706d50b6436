/** Clusters of this process: the real gossip on loopback, over ledgers in memory. */

import { freePort } from "../../support/free-port.ts";
import { sharedWorld } from "../support/shared-world.ts";
import { afterEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { type AddressInfo, connect, createServer } from "node:net";
import type { ClusterSettings, JoinOutcome } from "../../../src/cluster/membership/member.ts";
import type { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import { KeyHolder } from "../../../src/cluster/membership/key-holder.ts";
import { createSystemClock } from "../../../src/system/system-clock.ts";
import { GossipCluster } from "../../../src/cluster/membership/gossip-cluster.ts";
import { patienceMs, until } from "../../support/until.ts";

setDefaultTimeout(2 * patienceMs);

const quiet = { debug() {}, info() {}, warn() {}, error() {} };
const running: { stop(): Promise<unknown> }[] = [];

afterEach(async () => {
  await Promise.all(running.splice(0).map((child) => child.stop()));
});

async function startNode(
  name: string,
  {
    seeds = [],
    port = 0,
    ledger = sharedWorld().ledger,
    copiesWaitMs = 700,
    ...settings
  }: Partial<ClusterSettings> & {
    seeds?: readonly string[];
    port?: number | undefined;
    ledger?: SharedLedger;
    copiesWaitMs?: number;
  } = {},
) {
  const world = {
    canWrite: true,
    keepsAlone: false,
    copiesLeft: 0,
    copiesWaitMs,
    misfits: [] as JoinOutcome[],
  };
  const own: ClusterSettings = { replicas: 3, writeCopies: "majority", ...settings };
  const nodeId = new Bun.CryptoHasher("md5").update(name).digest("hex");
  const cluster = new GossipCluster({
    gossip: { host: "127.0.0.1", port },
    advertise: undefined,
    label: "",
    profile: "local",
    keys: KeyHolder.open(undefined),
    seeds,
    ledger,
    self: () => ({
      ...{ name, nodeId },
      tags: () => ({ nodeId, ...own, canWrite: world.canWrite, keepsAlone: world.keepsAlone }),
    }),
    settings: own,
    clock: createSystemClock(),
    log: quiet,
    onChange: () => {},
    onMisfit: (outcome) => void world.misfits.push(outcome),
    copiesLeft: async (max = 100) => Math.min(max, world.copiesLeft),
    get copiesWaitMs() {
      return world.copiesWaitMs;
    },
  });
  const child = await cluster.start(() => true);
  running.push(child);
  const names = (): string[] => cluster.members().map((member) => member.name);
  return { cluster, child, world, ledger, address: cluster.status()?.address ?? "", names };
}

const { signal } = new AbortController();

/** An address behind which is the node that listens on `port`, though it does not know. */
function balancerTo(port: number) {
  const world = { answers: 0 };
  const server = createServer((client) => {
    const inner = connect(port, "127.0.0.1");
    inner.on("data", () => (world.answers += 1));
    for (const socket of [client, inner]) socket.on("error", () => {});
    client.pipe(inner).pipe(client);
  }).listen(0, "127.0.0.1");
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    get answers() {
      return world.answers;
    },
    [Symbol.dispose]: () => void server.close(),
  };
}

describe("hasExchanged()", () => {
  test("is true at once for a node that knows nobody", async () => {
    const { cluster } = await startNode("a");
    expect(cluster.hasExchanged()).toBe(true);
  });

  test("becomes true, and is told, when one of those a node was to join is there", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: ["127.0.0.1:1", a.address] });
    const told = Promise.withResolvers<void>();
    if (b.cluster.hasExchanged()) told.resolve();
    b.cluster.onExchanged(told.resolve);
    await told.promise;
    expect([b.cluster.hasExchanged(), b.names()]).toEqual([true, ["b", "a"]]);
  });

  test("says that dead members are on the roster that this node has never seen", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: [a.address] });
    await until("a has b", () => a.names().includes("b"));
    await b.child.stop();
    const stateOfB = ({ cluster }: typeof a) => cluster.members().find(({ name }) => name === "b")?.state;
    await until("a misses b", () => stateOfB(a) === "dead");
    const c = await startNode("c", { seeds: [a.address] });
    await until("c has exchanged", () => c.cluster.hasExchanged());
    expect(stateOfB(c)).toBe("dead");
    expect(
      c.ledger.roster
        .members()
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual(["a", "b", "c"]);
  });

  test("becomes true for new nodes that are told to join each other when all have reached all", async () => {
    const ports = [await freePort(), await freePort(), await freePort()];
    const seeds = ports.map((port) => `127.0.0.1:${port}`);
    const a = await startNode("a", { seeds, port: ports[0] });
    const b = await startNode("b", { seeds, port: ports[1] });
    await until("they have met", () => a.names().length === 2 && b.names().length === 2);
    await Bun.sleep(1500);
    expect([a, b].map(({ cluster }) => cluster.hasExchanged())).toEqual([false, false]);
    expect(a.cluster.waitsFor()).toEndWith(`not every address of --join has answered: ${seeds[2]}`);
    // A roster with the other would say after a restart that it was part of a cluster.
    expect(a.ledger.roster.members()).toEqual([]);
    const c = await startNode("c", { seeds, port: ports[2] });
    await until("all begin", () => [a, b, c].every(({ cluster }) => cluster.hasExchanged()));
    await until("all know all", () => [a, b, c].every(({ ledger }) => ledger.roster.members().length === 3));
  });

  test("stays false for new nodes one of which was to join somebody who is not there", async () => {
    const a = await startNode("a", { seeds: ["127.0.0.1:1"] });
    const b = await startNode("b", { seeds: [a.address] });
    await until("it waits for the other", () => b.cluster.waitsFor().endsWith("waits for a (joining)"));
    expect([a.cluster.hasExchanged(), b.cluster.hasExchanged()]).toEqual([false, false]);
    // One that is part of a cluster is all they lack.
    const c = await startNode("c");
    await c.cluster.join([b.address], signal);
    await until("both know", () => [a, b].every(({ cluster }) => cluster.hasExchanged()));
  });

  test("becomes true for nodes that return when they have met, and not if they meet a new one only", async () => {
    const ports = [await freePort(), await freePort()] as const;
    const a = await startNode("a", { port: ports[0] });
    const b = await startNode("b", { port: ports[1], seeds: [a.address] });
    await until("they know each other", () =>
      [a, b].every(({ ledger }) => ledger.roster.members().length === 2),
    );
    await Promise.all([a.child.stop(), b.child.stop()]);
    const again = await startNode("a", { port: ports[0], ledger: a.ledger });
    const c = await startNode("c", { seeds: [again.address] });
    await until("they have met", () => again.names().includes("c") && c.names().includes("a"));
    await Bun.sleep(1000);
    expect([again.cluster.hasExchanged(), c.cluster.hasExchanged()]).toEqual([false, false]);
    expect(again.cluster.waitsFor()).toStartWith("has not heard from its cluster");
    const other = await startNode("b", { port: ports[1], ledger: b.ledger });
    await until("all know", () => [again, other, c].every(({ cluster }) => cluster.hasExchanged()));
  });

  test("becomes true when those it knew in an earlier life are forgotten", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: [a.address] });
    await until("they know each other", () => a.ledger.roster.members().length === 2);
    await Promise.all([a.child.stop(), b.child.stop()]);
    const again = await startNode("a", { ledger: a.ledger, seeds: ["127.0.0.1:1"] });
    expect(again.cluster.hasExchanged()).toBe(false);
    await again.cluster.forget("b");
    expect(again.cluster.hasExchanged()).toBe(true);
  });

  test("becomes true for the last of a cluster though nobody whom it is to join is there", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: [a.address] });
    await until("they know each other", () => a.ledger.roster.members().length === 2);
    await a.cluster.leave(signal);
    await until("it is the last", () => b.ledger.roster.members().length === 1);
    await b.child.stop();
    const again = await startNode("b", { ledger: b.ledger, seeds: ["127.0.0.1:1"] });
    await until("it goes on", () => again.cluster.hasExchanged());
    await again.child.stop();
    // Where there is a cluster, it is asked.
    const c = await startNode("c");
    const member = await startNode("b", { ledger: b.ledger, seeds: ["127.0.0.1:1", c.address] });
    await until("it is a member", () => member.cluster.hasExchanged());
    expect(member.ledger.roster.members().map(({ name }) => name)).toContain("c");
  });

  test("becomes true for a node that returns if all whom it knew have lost what they knew", async () => {
    const ports = [await freePort(), await freePort()] as const;
    const seeds = ports.map((port) => `127.0.0.1:${port}`);
    const a = await startNode("a", { port: ports[0], seeds });
    const b = await startNode("b", { port: ports[1], seeds });
    await until("they know each other", () =>
      [a, b].every(({ ledger }) => ledger.roster.members().length === 2),
    );
    await Promise.all([a.child.stop(), b.child.stop()]);
    const returning = await startNode("a", { port: ports[0], seeds, ledger: a.ledger });
    const empty = await startNode("b", { port: ports[1], seeds });
    await until("both know", () => [returning, empty].every(({ cluster }) => cluster.hasExchanged()));
  });

  test("stays false for a node that returns and reaches itself alone", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: [a.address] });
    await until("they know each other", () => b.ledger.roster.members().length === 2);
    await Promise.all([a.child.stop(), b.child.stop()]);
    const port = await freePort();
    using balancer = balancerTo(port);
    const again = await startNode("b", { port, ledger: b.ledger, seeds: [balancer.address] });
    await until("it has reached itself", () => balancer.answers > 0);
    await Bun.sleep(300);
    expect(again.cluster.hasExchanged()).toBe(false);
  });

  test("stays false while nobody is there", async () => {
    const { cluster } = await startNode("a", { seeds: ["127.0.0.1:1"] });
    await Bun.sleep(300);
    expect(cluster.hasExchanged()).toBe(false);
  });
});

describe("other settings", () => {
  test("keep a node out that is to join by command, and both sides as they are", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { replicas: 5 });
    for (const [from, to, here, there] of [
      [a, b, 3, 5],
      [b, a, 5, 3],
    ] as const) {
      const [outcome] = await from.cluster.join([to.address], signal);
      expect(outcome).toMatchObject({ members: 0, isRefused: true });
      expect(outcome?.error).toContain(`--replicas is ${there} there and ${here} here`);
    }
    expect([a.names(), b.names(), a.ledger.roster.members().length]).toEqual([["a"], ["b"], 1]);
    expect([a.world.misfits, b.world.misfits]).toEqual([[], []]);
  });

  test("are told of a node that was started to join", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: [a.address], writeCopies: "all" });
    await until("it is told", () => b.world.misfits.length > 0);
    expect(b.world.misfits[0]).toMatchObject({ address: a.address, isRefused: true });
    expect([b.cluster.hasExchanged(), a.names(), a.ledger.roster.members().length]).toEqual([
      false,
      ["a"],
      1,
    ]);
  });

  test("of one node are no reason for others to part", async () => {
    const a = await startNode("a");
    const b = await startNode("b", { seeds: ["127.0.0.1:1", a.address] });
    await until("they have met", () => b.cluster.hasExchanged());
    const c = await startNode("c", { replicas: 1 });
    await c.cluster.join([a.address, b.address], signal);
    expect((await b.cluster.join([a.address], signal))[0]).toMatchObject({ members: 2, error: undefined });
    expect([a.names(), b.names(), c.names()]).toEqual([["a", "b"], ["b", "a"], ["c"]]);
  });
});

test("a node does not leave others what it alone keeps", async () => {
  const a = await startNode("a");
  a.world.keepsAlone = true;
  const b = await startNode("b", { seeds: [a.address] });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  const seen = (): unknown => b.cluster.members().find(({ name }) => name === "a")?.tags.keepsAlone;
  await until("the other knows", () => seen() === true);
  const refusal = expect.objectContaining({
    code: "FAILED_PRECONDITION",
    facts: expect.objectContaining({ reason: "COPIES_MISSING" }),
  });
  await expect(a.cluster.leave(signal)).rejects.toEqual(refusal);
  const leaving = a.cluster.leave(signal);
  a.world.keepsAlone = false;
  await leaving;
  await until("the other knows that it has left", () =>
    b.cluster.members().some(({ name, state }) => name === "a" && state === "left"),
  );
});

test("the last node of a cluster does not leave, and goes on as before", async () => {
  const a = await startNode("a");
  await expect(a.cluster.leave(signal)).rejects.toThrow("the only node of its cluster");
  const b = await startNode("b", { seeds: [a.address] });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  await a.cluster.leave(signal);
  await until("it is the last", () => b.ledger.roster.members().length === 1);
  await expect(b.cluster.leave(signal)).rejects.toThrow("the only node of its cluster");
  expect(b.cluster.hasExchanged()).toBe(true);
  await until("it takes others over", () => b.cluster.members()[0]?.tags.isLeaving !== true);
});

test("of nodes that are told to leave together one stays", async () => {
  const a = await startNode("a", { copiesWaitMs: patienceMs });
  const b = await startNode("b", { seeds: [a.address], copiesWaitMs: patienceMs });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  await until("both ways", () => b.ledger.roster.members().length === 2);
  const left = await Promise.allSettled([a, b].map(({ cluster }) => cluster.leave(signal)));
  expect(left.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
  expect([a, b].filter(({ cluster }) => cluster.hasExchanged())).toHaveLength(1);
});

test("a node that is to leave says so, and leaves once others have taken over what it keeps", async () => {
  const a = await startNode("a");
  const b = await startNode("b", { seeds: [a.address] });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  a.world.copiesLeft = 7;
  const seen = (): unknown => b.cluster.members().find(({ name }) => name === "a")?.tags.isLeaving;
  const refusal = (message: string): unknown =>
    expect.objectContaining({
      message: expect.stringContaining(message),
      facts: expect.objectContaining({ reason: "COPIES_MISSING", value: 7 }),
    });
  await expect(a.cluster.leave(signal)).rejects.toEqual(refusal("others have not taken over 7 contexts"));
  await until("the other knows, and goes on", () => seen() === true);
  // One that is about to leave itself is of no help.
  b.world.copiesLeft = 7;
  await expect(b.cluster.leave(signal)).rejects.toEqual(refusal("no remaining node can take over"));
  for (const { cluster, address } of [a, b]) await cluster.join([address], signal);
  await until("it has changed its mind", () => seen() === undefined);
  await until("both stay", () => a.cluster.members().every(({ tags }) => tags.isLeaving !== true));

  a.world.copiesWaitMs = patienceMs;
  const leaving = a.cluster.leave(signal);
  await until("the other knows again", () => seen() === true);
  a.world.copiesLeft = 0;
  await leaving;
  expect(a.cluster.hasExchanged()).toBe(false);
});

test("a node does not wait for the dead to take over what it keeps", async () => {
  const a = await startNode("a");
  const b = await startNode("b", { seeds: [a.address] });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  a.world.copiesLeft = 1;
  await b.child.stop();
  await until("it is missed", () => a.cluster.members().some(({ state }) => state === "dead"));
  await expect(a.cluster.leave(signal)).rejects.toThrow("take over 1 context of this node; b is dead");
  // Without others nobody could begin a context either, be there something to take over or not.
  a.world.copiesLeft = 0;
  await expect(a.cluster.leave(signal)).rejects.toThrow("b is dead");
  const c = await startNode("c", { seeds: [a.address] });
  await until("somebody else is there", () => a.ledger.roster.members().length === 3);
  await a.cluster.leave(signal);
  expect(c.cluster.hasExchanged()).toBe(true);
});

test("a node that has left is alone with nothing to begin until it has heard from a cluster again", async () => {
  const a = await startNode("a");
  const b = await startNode("b", { seeds: [a.address] });
  await until("they know each other", () => a.ledger.roster.members().length === 2);
  const told: boolean[] = [];
  a.cluster.onExchanged(() => void told.push(a.cluster.hasExchanged()));
  const leaving = a.cluster.leave(signal);
  await until("it is on its way", () => !a.cluster.hasExchanged());
  await leaving;
  expect([a.cluster.hasExchanged(), a.ledger.roster.members()]).toEqual([false, []]);
  expect(a.cluster.waitsFor()).toStartWith("has left its cluster");
  await a.cluster.join(["127.0.0.1:1"], signal);
  expect([a.cluster.hasExchanged(), a.cluster.waitsFor()]).toEqual([
    false,
    expect.stringContaining("reached no node"),
  ]);
  await a.cluster.join([b.address], signal);
  expect([a.cluster.hasExchanged(), a.ledger.roster.members().length, told]).toEqual([true, 2, [true]]);
});

test("what a node says about itself is told anew when it has changed", async () => {
  const a = await startNode("a");
  const b = await startNode("b", { seeds: [a.address] });
  await until("they have met", () => a.names().length === 2);
  const changes: string[] = [];
  b.cluster.onChange(
    ({ kind, member }) => void changes.push(`${kind} ${member.name} ${member.tags.canWrite}`),
  );
  b.world.canWrite = false;
  const seen = (): unknown => a.cluster.members().find(({ name }) => name === "b")?.tags.canWrite;
  await until("the other knows", () => seen() === false);
  expect(changes).toContain("updated b false");
  b.world.canWrite = true;
  await until("the other knows again", () => seen() === true);
});
