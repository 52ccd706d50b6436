import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { ContextTable } from "../../src/record/ledger/context-state.ts";
import { Trees } from "../../src/record/proofs/trees.ts";
import { append, factsOf, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";

test("the oldest contexts leave the memory, unless they are in use", async () => {
  const table = new ContextTable({ ...createMemoryStore(), head: async () => undefined });
  const used = await table.load("used");
  using _ = used.pin();
  for (let index = 0; index < limits.contextsCachedMax + 1022; index += 1) await table.load(`${index}`);
  expect([...table.all()].length).toBeLessThanOrEqual(limits.contextsCachedMax);
  expect(table.peek("used")).toBe(used);
  expect([table.peek("0"), table.peek("2000")?.id]).toEqual([undefined, "2000"]);
});

test("contexts that are used again stay longer, and the bound holds even if all are", async () => {
  const table = new ContextTable({ ...createMemoryStore(), head: async () => undefined });
  for (let index = 0; index < limits.contextsCachedMax - 512; index += 1) await table.load(`${index}`);
  await table.load("1");
  for (const state of table.all()) state.wasUsed = state.id === "3";
  for (let index = 0; index < 1024; index += 1) await table.load(`later ${index}`);
  expect([table.peek("0"), table.peek("1")?.id, table.peek("2")]).toEqual([undefined, "1", undefined]);
  expect(table.peek("3")?.id).toBe("3");
  for (const state of table.all()) state.wasUsed = true;
  for (let index = 0; index < 1023; index += 1) await table.load(`last ${index}`);
  expect([...table.all()].length).toBeLessThanOrEqual(limits.contextsCachedMax);
});

test("a context that was just returned is not evicted before its caller can pin it", async () => {
  const table = new ContextTable({ ...createMemoryStore(), head: async () => undefined });
  for (let index = 0; index < limits.contextsCachedMax - 1; index += 1) await table.load(`${index}`);
  // Appends have used all of the oldest contexts, so an eviction cannot spare each.
  for (const state of table.all()) state.wasUsed = true;
  const reading = table.load("new");
  const returned = Array.from({ length: 4096 }, (_, index) => table.load(`${index}`));
  await reading;
  expect((await Promise.all(returned)).filter((state) => table.peek(state.id) !== state).length).toBe(0);
});

test("an update of the log of logs reaches the last context while the first ones keep growing", async () => {
  const { ledger, store } = ledgerWorld();
  const busy = Array.from({ length: limits.loggedContextsMax }, (_, index) => `busy ${index}`);
  const unlogged = store.unlogged.bind(store);
  let pages = 0;
  spyOn(store, "unlogged").mockImplementation(async (...range) => {
    if (++pages < 4) await Promise.all(busy.map((id) => append(ledger, id)));
    return await unlogged(...range);
  });
  await Promise.all(busy.map((id) => append(ledger, id)));
  await append(ledger, "last");
  await ledger.updateNodeLog();
  const logged = store.commits.flatMap((commit) => commit.logged ?? []);
  expect([logged.length, logged.at(-1)?.contextId]).toEqual([busy.length + 1, "last"]);
});

test("a commit takes 256 leaves of the log of logs, and more only behind a long queue of appends", async () => {
  const { ledger, store } = ledgerWorld();
  const leaves = (): number[] =>
    store.commits.flatMap(({ logged }) => logged?.length ?? []).filter((count) => count > 0);
  const grow = (): Promise<unknown> =>
    Promise.all(Array.from({ length: 600 }, (_, index) => append(ledger, `c${index}`)));
  await grow();
  await ledger.updateNodeLog();
  expect(leaves()).toEqual([256, 256, 88]);
  await grow();
  await Promise.all([grow(), ledger.updateNodeLog()]);
  expect(leaves().slice(3)).toEqual([600]);
});

test("the next root for the log of logs reads only new leaves, unless the log has changed", async () => {
  const leaves = Uint8Array.from({ length: 32 * 600 }, (_, index) => index % 251);
  let read = 0;
  const store = {
    subtreeRoots: async () => new Uint8Array(0),
    async contentHashes(_log: number, first: number, count: number) {
      read = count;
      return leaves.slice(32 * (first - 1), 32 * (first - 1 + count));
    },
  };
  const parts = { store, hasher, turn: async () => {}, found() {} };
  const trees = new Trees(parts);
  const readFor = async (size: number): Promise<number> => {
    const expected = await new Trees(parts).frontier({ log: 1, size });
    expect(await trees.passingFrontier({ log: 1, size })).toEqual(expected);
    return read;
  };
  expect(await Array.fromAsync([3, 40, 45, 30, 300, 301], readFor)).toEqual([3, 40, 5, 30, 44, 1]);
  for (const log of [1, undefined]) {
    leaves.reverse();
    trees.forget(log);
    await readFor(log === undefined ? 320 : 310);
  }
  expect(await factsOf(trees.passingFrontier({ log: 1, size: 601 }))).toMatchObject({ sequence: 601 });
});

test.each(["time", "signal", "caller"])(
  "a spread update of the log of logs rests, until its %s ends that",
  async (end) => {
    const { ledger, store, clock } = ledgerWorld();
    await Promise.all(Array.from({ length: 500 }, (_, index) => append(ledger, `c${index}`)));
    const leaves = (): number => store.commits.flatMap((commit) => commit.logged ?? []).length;
    const stop = new AbortController();
    const updating = ledger.updateNodeLog({ ms: end === "time" ? 20 : 10_000, signal: stop.signal });
    await clock.advance(10);
    expect(leaves()).toBeWithin(1, 200);
    if (end === "signal") stop.abort();
    const other = end === "caller" ? ledger.updateNodeLog() : undefined;
    await clock.advance(30);
    await Promise.all([updating, other]);
    expect(leaves()).toBe(500);
  },
);

test("an update that outlasts its spread goes on without rests, in small pages", async () => {
  const { ledger, store, clock } = ledgerWorld();
  await Promise.all(Array.from({ length: 500 }, (_, index) => append(ledger, `c${index}`)));
  const updating = ledger.updateNodeLog({ ms: 5, signal: new AbortController().signal });
  await clock.advance(30);
  await updating;
  const pages = store.commits.flatMap((commit) => commit.logged?.length ?? []);
  expect(pages).toEqual([...Array.from({ length: 20 }, () => 24), 20]);
});
