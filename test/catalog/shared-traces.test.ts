/** A trace of many chats is decoded once for all of them, and each gets what a reading of its own would give. */

import { afterEach, expect, spyOn, test } from "bun:test";
import { stepsDerivation } from "../../src/answers/steps/steps-derivation.ts";
import { nameTableOf, noNames } from "../../src/core/attribute-names.ts";
import { gauge } from "../../src/core/memory-gauge.ts";
import { ampleMemoryBytes, divideMemory, shares } from "../../src/core/memory-shares.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import { TraceReader } from "../../src/readers/formats/otel/trace-reader.ts";
import { KeptConversations } from "../../src/readers/kept-conversations.ts";
import { KeptReaders } from "../../src/readers/kept-readers.ts";
import { LedgerPort, type ReadingCall } from "../../src/readers/ledger-port.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import { inLanes } from "../../src/system/in-lanes.ts";
import { type BatchJob, spansOfJob, ticketIdOf, traceIdOf } from "../conversations/batch-job.ts";
import { changePayload, damageOf, erase } from "../erasure/erasing.ts";
import { append, appendBatch } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { halvesOf, shown, shownAfresh } from "./shown-chats.ts";

afterEach(() => divideMemory(ampleMemoryBytes));

const job: BatchJob = { name: "ticket", chats: 32, isOneTrace: true };
const traceId = `otel/traces/${traceIdOf(job)}`;
const ids = Array.from({ length: job.chats }, (_, chat) => ticketIdOf(job, chat));
const [firstId = ""] = ids;
const lanes = 4;
/** Each lane decodes the first spans before it finds that the trace is shared. */
const onceMax = job.chats + 1 + 8 * lanes;

async function worldWith(...jobs: BatchJob[]): Promise<CatalogWorld> {
  const world = catalogWorld();
  for (const each of jobs) await store(world, each);
  return world;
}

async function store({ ledger }: CatalogWorld, stored: BatchJob): Promise<void> {
  const { chats, from = 0 } = stored;
  const pointer = { context: `otel/traces/${traceIdOf(stored)}`, traceId: traceIdOf(stored) };
  const spans = spansOfJob(stored).map((span) => ({ key: "span", payload: JSON.stringify(span) }));
  await appendBatch(ledger, pointer.context, spans);
  for (let chat = from; chat < from + chats; chat += 1)
    await append(ledger, ticketIdOf(stored, chat), { key: "trace", payload: JSON.stringify(pointer) });
}

async function spansDecodedBy<Result>(work: () => Promise<Result>): Promise<[Result, number]> {
  using add = spyOn(TraceReader.prototype, "add");
  return [await work(), add.mock.calls.filter(([{ key }]) => key === "span").length];
}

/** Reads the rows of all chats, compares some with fresh ones, and counts the decoded spans. */
async function readAll(call: ReadingCall): Promise<{ rows: ListedRow[]; decoded: number }> {
  const [rows, decoded] = await spansDecodedBy(() =>
    inLanes(ids, lanes, async (id) => (await readRow(call, id)).row),
  );
  for (const at of [3, ids.length - 1])
    expect(rows[at]).toEqual(
      (await readRow({ ...call, readers: undefined, threadReaders: undefined }, ids[at] ?? "")).row,
    );
  return { rows, decoded };
}

test("each span is decoded once, also after the trace has grown, and for show", async () => {
  const world = await worldWith(job);
  expect((await readAll(world.call())).decoded).toBeLessThanOrEqual(onceMax);
  await store(world, { ...job, from: job.chats, chats: 3 });
  expect((await readAll(world.call())).decoded).toBe(3);
  const fresh = await shownAfresh(world.call(), firstId);
  expect(await spansDecodedBy(() => shown(world.call(), firstId))).toEqual([fresh, 0]);
  expect((await halvesOf(world.call(), ids[5] ?? ""))[0]?.members[1]?.sharedWith).toEqual(
    Array.from({ length: job.chats + 3 }, (_, chat) => ticketIdOf(job, chat)).toSpliced(5, 1),
  );
});

test("a question about the steps of the trace reads each of its chats once, and the trace not for each", async () => {
  const world = await worldWith(job);
  const onFailure = (_: string, error: Error): never => {
    throw error;
  };
  // As on the main thread of a server, whose readers are in other threads.
  using _ = spyOn(LedgerPort.prototype, "outlines").mockImplementation(function (this: LedgerPort, known) {
    return this.reads("", { isOutline: true, known });
  });
  const kept = new KeptConversations({
    ...world.call(),
    derivation: stepsDerivation,
    bytesMax: Infinity,
    onFailure,
  });
  const [read, decoded] = await spansDecodedBy(() => Array.fromAsync(kept.in(traceId), ({ id }) => id));
  expect(read).toEqual(ids);
  expect(decoded).toBeLessThanOrEqual(2 * onceMax);
});

