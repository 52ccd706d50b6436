import { describe, expect, mock, spyOn, test } from "bun:test";
import { tombstone } from "../../src/core/erasure.ts";
import type { Clock, Random } from "../../src/core/ports.ts";
import { Scrubber, type ScrubberParts, storedPassMsMin } from "../../src/record/damage/scrubber.ts";
import { type Head, nodeLogId, type ScrubPasses, StoreError } from "../../src/record/ledger/store-port.ts";
import { type DamageWorld, damageWorld, fill, flipped, hasher, spoilRow } from "./damage-world.ts";
import { nextTurn } from "../support/ledger-clock.ts";

const io = () => new StoreError("io", "malformed");

/** Random bytes that all are `byte`. */
const always = (byte: number): Random => ({ fill: (target) => void target.fill(byte) });

function scrubberOf(world: DamageWorld, parts: Partial<ScrubberParts> = {}): Scrubber {
  return new Scrubber({
    ...world,
    random: always(0),
    queued: () => ({ entries: 0 }),
    entriesPerSecond: 1000,
    ...parts,
  });
}

/** Lets time pass in small steps, with turns of the event loop between them. */
async function pass({ clock }: DamageWorld, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 10) {
    await clock.advance(10);
    for (let turns = 0; turns < 10; turns += 1) await nextTurn();
  }
}

/** Puts a tombstone in the place of an entry of the first log, without a record. */
async function erase({ intact }: DamageWorld, sequence: number): Promise<void> {
  const rows = await intact.read({
    log: 1,
    after: sequence - 1,
    through: sequence,
    entriesMax: 1,
    bytesMax: 1,
  });
  const said = {
    from: sequence,
    to: sequence,
    lastAtNs: 0n,
    isWhole: false,
    erasedAtNs: 1n,
    by: "",
    reason: "",
    sequence: 3,
  };
  await intact.erase([{ log: 1, tombstones: rows.flatMap((row) => tombstone(row, said, hasher) ?? []) }]);
}

/** Notes which contexts are verified, in their order. */
function visits(world: DamageWorld): string[] {
  const visited: string[] = [];
  let isSameCall = false;
  const signedHead = world.overrides.signedHead ?? ((contextId) => world.intact.signedHead(contextId));
  world.overrides.signedHead = (contextId) => {
    // With that of a context the one of the log of logs is read, which says the least generation.
    if (!isSameCall || contextId !== nodeLogId) visited.push(contextId);
    isSameCall = true;
    queueMicrotask(() => (isSameCall = false));
    return signedHead(contextId);
  };
  return visited;
}

