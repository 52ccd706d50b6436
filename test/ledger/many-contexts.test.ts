import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { ContextTable } from "../../src/ledger/context-state.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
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

test("an update of the log of logs reaches the last context while the first ones keep growing", async () => {
  const { ledger, store } = ledgerWorld();
  const busy = Array.from({ length: limits.loggedContextsMax }, (_, index) => `busy ${index}`);
  const unlogged = store.unlogged.bind(store);
  let pages = 0;
  spyOn(store, "unlogged").mockImplementation(async (...range) => {
    if (++pages < 4) await Promise.all(busy.map((id) => append(ledger, id)));
    return await unlogged(...range);
  });
  await append(ledger, "last");
  await ledger.updateNodeLog();
  const logged = store.commits.flatMap((commit) => commit.logged ?? []);
  expect([logged.length, logged.at(-1)?.contextId]).toEqual([busy.length + 1, "last"]);
});
