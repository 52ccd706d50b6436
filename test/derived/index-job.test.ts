import { expect, test } from "bun:test";
import { planMerge } from "../../src/indexes/derived/merge-plan.ts";
import { Pace } from "../../src/indexes/derived/pace.ts";
import { editionOf, type SegmentSummary } from "../../src/indexes/derived/segments.ts";
import { DatabaseError, StoreError } from "../../src/record/ledger/store-port.ts";
import { searchIndexName } from "../../src/indexes/search/index/word-index.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, appendBatch, appendMany } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { holdCall, type IndexServer, IndexWorld } from "./index-world.ts";

async function indexedEntries(server: IndexServer): Promise<number> {
  return ((await server.manifest())?.segments ?? []).reduce((sum, { entries }) => sum + entries, 0);
}

/** The job has no timer in the middle of a step either, which takes several turns of the event loop on a slow machine. */
async function untilAsleep({ clock }: IndexWorld, { job }: IndexServer, entries: number): Promise<void> {
  await until("the job sleeps", async () => {
    await clock.advance(1000);
    return job.progress.reading?.entries === entries && clock.pending === 0;
  });
}

test("the job indexes new entries, and makes no call while the ledger is idle", async () => {
  const world = new IndexWorld();
  const server = world.start();
  const running = server.job.start();
  for (const entries of [1, 2]) {
    await append(server.ledger, "c");
    await untilAsleep(world, server, entries);
    expect(server.job.progress.reading).toMatchObject({ state: "current", lag: 0, entries });
  }
  server.calls.length = 0;
  await world.clock.advance(3_600_000);
  expect(server.calls).toEqual([]);
  await running.stop();
});

test("the job makes no call while it stands back, and then catches up", async () => {
  const world = new IndexWorld();
  let isAwaited = true;
  const server = world.start({ standsBack: () => isAwaited });
  const running = server.job.start();
  await append(server.ledger, "c");
  for (let second = 0; second < 4; second += 1) await world.clock.advance(1000);
  expect(server.calls).toEqual([]);
  isAwaited = false;
  await untilAsleep(world, server, 1);
  expect(await indexedEntries(server)).toBe(1);
  await running.stop();
});

test("small segments are merged, and replaced ones leave no rows", async () => {
  const world = new IndexWorld();
  const server = world.start({ builder: { batchEntriesMax: 1 } });
  await appendMany(server.ledger, "c", 70);
  await server.catchUp();
  expect((await world.indexStore.segments(searchIndexName)).length).toBeLessThan(12);
  expect(await indexedEntries(server)).toBe(70);
});

test.each([1, 2000, 4096])(
  "batches of %i entries leave few segments, and each entry is rewritten a few times",
  (batch) => {
    let segments: readonly SegmentSummary[] = [];
    const segmentOf = (entries: number): SegmentSummary => ({
      entries,
      bytes: 90 * entries,
      firstMs: 0,
      lastMs: 0,
    });
    let rewritten = 0;
    for (let batches = 0; batches < 300; batches += 1) {
      segments = [...segments, segmentOf(batch)];
      for (let run = planMerge(segments); run[0] !== undefined; run = planMerge(segments)) {
        const merged = segmentOf(run.reduce((sum, { entries }) => sum + entries, 0));
        expect(merged.entries).toBeLessThanOrEqual(131_072);
        rewritten += merged.entries;
        segments = segments.toSpliced(segments.indexOf(run[0]), run.length, merged);
      }
    }
    expect(segments.length).toBeLessThan(40 + (300 * batch) / 24_576);
    expect(rewritten / (300 * batch)).toBeLessThan(6);
  },
);

test("a batch of large entries is cut down to its bytes", async () => {
  const server = new IndexWorld().start({ builder: { build: async () => undefined } });
  for (let i = 0; i < 6; i += 1) await append(server.ledger, "c", { payload: new Uint8Array(2 ** 20) });
  await server.step();
  await server.step();
  expect((await server.manifest())?.position).toBe(2);
});

test.each([[{ derivation: "another" }], [{ format: 0 }], [{ generation: 1 }], [{ patterns: ["c"] }]])(
  "a change of %o builds the index again",
  async (definition) => {
    const world = new IndexWorld();
    const before = world.start({ definition });
    for (const id of ["c", "d"]) await append(before.ledger, id);
    await before.catchUp();
    const server = world.start();
    await server.catchUp();
    expect([server.logged, await indexedEntries(server)]).toEqual([["an index is built again"], 2]);
    expect(await world.indexStore.segments(searchIndexName)).toHaveLength(1);
  },
);

test("no patterns delete the index, and write nothing where there is none", async () => {
  const world = new IndexWorld();
  const off = { definition: { patterns: [] } };
  await append(world.start().ledger, "c");
  await world.start(off).catchUp();
  expect((await world.indexStore.state(searchIndexName)).version).toBe(0);
  await world.start().catchUp();
  await world.start(off).catchUp();
  expect(await world.indexStore.segments(searchIndexName)).toEqual([]);
});

test.each([
  ["another order", false, 3],
  ["an order that was rolled back", true, 1],
  ["an order that was rolled back and has grown again", true, 3],
])("the index starts again on %s", async (_, keepsId, count) => {
  const first = new IndexWorld();
  await appendBatch(first.start().ledger, "c", [{ payload: "lost" }, { payload: "lost" }]);
  await first.start().catchUp();
  const store = new FaultyStore();
  const order = store.order.bind(store);
  if (keepsId) store.order = async () => ({ ...(await order()), id: (await first.store.order()).id });
  const server = new IndexWorld(store, first.indexStore).start();
  await appendMany(server.ledger, "c", count);
  await server.catchUp();
  await server.expectPlainAnswers("lost p1 p2");
});

