import { describe, expect, test } from "bun:test";
import type { ContextReplica } from "../../../src/cluster/replication/context-replica.ts";
import type { Found, Locations } from "../../../src/cluster/replication/locations.ts";
import { ReplicationCounts } from "../../../src/cluster/replication/counts.ts";
import { dropIfHeld, isAbandoned, Rebalancer, takeUp } from "../../../src/cluster/replication/rebalancer.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import type { HolderChange } from "../../../src/cluster/rules/holder-change.ts";
import type { Holding } from "../../../src/cluster/rules/peer-messages.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import type { Replica } from "../../../src/cluster/store/tables.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { holding, later, own, root, terms } from "./later-holders.ts";
import { contextId, hasNothing, holders, OneNode, rowsOf, second } from "./one-node.ts";

const timing = { settleMs: 1000, retryMs: 3000, leavingMs: 200, giveUpMs: 60_000, pauseMs: 5 };
const ids = ["1", "2", "3", "4", "5"].map((digit) => digit.repeat(32));

/** A rebalancer of the node that is placed best, which keeps one context. A walk meets it `listed` times. */
function rebalancing(begun: (placed: readonly string[]) => readonly string[], failures = 0, listed = 1) {
  const fake = new FakeParts();
  const placed = placementOrder("x", ids, fake.parts.hasher);
  const [selfId = ""] = placed;
  fake.roster = ids;
  const changes: string[] = [];
  let left = failures;
  const others: { newest: Holding | undefined } = { newest: undefined };
  const replica = {
    ...{ contextId: "x", parts: fake.parts },
    isHolder: true,
    learn: (async () => false) as (holding: unknown) => Promise<boolean>,
    state: { local: {} },
    terms: { holders: begun(placed), accepted: { counter: 1, nodeId: selfId }, leaving: false },
    changeHolders: async ({ kind, nodeId, holders }: HolderChange) => {
      if (left-- > 0) throw new Error("not now");
      changes.push(`${kind} ${placed.indexOf(nodeId)} at ${Math.round(fake.time.nowMs / 1000)} s`);
      replica.terms.holders = holders;
      return true;
    },
  };
  const walks = { count: 0 };
  const contexts = async (startAfter: string, limit: number): Promise<unknown[]> => {
    if (startAfter === "") walks.count += 1;
    const first = Number(startAfter);
    return Array.from({ length: Math.min(limit, listed - first) }, (_, i) => ({
      contextId: `${first + i + 1}`,
    }));
  };
  const rebalancer = new Rebalancer(
    {
      ...fake.parts,
      view: { ...fake.parts.view, selfId },
      replicas: { contexts } as unknown as Replicas,
      contexts: {
        open: unreachable,
        use: async (_, work) => await work(replica as unknown as ContextReplica),
      },
      locations: { find: async () => ({ newest: others.newest, silent: [] }) },
      counts: new ReplicationCounts(),
    },
    timing,
  );
  return { fake, placed, changes, rebalancer, replica, others, walks };
}

