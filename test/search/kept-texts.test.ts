import { afterEach, beforeEach, expect, test } from "bun:test";
import { Footprint } from "../../src/answers/search/conversations/footprint.ts";
import { KeptTexts } from "../../src/answers/search/conversations/kept-texts.ts";
import { type SearchCall, TextReader } from "../../src/answers/search/conversations/text-reader.ts";
import { nameTableOf } from "../../src/core/attribute-names.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import { shares } from "../../src/core/memory-shares.ts";
import type { Foundation } from "../../src/server/foundation.ts";
import { keptTextsOf } from "../../src/server/searched-texts.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { storedSpans, traceContext } from "../conversations/written-traces.ts";
import { erase } from "../erasure/erasing.ts";
import { append } from "../support/ledger-world.ts";

const chat = "otel/shop/a";
const { searchedTextsBytes } = shares;
let world: CatalogWorld;
let keptTexts: KeptTexts;
let entriesRead = 0;

beforeEach(async () => {
  world = catalogWorld();
  keptTexts = new KeptTexts(world.clock);
  await say(1, 1, "one");
  await say(2, 2, "two");
});
afterEach(() => Object.assign(shares, { searchedTextsBytes }));

async function say(trace: number, id: number, content: string, only = ""): Promise<void> {
  const attributes = {
    "session.id": "a",
    "gen_ai.operation.name": "chat",
    "gen_ai.output.messages": JSON.stringify([{ role: "assistant", parts: [{ type: "text", content }] }]),
  };
  for (const [contextId, entries] of await storedSpans([{ trace, id, service: "shop", attributes }]))
    for (const { key, payload, metadata } of contextId.startsWith(only) ? entries : [])
      await append(world.ledger, contextId, {
        key,
        payload,
        metadata: clientMetadata(Object.entries(metadata)),
      });
}

function readerOf(more: Partial<SearchCall> = {}, bytesMax = Infinity): TextReader {
  entriesRead = 0;
  return new TextReader({ ...world.call(), keptTexts, onRead: () => (entriesRead += 1), ...more }, bytesMax);
}

async function said(reader = readerOf(), bytesMax = Infinity): Promise<string[] | undefined> {
  return (await reader.messagesOf(chat, bytesMax))?.flatMap(({ spoken }) => spoken || []).toSorted();
}

test("a second search reads no entry, until the texts expire", async () => {
  await said();
  expect([await said(), entriesRead]).toEqual([["one", "two"], 0]);
  await world.clock.advance(600_000);
  expect(keptTexts.get(chat)).toBeUndefined();
});

test("a new turn, a late span and an erasure that nobody has told of are seen", async () => {
  await said();
  await say(3, 3, "new");
  expect(await said()).toEqual(["new", "one", "two"]);
  await say(1, 4, "late", traceContext(1));
  expect(await said()).toContain("late");
  await erase(world.ledger, traceContext(2), 1);
  expect(await said()).not.toContain("two");
});

test("callers with different rights each get their own texts", async () => {
  const tenant = world.call(chat, traceContext(1));
  for (let round = 0; round < 2; round += 1)
    expect([await said(readerOf(tenant)), await said()]).toEqual([["one"], ["one", "two"]]);
});

test("other attribute names need another reading", async () => {
  await said();
  await said(readerOf({ attributeNames: { load: async () => nameTableOf([], 1) } }));
  expect(entriesRead).toBeGreaterThan(0);
});

test("kept texts meet the bounds of a search as a reading does", async () => {
  const thrice = async (reader: TextReader, bound: number): Promise<unknown[]> =>
    await Array.fromAsync([bound, Infinity, bound], (each) => said(reader, each));
  for (let bytes = 0; bytes < 4000; bytes += 200)
    expect(await thrice(readerOf({}, 2 * bytes), bytes)).toEqual(
      await thrice(readerOf({ keptTexts: undefined }, 2 * bytes), bytes),
    );
  expect(await said(readerOf(), 1)).toBeUndefined();
});

test("a conversation that was too large is not read again for the same bound", async () => {
  await said(readerOf(), 1);
  expect([await said(readerOf(), 1), entriesRead]).toEqual([undefined, 0]);
});

test("a server drops the texts at an erasure, also those that are being read", async () => {
  const server = { config: {}, clock: world.clock, local: world.ledger, draining: world.call().signal };
  keptTexts = keptTextsOf(server as unknown as Foundation) ?? expect.unreachable();
  await said();
  const reading = keptTexts.get(chat) ?? expect.unreachable();
  const keep = keptTexts.keeperOf(chat);
  await erase(world.ledger, traceContext(2), 1);
  keep(reading);
  expect(keptTexts.get(chat)).toBeUndefined();
});

test("the longest unused texts make room", async () => {
  await said();
  const reading = keptTexts.get(chat) ?? expect.unreachable();
  Object.assign(shares, { searchedTextsBytes: 20_000 });
  for (let at = 0; at < 100; at += 1) {
    keptTexts.keeperOf(`${at}`)(reading);
    keptTexts.get(chat);
  }
  expect([chat, "0", "99"].filter((id) => keptTexts.get(id))).toEqual([chat, "99"]);
});

test("a footprint holds only while its lists have the same contexts", async () => {
  const [footprint, call] = [new Footprint(), world.call()];
  await footprint.recording(call.ledger).list({ prefix: "session/", startAfter: "", limit: 10 });
  expect(await footprint.holdsFor(call)).toBe(true);
  await append(world.ledger, "session/subagent");
  expect(await footprint.holdsFor(call)).toBe(false);
});
