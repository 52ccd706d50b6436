import { afterAll, describe, expect, setSystemTime, test } from "bun:test";
import assert from "node:assert";
import { Annotation, Command, interrupt, START, StateGraph } from "@langchain/langgraph";
import { TASKS } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { countingGraph, onThread } from "./graphs.ts";
import { chat, checkpointWith, liveEntries, long, loop, ordersGraph, textsOf } from "./prune-setup.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

/** It has nothing in memory, like one of another process. */
const newSaver = (client: LedgerClient = ledger) => new LedgerSaver({ client });
const historyOf = (thread: string) => Array.fromAsync(newSaver().list(onThread(thread)));
const at = (thread_id: string, checkpoint_id: string) => ({ configurable: { thread_id, checkpoint_id } });

describe("an idle thread", () => {
  test("keeps its newest checkpoint, continues, and gets no entry from a second prune", async () => {
    const warm = newSaver();
    const texts = await chat(warm, "idle", 5);
    const newest = (await historyOf("idle")).slice(0, 1);
    await newSaver().prune(["idle", "unknown"]);
    expect(await historyOf("idle")).toEqual(newest);
    const state = (await liveEntries(ledger, "idle")).filter(({ key }) => key !== "pruned-steps");
    const bytes = state.reduce((sum, { payload }) => sum + payload.length, 0);
    expect(bytes).toBeLessThan(JSON.stringify(newest).length + 200);

    const { latestSequence } = await ledger.describe("langgraph/idle");
    await newSaver().prune(["idle"]);
    expect(await ledger.describe("langgraph/idle")).toMatchObject({ latestSequence });
    expect(await Array.fromAsync(ledger.list({ prefix: "langgraph/unknown" }))).toEqual([]);

    for (const saver of [warm, newSaver()]) {
      texts.push(...(await chat(saver, "idle", 1)));
      await saver.prune(["idle"]);
      expect(await textsOf(newSaver(), "idle")).toEqual(texts);
      expect(await historyOf("idle")).toHaveLength(1);
    }
  });

  test("loses the words of earlier states from search", async () => {
    for (const word of ["walrus", "heron"])
      await countingGraph(newSaver()).invoke({ said: long(word) }, onThread("words"));
    const hitsOf = async (word: string) => (await ledger.search(word, { prefix: "langgraph/words" })).hits;
    expect(await hitsOf("walrus")).not.toEqual([]);
    await newSaver().prune(["words"]);
    expect(await hitsOf("walrus")).toEqual([]);
    expect(await hitsOf("heron")).toHaveLength(1);
  });

  test("keeps the parts of its newest value and foreign entries, and frees the other parts", async () => {
    const file = (byte: number) => new Uint8Array(4_300_000).fill(byte);
    const [old, kept, foreign] = [file(0xfd), file(0xfe), file(0xff)];
    const saver = newSaver();
    await saver.put(onThread("parts"), checkpointWith("1", { file: old }), loop, {});
    const { sequence } = await ledger.put("langgraph/parts", "attachment", foreign);
    await ledger.append("langgraph/parts", "checkpoint:mine", "a note");
    await saver.put(at("parts", "1"), checkpointWith("2", { file: kept }), loop, {});
    const before = await ledger.describe("langgraph/parts");
    await saver.prune(["parts"]);
    expect(before.bytes - (await ledger.describe("langgraph/parts")).bytes).toBeGreaterThan(4_290_000);
    expect((await newSaver().get(onThread("parts")))?.channel_values).toEqual({ file: kept });
    expect(await ledger.read("langgraph/parts", sequence).bytes()).toEqual(foreign);
    expect(await ledger.last("langgraph/parts", { key: "checkpoint:mine" })).toHaveLength(1);
  });

  test("keeps entries whose checkpoint may still come, for an hour", async () => {
    await newSaver().put(onThread("early"), checkpointWith("1"), loop, {});
    await newSaver().putWrites(at("early", "2"), [["said", "early"]], "task");
    await ledger.append("langgraph/early", "value::said:0", []);
    await ledger.append("langgraph/early", "parts:0", "part", { metadata: { part: "1" } });
    const keysAfterPrune = async () => {
      await newSaver().prune(["early"]);
      return (await liveEntries(ledger, "early")).slice(2).map(({ key }) => key);
    };
    expect(await keysAfterPrune()).toEqual(["write::2", "value::said:0", "parts:0"]);
    setSystemTime(Date.now() + 3_700_000);
    expect(await keysAfterPrune().finally(() => setSystemTime())).toEqual(["write::2", "pruned-steps"]);
  });

  test("of format 3 keeps what was sent to nodes", async () => {
    const saver = newSaver();
    const first = await saver.put(onThread("sends"), { ...checkpointWith("1"), v: 3 }, loop, {});
    await saver.putWrites(first, [[TASKS, "sent"]], "task");
    await saver.put(first, { ...checkpointWith("2"), v: 3 }, loop, {});
    await saver.prune(["sends"]);
    expect((await historyOf("sends")).map(({ checkpoint }) => checkpoint.channel_values)).toEqual([
      { [TASKS]: ["sent"] },
    ]);
  });

  test("is left alone if its newest checkpoint has an erased value", async () => {
    await chat(newSaver(), "damaged", 2);
    const value = (await liveEntries(ledger, "damaged")).findLast(({ key }) => key.startsWith("value:"));
    assert(value !== undefined);
    await ledger.erase("langgraph/damaged", value.sequence);
    const before = await liveEntries(ledger, "damaged");
    await expect(newSaver().prune(["damaged"])).rejects.toThrow(`needs the entry ${value.key}`);
    expect(await liveEntries(ledger, "damaged")).toHaveLength(before.length);
  });
});

