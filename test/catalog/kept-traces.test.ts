/** `why`, erasure plans and extracts of a chat whose readers are kept: the same answer as without, from fewer decoded entries. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { Walker } from "../../src/answers/causes/walker.ts";
import { ConversationErasures } from "../../src/answers/erasure/conversation-erasures.ts";
import { streamExtract } from "../../src/answers/evidence/extract/serve.ts";
import { Searcher } from "../../src/answers/search/searcher.ts";
import { entryEraser } from "../../src/api/rpc/erasure-service.ts";
import { splitValue } from "../../src/client/split-value.ts";
import { SealExtractRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import { contextsOfChat, conversationIdOf, type LongChat } from "../conversations/long-chat.ts";
import { never } from "../erasure/erasing.ts";
import { append } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { storeEntries } from "./entries-call.ts";
import { viewOf } from "./fresh-reading.ts";
import { decodedBy, transcriptOf } from "./shown-chats.ts";
import type { ReadingThreads } from "../../src/readers/threads/reading-threads.ts";
import { createReadingThreads } from "../../src/server/conversation-threads.ts";
import { decodeEntry } from "../../src/core/entry-wire.ts";
import type { GetResult } from "../../src/record/ledger/reader.ts";

const chat: LongChat = { name: "long", form: "json", turns: 12, sentences: 30 };
const id = conversationIdOf(chat);
const contexts = contextsOfChat(chat);
const traces = [...contexts].filter(([contextId]) => contextId !== id);
const spans = traces.flatMap(([, entries]) => entries).length;
const lastTraceId = traces.at(-1)?.[0] ?? "";
const unused = (): Promise<never> => Promise.reject(new Error("no search is needed"));
const index = { find: unused, statistics: unused, histogram: unused, locate: async () => undefined };

async function shownWorld(threads?: ReadingThreads): Promise<CatalogWorld> {
  const world = catalogWorld(undefined, undefined, { threads });
  await storeEntries(world.ledger, contexts);
  await viewOf(world.call());
  await transcriptOf(world.call(), id);
  return world;
}

function why({ ledger, clock, catalog }: CatalogWorld): Promise<unknown> {
  const walker = new Walker({
    index,
    clock,
    readers: catalog.refresher.readers,
    threads: catalog.parts.threads,
  });
  const request = { effects: false, inferred: true, depth: 0, limit: 0, hold() {} };
  return walker.walk(openPass(ledger), { ...request, contextId: lastTraceId, sequence: 1 }, never);
}

function plan({ ledger, clock, catalog, call }: CatalogWorld): Promise<unknown> {
  const shared = { scans: call().pool, catalog };
  const erasures = new ConversationErasures({
    ...shared,
    searcher: new Searcher({ index, clock }),
    eraseEntries: entryEraser(ledger.erasures, [], { addRecord() {} }),
    notes: { ...shared, ledger, erasures: ledger.erasures, clock },
  });
  return Array.fromAsync(erasures.erase(openPass(ledger), { conversationId: id, dryRun: true }, never));
}

async function extract(world: CatalogWorld): Promise<unknown> {
  const lastEntries = Array.from(contexts, ([contextId, { length }]) => ({
    contextId,
    sequence: BigInt(length),
  }));
  const request = create(SealExtractRequestSchema, { contextId: id, lastEntries });
  const responses = await Array.fromAsync(streamExtract(world.call(), request));
  return responses.map(({ reading }) => reading).join("");
}

test.each([why, plan, extract].map((ask) => [ask.name, ask] as const))(
  "%s uses the kept readers",
  async (_, ask) => {
    const world = await shownWorld();
    const answers: unknown[] = [];
    const withKept = await decodedBy(async () => answers.push(await ask(world)));
    world.catalog.refresher.readers.clear();
    const without = await decodedBy(async () => answers.push(await ask(world)));
    expect(answers[0]).toEqual(answers[1]);
    expect(without - withKept).toBeGreaterThanOrEqual(spans);
  },
);

const threads = createReadingThreads(3, console);
afterAll(() => threads?.stop());

test("a thread makes the same extract, and the main thread decodes nothing for it", async () => {
  const world = await shownWorld(threads);
  const expected = await extract(catalogWorld(world));
  expect(await decodedBy(async () => expect(await extract(world)).toBe(expected))).toBe(0);
});

test.each([why, plan].map((ask) => [ask.name, ask] as const))(
  "%s uses the readers that a thread has kept",
  async (_, ask) => {
    const world = await shownWorld(threads);
    const expected = await ask(catalogWorld(world));
    const fetchedSpans = async (): Promise<number> => {
      using get = spyOn(world.ledger, "get");
      expect(await ask(world)).toEqual(expected);
      const pages = await Promise.all(get.mock.results.map(({ value }) => value as Promise<GetResult>));
      return pages.flatMap(({ entries }) => entries).filter(({ wire }) => decodeEntry(wire).key === "span")
        .length;
    };
    const withKept = await fetchedSpans();
    world.catalog.refresher.readers.clear();
    expect((await fetchedSpans()) - withKept).toBeGreaterThanOrEqual(spans / 2);
  },
);

test("a kept trace is not given once it has grown, nor to a caller who may not read it", async () => {
  const world = await shownWorld();
  using port = new LedgerPort(world.call());
  using denied = new LedgerPort(world.call(id));
  expect(await port.keptTrace(lastTraceId)).toBeDefined();
  expect(await denied.keptTrace(lastTraceId)).toBeUndefined();
  await expect(denied.outlines().trace(lastTraceId)).rejects.toHaveProperty("code", "PERMISSION_DENIED");
  await append(world.ledger, lastTraceId);
  expect(await port.keptTrace(lastTraceId)).toBeUndefined();
});

test("an extract has no entry that another server has erased since it was signed", async () => {
  const world = await shownWorld();
  using _ = spyOn(world.catalog.refresher.readers, "forget").mockImplementation(() => {});
  const input = { contextId: lastTraceId, from: 1n, to: 1n, by: "", reason: "", idempotencyKey: "" };
  await world.ledger.erasures.erase(input, never);
  await expect(extract(world)).rejects.toHaveProperty("facts.reason", "ENTRY_ERASED");
});

test("a trace with a shortened span does not stand for the whole one", async () => {
  const world = catalogWorld();
  const [span] = contexts.get(lastTraceId) ?? [];
  const long = {
    ...(JSON.parse(Buffer.from(span?.payload ?? []).toString()) as object),
    note: "a".repeat(5 << 20),
  };
  for await (const { key, payload, metadata } of splitValue({ key: "span", payload: long }))
    await append(world.ledger, lastTraceId, { key, payload, metadata: Object.entries(metadata) });
  const isAbridged = async (wholeBytes: number): Promise<boolean | undefined> => {
    using port = new LedgerPort(world.call());
    const progress = new ReadProgress();
    await port.reads(lastTraceId, { progress, wholeBytes }).trace(lastTraceId);
    return progress.keptTrace(lastTraceId)?.isAbridged;
  };
  expect([await isAbridged(Infinity), await isAbridged(1 << 20)]).toEqual([false, true]);
});
