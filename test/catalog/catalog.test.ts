/** What a question reads and waits for, and what the catalog does with rights, erasures, damage and other servers. */

import { describe, expect, spyOn, test } from "bun:test";
import type { CatalogParts } from "../../src/indexes/catalog/catalog-parts.ts";
import {
  catalogRevision,
  decodeManifest,
  encodeManifest,
  oldestDecodableRevision,
} from "../../src/indexes/catalog/manifest.ts";
import { isFeedbackContext } from "../../src/readers/feedback/contexts.ts";
import { nextTurn, outcomeOf } from "../support/ledger-clock.ts";
import { ledgerWorld, type LedgerWorld } from "../support/ledger-world.ts";
import { type CatalogCall, type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say, storeTraced, tracedId, traceIds } from "./chats.ts";
import { freshRows, rowsIn, viewOf, wholeLedger } from "./fresh-reading.ts";
import { MemoryCatalog } from "./memory-catalog.ts";

const [firstTrace = "", ...laterTraces] = traceIds;

async function idsIn(call: CatalogCall, prefix = ""): Promise<string[]> {
  return (await rowsIn(await viewOf(call, { prefix }))).map(({ id }) => id);
}

async function expectFresh(call: CatalogCall): Promise<void> {
  expect(await rowsIn(await viewOf(call))).toEqual(await freshRows(call));
}

function storedText({ catalogStore }: CatalogWorld): string {
  return Buffer.concat(
    [...catalogStore.tables.rows.values()].flatMap(({ body, line }) => [body, line]),
  ).toString();
}

/** Returns a catalog that awaits `during` after each read, with the number of earlier reads of that context. */
function interrupted(
  world: LedgerWorld,
  during: (contextId: string, earlier: number) => Promise<unknown>,
): CatalogWorld {
  const reads: string[] = [];
  const ledger: CatalogParts["ledger"] = {
    list: (range) => world.ledger.list(range),
    async get(request) {
      const result = await world.ledger.get(request);
      if (isFeedbackContext(request.contextId)) return result;
      const earlier = reads.filter((id) => id === request.contextId).length;
      reads.push(request.contextId);
      await during(request.contextId, earlier);
      return result;
    },
  };
  return catalogWorld(world, new MemoryCatalog(), { ledger });
}

