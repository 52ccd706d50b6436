/** The eraser alone, on a context whose state the test changes. */

import { expect, spyOn, test } from "bun:test";
import { erasureIn } from "../../src/core/erasure.ts";
import { Eraser } from "../../src/record/erasure/eraser.ts";
import { Recorder } from "../../src/record/erasure/recorder.ts";
import type { ContextState } from "../../src/record/ledger/context-state.ts";
import { appendMany, factsOf, get, type LedgerWorld } from "../support/ledger-world.ts";
import { changePayload, erase, never, request, shape, worldOf } from "./erasing.ts";

type State = { -readonly [Name in "id" | "head" | "cuts" | "shared" | "pin"]: ContextState[Name] };

interface EraserWorld extends LedgerWorld {
  readonly eraser: Eraser;
  /** The eraser's view of context `c`. */
  readonly state: State;
  pendingCount(): Promise<number>;
}

/** Returns a context `c` with two entries, and a pending record that erases the first. */
async function eraserWorld(): Promise<EraserWorld> {
  const world = await worldOf(2);
  const { ledger, store } = world;
  await ledger.erasures.record(request("c", 1));
  const pin = (): Disposable => new DisposableStack();
  const state: State = { id: "c", head: await store.head("c"), cuts: 0, shared: undefined, pin };
  const eraser = new Eraser({
    ...ledger["inside"],
    contexts: { load: async () => state },
    watches: { advanced() {} },
  });
  const pendingCount = async (): Promise<number> =>
    (await store.pendingErasures({ log: 0, sequence: 0 }, 9)).length;
  return { ...world, eraser, state, pendingCount };
}

test.each([
  ["is not committed", { latest: 2 }],
  ["is in a replaced log", { log: 99 }],
])("a record that %s is not read, and stays pending", async (_, change) => {
  const { ledger, store, eraser, state, pendingCount } = await eraserWorld();
  state.head &&= { ...state.head, ...change };
  store.reads.length = 0;
  await eraser.carryOut();
  expect(store.reads).toEqual([]);
  expect([await shape(ledger, "c"), await pendingCount()]).toEqual(["p1 p2 R", 1]);
});

test("a fork while rows are read leaves them as they are", async () => {
  const { ledger, store, eraser, state, pendingCount } = await eraserWorld();
  store.editPage = (page) => {
    state.cuts += 1;
    return page;
  };
  await eraser.carryOut();
  expect([await shape(ledger, "c"), await pendingCount()]).toEqual(["p1 p2 R", 1]);
});

test("a fork during the wipe leaves the record pending", async () => {
  const { store, eraser, state, pendingCount } = await eraserWorld();
  spyOn(store, "wipe").mockImplementation(async () => void (state.cuts += 1));
  await eraser.carryOut();
  expect(await pendingCount()).toBe(1);
});

test("carrying out one log leaves the records of others alone", async () => {
  const { ledger, store } = await worldOf(1);
  await appendMany(ledger, "d", 1);
  for (const contextId of ["c", "d"]) await ledger.erasures.record(request(contextId, 1));
  await new Eraser(ledger["inside"]).carryOut({ log: (await store.head("c"))?.log });
  expect([await shape(ledger, "c"), await shape(ledger, "d")]).toEqual(["- R", "p1 R"]);
});

test("a damaged entry with other copies is marked for repair, and is not erased before", async () => {
  const { store, eraser, state, pendingCount } = await eraserWorld();
  state.shared = { holders: 2 } as State["shared"];
  changePayload(store, "p1", "p7");
  const wipe = spyOn(store, "wipe");
  expect(await factsOf(eraser.carryOut())).toMatchObject({ reason: "ENTRY_DAMAGED", sequence: 1 });
  expect([eraser.erased, await pendingCount()]).toEqual([0, 1]);
  expect(await store.damaged(9)).toMatchObject([{ sequence: 1 }]);
  expect(wipe).toHaveBeenCalledTimes(1);
});

test("a damaged entry without other copies is erased", async () => {
  const { ledger, store, eraser } = await eraserWorld();
  changePayload(store, "p1", "p7");
  await eraser.carryOut();
  expect(await shape(ledger, "c")).toBe("- p2 R");
});

