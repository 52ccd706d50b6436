/** An erasure leaves nothing of its entries in an index, whatever the index is doing. */

import { expect, spyOn, test } from "bun:test";
import { NoRoomError, StoreError } from "../../src/record/ledger/store-port.ts";
import { searchIndexName } from "../../src/indexes/search/index/word-index.ts";
import { erase, request } from "../erasure/erasing.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { append, appendBatch, ledgerWorld } from "../support/ledger-world.ts";
import { holdCall, type IndexServer, IndexWorld, type ServerOptions } from "./index-world.ts";

const shared = { others: { doesUpkeep: true } };

interface Indexed {
  readonly world: IndexWorld;
  readonly server: IndexServer;
  /** Counts the segments that have the hash of a word. */
  readonly holders: (word: string) => Promise<number>;
}

/** Returns an index of `c@1` with "secret" and `c@2` with "harmless". */
async function indexed(options: ServerOptions = {}): Promise<Indexed> {
  const world = new IndexWorld();
  const server = world.start(options);
  await appendBatch(server.ledger, "c", [{ payload: "secret" }, { payload: "harmless" }]);
  await server.catchUp();
  const seed = (await server.manifest())?.seed ?? 0;
  const holders = async (word: string): Promise<number> => (await world.segmentsWith([seed], word)).length;
  expect(await holders("secret")).toBe(1);
  return { world, server, holders };
}

test("the index forgets before the wipe, and keeps the other entries", async () => {
  const { world, server, holders } = await indexed();
  const atWipe: number[] = [];
  spyOn(world.store, "wipe").mockImplementation(async () => void atWipe.push(await holders("secret")));
  expect((await erase(server.ledger, "c", 1)).pending).toEqual([]);
  expect([atWipe, await holders("harmless")]).toEqual([[0], 1]);
  await server.expectPlainAnswers("secret harmless");
});

test("the job drops the terms of recent texts after an erasure on another server, and not after each batch", async () => {
  const { world, server } = await indexed(shared);
  using forgetTexts = spyOn(server.engine, "forgetTexts");
  await append(server.ledger, "d", { payload: "later" });
  await server.catchUp();
  expect(forgetTexts).not.toHaveBeenCalled();
  await world.settle(erase(world.start(shared).ledger, "c", 1));
  await world.settle(server.catchUp());
  expect(forgetTexts).toHaveBeenCalledTimes(1);
});

test("a segment that the disk has no room to copy is rewritten in its own place", async () => {
  const { world, server, holders } = await indexed();
  const { indexStore } = world;
  const stage = indexStore.stage.bind(indexStore);
  spyOn(indexStore, "stage").mockImplementation(async (...given) => {
    if ((await indexStore.segments(searchIndexName)).length > 0) throw new NoRoomError("write", "no room");
    return await stage(...given);
  });
  expect((await erase(server.ledger, "c", 1)).pending).toEqual([]);
  expect([await holders("secret"), await holders("harmless"), server.logged]).toEqual([0, 1, []]);
});

test("a rewrite in place that ends after the old segment is gone leaves no erased word, and the others come back", async () => {
  const { world, server, holders } = await indexed();
  const noRoom = new NoRoomError("write", "no room");
  spyOn(world.indexStore, "stage").mockRejectedValueOnce(noRoom).mockRejectedValueOnce(noRoom);
  expect((await erase(server.ledger, "c", 1)).pending).toHaveLength(1);
  await server.ledger.erasures.finishPending();
  await server.catchUp();
  expect([await holders("secret"), await holders("harmless")]).toEqual([0, 1]);
});

test("a disk without any room keeps the erasure pending, and the index", async () => {
  const { world, server, holders } = await indexed();
  spyOn(world.indexStore, "stage").mockRejectedValueOnce(new StoreError("full", "no room"));
  expect((await erase(server.ledger, "c", 1)).pending).toHaveLength(1);
  await server.ledger.erasures.finishPending();
  expect([await holders("secret"), await holders("harmless"), server.logged]).toEqual([0, 1, []]);
});

test.each([false, true])(
  "after a crash at any call, written or not (%p), the next start finishes",
  async (isWritten) => {
    for (let calls = 0, hasCrashed = true; hasCrashed; calls += 1) {
      const { world, server, holders } = await indexed();
      server.crashAfter(calls, isWritten);
      const wipe = spyOn(world.store, "wipe");
      const { pending } = await erase(server.ledger, "c", 1);
      expect(wipe).toHaveBeenCalledTimes(1);
      hasCrashed = server.hasCrashed;
      expect(pending.length).toBe(Number(hasCrashed));
      await world.start({ definition: { patterns: [] } }).ledger.erasures.finishPending();
      expect([await holders("secret"), await holders("harmless")]).toEqual([0, 1]);
    }
  },
);