describe("Rebalancer", () => {
  test("lets the best placed come one by one, and then the others go", async () => {
    const { fake, changes } = rebalancing(([a = "", , , d = "", e = ""]) => [a, d, e]);
    await fake.time.run(10_000);
    expect(changes).toEqual(["add 1 at 1 s", "remove 4 at 1 s", "add 2 at 1 s", "remove 3 at 1 s"]);
  });

  test("tries again what could not be", async () => {
    const { fake, changes } = rebalancing(([a = "", b = ""]) => [a, b], 2);
    await fake.time.run(20_000);
    expect(changes).toEqual(["add 2 at 7 s"]);
  });

  test("replaces who has been dead for long enough, and nobody before", async () => {
    const { fake, placed, changes, rebalancer } = rebalancing((nodeIds) => nodeIds.slice(0, 3));
    fake.dead.add(placed[1] ?? "");
    rebalancer.changed();
    await fake.time.run(59_000);
    expect(changes).toEqual([]);
    await fake.time.run(10_000);
    expect(changes.map((change) => change.split(" at")[0])).toEqual(["add 3", "remove 1"]);
  });

  test("rests between walks over many contexts while a node is dead, and still replaces it in time", async () => {
    const { fake, placed, changes, rebalancer, walks } = rebalancing(
      (nodeIds) => nodeIds.slice(0, 3),
      0,
      8000,
    );
    fake.dead.add(placed[1] ?? "");
    rebalancer.changed();
    await fake.time.run(59_000);
    expect([walks.count, changes]).toEqual([1, []]);
    await fake.time.run(10_000);
    expect([walks.count, changes.at(-1)?.split(" at")[0]]).toEqual([2, "remove 1"]);
    await fake.time.run(60_000);
    expect(walks.count).toBe(2);
    await fake.time.run(30_000);
    expect(walks.count).toBe(3);
  });

  test("lets others take the place of one that is about to leave, without waiting", async () => {
    const { fake, placed, changes, rebalancer } = rebalancing((nodeIds) => nodeIds.slice(0, 3));
    await fake.time.run(10_000);
    fake.leaving.add(placed[1] ?? "");
    rebalancer.changed();
    await fake.time.run(400);
    expect(changes).toEqual(["add 3 at 10 s", "remove 1 at 10 s"]);
  });

  test("asks the home if a node that is about to leave is a holder still", async () => {
    const { fake, placed, replica, rebalancer } = rebalancing((nodeIds) => nodeIds.slice(0, 3));
    await fake.time.run(10_000);
    const learned: unknown[] = [];
    replica.learn = async (holding: unknown) => learned.push(holding) > 0;
    const holding = { holders: placed.slice(1, 4) };
    fake.answer = ({ kind }) => (kind === "holding" ? { holding } : undefined);
    fake.leaving.add(placed[0] ?? "");
    rebalancer.changed();
    await fake.time.run(400);
    expect(fake.asked[0]).toMatchObject({ to: placed[1] ?? "", kind: "holding" });
    expect(learned[0]).toBe(holding);
  });

  test.each([
    ["soon if it has few contexts", 1, 400],
    ["within the time for a retry if it has many", 1000, timing.retryMs + 400],
  ])("a leaving node that is removed without notice asks again %s", async (_, listed, withinMs) => {
    const { fake, placed, replica, rebalancer, walks } = rebalancing(
      (nodeIds) => nodeIds.slice(0, 3),
      0,
      listed,
    );
    const learned: unknown[] = [];
    replica.learn = async (holding: unknown) => learned.push(holding) > 0;
    let holding = { holders: placed.slice(0, 3) };
    fake.answer = () => ({ holding });
    fake.leaving.add(placed[0] ?? "");
    rebalancer.changed();
    await fake.time.run(1000);
    expect([learned, walks.count > 1]).toEqual([[], listed === 1]);
    holding = { holders: placed.slice(1, 4) };
    await fake.time.run(withinMs);
    expect(learned[0]).toBe(holding);
  });

  test("asks everybody who keeps a context if it can change nothing: those that knew may have left", async () => {
    const { fake, placed, replica, others } = rebalancing(([a = "", , c = ""]) => [a, c], 1);
    const learned: unknown[] = [];
    replica.learn = async (holding: unknown) => learned.push(holding) > 0;
    const holders = placed.slice(1, 2);
    others.newest = { holders } as Partial<Holding> as Holding;
    await fake.time.run(2000);
    expect(learned).toEqual([{ holders }]);
  });

  test("looks at a context whose holders have changed, without a change of the cluster", async () => {
    const { fake, placed, changes, rebalancer, replica } = rebalancing((nodeIds) => nodeIds.slice(0, 3));
    await fake.time.run(10_000);
    replica.terms.holders = placed.slice(0, 4);
    await fake.time.run(10_000);
    expect(changes).toEqual([]);
    rebalancer.holdersChanged("x");
    await fake.time.run(10_000);
    expect(changes).toEqual(["remove 3 at 21 s"]);
  });

  test("has a context begun of which only a copy is left that does not count", async () => {
    const { fake, placed, replica } = rebalancing((nodeIds) => nodeIds.slice(1, 4));
    replica.isHolder = false;
    fake.dead.add(placed[1] ?? "");
    fake.answer = () => ({});
    await fake.time.run(59_000);
    expect(fake.asked).toEqual([]);
    await fake.time.run(10_000);
    // Whoever makes it a holder may take so long; until then nobody is to begin anything.
    const nudge = fake.asked.find(({ kind }) => kind === "nudge");
    expect([placed.indexOf(nudge?.to ?? ""), nudge?.request]).toEqual([2, { contextId: "x" } as never]);
  });

  test("does nothing once it is stopped", async () => {
    const { fake, changes, rebalancer } = rebalancing(([a = ""]) => [a]);
    rebalancer.stop();
    rebalancer.changed();
    await fake.time.run(100_000);
    expect(changes).toEqual([]);
  });
});

const epoch = { counter: 7, nodeId: "x" };
const all = ["1", "2", "3"];
const former = { holders: all, promised: epoch, accepted: epoch, committed: 9, leaving: true };

function leftover(latest: number): Holding {
  return { ...former, latest, root: new Uint8Array(32) };
}

interface World {
  readonly gone?: readonly string[];
  /** How many entries this node has of it. */
  readonly latest?: number;
  /** How many others have, each of which gave it up as well. */
  readonly others?: Readonly<Record<string, number>>;
  readonly found?: Partial<Found>;
}

/** Node a gave a context to x, y and z. */
async function look({ gone = all, latest = 0, others = {}, found = {} }: World) {
  const fake = new FakeParts();
  for (const nodeId of gone) fake.gone.add(nodeId);
  const did: unknown[] = [];
  const replica = {
    ...{
      contextId: "c",
      terms: former,
      isHolder: false,
      state: { local: latest === 0 ? undefined : { latest } },
    },
    alone: (work: () => Promise<void>) => work(),
    holding: async () => leftover(latest),
    learn: async ({ holders }: Holding) => void did.push(holders),
  };
  const replicas = { save: async (_: unknown, one: Replica) => void did.push(one) };
  const parts = { ...fake.parts, replicas: replicas as unknown as Replicas };
  const find: Locations["find"] = async (_, answered) => {
    for (const [nodeId, size] of Object.entries(others)) answered?.(nodeId, leftover(size));
    return { newest: undefined, silent: [], ...found };
  };
  const isDone = await takeUp({ ...replica, parts } as unknown as ContextReplica, { find });
  return { isDone, did };
}