describe("Scrubber", () => {
  test("begins after its delay", async () => {
    const world = damageWorld();
    await fill(world, "a", 3);
    const scrubber = scrubberOf(world, { delayMs: 200 });
    scrubber.start();
    await pass(world, 150);
    expect(scrubber.reading.entries).toBe(0);
    await pass(world, 300);
    expect(scrubber.reading.entries).toBeGreaterThan(0);
    await scrubber.stop();
  });

  test("verifies the log of logs and all contexts in order, and begins anew a minute later", async () => {
    const world = damageWorld();
    for (const contextId of ["b", "a", "é", "c"]) await fill(world, contextId, 10);
    const visited = visits(world);
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 1000);
    expect(visited).toEqual([nodeLogId, "a", "b", "c", "é"]);
    expect(scrubber.reading).toMatchObject({ entries: 40, passes: 1, damaged: 0 });
    expect(scrubber.reading.lastPassAgeSeconds).toBeGreaterThan(0.9);
    await pass(world, 58_000);
    expect(scrubber.reading.passes).toBe(1);
    await pass(world, 2000);
    expect([scrubber.reading.passes, visited.length]).toEqual([2, 10]);
    await scrubber.stop();
    expect(world.clock.pending).toBe(0);
  });

  test("keeps to its rate", async () => {
    const world = damageWorld();
    await fill(world, "c", 5000);
    const scrubber = scrubberOf(world, { entriesPerSecond: 500 });
    scrubber.start();
    for (const seconds of [1, 2, 3]) {
      await pass(world, 1000);
      const allowed = 500 * seconds;
      expect(scrubber.reading.entries).toBeGreaterThan(allowed - 129);
      expect(scrubber.reading.entries).toBeLessThan(allowed + 129 + 25);
    }
    await scrubber.stop();
  });

  test("takes one timer a second for short contexts, and counts each with its page, entry and key as 13.5 entries", async () => {
    const world = damageWorld();
    await Promise.all(Array.from({ length: 250 }, (_, index) => fill(world, `c${index}`, 1)));
    const [timers, turns] = [spyOn(world.clock, "after"), spyOn(world.clock, "yield")];
    const alone = spyOn(world.verification, "steps");
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 1900);
    expect(scrubber.reading.entries).toBeWithin(148, 148 + 2 * 10);
    expect(timers.mock.calls.length).toBe(2);
    expect(turns.mock.calls.length).toBeWithin(12, 20);
    expect(alone.mock.calls.filter(([contextId]) => contextId !== nodeLogId)).toEqual([]);
    await scrubber.stop();
  });

  const signing =
    (size: number) =>
    (world: DamageWorld): void => {
      world.overrides.signedHead = async (contextId) =>
        contextId === "c" ? { contextId, generation: 1, size, root: new Uint8Array(32) } : undefined;
    };
  const faults: [report: string, spoil: (world: DamageWorld) => void | Promise<void>][] = [
    ["c 2 (1): it is missing", (world) => spoilRow(world, 2, () => undefined)],
    ["c 3 (1): it is missing", (world) => spoilRow(world, 3, () => undefined)],
    ["c 0 (0): entry 2 is erased, and no entry records that", (world) => erase(world, 2)],
    ["c 0 (0): the first 2 entries do not have the root that was signed for them", signing(2)],
    ["c 0 (0): size 4 was signed, and there are 3 entries", signing(4)],
    [
      "c 1 (1): it is not found under its key",
      (world) => {
        world.overrides.read = async (range) =>
          (await world.intact.read(range)).slice(range.key === "facts" ? 1 : 0);
      },
    ],
    [
      "c 0 (0): the context's head says 1 bytes, and its entries have 27",
      (world) => {
        const spoilt = (head: Head): Head => ({ ...head, bytes: 1 });
        world.overrides.head = (contextId) =>
          world.intact.head(contextId).then((head) => head && spoilt(head));
        world.overrides.list = async (range) =>
          (await world.intact.list(range)).map(({ contextId, head }) => ({ contextId, head: spoilt(head) }));
      },
    ],
  ];
  test.each(faults)("finds in a short context: %s", async (report, spoil) => {
    const before = damageWorld();
    await fill(before, "c", 3);
    const world = damageWorld(before.intact);
    await spoil(world);
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 100);
    expect(world.reports).toEqual([report]);
    await scrubber.stop();
  });

  test("counts 16 KiB of a large entry as one", async () => {
    const world = damageWorld();
    await fill(world, "c", 300);
    const wire = new Uint8Array(4 * 1024 * 1024);
    spoilRow(world, 1, (row) => ({ ...row, wire }));
    const scrubber = scrubberOf(world, { entriesPerSecond: 100 });
    scrubber.start();
    await pass(world, 2400);
    expect(scrubber.reading.entries).toBe(128);
    await pass(world, 400);
    expect(scrubber.reading.entries).toBe(256);
    await scrubber.stop();
  });

  test("rests while many appends wait, and goes on when they are written", async () => {
    const world = damageWorld();
    await fill(world, "c", 1000);
    let entries = 1000;
    const scrubber = scrubberOf(world, { queued: () => ({ entries }) });
    scrubber.start();
    await pass(world, 5000);
    const before = scrubber.reading.entries;
    expect(before).toBeLessThanOrEqual(128);
    entries = 256;
    await pass(world, 2000);
    expect(scrubber.reading.entries).toBe(1000);
    await scrubber.stop();
  });

  test("rests while the event loop is late", async () => {
    const world = damageWorld();
    await fill(world, "c", 1000);
    let now = 0;
    let lateMs = 30;
    const timers: (() => void)[] = [];
    const clock: Clock = {
      nowNs: () => 0n,
      monotonicMs: () => now,
      after(delayMs, callback) {
        timers.push(() => {
          now += delayMs + lateMs;
          callback();
        });
        return () => {};
      },
      yield: nextTurn,
    };
    const scrubber = scrubberOf(world, { clock });
    scrubber.start();
    const fire = async (times: number): Promise<void> => {
      for (let i = 0; i < times; i += 1) {
        for (let turns = 0; turns < 20; turns += 1) await nextTurn();
        timers.shift()?.();
      }
      for (let turns = 0; turns < 20; turns += 1) await nextTurn();
    };
    await fire(20);
    const before = scrubber.reading.entries;
    expect(before).toBeLessThanOrEqual(128);
    lateMs = 5;
    await fire(20);
    expect(scrubber.reading.entries).toBeGreaterThanOrEqual(1000);
    await scrubber.stop();
  });

  test("does nothing at rate 0 but to know what was marked before", async () => {
    const before = damageWorld();
    await fill(before, "c", 5);
    await before.damage.verified("c", 1, { damaged: [{ sequence: 2, detail: "d" }], intact: [] });
    const world = damageWorld(before.intact);
    const visited = visits(world);
    const scrubber = scrubberOf(world, { entriesPerSecond: 0 });
    scrubber.start();
    await pass(world, 1000);
    expect(visited).toEqual([]);
    expect(scrubber.reading).toEqual({ entries: 0, passes: 0, damaged: 1, lastPassAgeSeconds: undefined });
    await scrubber.stop();
  });

  test("begins at a random place, and then with everything", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b", "c", "d"]) await fill(world, contextId, 1);
    // 0x03030303 modulo five logs.
    const skipped = 0x03030303 % 5;
    const visited = visits(world);
    const scrubber = scrubberOf(world, { random: always(3) });
    scrubber.start();
    await pass(world, 500);
    const all = [nodeLogId, "a", "b", "c", "d"];
    expect(visited).toEqual([...all.slice(skipped), ...all]);
    expect(skipped).toBeGreaterThan(0);
    expect(scrubber.reading.passes).toBe(1);
    await scrubber.stop();
  });

  test("reports what it finds once, and goes on", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b"]) await fill(world, contextId, 3);
    spoilRow(world, 2, (row) => flipped(row));
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 130_000);
    expect(world.reports).toEqual([
      "a 2 (1): its bytes do not have the hash stored beside it",
      "b 2 (1): its bytes do not have the hash stored beside it",
    ]);
    expect(scrubber.reading).toMatchObject({ passes: 3, damaged: 2 });
    await scrubber.stop();
  });

  test("leaves intact pages to the screener, repeats the others, and works alone once damage is known", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b"]) await fill(world, contextId, 3);
    spoilRow(world, 2, (row) => flipped(row));
    const visited = visits(world);
    const screener = {
      isOrderIntact: mock(async () => true),
      isIntact: async () => true,
      intactPage: async (startAfter: string) => (startAfter === "" ? "a" : undefined),
    };
    const scrubber = scrubberOf(world, { screener });
    scrubber.start();
    await pass(world, 1000);
    expect([new Set(visited), scrubber.reading.damaged]).toEqual([new Set(["b"]), 1]);
    await world.clock.advance(60_000);
    await pass(world, 1000);
    expect(scrubber.reading).toMatchObject({ passes: 2, damaged: 2 });
    expect(screener.isOrderIntact).toHaveBeenCalledTimes(1);
    await scrubber.stop();
  });

  test("goes on behind a context that it cannot read, and takes that back when it can", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b", "c"]) await fill(world, contextId, 3);
    world.overrides.signedHead = (contextId) =>
      contextId === "b" ? Promise.reject(io()) : world.intact.signedHead(contextId);
    const visited = visits(world);
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 1000);
    expect(visited).toEqual([nodeLogId, "a", "b", "c", "b"]);
    expect(world.reports).toEqual(["b 0 (0): it cannot be read: malformed"]);
    expect(scrubber.reading).toMatchObject({ passes: 1, damaged: 1 });
    delete world.overrides.signedHead;
    await pass(world, 61_000);
    expect(world.reports.slice(1)).toEqual(["b 0 (0) healed"]);
    expect(scrubber.reading).toMatchObject({ passes: 2, damaged: 0 });
    await scrubber.stop();
  });

  test("waits for a storage that restarts and verifies the same context then", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b"]) await fill(world, contextId, 3);
    const visited = visits(world);
    // Three attempts, each with a read of both contexts.
    let closed = 6;
    world.overrides.read = (range) => {
      closed -= 1;
      return closed >= 0 ? Promise.reject(new StoreError("closed", "restarting")) : world.intact.read(range);
    };
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 5000);
    expect(visited).toEqual([nodeLogId, ..."abababab".split("")]);
    expect(world.reports).toEqual([]);
    await scrubber.stop();
  });

  test("reports contexts that cannot be listed and does not count the walk", async () => {
    const world = damageWorld();
    await fill(world, "a", 3);
    world.overrides.list = () => Promise.reject(io());
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 1000);
    expect(world.reports).toEqual([
      "undefined 0 (0): the commit order cannot be checked: malformed",
      "undefined 0 (0): contexts cannot be listed: malformed",
    ]);
    expect(scrubber.reading).toMatchObject({ passes: 0, damaged: 2 });
    delete world.overrides.list;
    await pass(world, 61_000);
    expect(scrubber.reading).toMatchObject({ passes: 1, damaged: 0 });
    await scrubber.stop();
  });

  test("reports a mistake of this program and goes on", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b"]) await fill(world, contextId, 3);
    const visited = visits(world);
    let isFirst = true;
    world.overrides.subtreeRoots = async () => new Uint8Array(0);
    world.overrides.read = async (range) => {
      if (isFirst) {
        isFirst = false;
        throw new TypeError("a mistake");
      }
      return world.intact.read(range);
    };
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 5000);
    expect(world.reports).toEqual(["scrub failed: TypeError: a mistake"]);
    expect(visited).toEqual([nodeLogId, "a", "b", "a", "b"]);
    expect(scrubber.reading.entries).toBe(6);
    await scrubber.stop();
  });

  test("forgets the marks of a log that a load has replaced", async () => {
    const world = damageWorld();
    for (const contextId of ["a", "b"]) await fill(world, contextId, 3);
    await world.damage.verified("a", 1, { damaged: [{ sequence: 1, detail: "d" }], intact: [] });
    const gone = 77;
    await world.damage.verified("a", gone, { damaged: [{ sequence: 1, detail: "d" }], intact: [] });
    expect(world.damage.count).toBe(2);
    const scrubber = scrubberOf(world);
    scrubber.start();
    await pass(world, 500);
    expect(world.damage.logs).toEqual([]);
    expect(world.reports.slice(2)).toEqual(["a 1 (1) healed"]);
    await scrubber.stop();
  });

  test("stops while it waits", async () => {
    const world = damageWorld();
    await fill(world, "c", 1000);
    const scrubber = scrubberOf(world, { entriesPerSecond: 1 });
    scrubber.start();
    await pass(world, 100);
    await scrubber.stop();
    expect(world.clock.pending).toBe(0);
    const { entries } = scrubber.reading;
    await pass(world, 10_000);
    expect(scrubber.reading.entries).toBe(entries);
  });
});

