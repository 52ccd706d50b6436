import { expect, test } from "bun:test";
import type { DigestEntry } from "../../../src/cluster/peers/messages.ts";
import type { DigestKeeper } from "../../../src/cluster/replication/anti-entropy.ts";
import type { ContextReplica } from "../../../src/cluster/replication/context-replica.ts";
import { copiesLeft, PlacedCopies } from "../../../src/cluster/replication/placed-copies.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import { rosterMark } from "../../../src/cluster/rules/view.ts";
import type { Archive, Replica } from "../../../src/cluster/store/tables.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { hasher } from "../../support/ledger-world.ts";

const roster = ["a", "b", "c", "d"].map((digit) => digit.repeat(32));
const [self = "", other = "", third = "", fourth = ""] = roster;
const epoch = { counter: 1, nodeId: self };
const best = (contextId: string): readonly string[] => placementOrder(contextId, roster, hasher).slice(0, 3);
/** Contexts that `self` is to keep. */
const own = Array.from({ length: 2000 }, (_, n) => `c${n}`).filter((id) => best(id).includes(self));
/** The first of them that `other` is to keep too. */
const both = own.find((id) => best(id).includes(other)) ?? "";

/** What `self` keeps, and what the others have heard of: all of it, unless a test says otherwise. */
function world() {
  const fake = new FakeParts();
  fake.roster = roster;
  const stored = new Map(own.map((contextId): [string, Replica] => [contextId, replicaOf(contextId)]));
  const unheard = new Map(roster.map((nodeId) => [nodeId, new Set<string>()]));
  const uncounted = new Set<string>();
  const asked: string[] = [];
  /** What is in digests and not at rest. */
  const differing: { buckets: readonly number[] } = { buckets: [] };
  const after = (startAfter: string): string[] =>
    [...stored.keys()].toSorted().filter((id) => id > startAfter);
  const shared = (nodeId: string): DigestEntry[] =>
    after("").flatMap((contextId) =>
      stored.get(contextId)?.holders.includes(nodeId) === true && !uncounted.has(contextId)
        ? [{ contextId, latest: 1, committed: 1, accepted: epoch, item: new Uint8Array(32) }]
        : [],
    );
  const knows = (nodeId: string, contextId: string): boolean => unheard.get(nodeId)?.has(contextId) !== true;
  fake.answer = ({ to, kind, request }) => {
    if (kind === "buckets")
      return { entries: shared(to).filter(({ contextId }) => knows(to, contextId)), through: undefined };
    const { contextId } = request as { contextId: string };
    asked.push(contextId);
    const rest = { latest: 1, root: new Uint8Array(32) };
    return { holding: knows(to, contextId) ? { ...replicaOf(contextId), ...rest } : undefined };
  };
  const digests = {
    areEqual: async (nodeId: string) => unheard.get(nodeId)?.size === 0 && differing.buckets.length === 0,
    differing: async (nodeId: string) => (unheard.get(nodeId)?.size === 0 ? differing.buckets : [1]),
    buckets: async (nodeId: string) => ({ entries: shared(nodeId), through: undefined }),
    uncounted: () => [...uncounted],
  } as Partial<DigestKeeper> as DigestKeeper;
  const replicas = {
    contexts: async (startAfter: string, limit: number) =>
      after(startAfter)
        .slice(0, limit)
        .map((contextId) => ({ contextId, hasEntries: true, replica: stored.get(contextId) })),
  } as Partial<Replicas> as Replicas;
  const view = { ...fake.parts.view, selfId: self };
  const open = async (contextId: string): Promise<ContextReplica> =>
    ({ terms: stored.get(contextId), isHolder: true }) as Partial<ContextReplica> as ContextReplica;
  const placed = new PlacedCopies({
    ...fake.parts,
    replicas,
    view,
    digests,
    contexts: { open, use: unreachable },
  });
  return { fake, stored, unheard, uncounted, asked, placed, differing };
}

function replicaOf(contextId: string, holders = best(contextId), accepted = epoch): Replica {
  const rest = { promised: epoch, committed: 1, leaving: false, digestItem: undefined };
  return { contextId, holders, accepted, ...rest };
}

const mark = rosterMark(roster, hasher);

test("says so once everything is kept by those that are to keep it, and they know", async () => {
  const { fake, placed } = world();
  expect(placed.rosterMark).toBeUndefined();
  await fake.time.run(100);
  expect(placed.rosterMark).toBe(mark);
  // Whoever dies now knows, and so do the others.
  fake.dead.add(third);
  placed.changed();
  expect(placed.rosterMark).toBe(mark);
});

test("a node whose death would stop new contexts is not counted as balanced", async () => {
  const { fake, placed } = world();
  for (const nodeId of roster) fake.placed.set(nodeId, mark);
  fake.alone.add(other);
  await fake.time.run(100);
  expect(placed.nodesPlaced).toBe(3);
  fake.alone.clear();
  expect(placed.nodesPlaced).toBe(4);
});

