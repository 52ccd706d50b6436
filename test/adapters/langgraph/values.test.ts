import { afterAll, describe, expect, test } from "bun:test";
import { Annotation, DeltaChannel, START, StateGraph } from "@langchain/langgraph";
import { type CheckpointMetadata, emptyCheckpoint, MemorySaver } from "@langchain/langgraph-checkpoint";
import { LedgerSaver, type LedgerSaverOptions } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { onThread } from "./graphs.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const newSaver = (options: Partial<LedgerSaverOptions> = {}) =>
  new LedgerSaver({ client: ledger, ...options });
const loop: CheckpointMetadata = { source: "loop", step: 0, parents: {} };
const checkpointWith = (channel_values: Record<string, unknown>) => ({
  ...emptyCheckpoint(),
  channel_values,
  channel_versions: Object.fromEntries(Object.keys(channel_values).map((channel) => [channel, 1])),
});
const valuesOf = async (config: object) => (await newSaver().get(config))?.channel_values;
const entriesOf = (thread: string) => Array.fromAsync(ledger.get(`langgraph/${thread}`));

describe.each([
  ["small", ""],
  ["large", ".".repeat(300)],
])("a %s value", (size, padding) => {
  test("that cannot be serialized is refused by its channel, and the thread stays as it was", async () => {
    const [saver, thread] = [newSaver(), onThread(`refused-${size}`)];
    const first = await saver.put(thread, checkpointWith({ said: "one" }), loop, { said: 1 });
    const failing = {
      toJSON(): never {
        throw new Error("no");
      },
    };
    for (const id of [2n, failing]) {
      const order = { id, padding };
      await expect(saver.put(first, checkpointWith({ order }), loop, {})).rejects.toThrow('channel "order"');
      await expect(saver.putWrites(first, [["order", order]], "task")).rejects.toThrow('channel "order"');
      const metadata = { ...loop, order };
      await expect(saver.put(first, checkpointWith({}), metadata, {})).rejects.toThrow("the metadata");
    }
    expect(await newSaver().getTuple(thread)).toMatchObject({ config: first, pendingWrites: [] });
  });

  test("is stored as it was at the call, and a change in place is in the next checkpoint", async () => {
    const saver = newSaver();
    const order = { items: [1] as unknown[], padding };
    const putting = saver.put(onThread(`in-place-${size}`), checkpointWith({ order }), loop, { order: 1 });
    order.items.push(2n);
    const first = await putting;
    await expect(saver.put(first, checkpointWith({ order }), loop, {})).rejects.toThrow('channel "order"');
    order.items[1] = 2;
    const second = await saver.put(first, checkpointWith({ order }), loop, {});
    expect(await valuesOf(first)).toEqual({ order: { items: [1], padding } });
    expect(await valuesOf(second)).toEqual({ order: { items: [1, 2], padding } });
  });

  test("is kept by a put without new versions", async () => {
    const input: CheckpointMetadata = { source: "input", step: -1, parents: {} };
    for (const [channel, metadata] of [
      ["said", loop],
      ["said", { ...input, step: 2 }],
      ["__start__", input],
    ] as const) {
      const values = { [channel]: padding };
      const config = await newSaver().put(onThread(`copy-${size}`), checkpointWith(values), metadata, {});
      expect(await valuesOf(config)).toEqual(values);
    }
  });
});

test("bytes that are changed in place are stored again, and only then", async () => {
  const [saver, bytes] = [newSaver(), new Uint8Array(1)];
  let config: object = onThread("bytes");
  for (const byte of [1, 1, 2])
    config = await saver.put(config, checkpointWith({ bytes: bytes.fill(byte) }), loop, {});
  const stored = (await entriesOf("bytes")).filter(({ key }) => key.startsWith("value:"));
  expect(stored.map(({ payload }) => payload[0])).toEqual([1, 2]);
});

test("with a serializer whose output is random, an unchanged channel is not stored again", async () => {
  const plain = new MemorySaver().serde;
  const serde: typeof plain = {
    dumpsTyped: async (value) => ["salted", (await plain.dumpsTyped([crypto.randomUUID(), value]))[1]],
    loadsTyped: async (_, bytes) => ((await plain.loadsTyped("json", bytes)) as unknown[])[1],
  };
  const saver = newSaver({ serde });
  const first = await saver.put(onThread("salted"), checkpointWith({ said: ["one"] }), loop, { said: 1 });
  await saver.put(first, checkpointWith({ said: ["one"] }), loop, {});
  expect((await entriesOf("salted")).filter(({ key }) => key.startsWith("value:"))).toHaveLength(1);
});