test("an erasure does not wait for a batch that is being prepared, and the batch loses the entry", async () => {
  const { world, holders } = await indexed();
  const [reached, prepared] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const server = world.start({
    builder: { prepare: (entries) => (reached.resolve(), prepared.promise.then(() => entries)) },
  });
  await appendBatch(server.ledger, "d", [{ payload: "private" }, { payload: "public" }]);
  const step = server.step();
  await reached.promise;
  expect((await erase(server.ledger, "d", 1)).pending).toEqual([]);
  prepared.resolve();
  await step;
  expect([await holders("private"), await holders("public")]).toEqual([0, 1]);
});

test("rows that another server has staged are dropped, and that server continues without the entry", async () => {
  const { world, server, holders } = await indexed(shared);
  const other = world.start(shared);
  await appendBatch(server.ledger, "d", [{ payload: "private" }, { payload: "public" }]);
  const held = holdCall(other, "publish");
  const step = other.step();
  await held.reached;
  expect(await holders("private")).toBe(1);
  await erase(server.ledger, "d", 1);
  expect(await holders("private")).toBe(0);
  await held.release();
  await step;
  expect([await holders("private"), await holders("public")]).toEqual([0, 1]);
});

test("erasures without pause on one server do not starve the indexing of another", async () => {
  const { world, server, holders } = await indexed(shared);
  const other = world.start(shared);
  await append(server.ledger, "d", { payload: "news" });
  other.beforeCall = async (name) => {
    if (name === "stage") await outcomeOf(server.derived.forget(() => []));
  };
  await world.settle(other.step());
  expect(await holders("news")).toBe(1);
});

test("a server that has stopped in its turn delays an erasure only for a while", async () => {
  const { world, server, holders } = await indexed(shared);
  const other = world.start(shared);
  const held = holdCall(other, "segments");
  other.derived.forget(() => []).catch(reportError);
  await held.reached;
  const erasing = erase(server.ledger, "c", 1);
  expect(await outcomeOf(erasing)).toBe("still waiting");
  await world.settle(erasing);
  expect(await holders("secret")).toBe(0);
});

test("pending erasures share one rewrite of a segment", async () => {
  const { server } = await indexed();
  const contexts = Array.from({ length: 20 }, (_, i) => `many/${i}`);
  await Promise.all(contexts.map((id) => appendBatch(server.ledger, id, [{}, {}])));
  await server.catchUp();
  await Promise.all(contexts.map((id) => server.ledger.erasures.record(request(id, 1))));
  const merge = spyOn(server.engine, "merge");
  await server.ledger.erasures.finishPending();
  expect(merge).toHaveBeenCalledTimes(1);
});

test.each([
  ["fails", () => Promise.reject(new Error("the thread has ended"))],
  ["hangs", () => new Promise<never>(() => {})],
])("if the engine %s, the erasure deletes the index", async (_, merge) => {
  const { world, server } = await indexed();
  spyOn(server.engine, "merge").mockImplementation(merge);
  const erasing = erase(server.ledger, "c", 1);
  await outcomeOf(erasing);
  await world.clock.advance(60_000);
  expect([(await erasing).pending, await world.indexStore.segments(searchIndexName)]).toEqual([[], []]);
  await server.catchUp();
  await server.expectPlainAnswers("secret harmless");
});

test("an erasure that meets a stopping server stays pending, and keeps the index", async () => {
  const { server, holders } = await indexed();
  spyOn(server.engine, "merge").mockRejectedValue(new StoreError("closed", "the search index is closed"));
  expect([(await erase(server.ledger, "c", 1)).pending.length, await holders("harmless")]).toEqual([1, 1]);
});

test("a server whose staged rows were swept does not publish them", async () => {
  const { world, server, holders } = await indexed(shared);
  const other = world.start(shared);
  await append(server.ledger, "d", { payload: "news" });
  const held = holdCall(other, "publish");
  const step = other.step();
  await held.reached;
  await server.derived.writer.edit((edit) => edit.sweep());
  await held.release();
  await step;
  expect(await holders("news")).toBe(1);
});

test("a server that cannot read the index deletes it", async () => {
  const { world } = await indexed();
  await erase(world.start({ definition: { format: 0 } }).ledger, "c", 1);
  expect(await world.indexStore.segments(searchIndexName)).toEqual([]);
});

test("the rows of a damaged manifest are dropped", async () => {
  const { world, server } = await indexed();
  world.indexStore.indexes.get(searchIndexName)?.state.manifest.fill(1, 20, 21);
  await erase(server.ledger, "c", 1);
  expect(await world.indexStore.segments(searchIndexName)).toEqual([]);
});

test("the job honours the record of a server that erases without telling the index", async () => {
  const { world, server, holders } = await indexed(shared);
  await erase(ledgerWorld({ store: world.store }).ledger, "c", 1);
  expect(await holders("secret")).toBe(1);
  await server.catchUp();
  expect([await holders("secret"), await holders("harmless")]).toEqual([0, 1]);
});

test("a node that is asked about a replica that it has given away forgets that replica", async () => {
  const { world, holders } = await indexed();
  await world.truncate("c", 0);
  await world.start({ hasRemovals: true }).ledger.erasures.cleanUp(["c"]);
  expect(await holders("secret")).toBe(0);
});