test("a missing row fails the erasure", async () => {
  const { store, eraser } = await eraserWorld();
  store.editPage = (page) => page.filter(({ sequence }) => sequence !== 1);
  expect(await factsOf(eraser.carryOut())).toMatchObject({ reason: "ENTRY_DAMAGED", sequence: 1 });
  expect(eraser.erased).toBe(0);
});

test("a damaged entry does not fail the finish of earlier erasures, and its record stays pending", async () => {
  const { ledger, store, pendingCount } = await eraserWorld();
  store.editPage = (page) => page.filter(({ sequence }) => sequence !== 1);
  const wipe = spyOn(store, "wipe");
  await ledger.erasures.finishEarlier(never);
  expect(await pendingCount()).toBe(1);
  expect(wipe).toHaveBeenCalledTimes(1);
});

test("a caller that gives up does not end the earlier erasures for another", async () => {
  const { ledger, store, pendingCount } = await eraserWorld();
  const impatient = new AbortController();
  store.editPage = (page) => {
    impatient.abort();
    return page;
  };
  const results = await Promise.allSettled(
    [impatient.signal, never].map((signal) => ledger.erasures.finishEarlier(signal)),
  );
  expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled"]);
  expect([await shape(ledger, "c"), await pendingCount()]).toEqual(["- p2 R", 0]);
});

test("the time of a damaged entry does not go into a record", async () => {
  const { ledger, store } = await worldOf(1);
  changePayload(store, "p1", "p7");
  await ledger.erasures.record(request("c", 1));
  expect((await get(ledger, "c", { afterSequence: 1n })).entries.map(erasureIn)).toMatchObject([
    { lastAtNs: 0n },
  ]);
});

test.each([
  ["begins later", { from: 5, to: 10, lastAtNs: 0n }],
  ["was meant for another history", { from: 1, to: 10, lastAtNs: 7n }],
])("no entry is skipped because of an earlier record that %s", async (_, range) => {
  const { ledger } = await worldOf(20);
  await new Recorder(ledger["inside"]).append("c", { ...range, isWhole: false, by: "operator", reason: "" });
  await ledger.erasures.record(request("c", 1, 20));
  await ledger.erasures.finishPending();
  expect(await shape(ledger, "c")).not.toContain("p");
});

test("a context stays listed if an entry came between a whole erasure and its record", async () => {
  const { ledger } = await worldOf(2);
  const erasure = { from: 1, to: 1, lastAtNs: 0n, isWhole: true, by: "operator", reason: "" };
  await new Recorder(ledger["inside"]).append("c", erasure);
  await ledger.erasures.finishPending();
  expect((await ledger.list({ prefix: "", startAfter: "", limit: 0 })).contexts).toHaveLength(1);
});

test("a context stays listed after an erasure of a range", async () => {
  const { ledger } = await worldOf(2);
  await erase(ledger, "c", 1, 2);
  expect((await ledger.list({ prefix: "", startAfter: "", limit: 0 })).contexts).toHaveLength(1);
});

test("a record with no time of its last entry applies", async () => {
  const { ledger } = await worldOf(1);
  const erasure = { from: 1, to: 1, lastAtNs: 0n, isWhole: false, by: "operator", reason: "" };
  await new Recorder(ledger["inside"]).append("c", erasure);
  await ledger.erasures.finishPending();
  expect(await shape(ledger, "c")).toBe("- R");
});

test("erasures of one moment share a wipe, and a damaged context stays pending alone", async () => {
  const { ledger, store } = await worldOf(1);
  const ids = Array.from({ length: 20 }, (_, at) => `many/${at}`);
  for (const id of [...ids, "sound"]) await appendMany(ledger, id, 2);
  const wipes = spyOn(store, "wipe");
  const results = await Promise.all(ids.map((id) => erase(ledger, id)));
  expect(results.flatMap(({ pending }) => pending)).toEqual([]);
  expect(wipes.mock.calls.length).toBeLessThan(3);

  await appendMany(ledger, "damaged", 3);
  store.editPage = (page) =>
    page.filter(({ sequence, wire }) => !(sequence === 3 && Buffer.from(wire).includes("p3")));
  const [sound, damaged] = await Promise.all([erase(ledger, "sound"), erase(ledger, "damaged")]);
  expect([sound.pending.length, damaged.pending.length]).toEqual([0, 1]);
  expect(await shape(ledger, "sound")).toBe("- - R");
});