describe("a question", () => {
  test("reads only what has changed, and then writes nothing, also after a restart", async () => {
    const world = catalogWorld();
    await storeTraced(world.ledger);
    await say(world.ledger, "chats/1", "hello");
    await expectFresh(world.call());
    const { call, reads, catalogStore } = catalogWorld(world, world.catalogStore);
    await say(world.ledger, "chats/1", "again");
    await expectFresh(call());
    const { version } = catalogStore.tables;
    await expectFresh(call());
    expect([reads, catalogStore.tables.version]).toEqual([["chats/1"], version]);
  });

  test("reads no conversation of another tenant or prefix", async () => {
    const { ledger, call, reads } = catalogWorld();
    for (const id of ["a/1", "b/2", "c/3", "d/4"]) await say(ledger, id, "hello");
    expect([await idsIn(call("a/*")), await idsIn(call(), "b/")]).toEqual([["a/1"], ["b/2"]]);
    await viewOf(call(), { prefix: "c/", by: "member" });
    expect(await call().catalog.relatives(call(), ["d/4"])).toEqual([]);
    expect(reads).toEqual(["a/1", "b/2", "c/3"]);
  });

  test("finds the conversation of a selected member, before and after it has a row", async () => {
    const { ledger, call } = catalogWorld();
    for (const ids of [[tracedId, firstTrace], laterTraces]) {
      await storeTraced(ledger, ids);
      const view = await viewOf(call(), { prefix: firstTrace, by: "member" });
      expect(await rowsIn(view)).toEqual(await freshRows(call()));
    }
  });

  test("finds the traces of a conversation whose own context is erased", async () => {
    const { ledger, call } = catalogWorld();
    await storeTraced(ledger);
    expect(await idsIn(call())).toEqual([tracedId]);
    await eraseAll(ledger, tracedId);
    expect(await idsIn(call())).toEqual(traceIds.toSorted());
  });

  test("stops waiting, and later waits for no change that came after its first call", async () => {
    const slow = Promise.withResolvers<void>();
    const { ledger, clock, call } = interrupted(
      ledgerWorld(),
      async (id) => id === "b" && (await slow.promise),
    );
    for (const id of ["a", "b"]) await say(ledger, id, "hello");
    const asked = call().catalog.view(call(), wholeLedger);
    for (let turns = 0; turns < 20; turns += 1) await nextTurn();
    await clock.advance(wholeLedger.waitMs);
    const backlog = await asked;
    if (backlog?.kind !== "backlog") throw new Error("it has not waited");
    expect(backlog.examined).toBe(1);
    await say(ledger, "c", "hello");
    slow.resolve();
    expect(await rowsIn(await viewOf(call(), { waitToken: backlog.waitToken }))).toHaveLength(2);
    expect(await idsIn(call())).toEqual(["a", "b", "c"]);
  });

  test.each(["isFull", "isUnusable"])("is left to the entries while the store %s", async (state) => {
    const { ledger, call, catalogStore } = catalogWorld();
    await say(ledger, "a", "hello");
    await expectFresh(call());
    await say(ledger, "b", "hello");
    Object.assign(catalogStore, state === "isFull" ? { isFull: true } : { isUsable: false });
    expect(await call().catalog.view(call(), wholeLedger)).toBeUndefined();
    Object.assign(catalogStore, { isFull: false, isUsable: true });
    await expectFresh(call());
  });

  test("fails if the catalog is emptied while it reads rows", async () => {
    const { ledger, call, catalog } = catalogWorld();
    await say(ledger, "a", "hello");
    const view = await viewOf(call());
    await catalog.writer.clear();
    await expect(rowsIn(view)).rejects.toThrow("was emptied");
  });
});

test("the feed gives a change only once reads see it", async () => {
  const { ledger, clock, catalog } = catalogWorld();
  await say(ledger, "a", "hello");
  using readable = spyOn(ledger, "readableSizeOf").mockReturnValue(0);
  const page = catalog.parts.feed.page("");
  expect(await outcomeOf(page)).toBe("still waiting");
  readable.mockReturnValue(1);
  await clock.advance(1);
  expect(await page).toMatchObject({ contextIds: ["a"] });
});

describe("rights", () => {
  test("a caller who may not read the traces gets nothing of them", async () => {
    const { ledger, call } = catalogWorld();
    await storeTraced(ledger);
    await expectFresh(call());
    const narrow = call(tracedId);
    expect(await rowsIn(await viewOf(narrow))).toMatchObject([{ id: tracedId, steps: [], users: [] }]);
    expect(await narrow.catalog.rowsWith(narrow, [tracedId])).toEqual(new Map());
  });

  test("a caller who may read only the traces is left to the entries", async () => {
    const { ledger, call } = catalogWorld();
    await storeTraced(ledger);
    const narrow = call("otel/traces/*");
    expect(await narrow.catalog.view(narrow, wholeLedger)).toBeUndefined();
    await expectFresh(call("otel/traces/*", tracedId));
  });
});

