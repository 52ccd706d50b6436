import { expect, test } from "bun:test";
import { ArchiveKeeper, nextPiece } from "../../../src/cluster/replication/archive-keeper.ts";
import type { ContextReplica } from "../../../src/cluster/replication/context-replica.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import type { Archive } from "../../../src/cluster/store/tables.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { limits } from "../../../src/core/limits.ts";
import { type AskedPeer, FakeParts, unreachable } from "./fake-parts.ts";
import { sharedWorld } from "../support/shared-world.ts";
import { appendBatch } from "../../support/ledger-world.ts";
import { turnClock } from "../../support/turn-clock.ts";

const epoch = { counter: 7, nodeId: "d" };

test.each([
  ["are there and refuse it", [], ["b", "d"]],
  ["are gone", ["b", "c"], ["d"]],
])(
  "a former holder offers what it has archived to the home of now, if those whom it knew %s",
  async (_, dead, expected) => {
    const world = new FakeParts();
    for (const nodeId of dead) world.dead.add(nodeId);
    const archive = { ...{ log: 5, contextId: "c", first: 1, last: 1 }, accepted: epoch, archivedAtNs: 1n };
    let archives: readonly Archive[] = [archive];
    let holders = ["b", "c"];
    world.answer = ({ to, kind }: AskedPeer) => {
      if (kind === "holding") return { holding: { accepted: epoch } };
      if (to === "d") return { settled: true };
      throw new LedgerError("UNAVAILABLE", "it is not", { reason: "NOT_HOME" });
    };
    const replicas = {
      archives: async () => archives,
      afterErasures: async (_: Archive, rows: unknown) => rows,
      archived: async () => [{ sequence: 1, contentHash: new Uint8Array(32), wire: new Uint8Array(1) }],
      settleArchives: async () => void (archives = []),
    };
    const terms = { holders, leaving: true, promised: epoch, accepted: epoch };
    const keeper = new ArchiveKeeper({
      ...{ ...world.parts, replicas: replicas as unknown as Replicas },
      contexts: {
        open: async () => ({ contextId: "c", terms }) as unknown as ContextReplica,
        use: unreachable,
      },
      routing: {
        lead: async () => {},
        holdersOf: async () => holders,
        relocate: async () => void (holders = ["d"]),
      },
      forks: { exchange: async () => {} },
      appendMoved: async () => {},
    });
    keeper.wake();
    await world.time.run(60_000);
    keeper.stop();
    expect(world.asked.filter(({ kind }) => kind === "offer").map(({ to }) => to)).toEqual(expected);
    expect(archives).toEqual([]);
  },
);

const half = limits.offerBytesMax / 2;

test.each([
  ["small ones go together", [[10, 10], [10]], [3]],
  ["a batch that does not fit goes with the next offer", [[10], [half, half, half]], [1, 3]],
  ["a batch that is larger than an offer stays whole", [[half, half, half, half], [10]], [4, 1]],
  ["an entry that is larger than an offer goes alone", [[3 * half], [10]], [1, 1]],
])("nextPiece(): %s", async (_, batches, expected) => {
  const world = sharedWorld();
  for (const sizes of batches) {
    world.clock.wallNs += 1000n;
    await appendBatch(
      world.ledger,
      "c",
      sizes.map((size) => ({ payload: "x".repeat(size) })),
    );
  }
  const { replicas } = world.ledger;
  const { local: head } = await replicas.acquire("c");
  const last = head?.latest ?? 0;
  const archive = { contextId: "c", log: head?.log ?? 0, first: 1, last } as Parameters<typeof nextPiece>[1];
  const pieces: number[] = [];
  for (let after = 0; after < last; after += pieces.at(-1) ?? last)
    pieces.push((await nextPiece(replicas, archive, after)).length);
  expect(pieces).toEqual(expected);
});

