import { expect, spyOn, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import { searchIndexName } from "../../../src/indexes/search/index/word-index.ts";
import { Pace } from "../../../src/indexes/search/segments/pace.ts";
import { holdCall, IndexWorld } from "../../derived/index-world.ts";
import { erase } from "../../erasure/erasing.ts";
import { append, appendMany, factsOf } from "../../support/ledger-world.ts";
import { threadTime } from "../../../src/system/thread-time.ts";

const context = (id: string): { id: string; isPrefix: boolean }[] => [{ id, isPrefix: false }];
const below = (id: string): { id: string; isPrefix: boolean }[] => [{ id, isPrefix: true }];

test("a flood leaves a gap in its own scope, and changes nothing in another", async () => {
  const server = new IndexWorld().start();
  await append(server.ledger, "a/1", { payload: "needle" });
  await server.catchUp();
  await append(server.ledger, "a/1", { payload: "another needle" });
  await append(server.ledger, "b/1", { payload: "old needle" });
  const before = await server.find("needle", below("a/"));
  await appendMany(server.ledger, "b/1", limits.searchFreshEntriesMax);
  await append(server.ledger, "b/2", { payload: "new needle" });
  expect([await server.find("needle", below("a/")), before.candidates.length]).toEqual([before, 2]);
  expect(await server.find("needle", below("b/"))).toMatchObject({
    candidates: [{ contextId: "b/2" }],
    gaps: [expect.stringContaining("the newest 5000")],
  });
  const aroundFlood = [...below("a/"), ...context("b/2")];
  expect((await server.find("needle", aroundFlood)).gaps).toEqual([]);
});

test("a search that uses up its time in the index is too broad, and the next one works", async () => {
  const server = new IndexWorld().start();
  await append(server.ledger, "c", { payload: "needle" });
  await server.catchUp();
  {
    let nowMs = 0;
    using _ = spyOn(threadTime, "nowMs").mockImplementation(() => (nowMs += limits.searchIndexMsMax + 1));
    using held = new DisposableStack();
    const isDue = Object.getOwnPropertyDescriptor(Pace.prototype, "isDue");
    held.defer(() => void Object.defineProperty(Pace.prototype, "isDue", { ...isDue }));
    Object.defineProperty(Pace.prototype, "isDue", { get: () => true });
    await expect(server.find("needle")).rejects.toMatchObject({ facts: { reason: "SEARCH_TOO_BROAD" } });
  }
  expect((await server.find("needle")).candidates).toHaveLength(1);
});

test("of large entries a search reads the newest, and names the gap", async () => {
  const server = new IndexWorld().start();
  const build = spyOn(server.engine, "buildUnstored").mockResolvedValue(undefined);
  for (let i = 0; i < 4; i += 1) await append(server.ledger, "c", { payload: new Uint8Array(3 * 2 ** 20) });
  expect((await server.find("word")).gaps).toEqual([expect.stringContaining("8 MiB")]);
  expect(build.mock.calls[0]?.[1]).toMatchObject([{ sequence: 4 }, { sequence: 3 }, { sequence: 2 }]);
});

test("while a large ledger is indexed, a search in a few contexts is whole and does not read the order", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await append(server.ledger, "a/1", { payload: "needle" });
  await server.catchUp();
  for (const id of ["a/1", "a/2"]) await append(server.ledger, id, { payload: "needle" });
  spyOn(world.store, "order").mockResolvedValue({ ...(await world.store.order()), end: 1_000_000 });
  server.calls.length = 0;
  for (const scope of [context("a/1"), below("a/")]) await server.expectPlainAnswers("needle", scope);
  expect(server.calls).not.toContain("changes");
});

test("erased entries are no gap while other contexts keep the index behind", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await append(server.ledger, "a/1", { payload: "needle" });
  await appendMany(server.ledger, "a/2", limits.searchFreshEntriesMax);
  await erase(server.ledger, "a/2");
  await server.catchUp();
  spyOn(world.store, "order").mockResolvedValue({ ...(await world.store.order()), end: 40_000 });
  expect(await server.find("needle", below("a/"))).toMatchObject({
    candidates: [{ contextId: "a/1" }],
    gaps: [],
  });
});

test("unstored segments are used again, lose erased entries, and are released", async () => {
  const world = new IndexWorld();
  const server = world.start();
  await append(server.ledger, "c");
  await server.catchUp();
  const [build, release] = [spyOn(server.engine, "buildUnstored"), spyOn(server.engine, "release")];
  await appendMany(server.ledger, "c", 3);
  await server.expectPlainAnswers("p2");
  await appendMany(server.ledger, "c", 1);
  await server.expectPlainAnswers("p5");
  expect(build.mock.calls.map(([, entries]) => entries.length)).toEqual([3, 1]);
  await erase(server.ledger, "c", 2);
  await server.expectPlainAnswers("p2");
  await world.clock.advance(5000);
  expect(release.mock.calls.flat(2)).toHaveLength(build.mock.calls.length);
});

test("a context that --index leaves out is read when it is named, and is a gap below a prefix", async () => {
  const server = new IndexWorld().start({ definition: { patterns: ["a/*"] } });
  for (const id of ["a/1", "b"]) await append(server.ledger, id, { payload: "needle" });
  await server.catchUp();
  for (const scope of [context("b"), below("a/")]) await server.expectPlainAnswers("needle", scope);
  expect(await server.find("needle")).toMatchObject({
    candidates: [{ contextId: "a/1" }],
    gaps: [expect.stringContaining("--index")],
  });
});

test("a search whose segment is dropped meanwhile begins again", async () => {
  const world = new IndexWorld();
  const [writer, reader] = [world.start(), world.start()];
  for (const payload of ["needle", "needle"]) await append(writer.ledger, "c", { payload });
  await writer.catchUp();
  const held = holdCall(reader, "read");
  const hits = reader.hits("needle");
  await held.reached;
  await erase(writer.ledger, "c", 1);
  await held.release();
  expect([await hits, reader.logged]).toEqual([["c@2"], []]);
});

test("a damaged segment is built again, and earlier ones stay", async () => {
  const world = new IndexWorld();
  const server = world.start({ builder: { batchEntriesMax: 1 } });
  await appendMany(server.ledger, "c", 3);
  await server.catchUp();
  const [first, second] = (await server.manifest())?.segments ?? [];
  world.indexStore.indexes
    .get(searchIndexName)
    ?.segments.get(second?.id ?? 0)
    ?.get(0)
    ?.fill(0, 0, 4);
  await server.expectPlainAnswers("p2 p3");
  expect(await server.manifest()).toMatchObject({ position: 1, segments: [first] });
  await server.catchUp();
  expect((await server.manifest())?.segments).toHaveLength(3);
});

test("a failure of the engine is an error that callers may retry", async () => {
  const server = new IndexWorld().start();
  spyOn(server.engine, "find").mockRejectedValue(new Error("the thread has ended"));
  expect(await factsOf(server.find("word"))).toMatchObject({
    code: "UNAVAILABLE",
    reason: "INDEX_UNAVAILABLE",
  });
});
