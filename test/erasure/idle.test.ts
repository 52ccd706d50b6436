import { describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { accessContextId, progressContextId } from "../../src/core/own-contexts.ts";
import {
  groupOf,
  parseIdleRetention,
  parseRetention,
  retentionOf,
  type RetentionRule,
} from "../../src/core/retention.ts";
import { Recorder } from "../../src/record/erasure/recorder.ts";
import type { RetentionPeers } from "../../src/record/erasure/retention.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { append, appendMany, entriesOf, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { sized } from "../support/sized.ts";
import { until } from "../support/until.ts";
import { never, shape } from "./erasing.ts";

const secondNs = 1_000_000_000n;
const idle = (...texts: string[]): RetentionRule[] => texts.flatMap((text) => parseIdleRetention(text) ?? []);

async function listed(ledger: Ledger): Promise<string[]> {
  const { contexts } = await ledger.list({ prefix: "", startAfter: "", limit: 1000 });
  return contexts.map(({ contextId }) => contextId);
}

async function record(
  { ledger, clock }: LedgerWorld,
  rules: RetentionRule[],
  seconds: number,
  peers: RetentionPeers = ledger.erasures,
): Promise<void> {
  clock.wallNs += BigInt(seconds) * secondNs;
  for (const rule of rules)
    if (rule.ageMs < Infinity) await ledger.erasures.expire(rule, rules, peers, never);
}

/** Lets time pass, runs one round, carries its records out, and returns the listed contexts. */
async function after(...args: Parameters<typeof record>): Promise<string[]> {
  const [{ ledger }] = args;
  await record(...args);
  await ledger.erasures.finishPending();
  return await listed(ledger);
}

test("a context in use keeps its old entries; an idle one is erased once, and can be used again", async () => {
  const [world, rules] = [ledgerWorld(), idle("*=10s")];
  const { ledger } = world;
  const own = [accessContextId, progressContextId];
  for (const id of ["a", "b", ...own]) await appendMany(ledger, id, 2);
  expect(await after(world, rules, 9)).toEqual(["a", "b", ...own]);
  await appendMany(ledger, "a", 1);
  expect([await after(world, rules, 2), await shape(ledger, "a")]).toEqual([["a", ...own], "p1 p2 p3"]);
  for (const seconds of [8, 20, 20]) await after(world, rules, seconds);
  expect([await shape(ledger, "a"), await shape(ledger, "b")]).toEqual(["- - - R", "- - R"]);
  expect((await entriesOf(ledger, "a"))[0]?.erased).toMatchObject({
    by: "retention",
    reason: "idle for 10s",
  });
  await appendMany(ledger, "b", 1);
  expect([await after(world, rules, 9), await shape(ledger, "b")]).toEqual([["b", ...own], "- - R p4"]);
  expect([await after(world, rules, 2), await shape(ledger, "b")]).toEqual([own, "- - R - R"]);
});

test("a record that is still pending after the age causes no second one", async () => {
  const [world, rules] = [ledgerWorld(), idle("*=1s")];
  await appendMany(world.ledger, "c", 1);
  for (let round = 0; round < 3; round += 1) await record(world, rules, 5);
  expect(await shape(world.ledger, "c")).toBe("p1 R");
});

describe("an append between the look at a context and its record keeps the whole context", () => {
  test.each(["committed", "queued"])("if it is %s", async (stage) => {
    const [world, rules] = [ledgerWorld(), idle("*=10s")];
    const { ledger, store } = world;
    await appendMany(ledger, "c", 1);
    let appending: Promise<unknown> | undefined;
    const leads = async (): Promise<boolean> => {
      if (stage === "queued") store.hold();
      appending = append(ledger, "c", { payload: "late" });
      if (stage === "committed") await appending;
      return true;
    };
    await record(world, rules, 11, { leads });
    store.release();
    await appending;
    expect([await after(world, rules, 1), await shape(ledger, "c")]).toEqual([["c"], "p1 late"]);
    expect(await after(world, rules, 10)).toEqual([]);
  });

  test("if another writer has stored it", async () => {
    const { ledger, store, clock } = ledgerWorld();
    await appendMany(ledger, "c", 1);
    const head = await store.head("c");
    if (head === undefined) throw new Error("the context is missing");
    await append(ledgerWorld({ store, clock }).ledger, "c", { payload: "late" });
    const erasure = { from: 1, to: 1, lastAtNs: 0n, isWhole: true, by: "", reason: "" };
    expect(await new Recorder(ledger["inside"]).appendIfUnchanged("c", head, erasure)).toBe(false);
    expect((await store.head("c"))?.latest).toBe(2);
  });
});

test("an append directly after the record stays, and its context stays listed", async () => {
  const [world, rules] = [ledgerWorld(), idle("*=10s")];
  await appendMany(world.ledger, "c", 1);
  await record(world, rules, 11);
  await appendMany(world.ledger, "c", 1);
  expect([await after(world, rules, 0), await shape(world.ledger, "c")]).toEqual([["c"], "- R p3"]);
});

test("a context that another node leads, or whose record fails, is tried again", async () => {
  const [world, rules] = [ledgerWorld(), idle("*=10s")];
  await appendMany(world.ledger, "c", 1);
  expect(await after(world, rules, 11, { leads: async () => false })).toEqual(["c"]);
  world.store.faults.push({ kind: "fails", failure: "io", written: false });
  await expect(record(world, rules, 1)).rejects.toThrow();
  await world.clock.advance(60_000);
  expect(await after(world, rules, 1)).toEqual([]);
});

test("a context that is dated in the future is idle one age after the server has seen its last entry", async () => {
  const [world, rules] = [ledgerWorld(), idle("*=10s")];
  const wrongClock = spyOn(world.clock, "nowNs").mockReturnValue(2n ** 62n);
  await appendMany(world.ledger, "c", 1);
  wrongClock.mockRestore();
  const lists: string[][] = [];
  for (const seconds of [0, 9, 1]) {
    await world.clock.advance(1000 * seconds);
    lists.push(await after(world, rules, seconds));
  }
  expect(lists).toEqual([["c"], ["c"], []]);
});

describe("the contexts of a group", () => {
  const rules = idle("p/*/*/**=10s");
  const session = ["p/x/s", "p/x/s/one", "p/x/s/two/deep"];

  test.each(session)("stay while %s is in use, and go together", async (active) => {
    const world = ledgerWorld();
    for (const id of ["p/x", "p/x/s2", ...session]) await append(world.ledger, id);
    await after(world, rules, 8);
    await append(world.ledger, active);
    expect([await after(world, rules, 8), await after(world, rules, 3)]).toEqual([
      ["p/x", ...session],
      ["p/x"],
    ]);
  });

  test("are not kept by the record that another node has written for one of them", async () => {
    const world = ledgerWorld();
    for (const id of session) await append(world.ledger, id);
    await record(world, rules, 11, { leads: async (id) => id === session[0] });
    expect(await after(world, rules, 1)).toEqual([]);
  });

  test.each([1, 3])("go one age after the server has seen %i of them dated in the future", async (count) => {
    const world = ledgerWorld();
    for (const id of session.slice(count)) await append(world.ledger, id);
    const wrongClock = spyOn(world.clock, "nowNs").mockReturnValue(2n ** 62n);
    for (const id of session.slice(0, count)) await append(world.ledger, id);
    wrongClock.mockRestore();
    world.clock.wallNs += 100n * secondNs;
    const lists: string[][] = [];
    for (const seconds of [0, 9, 1]) {
      await world.clock.advance(1000 * seconds);
      lists.push(await after(world, rules, seconds));
    }
    expect(lists).toEqual([session, session, []]);
  });

  test.each(["is dead", "hangs"])("stay while a node %s", async (state) => {
    const world = ledgerWorld();
    const { ledger } = world;
    await append(ledger, "p/x/s");
    const list: Ledger["list"] = async (range) => ({
      ...(await ledger.list(range)),
      unanswered: state === "is dead" || range.asksAllNodes === true ? ["b"] : [],
    });
    const peers: RetentionPeers = {
      leads: async () => true,
      ledger: { list, get: (asked) => ledger.get(asked) },
    };
    expect([await after(world, rules, 11, peers), await after(world, rules, 1)]).toEqual([["p/x/s"], []]);
  });
});

describe("rules", () => {
  test.each(["a/**=1d", "**=1d", "a/*/*=1d", "a/*/b/**=1d", "a/*/**/*=1d", "a/*/**=1", "a/=1d", "\n*/**=1d"])(
    "%p is none",
    (text) => expect(parseIdleRetention(text)).toBeUndefined(),
  );

  test("a group has one part of the id for each star", async () => {
    const part = fc.string({ unit: "grapheme" }).filter((text) => !/[*/\p{Cc}]/u.test(text));
    await fc.assert(
      fc.property(part, fc.array(part, { minLength: 1 }), fc.array(part), (prefix, named, below) => {
        const rules = idle(`${prefix}/${named.map(() => "*").join("/")}/**=1d`);
        const root = [prefix, ...named].join("/");
        expect(rules.map((rule) => groupOf(rule, [root, ...below].join("/")))).toEqual([root]);
      }),
    );
  });

  test("the most specific of both kinds counts", () => {
    const byAge = ["*=1s", "t/kept=forever", "u/*=1d"].flatMap((text) => parseRetention(text) ?? []);
    const rules = [...byAge, ...idle("t/*=3d", "t/*/*/**=2d", "u/*=1d")];
    const found = ["x", "t/kept", "t/a", "t/a/b", "u/a"].map((id) => retentionOf(rules, id));
    expect(found.map((rule) => `${rule?.age} ${rule?.isIdle ?? false}`)).toEqual([
      "1s false",
      "forever false",
      "3d true",
      "2d true",
      "1d true",
    ]);
  });
});

test("many contexts share commits and one wipe, and appends go on meanwhile", async () => {
  const [world, rules] = [ledgerWorld(), idle("t/*=10s")];
  const { ledger, store } = world;
  await Promise.all(Array.from({ length: 1100 }, (_, index) => append(ledger, `t/${index}`)));
  await record(world, rules, 1);
  const [erase, wipe] = [spyOn(store, "erase"), spyOn(store, "wipe")];
  const commitsBefore = store.commits.length;
  const expiring = after(world, rules, 10);
  await until("records are written", () => store.commits.length > commitsBefore);
  await append(ledger, "other");
  expect(await expiring).toEqual(["other"]);
  expect(store.commits.length - commitsBefore + erase.mock.calls.length).toBeLessThan(300);
  expect(wipe).toHaveBeenCalledTimes(1);
});

describe.each([
  ["idle contexts", parseIdleRetention],
  ["old entries", parseRetention],
])("retention of %s", (_, parse) => {
  const rules = [parse("*=100s") ?? []].flat();

  test("reads no context that has neither changed nor is due", async () => {
    const world = ledgerWorld();
    const { ledger, store } = world;
    for (const id of ["a", "b"]) await appendMany(ledger, id, 2);
    await record(world, rules, 1);
    await appendMany(ledger, "new", 1);
    const [list, lastChanged, head] = [
      spyOn(store, "list"),
      spyOn(store, "lastChanged"),
      spyOn(store, "head"),
    ];
    store.reads.length = 0;
    for (let round = 0; round < 3; round += 1) await record(world, rules, 10);
    expect([list.mock.calls, lastChanged.mock.calls, store.reads, head.mock.calls]).toEqual([
      [],
      [],
      [],
      [["new"]],
    ]);
  });

  test("erases exactly what has expired, whatever is appended and loaded between its rounds", async () => {
    const context = fc.constantFrom("a", "b", "c", "d", "e");
    const steps = fc.array(
      fc.record({
        seconds: fc.integer({ min: 1, max: 70 }),
        appended: fc.array(context, { maxLength: 2 }),
        loadedAge: fc.option(fc.nat(150), { freq: 2 }),
      }),
      { maxLength: 12, size: "max" },
    );
    await fc.assert(
      fc.property(steps, async (all) => {
        const world = ledgerWorld();
        const { ledger, clock } = world;
        const source = ledgerWorld();
        /** The times of the entries that must be left. */
        const times = new Map<string, bigint[]>();
        for (const [index, { seconds, appended, loadedAge }] of all.entries()) {
          for (const id of appended)
            times.set(id, [...(times.get(id) ?? []), (await append(ledger, id)).appendedAtNs]);
          if (loadedAge !== null) {
            const id = `loaded-${index}`;
            source.clock.wallNs = clock.wallNs - BigInt(loadedAge) * secondNs;
            times.set(id, [(await append(source.ledger, id)).appendedAtNs]);
            await loadSnapshot(ledger, id, await snapshotOf(source.ledger, id));
          }
          await after(world, rules, seconds);
          for (const [id, before] of times) {
            const young = before.filter((time) => time > clock.wallNs - 100n * secondNs);
            const kept = rules[0]?.isIdle === true && young.length > 0 ? before : young;
            times.set(id, kept);
            const left = (await entriesOf(ledger, id)).filter(({ key }) => key === "facts");
            expect(left.map(({ appendedAtNs }) => appendedAtNs)).toEqual(kept);
          }
        }
      }),
      { numRuns: sized(8, 15) },
    );
  });
});