test("replication asks the others what they have left of a context before it takes one up", async () => {
  using node = new OneNode();
  const { replication, fake } = node;
  const lost = all.map((letter) => letter.repeat(32));
  const rows = await rowsOf(["one"]);
  const rootAfter = await replication.rootAt(contextId, 0);
  const writer = { counter: 2, nodeId: second };
  const told = { contextId, epoch: writer, committed: 1 };
  await replication.answers.replicate({ items: [{ ...told, holders, after: 0, rootAfter, rows }] });
  const position = await (await replication.open(contextId)).position();
  await replication.answers.holders({ ...told, holders: lost, position });
  for (const nodeId of lost) fake.gone.add(nodeId);
  const left = { ...former, accepted: writer, holders: lost, latest: 2, root: new Uint8Array(32) };
  let theirs: Holding | undefined = left;
  fake.answer = (asked) =>
    asked.kind === "holding" && asked.to === second ? { holding: theirs } : hasNothing(asked);
  const isGivenUp = async () => (await replication.open(contextId)).terms?.leaving;
  await fake.time.run(120_000);
  expect(await isGivenUp()).toBe(true);
  theirs = undefined;
  await fake.time.run(120_000);
  expect(await isGivenUp()).toBe(false);
});

test("a context is abandoned if nobody is on the roster who keeps it", () => {
  const { view } = new FakeParts().parts;
  expect(isAbandoned(view, former)).toBe(true);
  expect(isAbandoned(view, { ...former, holders: ["x", "b"] })).toBe(false);
  expect(isAbandoned(view, { ...former, accepted: noEpoch })).toBe(false);
});

describe("a context that was given up, and whose holders are all gone for good,", () => {
  const stored = { contextId: "c", promised: epoch, leaving: false };

  test("is forgotten where nothing is left of it, and may begin anew", async () => {
    const { isDone, did } = await look({});
    expect(isDone).toBe(true);
    expect(did).toMatchObject([{ ...stored, holders: [], accepted: noEpoch, committed: 0 }]);
  });

  test("is taken up by whoever has most of it", async () => {
    const taken = [{ ...stored, holders: ["a"], accepted: epoch, committed: 9 }];
    expect(await look({ latest: 9 })).toMatchObject({ isDone: false, did: taken });
    expect(await look({ latest: 9, others: { b: 8, c: 9, d: 0 } })).toMatchObject({ did: taken });
    expect(await look({ latest: 9, others: { b: 10 } })).toEqual({ isDone: false, did: [] });
    expect(await look({ latest: 0, others: { b: 1 } })).toEqual({ isDone: false, did: [] });
  });

  test("is left alone while one of them may come back, or somebody does not answer", async () => {
    expect(await look({ gone: ["x", "y"] })).toEqual({ isDone: false, did: [] });
    expect(await look({ found: { silent: ["b"] } })).toEqual({ isDone: false, did: [] });
  });

  test("is that of others if somebody keeps it", async () => {
    const newest = { ...leftover(9), holders: ["b"] };
    expect(await look({ found: { newest } })).toEqual({ isDone: true, did: [["b"]] });
    expect(await look({ latest: 9, found: { newest } })).toEqual({ isDone: false, did: [["b"]] });
  });
});

/** Node a gives up three entries of which it was not told that they are final; others keep the context, and have none of them. */
async function giveUp(writeCopies: WriteCopies, theirs: Partial<Holding>) {
  const fake = new FakeParts(writeCopies);
  fake.answer = () => ({ holding: { ...holding(["b", "c"]), latest: 0, committed: 0, ...theirs } });
  const done: string[] = [];
  const replica = {
    ...{ contextId: "x", terms: { ...terms(["b", "c"]), leaving: true }, committed: 0 },
    position: async () => ({ latest: 3, root }),
    archiveBeyond: async (common: number) => void done.push(`archive after ${common}`),
    drop: async () => void done.push("drop"),
    parts: { ...fake.parts, replicas: { archives: async () => [] } as Partial<Replicas> as Replicas },
  } as unknown as ContextReplica;
  const isDropped = await dropIfHeld(replica, undefined);
  return [...done, isDropped];
}

test.each([
  [
    "where one copy is enough, what a later epoch began without is offered before it is deleted",
    "1",
    later,
    ["archive after 0", false],
  ],
  [
    "where one copy is enough, the home of its own epoch has had what it was to have",
    "1",
    own,
    ["drop", true],
  ],
  ["what a majority never had was nobody's", "majority", later, ["drop", true]],
] as const)("%s", async (_, writeCopies, accepted, done) => {
  expect(await giveUp(writeCopies, { accepted })).toEqual([...done]);
});

test("a copy stays while a holder has accepted less", async () => {
  expect(await giveUp("majority", { accepted: { counter: 1, nodeId: "b" } })).toEqual([false]);
});