test("waits until a context has found its place", async () => {
  const { fake, stored, placed } = world();
  const last = own.toSorted().at(-1) ?? "";
  const missing = best(last).find((nodeId) => nodeId !== self);
  const elsewhere = roster.filter((nodeId) => nodeId !== missing);
  stored.set(last, replicaOf(last, elsewhere));
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBeUndefined();
  stored.set(last, replicaOf(last));
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBe(mark);
});

test("what others keep, or nobody yet, has no place to find", async () => {
  const { fake, stored, placed } = world();
  const others = [other, third, fourth];
  stored.set(both, { ...replicaOf(both, others), leaving: true });
  stored.set("promised", replicaOf("promised", [self], noEpoch));
  await fake.time.run(100);
  expect(placed.rosterMark).toBe(mark);
});

test.each(["at rest", "written to all the time"])(
  "waits until another node has heard of a context that is %s",
  async (how) => {
    const { fake, unheard, uncounted, asked, placed } = world();
    unheard.get(other)?.add(both);
    if (how !== "at rest") uncounted.add(both);
    await fake.time.run(20_000);
    expect(placed.rosterMark).toBeUndefined();
    expect(new Set(asked)).toEqual(new Set([both]));
    unheard.get(other)?.clear();
    await fake.time.run(20_000);
    expect(placed.rosterMark).toBe(mark);
  },
);

test("waits for what is being mended before it lists anything", async () => {
  const { fake, unheard, placed } = world();
  unheard.get(other)?.add(both);
  const lists = (): number => fake.asked.filter(({ kind }) => kind === "buckets").length;
  await fake.time.run(1000);
  expect(lists()).toBe(0);
  unheard.get(other)?.clear();
  await fake.time.run(5000);
  expect([lists(), placed.rosterMark]).toEqual([0, mark]);
});

test("waits for a while before it lists everything, where much is different", async () => {
  const { fake, placed, differing } = world();
  differing.buckets = Array.from({ length: 256 }, (_, bucket) => bucket);
  const lists = (): number => fake.asked.filter(({ kind }) => kind === "buckets").length;
  await fake.time.run(10_000);
  expect([lists(), placed.rosterMark]).toEqual([0, undefined]);
  await fake.time.run(60_000);
  expect([lists(), placed.rosterMark]).toEqual([3, mark]);
});

test("waits until what another node said of other nodes is taken back", async () => {
  const { fake, placed } = world();
  fake.placed.set(other, rosterMark(roster.slice(1), hasher)).set(third, mark);
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBeUndefined();
  fake.placed.delete(other);
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBe(mark);
});

test("waits for a node that is dead", async () => {
  const { fake, placed } = world();
  fake.dead.add(other);
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBeUndefined();
  fake.dead.clear();
  placed.changed();
  await fake.time.run(100);
  expect(placed.rosterMark).toBe(mark);
});

test("begins anew with every other roster, and says nothing while a node is about to leave", async () => {
  const { fake, placed } = world();
  await fake.time.run(100);
  fake.leaving.add(fourth);
  placed.changed();
  await fake.time.run(20_000);
  expect(placed.rosterMark).toBeUndefined();
  fake.leaving.clear();
  placed.changed();
  expect(placed.rosterMark).toBeUndefined();
  await fake.time.run(100);
  expect(placed.rosterMark).toBe(mark);
  fake.roster = [...roster, "e".repeat(32)];
  placed.changed();
  expect(placed.rosterMark).toBeUndefined();
});

const begun = { counter: 2, nodeId: "a" };
const notBegun = { counter: 0, nodeId: "" };

function replica(contextId: string, rest: Partial<Replica>): Replica {
  const epochs = { promised: begun, accepted: begun };
  const known = { holders: ["a", "b"], committed: 0, leaving: false, digestItem: undefined };
  return { contextId, ...epochs, ...known, ...rest };
}

test("copiesLeft() counts contexts that this node keeps, or has anything of", async () => {
  const many = Array.from({ length: 1000 }, (_, index) => `m${String(index).padStart(3, "0")}`);
  const replicas = [
    replica("given up", { holders: ["b"], leaving: true }),
    replica("kept", {}),
    replica("kept without entries", {}),
    replica("promised", { accepted: notBegun }),
  ];
  const kept = ["kept", ...many];
  const contexts = [...new Set([...kept, ...replicas.map(({ contextId }) => contextId)])].sort();
  const fake = new FakeParts();
  const parts = {
    ...fake.parts,
    replicas: {
      archives: async () => [{ contextId: "given up" } as Archive, { contextId: "given up" } as Archive],
      contexts: async (startAfter: string, limit: number) =>
        contexts
          .filter((id) => id > startAfter)
          .slice(0, limit)
          .map((contextId) => ({
            contextId,
            hasEntries: kept.includes(contextId),
            replica: replicas.find((one) => one.contextId === contextId),
          })),
    } as Partial<Replicas> as Replicas,
  };
  const counted = Promise.all([copiesLeft(parts), copiesLeft(parts, 1)]);
  await fake.time.run(100);
  expect(await counted).toEqual([1003, 1]);
});