describe("during a reading", () => {
  test("a change of a context that the row has no key for yet keeps it stale", async () => {
    const world: CatalogWorld = interrupted(ledgerWorld(), async (id, earlier) => {
      if (id !== laterTraces[0] || earlier > 0) return;
      await storeTraced(world.ledger, [id]);
      await world.catalog.writer.follow();
    });
    await storeTraced(world.ledger, [tracedId, firstTrace]);
    await viewOf(world.call());
    await expectFresh(world.call());
  });

  test("an erasure keeps its text from being stored", async () => {
    const world: CatalogWorld = interrupted(ledgerWorld(), async (id, earlier) => {
      expect(storedText(world)).not.toContain("wombat");
      if (earlier === 0) await eraseAll(world.ledger, id);
    });
    await say(world.ledger, "a", "wombat");
    expect(await idsIn(world.call())).toEqual([]);
  });

  test("many erasures of other contexts do not hold it up for ever", async () => {
    const others = Array.from({ length: 100 }, (_, at) => ({ contextId: `gone/${at}`, from: 1, through: 1 }));
    const world: CatalogWorld = interrupted(ledgerWorld(), async (id) => {
      if (id === tracedId) await world.catalog.forget(() => others);
    });
    await storeTraced(world.ledger);
    await expectFresh(world.call());
  });

  test("another server stores a newer row, which stays", async () => {
    const world: CatalogWorld = interrupted(ledgerWorld(), async (id, earlier) => {
      if (earlier > 0) return;
      await say(world.ledger, id, "again");
      await viewOf(catalogWorld(world, world.catalogStore).call());
    });
    await say(world.ledger, "a", "hello");
    await expectFresh(world.call());
  });
});

describe("an erasure", () => {
  test.each([false, true])("leaves no text and no user, on a full disk: %p", async (isFull) => {
    const world = catalogWorld();
    await say(world.ledger, "a", "wombat", "user-7");
    await say(world.ledger, "b", "hello");
    await viewOf(world.call());
    expect(storedText(world)).toMatch(/user-7.*wombat/s);
    const key = (await world.catalog.writer.snapshot())?.keys.user("user-7") ?? 0;
    expect(await world.catalogStore.usedKeys([key])).toEqual([key]);
    world.catalogStore.isFull = isFull;
    await eraseAll(world.ledger, "a");
    expect(storedText(world)).not.toMatch(/user-7|wombat/);
    expect(await world.catalogStore.usedKeys([key])).toEqual([]);
  });

  test("of one trace leaves the others to a question that has begun", async () => {
    const { ledger, call } = catalogWorld();
    await storeTraced(ledger);
    const view = await viewOf(call());
    await eraseAll(ledger, firstTrace);
    expect(await rowsIn(view)).toEqual(await freshRows(call()));
  });
});

describe("the catalog is mended", () => {
  test.each(["body", "line"] as const)("if the %s of a row is damaged", async (part) => {
    const world = catalogWorld();
    await say(world.ledger, "a", "hello");
    await viewOf(world.call());
    const intact = storedText(world);
    world.catalogStore.tables.rows.get("a")?.[part].fill(7, 2, 5);
    for (const _ of [1, 2]) await expectFresh(world.call());
    expect(storedText(world)).toBe(intact);
  });

  test("if the ledger has another history", async () => {
    const before = catalogWorld();
    await say(before.ledger, "a", "hello");
    await viewOf(before.call());
    const after = catalogWorld(ledgerWorld(), before.catalogStore);
    await say(after.ledger, "b", "hello");
    expect([await idsIn(after.call()), after.logged]).toEqual([["b"], ["the catalog is built again"]]);
  });

  test("once for a new generation, although another server has the old one", async () => {
    const old = catalogWorld();
    await say(old.ledger, "a", "hello");
    const young = catalogWorld(old, old.catalogStore, { generation: 1 });
    for (const { call } of [old, young, old, young]) await expectFresh(call());
    expect([old.reads, young.reads]).toEqual([["a"], ["a"]]);
  });

  test("for a form that cannot be decoded; that of a later revision is not used, and an erasure deletes it", async () => {
    const world = catalogWorld();
    const { ledger, call, catalogStore, reads } = world;
    const revise = (revision: number): void => {
      const manifest = decodeManifest(catalogStore.tables.manifest) ?? expect.unreachable();
      catalogStore.tables = { ...catalogStore.tables, manifest: encodeManifest({ ...manifest, revision }) };
    };
    await say(ledger, "a", "wombat");
    await viewOf(call());
    revise(oldestDecodableRevision - 1);
    await viewOf(call());
    revise(catalogRevision + 1);
    expect([await call().catalog.view(call(), wholeLedger), reads]).toEqual([undefined, ["a", "a"]]);
    await eraseAll(ledger, "a");
    expect(storedText(world)).toBe("");
  });
});
