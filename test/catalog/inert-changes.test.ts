/** Contexts that are no conversations cost the catalog no mark and no reading, until an entry or an erasure makes them one. */

import { expect, test } from "bun:test";
import { partsKeyPrefix } from "../../src/client/split-value.ts";
import { sampleEntries } from "../../src/readers/conversation.ts";
import { append, appendBatch, appendMany } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say, storeTraced, traceIds } from "./chats.ts";
import { freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

const message = JSON.stringify({ role: "user", content: "hello" });

async function markedIds({ catalog, catalogStore }: CatalogWorld): Promise<string[]> {
  while ((await catalog.writer.follow())?.behind !== 0);
  return [...catalogStore.tables.marks.keys()].toSorted();
}

/** Returns the ids of the rows. */
async function expectFresh({ call }: CatalogWorld): Promise<string[]> {
  const rows = await rowsIn(await viewOf(call()));
  expect(rows).toEqual(await freshRows(call()));
  return rows.map(({ id }) => id);
}

test("bytes, texts and JSON without a message get no mark and no reading, however many they are", async () => {
  const world = catalogWorld();
  const payloads = ["", "\0\u{1}", "text", "{", '{"order":7,"role":"admin"}', "[1,2]", '"user"'];
  for (const [at, payload] of payloads.entries())
    await append(world.ledger, `orders/${at}`, { key: "user", payload });
  await appendMany(world.ledger, "log", 3 * sampleEntries);
  expect(await markedIds(world)).toEqual([]);
  await appendMany(world.ledger, "log", 1);
  expect([await markedIds(world), await expectFresh(world), world.reads]).toEqual([[], [], []]);
});

test.each([
  ["a message", "a", { payload: message }],
  ["a list after a byte order mark", "a", { payload: `\u{feff} \n[${message}]` }],
  ["a framework's key", "a", { key: "line:user", payload: "x" }],
  ["a framework's metadata", "a", { key: "item:x", payload: "x", metadata: [["sdk", "python"]] }],
  ["a part of a value", "a", { key: `${partsKeyPrefix}1`, payload: "x" }],
  ["a pointer", "otel/shop/a", { key: "trace", payload: "x" }],
  ["the id of a member", "agent/histories/a", { payload: "x" }],
  ["the id of a store", "users/7/", { payload: "x" }],
] as const)("%s is marked among inert entries", async (_, contextId, entry) => {
  const world = catalogWorld();
  await appendBatch(world.ledger, contextId, [{ payload: "before" }, entry, { payload: "after" }]);
  expect(await markedIds(world)).toEqual([contextId]);
});

test("a message makes a conversation of a context that was passed over, also after a restart", async () => {
  const before = catalogWorld();
  await appendMany(before.ledger, "chat", sampleEntries - 1);
  expect(await expectFresh(before)).toEqual([]);
  await say(before.ledger, "chat", "hello");
  expect(await expectFresh(catalogWorld(before, before.catalogStore))).toEqual(["chat"]);
});

test("a message after a full sample counts once an erasure has made room for it", async () => {
  const world = catalogWorld();
  await appendMany(world.ledger, "chat", sampleEntries);
  await say(world.ledger, "chat", "hello");
  expect([await markedIds(world), await expectFresh(world)]).toEqual([[], []]);
  const input = { contextId: "chat", from: 1n, to: 1n, by: "", reason: "", idempotencyKey: "" };
  await world.ledger.erasures.erase(input, new AbortController().signal);
  expect(await expectFresh(world)).toEqual(["chat"]);
  await world.catalog.writer.clear();
  expect(await expectFresh(world)).toEqual(["chat"]);
});

test("an inert entry makes the row of its conversation stale, and renews its mark", async () => {
  const world = catalogWorld();
  await storeTraced(world.ledger);
  await say(world.ledger, "chat", "hello");
  await expectFresh(world);
  await say(world.ledger, "new", "hello");
  await markedIds(world);
  const { version } = world.catalogStore.tables;
  for (const id of ["chat", "new", ...traceIds]) await appendMany(world.ledger, id, 1);
  expect(await markedIds(world)).toContain("chat");
  expect(world.catalogStore.tables.marks.get("new")?.last).toBeGreaterThan(version);
  await expectFresh(world);
});