test("a function is read back as undefined, in a checkpoint and in a write", async () => {
  const config = await newSaver().put(onThread("function"), checkpointWith({ call: () => {} }), loop, {});
  await newSaver().putWrites(config, [["call", () => {}]], "task");
  expect((await newSaver().getTuple(config))?.pendingWrites).toEqual([["task", "call", undefined]]);
});

test("a checkpoint that was stored as the serializer's placeholder names its parent", async () => {
  const metadata = { id: "2", parent: "1" };
  await ledger.append("langgraph/placeholder", "checkpoint:", '"[unable to serialize]"', { metadata });
  await expect(valuesOf(onThread("placeholder"))).rejects.toThrow("run the graph from checkpoint_id 1");
});

describe("a DeltaChannel", () => {
  const ordersGraph = (snapshotFrequency = 1000, order: unknown = "order") => {
    const reducer = (orders: unknown[], writes: unknown[][]): unknown[] => [...orders, ...writes.flat()];
    const orders = () => new DeltaChannel<unknown[], unknown[]>(reducer, { snapshotFrequency });
    return new StateGraph(Annotation.Root({ orders }))
      .addNode("order", () => ({ orders: [order] }))
      .addEdge(START, "order")
      .compile({ checkpointer: newSaver() });
  };
  const countOf = async (thread: string): Promise<number> =>
    ((await ordersGraph().getState(onThread(thread))).values as { orders: unknown[] }).orders.length;

  test.each(["beginning", "write"])("whose %s is erased is refused", async (part) => {
    for (let turn = 0; turn < 3; turn++) await ordersGraph().invoke({}, onThread(part));
    const writes = (await entriesOf(part)).filter(({ metadata }) => metadata["channel"] === "orders");
    const to = writes[1]?.sequence ?? 0n;
    await ledger.erase(`langgraph/${part}`, part === "write" ? to : { to });
    await expect(countOf(part)).rejects.toThrow("which are erased: call deleteThread");
  });

  test("is read from its snapshot if only older entries are erased", async () => {
    await ordersGraph(3).invoke({}, onThread("snapshot"));
    const { latestSequence } = await ledger.describe("langgraph/snapshot");
    for (let turn = 0; turn < 3; turn++) await ordersGraph(3).invoke({}, onThread("snapshot"));
    await ledger.erase("langgraph/snapshot", { to: latestSequence });
    expect(await countOf("snapshot")).toBe(4);
  });

  test.each(["sync", "async", "exit"] as const)(
    "begins again after deleteThread, and keeps its writes when one is refused (durability %s)",
    async (durability) => {
      const config = { ...onThread(durability), durability };
      await ordersGraph().invoke({}, config);
      await newSaver().deleteThread(durability);
      for (let turn = 0; turn < 2; turn++) await ordersGraph().invoke({}, config);
      await expect(ordersGraph(1000, 1n).invoke({}, config)).rejects.toThrow('channel "orders"');
      expect(await countOf(durability)).toBe(2);
    },
  );
});

test.each([
  { metadata: null },
  { checkpoint: [] },
  { values: { a: ["value", "value"] } },
  { values: { a: ["value"], b: ["value"] } },
  { values: { a: Array.from({ length: 9 }, (_, at) => String(at)) } },
  { values: { a: [] } },
])("a checkpoint with %j is refused", async (fields) => {
  const thread_id = crypto.randomUUID();
  const stored = { thread_id, checkpoint_ns: "", checkpoint: checkpointWith({}), metadata: {}, values: {} };
  const payload = JSON.stringify({ ...stored, ...fields });
  await ledger.append(`langgraph/${thread_id}`, "value", [1]);
  await ledger.append(`langgraph/${thread_id}`, "checkpoint:", payload, { metadata: { id: "1" } });
  await expect(newSaver().getTuple(onThread(thread_id))).rejects.toThrow(/entry 2 of .* is not a checkpoint/);
});

test("a checkpoint that was put without metadata is read", async () => {
  await newSaver().put(onThread("bare"), checkpointWith({ said: "one" }), undefined as never, { said: 1 });
  expect(await valuesOf(onThread("bare"))).toEqual({ said: "one" });
});
