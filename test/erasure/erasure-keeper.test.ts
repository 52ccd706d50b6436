import { describe, expect, test } from "bun:test";
import { fillStore } from "../../src/record/backup/fill-store.ts";
import { ErasureKeeper } from "../../src/record/erasure/erasure-keeper.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import type { Store } from "../../src/record/ledger/store-port.ts";
import { type MemoryServer, memoryServer, quiet } from "../backup/memory-server.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { damageOf, erase, never, shape, worldOf } from "./erasing.ts";
import { contentsOf, tidyingCases } from "./tidying-cases.ts";

/** Lets a keeper learn the server's erasures, and gives it a database that has only the server's backup. */
async function failOver(server: MemoryServer): Promise<{ keeper: ErasureKeeper; ledger: Ledger }> {
  const standby = createMemoryStore();
  await fillStore({ backup: await server.open(), store: standby, hasher, progress: quiet });
  const { clock } = server;
  clock.wallNs += 1_000_000_000n;
  const { ledger, store } = ledgerWorld({ store: new FaultyStore(standby), clock });
  const parts = {
    store: server.store as Store,
    hasher,
    erasures: ledger.erasures,
    clock,
    log: { warn() {} },
    rollbacks: () => 0,
  };
  const keeper = new ErasureKeeper(parts);
  await keeper.learn(["c", "account", "team"]);
  Object.assign(parts, { store, rollbacks: () => 1 });
  return { keeper, ledger };
}

describe("after a failover, a server", () => {
  test.each(tidyingCases)("$name", async ({ kept, lost, left }) => {
    using server = await memoryServer();
    await kept?.(server.ledger);
    await server.take();
    await lost(server.ledger);
    const { keeper, ledger } = await failOver(server);
    await keeper.repeatLost(never);
    expect(await contentsOf(ledger)).toBe(left);
  });

  test("gives a whole erasure its old sequence, once, also in a context that the standby lacks", async () => {
    using server = await memoryServer();
    await server.take();
    for (const contextId of ["c", "team"]) {
      await append(server.ledger, contextId);
      await erase(server.ledger, contextId);
    }
    const { keeper, ledger } = await failOver(server);
    await keeper.repeatLost(never);
    await keeper.repeatLost(never);
    expect([await shape(ledger, "c"), await shape(ledger, "team")]).toEqual(["- - - R", "- R"]);
    expect([await damageOf(ledger, "c"), await damageOf(ledger, "team")]).toEqual([[], []]);
  });

  test("refuses an erased context until it has repeated the erasure, and serves the others", async () => {
    using server = await memoryServer();
    for (const contextId of ["c", "team"]) await append(server.ledger, contextId);
    await server.take();
    await erase(server.ledger, "c");
    const { keeper, ledger } = await failOver(server);
    ledger.guardContexts((contextId) => keeper.checkContext(contextId));
    for (const call of [append, shape])
      await expect(call(ledger, "c")).rejects.toMatchObject({ code: "UNAVAILABLE" });
    await erase(ledger, "team");
    await keeper.learn(["team"]);
    await append(ledger, "team");
    await keeper.repeatLost(never);
    await append(ledger, "c");
    expect([await shape(ledger, "c"), await shape(ledger, "team")]).toEqual([
      "- - - R payload",
      "- R payload",
    ]);
  });

  test("does not take a new entry for the lost checkpoint at its sequence", async () => {
    using server = await memoryServer();
    await server.take();
    await append(server.ledger, "c", { payload: "lost" });
    await erase(server.ledger, "c", 1, 2, { reason: "thread pruned" });
    const { keeper, ledger } = await failOver(server);
    await append(ledger, "c", { payload: "new" });
    await keeper.repeatLost(never);
    expect(await contentsOf(ledger)).toBe("p1 p2 new");
  });
});

test("a request for pruned entries is recorded, once", async () => {
  const { ledger } = await worldOf(2);
  for (const reason of ["thread pruned", "thread pruned", "asked", "asked"])
    await erase(ledger, "c", 1, 1, { reason });
  expect(await shape(ledger, "c")).toBe("- p2 R R");
});