describe("Scrubber with stored passes", () => {
  function storedPasses({ clock }: DamageWorld): ScrubPasses {
    const stored: { beganMs?: number; endedMs?: number; verifiedThrough: string | undefined } = {
      verifiedThrough: undefined,
    };
    const ago = (ms: number | undefined): number | undefined =>
      ms === undefined ? undefined : clock.monotonicMs() - ms;
    return {
      last: async () => ({ ...stored, beganMsAgo: ago(stored.beganMs), endedMsAgo: ago(stored.endedMs) }),
      begin: async () => void Object.assign(stored, { beganMs: clock.monotonicMs(), verifiedThrough: "" }),
      advance: async (contextId) => void (stored.verifiedThrough = contextId),
      async end({ counts }) {
        Object.assign(stored, { endedMs: clock.monotonicMs(), verifiedThrough: undefined });
        if (!counts) delete stored.beganMs;
      },
    };
  }

  /** Returns the reading of a scrubber that has run for a second. */
  async function runOnce(world: DamageWorld, parts: Partial<ScrubberParts>): Promise<Scrubber["reading"]> {
    const scrubber = scrubberOf(world, parts);
    scrubber.start();
    await pass(world, 1000);
    await scrubber.stop();
    return scrubber.reading;
  }

  test("begins a pass once a week, and knows the age of another server's", async () => {
    const world = damageWorld();
    await fill(world, "a", 30);
    const passes = storedPasses(world);
    expect((await runOnce(world, { passes, others: { doesUpkeep: false } })).entries).toBe(0);
    expect((await runOnce(world, { passes })).entries).toBe(30);
    await world.clock.advance(storedPassMsMin - 10_000);
    const resting = await runOnce(world, { passes });
    expect(resting.entries).toBe(0);
    expect(resting.lastPassAgeSeconds).toBeCloseTo(storedPassMsMin / 1000, -2);
    await world.clock.advance(10_000);
    expect((await runOnce(world, { passes })).entries).toBe(30);
  });

  test("after a pass over a new ledger only the same server rests", async () => {
    const world = damageWorld();
    await fill(world, "a", 3);
    const passes = storedPasses(world);
    const first = scrubberOf(world, { passes });
    first.start();
    await pass(world, 1000);
    await world.clock.advance(3_600_000);
    await pass(world, 1000);
    await first.stop();
    expect([first.reading.passes, (await runOnce(world, { passes })).passes]).toEqual([1, 1]);
  });

  test("does not rest with damage that a restart would forget", async () => {
    const world = damageWorld();
    await fill(world, "a", 3);
    world.overrides.signedHead = () => Promise.reject(io());
    const passes = storedPasses(world);
    expect(await runOnce(world, { passes })).toMatchObject({ passes: 1 });
    expect([world.damage.hasUnmarked, (await passes.last()).verifiedThrough]).toEqual([true, ""]);
  });

  test("leaves a pass to the server that takes the upkeep over", async () => {
    const world = damageWorld();
    for (const id of ["a", "b"]) await fill(world, id, 300);
    const others = { doesUpkeep: true };
    const stored = storedPasses(world);
    const advance = (contextId: string): Promise<void> => {
      others.doesUpkeep = false;
      return stored.advance(contextId);
    };
    const scrubber = scrubberOf(world, { passes: { ...stored, advance }, others });
    scrubber.start();
    await pass(world, 1000);
    others.doesUpkeep = true;
    await pass(world, 2000);
    await scrubber.stop();
    expect([scrubber.reading.entries, (await stored.last()).verifiedThrough]).toEqual([300, "a"]);
  });

  test("goes on after the last context that it has finished before a restart", async () => {
    const world = damageWorld();
    await fill(world, "a", 300);
    await fill(world, "b", 3000);
    const passes = storedPasses(world);
    await runOnce(world, { passes });
    expect((await passes.last()).verifiedThrough).toBe("a");
    expect(await runOnce(world, { passes, entriesPerSecond: 1_000_000 })).toMatchObject({
      entries: 3000,
      passes: 1,
    });
    expect((await passes.last()).verifiedThrough).toBeUndefined();
  });
});
