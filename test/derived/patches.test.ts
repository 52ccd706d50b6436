/** Segments of many rows lose erased entries in place, and segments of 0.3.0 answer until they are replaced. */

import { expect, spyOn, test } from "bun:test";
import { NoRoomError } from "../../src/record/ledger/store-port.ts";
import { searchIndexName } from "../../src/indexes/search/index/word-index.ts";
import { termHash } from "../../src/indexes/search/segments/format/hashes.ts";
import { headerRow, rowNumber, sections } from "../../src/indexes/search/segments/format.ts";
import { Header } from "../../src/indexes/search/segments/format/header.ts";
import { Postings, RunCursor } from "../../src/indexes/search/segments/format/term-pages.ts";
import { parseQueryText } from "../../src/indexes/search/text/query-text.ts";
import { erase } from "../erasure/erasing.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { type IndexServer, IndexWorld, never, queryOf, type ServerOptions } from "./index-world.ts";

/** Returns an index with one segment of about 30 rows. */
async function indexed(options: ServerOptions = {}): Promise<{ world: IndexWorld; server: IndexServer }> {
  const world = new IndexWorld();
  const server = world.start(options);
  const numbers = (entry: number): string => Array.from({ length: 200 }, (_, i) => 200 * entry + i).join(" ");
  await appendBatch(
    server.ledger,
    "a",
    Array.from({ length: 130 }, (_, i) => ({ payload: `common ${numbers(i)}` })),
  );
  await appendBatch(server.ledger, "b", [{ payload: "common secret" }, { payload: "common harmless C++" }]);
  await server.catchUp();
  return { world, server };
}

/** Returns the term and ordinal of each stored posting, whatever the holes are. */
function storedPostings({ indexStore }: IndexWorld): [hash: number, ordinal: number][] {
  const found: [number, number][] = [];
  for (const rows of indexStore.indexes.get(searchIndexName)?.segments.values() ?? []) {
    const firstHashes = Header.parse(rows.get(headerRow) ?? new Uint8Array(0))?.termDirectory.firstHashes;
    for (const [page, firstHash] of firstHashes?.entries() ?? []) {
      const run = new RunCursor(rows.get(rowNumber(sections.terms, page)) ?? new Uint8Array(0), firstHash);
      for (const postings = new Postings(); run.next(); postings.count = 0) {
        run.read(postings, 0, Infinity);
        for (const ordinal of postings.ordinals.subarray(0, postings.count)) found.push([run.hash, ordinal]);
      }
    }
  }
  return found;
}

async function hasWord(world: IndexWorld, server: IndexServer, word: string): Promise<boolean> {
  const wanted = termHash((await server.manifest())?.seed ?? 0, word);
  return storedPostings(world).some(([hash]) => hash === wanted);
}

test("an erasure writes only the rows with its words, and other servers notice", async () => {
  const { world, server } = await indexed();
  const other = world.start();
  await other.expectPlainAnswers("common secret");
  const before = storedPostings(world);
  const stage = spyOn(world.indexStore, "stage");
  await erase(server.ledger, "b", 1);
  expect(stage.mock.calls.flatMap(([, , , rows]) => rows).length).toBeLessThanOrEqual(4);
  expect(storedPostings(world)).toEqual(before.filter(([, ordinal]) => ordinal !== 130));
  await erase(server.ledger, "a", 70);
  for (const asked of [server, other]) await asked.expectPlainAnswers("common secret harmless 13801");
  await server.catchUp();
  expect([server.job.progress.reading?.entries, server.logged, other.logged]).toEqual([130, [], []]);
});

test("a truncation leaves holes, beside which the same sequences are indexed again", async () => {
  const { world } = await indexed({ hasRemovals: true });
  await world.truncate("b", 0);
  const server = world.start({ hasRemovals: true });
  await appendBatch(server.ledger, "b", [{ payload: "common later" }]);
  await server.expectPlainAnswers("common secret later");
  await server.catchUp();
  await server.expectPlainAnswers("common secret later");
  expect(await hasWord(world, server, "secret")).toBe(false);
});

test("a crash between the rows and the manifest costs no segment", async () => {
  const { world, server } = await indexed();
  server.beforeCall = (name) => void (name === "stage" && server.crashAfter(0, true));
  await erase(server.ledger, "b", 1).catch(() => {});
  const next = world.start();
  await next.expectPlainAnswers("common secret");
  expect([await hasWord(world, next, "secret"), next.logged]).toEqual([false, []]);
});

test("with a full disk the whole segment is rewritten", async () => {
  const { world, server } = await indexed();
  spyOn(world.indexStore, "stage").mockRejectedValueOnce(new NoRoomError("write", "no room"));
  await erase(server.ledger, "b", 1);
  expect((await server.manifest())?.segments.map(({ entries }) => entries)).toEqual([131]);
  expect(await hasWord(world, server, "secret")).toBe(false);
});

test("an outdated segment is replaced, and an erasure meanwhile is not undone", async () => {
  const { world, server } = await indexed();
  await markOutdated(server);
  server.job.progress.note(await server.derived.snapshot());
  expect([server.job.progress.reading?.lag, await server.hits("secret")]).toEqual([132, ["b@1"]]);
  const merge = server.engine.merge.bind(server.engine);
  spyOn(server.engine, "merge").mockImplementationOnce(async (...given) => {
    await erase(server.ledger, "b", 1);
    return await merge(...given);
  });
  await server.step();
  expect(await hasWord(world, server, "secret")).toBe(false);
  await server.catchUp();
  expect([server.job.progress.reading?.lag, await hasWord(world, server, "secret")]).toEqual([0, false]);
  await server.expectPlainAnswers("common secret C++");
});

async function markOutdated(server: IndexServer): Promise<void> {
  await server.derived.writer.edit(async (edit) => {
    const [segment] = edit.manifest?.segments ?? [];
    if (segment !== undefined) await edit.replace([segment], { ...segment, revision: undefined });
  });
}

test.each(["search", "erasure"])("a patch that was never published is no damage to a %s", async (call) => {
  const { world, server } = await indexed();
  const other = world.start();
  await other.hits("common");
  server.beforeCall = (name) => void (name === "stage" && server.crashAfter(0, true));
  await erase(server.ledger, "b", 1).catch(() => {});
  if (call === "search") await other.expectPlainAnswers("secret harmless");
  await other.derived.forget(() => [{ contextId: "b", from: 1, through: 1 }]);
  expect([(await other.manifest())?.segments.map(({ holes }) => holes), other.logged]).toEqual([[1], []]);
});

test("the replacement of an outdated segment leaves out sequences that a later one has", async () => {
  const { world } = await indexed({ hasRemovals: true });
  await world.truncate("b", 1);
  const server = world.start({ hasRemovals: true });
  await appendBatch(server.ledger, "b", [{ payload: "common later" }]);
  await server.catchUp();
  await markOutdated(server);
  await server.catchUp();
  await server.expectPlainAnswers("common secret later");
});

test("an outdated segment has C++ under c, as a new one does too, and a gap for beginnings", async () => {
  const { server } = await indexed();
  const ranking = { kind: "words", words: parseQueryText("3f2a9c1").words, near: false } as const;
  const gaps = async (): Promise<readonly string[]> =>
    (await server.index.find({ ...queryOf(""), ranking }, never)).gaps;
  expect([await server.hits("C"), await gaps()]).toEqual([["b@2"], []]);
  await markOutdated(server);
  expect([await server.hits("C++"), await gaps()]).toEqual([["b@2"], [expect.stringContaining("whole")]]);
});