test("a thread that waits in a subgraph resumes without repeating finished tasks", async () => {
  const ran: string[] = [];
  const state = Annotation.Root({
    log: Annotation<string[]>({ reducer: (all, more) => [...new Set([...all, ...more])], default: () => [] }),
  });
  const step = (name: string) => () => (ran.push(name), { log: [long(name)] });
  const inner = new StateGraph(state)
    .addSequence({ draft: step("draft"), ask: () => ({ log: [`${interrupt("a?")}${interrupt("b?")}`] }) })
    .addEdge(START, "draft")
    .compile();
  const graph = () =>
    new StateGraph(state)
      .addNode({ inner, sibling: step("sibling") })
      .addEdge(START, "inner")
      .addEdge(START, "sibling")
      .compile({ checkpointer: newSaver() });
  const thread = onThread("waiting");
  for (const input of [{ log: [] }, new Command({ resume: "A" })]) {
    await graph().invoke(input, thread);
    const before = await graph().getState(thread, { subgraphs: true });
    await newSaver().prune(["waiting"]);
    expect(await historyOf("waiting")).toHaveLength(2);
    expect(await graph().getState(thread, { subgraphs: true })).toEqual(before);
  }
  const { log } = await graph().invoke(new Command({ resume: "B" }), thread);
  expect(log.toSorted()).toEqual(["AB", long("draft"), long("sibling")]);
  expect(ran.toSorted()).toEqual(["draft", "sibling"]);
});

describe("a DeltaChannel", () => {
  const valuesOf = async (config: object, frequency = 3): Promise<unknown> =>
    (await ordersGraph(newSaver(), frequency).getState(config)).values;

  test.each(["async", "exit"] as const)("keeps its values with durability %s", async (durability) => {
    const name = `delta-${durability}`;
    // An earlier use of the id leaves a record that is not of a prune.
    await chat(newSaver(), name, 1);
    await newSaver().deleteThread(name);
    const orders = [1, 2, 3, 4, 5, -6, 7];
    for (const [turn, order] of orders.entries()) {
      await ordersGraph(newSaver(), 3).invoke({ order }, { ...onThread(name), durability });
      await newSaver().prune([name]);
      const booked = orders.slice(0, turn + 1);
      expect(await valuesOf(onThread(name))).toEqual({
        order,
        orders: booked,
        returns: booked.filter((each) => each < 0),
      });
      if (order === 3) expect(await historyOf(name)).toHaveLength(1);
    }
  });

  test.each(["book", "__copy__", "__end__"])("keeps its values after an update as %s", async (node) => {
    const thread = onThread(node);
    const graph = ordersGraph(newSaver(), 3);
    for (const order of [1, 2, 3, 4]) await graph.invoke({ order }, thread);
    await graph.updateState(thread, node === "book" ? { orders: [5] } : null, node);
    await newSaver().prune([node]);
    expect(await valuesOf(thread)).toMatchObject({
      orders: node === "book" ? [1, 2, 3, 4, 5] : [1, 2, 3, 4],
    });
  });

  test("is refused, never empty, at a checkpoint whose history was pruned", async () => {
    const thread = onThread("cut");
    const graph = ordersGraph(newSaver(), 3);
    for (const order of [1, -2, 3]) await graph.invoke({ order }, thread);
    const first = (await historyOf("cut")).slice(-3, -2);
    await newSaver().prune(["cut"]);
    // This ancestor is kept for `returns`.
    const oldest = (await historyOf("cut")).slice(-1);
    for (const { config } of [...first, ...oldest])
      await expect(newSaver().getDeltaChannelHistory({ config, channels: ["orders"] })).rejects.toThrow(
        "was pruned",
      );
    expect(await valuesOf(thread)).toEqual({ order: 3, orders: [1, -2, 3], returns: [-2] });
  });
});

test("an erasure that a node has not confirmed is reported after all threads are pruned", async () => {
  for (const thread of ["away-1", "away-2"]) await chat(newSaver(), thread, 1);
  const pending = [{ node: "n-1", why: "no answer" }] as never;
  const erase: LedgerClient["erase"] = async (...given) => ({ ...(await ledger.erase(...given)), pending });
  await expect(newSaver({ ...ledger, erase }).prune(["away-1", "away-2"])).rejects.toThrow(
    'not confirmed for "langgraph/away-1" on n-1 (no answer), "langgraph/away-2"',
  );
  expect(await historyOf("away-2")).toHaveLength(1);
});

test("the strategy delete erases threads, and bad input erases nothing", async () => {
  const saver = newSaver();
  await chat(saver, "7", 1);
  await expect(saver.prune("7" as never)).rejects.toThrow("threadIds is of type string: give an array");
  await expect(saver.prune(["7"], { strategy: "all" as never })).rejects.toThrow('strategy is "all": give');
  await expect(saver.prune(["7"], "delete" as never)).rejects.toThrow("options is of type string");
  await expect(saver.prune(["7", ""])).rejects.toThrow("thread_id is empty");
  expect(await historyOf("7")).toHaveLength(3);
  await saver.prune([7, "unknown"], { strategy: "delete" });
  expect(await liveEntries(ledger, "7")).toEqual([]);
});