test("a reading thread shares the trace also among the tasks that keep no readers", async () => {
  const world = await worldWith(job);
  const call = { ...world.call(), readers: undefined, threadReaders: new KeptReaders() };
  expect((await readAll(call)).decoded).toBeLessThanOrEqual(onceMax);
  await erase(world.ledger, traceId, 4, 4);
  expect((await readAll(call)).rows[3]?.users).toEqual([]);
});

test("an evaluation goes to the chat that it names, or else to that of its span", async () => {
  const world = await worldWith(job);
  const logs = spansOfJob(job).flatMap(({ resource, scope, traceId: id, spanId }, chat) =>
    [{}, { "gen_ai.conversation.id": `ticket-${chat}` }].map((named, at) => {
      const attributes = {
        "gen_ai.evaluation.name": `${at}`,
        "gen_ai.evaluation.score.value": chat,
        ...named,
      };
      const log = { resource, scope, traceId: id, spanId, eventName: "gen_ai.evaluation.result", attributes };
      return { key: "log", payload: JSON.stringify(log) };
    }),
  );
  await appendBatch(world.ledger, traceId, logs.slice(0, 2 * job.chats));
  await readAll(world.call());
  const [half] = await halvesOf(world.call(), ids[5] ?? "");
  expect(half?.feedback?.map(({ name, score }) => [name, score])).toEqual([
    ["0", 5],
    ["1", 5],
  ]);
});

test("a caller who may not read the trace gets nothing of it, and spoils it for nobody", async () => {
  const world = await worldWith(job);
  await readAll(world.call());
  const tenant = world.call("otel/shop/*");
  const [half] = await halvesOf(tenant, firstId);
  expect(half).toMatchObject({
    messages: [],
    users: [],
    members: [{}, { isWithheld: true, sharedWith: [] }],
  });
  expect(await shown(tenant, firstId)).toEqual(await shownAfresh(tenant, firstId));
  expect((await readAll(world.call())).decoded).toBe(0);
});

test("an erasure takes the trace out of the memory, and counts even if nobody tells of it", async () => {
  const world = await worldWith(job);
  const untold = { ...world.call(), readers: new KeptReaders() };
  for (const call of [world.call(), untold]) await readAll(call);
  await erase(world.ledger, traceId, 4, 4);
  expect(world.catalog.refresher.readers.isEmpty).toBe(true);
  for (const call of [world.call(), untold]) {
    const { rows, decoded } = await readAll(call);
    expect(rows.map(({ users }) => users).slice(2, 5)).toEqual([["user-2"], [], ["user-4"]]);
    expect(decoded).toBeLessThanOrEqual(onceMax);
  }
});

test("other attribute names have it decoded once more", async () => {
  const world = await worldWith(job);
  let names = noNames;
  const call = { ...world.call(), attributeNames: { load: async () => names } };
  await readAll(call);
  names = nameTableOf(
    [{ service: "shop", prefix: "", names: { user: "gen_ai.request.model" }, groupings: [] }],
    1,
  );
  const { rows, decoded } = await readAll(call);
  expect(new Set(rows.flatMap(({ users }) => users))).toEqual(new Set(["stand-in"]));
  expect(decoded).toBe(job.chats + 1);
});

test("each chat has the gap of a damaged span", async () => {
  const world = await worldWith(job);
  await readAll(world.call());
  changePayload(world.store, "user-20", "user-21");
  await damageOf(world.ledger, traceId);
  const { rows } = await readAll(world.call());
  expect(new Set(rows.map(({ gap }) => gap?.cause))).toEqual(new Set(["damaged"]));
});

test("a trace that is too large for a small read is shared abridged, also near the memory limit", async () => {
  const world = await worldWith(job);
  Object.assign(shares, { smallReadBytes: 20_000, keptReadersBytes: 200_000 });
  using _ = spyOn(gauge, "hasSpareRoom").mockReturnValue(false);
  expect((await readAll(world.call())).decoded).toBeLessThanOrEqual(3 * onceMax);
  expect((await readAll(world.call())).decoded).toBe(0);
});

test("a trace is not kept beyond the memory of kept readers", async () => {
  const world = await worldWith(job);
  Object.assign(shares, { keptReadersBytes: 20_000 });
  await readRow(world.call(), firstId);
  expect(world.catalog.refresher.readers.isEmpty).toBe(true);
});

test("a chat that fits only without the repeats among its shared traces is still read whole", async () => {
  const world = await worldWith(...Array.from({ length: 12 }, (_, run) => ({ ...job, chats: 8, run })));
  Object.assign(shares, { conversationBytes: 650_000 });
  const fresh = await shownAfresh(world.call(), firstId);
  expect(fresh).toBeArray();
  expect(await shown(world.call(), firstId)).toEqual(fresh);
  const rowOf = async (readers?: KeptReaders) => (await readRow({ ...world.call(), readers }, firstId)).row;
  expect(await rowOf(new KeptReaders())).toEqual(await rowOf());
});