test("an entry on a damaged page is skipped, and its neighbours are indexed", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await appendMany(server.ledger, "c", 5);
  world.store.editPage = (page) => {
    const cause = Object.assign(new Error("malformed"), { code: "SQLITE_CORRUPT" });
    if (page.some(({ sequence }) => sequence === 3)) throw new StoreError("io", "damaged", { cause });
    return page;
  };
  await server.catchUp();
  expect([await indexedEntries(server), await server.hits("3")]).toEqual([4, []]);
});

test("servers with different settings do not rebuild in turns", async () => {
  const world = new IndexWorld();
  const others = { doesUpkeep: true };
  const earlier = world.start({ others });
  await append(earlier.ledger, "c");
  await earlier.catchUp();
  const later = world.start({ others, definition: { patterns: ["d"] } });
  for (const server of [later, earlier, later, earlier]) {
    await append(earlier.ledger, "d");
    await server.catchUp();
  }
  expect([earlier.logged, later.logged, await indexedEntries(later)]).toEqual([
    [],
    ["an index is built again"],
    4,
  ]);
});

test("a server without upkeep indexes only after the index has stood still, and until another server moves it", async () => {
  const world = new IndexWorld();
  const server = world.start({ others: { doesUpkeep: false } });
  await append(server.ledger, "c");
  expect(await server.step()).toBe("off-duty");
  await world.clock.advance(30_000);
  await server.catchUp();
  expect(await indexedEntries(server)).toBe(1);
  await append(server.ledger, "c");
  await world.start({ others: { doesUpkeep: true } }).catchUp();
  await append(server.ledger, "c");
  expect(await server.step()).toBe("off-duty");
});

/** Returns the share of the time that the job works after a load has lasted for `seconds`. */
function shareUnder(
  appendsPerSecond: number,
  busyCores: number,
  seconds: number,
  sharesThreads = false,
): number {
  let nowMs = 0;
  const pace = new Pace({
    clock: { monotonicMs: () => nowMs },
    cpuMs: () => nowMs * busyCores,
    cores: 2,
    sharesThreads,
  });
  for (; nowMs <= 1000 * seconds; nowMs += 1000) pace.observe((appendsPerSecond * nowMs) / 1000);
  pace.worked(nowMs - 100, 100, 33_000);
  return 100 / (100 + pace.restMs);
}

test("the job gives way to appends that need the machine, but not for good", () => {
  expect(shareUnder(0, 2, 2)).toBe(1);
  expect(shareUnder(20_000, 0.2, 2)).toBe(0.5);
  expect(shareUnder(20_000, 1.2, 2)).toBeWithin(0.005, 0.03);
  expect(shareUnder(20_000, 1.2, 1200)).toBe(0.5);
});

test("a job on the threads of appends spreads its steps under a steady load", () => {
  expect([shareUnder(1000, 0.4, 2), shareUnder(500, 0.4, 2, true)]).toEqual([1, 1]);
  expect(shareUnder(1000, 0.4, 2, true)).toBeWithin(0.25, 0.26);
  expect(shareUnder(1000, 0.4, 200, true)).toBe(0.5);
  expect(shareUnder(20_000, 1.2, 2, true)).toBeWithin(0.005, 0.03);
});

test.each(["read", "order"])(
  "a promotion during the call %s drops the step, and keeps the segments",
  async (call) => {
    const world = new IndexWorld();
    const server = world.start();
    await append(server.ledger, "c");
    await server.catchUp();
    const before = (await server.manifest()) ?? expect.unreachable();
    await append(server.ledger, "c");
    const held = holdCall(server, call);
    const step = server.step();
    await held.reached;
    const [order, state] = [await world.store.order(), await world.indexStore.state(searchIndexName)];
    const inheritance = { formerOrderId: before.orderId, heirOrderId: "07" };
    world.store.order = async () => ({ ...order, id: Uint8Array.of(7) });
    const storedState = world.indexStore.state.bind(world.indexStore);
    world.indexStore.state = async (name) => {
      const stored = await storedState(name);
      return stored.version === state.version ? { ...stored, inheritance } : stored;
    };
    await held.release();
    await step;
    const after = await server.manifest();
    expect(after).toMatchObject({ ...before, orderId: "07" });
    // A cache may have a patch that the promotion has lost.
    expect(after?.segments.map(editionOf)).not.toEqual(before.segments.map(editionOf));
  },
);

test("an entry that PostgreSQL cannot decompress is left out", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await appendMany(server.ledger, "c", 3);
  const read = world.store.read.bind(world.store);
  const cause = Object.assign(new Error("compressed lz4 data is corrupt"), { errno: "XX001" });
  world.store.read = (range) =>
    range.after < 2 && range.through >= 2
      ? Promise.reject(new DatabaseError("io", "", { cause }))
      : read(range);
  await server.catchUp();
  expect([await indexedEntries(server), (await server.manifest())?.lacksDamaged]).toEqual([2, true]);
});

test("at a low rate the load follows the mean number of appends that wait", () => {
  let [nowMs, waitMs] = [0, 0];
  const pace = new Pace({
    clock: { monotonicMs: () => nowMs },
    cpuMs: () => 0,
    cores: 2,
    appendWaitMs: () => waitMs,
  });
  pace.observe(0);
  const loads = [1, 3, 20, 0].map((waiting) => {
    nowMs += 1000;
    waitMs += 1000 * waiting;
    pace.observe(nowMs / 10);
    return [pace.isBusy, pace.isFull];
  });
  expect(loads).toEqual([
    [false, false],
    [true, false],
    [true, true],
    [false, false],
  ]);
});