/** By chance alone a simulated cluster needs thousands of stories to come to this. */
test("what had its place before is offered before, also what is lost on the way to the history of the home", async () => {
  const world = new FakeParts();
  const archiveOf = (log: number, first: number): Archive => ({
    ...{ log, contextId: "c", first, last: first, accepted: epoch, archivedAtNs: 1n },
  });
  let archives = [archiveOf(5, 4), archiveOf(6, 2)];
  world.answer = () => ({ settled: true });
  const replicas = {
    archives: async () => archives,
    afterErasures: async (_: Archive, rows: unknown) => rows,
    archived: async ({ first }: Archive) => [
      { sequence: first, contentHash: new Uint8Array(32), wire: new Uint8Array(1) },
    ],
    settleArchives: async (settled: readonly Archive[]) =>
      void (archives = archives.filter(({ log }) => settled.every((one) => one.log !== log))),
  };
  const terms = { holders: ["b"], leaving: false, promised: epoch, accepted: epoch };
  let isLost = false;
  const keeper = new ArchiveKeeper({
    ...{ ...world.parts, replicas: replicas as unknown as Replicas },
    contexts: {
      open: async () => ({ contextId: "c", terms }) as unknown as ContextReplica,
      use: unreachable,
    },
    routing: { lead: async () => {}, holdersOf: async () => ["b"], relocate: async () => {} },
    forks: {
      exchange: async () => {
        if (!isLost) archives = [...archives, archiveOf(7, 1)];
        isLost = true;
      },
    },
    appendMoved: async () => {},
  });
  keeper.wake();
  await world.time.run(60_000);
  keeper.stop();
  const offers = world.asked.map(({ request }) => (request as { readonly forkedAfter: number }).forkedAfter);
  expect(offers).toEqual([0, 1, 3]);
});

test("the home takes nothing from who has the history of another epoch", async () => {
  const world = new FakeParts();
  const moved: unknown[] = [];
  const home = { contextId: "c", state: {}, lead: { epoch: { counter: 8, nodeId: "a" } } };
  const keeper = new ArchiveKeeper({
    ...world.parts,
    contexts: { open: async () => home as unknown as ContextReplica, use: unreachable },
    routing: { lead: async () => {}, holdersOf: async () => ["a"], relocate: async () => {} },
    forks: { exchange: async () => {} },
    appendMoved: async (_, entries) => void moved.push(...entries),
  });
  const offer = keeper.offered({ contextId: "c", forkedAfter: 0, epoch, rows: [] });
  expect(await offer.catch((error: LedgerError) => error.facts.reason)).toBe("NOT_HOME");
  expect(moved).toEqual([]);
});

test.each([
  ["is settled if its entries are committed, though later ones are not", 2, true],
  ["is not settled while one of its entries is not committed", 1, false],
])("an offer of entries that the leader has %s", async (_, committed, isSettled) => {
  const world = sharedWorld();
  for (const payload of ["offered", "offered too", "later"])
    await appendBatch(world.ledger, "c", [{ payload }]);
  const { replicas } = world.ledger;
  const stored = await replicas.acquire("c");
  const rows = await replicas.rows(stored, { after: 0, through: 2, bytesMax: limits.offerBytesMax });
  const state = { id: "c", local: stored.local, head: { latest: committed } };
  const keeper = new ArchiveKeeper({
    ...new FakeParts().parts,
    clock: turnClock,
    replicas: {
      damagedIn: () => [],
      rows: (_state, range) => replicas.rows(stored, range),
    } as Partial<Replicas> as Replicas,
    contexts: {
      open: async () => ({ state, lead: { epoch } }) as unknown as ContextReplica,
      use: unreachable,
    },
    routing: { lead: async () => {}, holdersOf: async () => ["a"], relocate: async () => {} },
    forks: { exchange: async () => {} },
    appendMoved: unreachable,
  });
  expect(await keeper.offered({ contextId: "c", forkedAfter: 0, epoch, rows })).toBe(isSettled);
});

test.each([
  ["a leaving node offers again within two seconds", true],
  ["a node that stays waits longer before it offers again", false],
])("after many refusals %s", async (_, isLeaving) => {
  const world = new FakeParts();
  if (isLeaving) world.leaving.add("a");
  world.answer = () => ({ settled: false });
  const replicas = {
    archives: async () => [{ log: 5, contextId: "c", first: 1, last: 1, accepted: epoch, archivedAtNs: 1n }],
    afterErasures: async (_: Archive, rows: unknown) => rows,
    archived: async () => [{ sequence: 1, contentHash: new Uint8Array(32), wire: new Uint8Array(1) }],
  };
  const terms = { holders: ["b"], leaving: false, promised: epoch, accepted: epoch };
  const keeper = new ArchiveKeeper({
    ...{ ...world.parts, replicas: replicas as unknown as Replicas },
    contexts: {
      open: async () => ({ contextId: "c", terms }) as unknown as ContextReplica,
      use: unreachable,
    },
    routing: { lead: async () => {}, holdersOf: async () => ["b"], relocate: async () => {} },
    forks: { exchange: async () => {} },
    appendMoved: unreachable,
  });
  keeper.wake();
  await world.time.run(15_000);
  const offers = world.asked.length;
  await world.time.run(2000);
  keeper.stop();
  expect(world.asked.length > offers).toBe(isLeaving);
});
