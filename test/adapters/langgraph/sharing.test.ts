import { afterAll, describe, expect, test } from "bun:test";
import { Annotation, Command, DeltaChannel, START, StateGraph } from "@langchain/langgraph";
import { type BaseCheckpointSaver, MemorySaver } from "@langchain/langgraph-checkpoint";
import { LedgerSaver, type LedgerSaverOptions } from "../../../src/adapters/langgraph/index.ts";
import { sharedType } from "../../../src/adapters/langgraph/shared-value.ts";
import type { Stored } from "../../../src/adapters/langgraph/stored.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { chatGraph, onThread } from "./graphs.ts";
import { beforeErasures, checkpointWith, liveEntries, long, loop, say } from "./prune-setup.ts";
import { approvalTeam, teams, textsIn } from "./team-graphs.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const newSaver = (options: Partial<LedgerSaverOptions> = {}) =>
  new LedgerSaver({ client: ledger, ...options });
const history = "history ".repeat(25_000);
const list = Array.from({ length: 10 }, (_, at) => long(`item ${at}`));
const inSubgraph = (thread_id: string, checkpoint_ns = "sub") => ({
  configurable: { thread_id, checkpoint_ns },
});
const valuesOf = async (config: object) => (await newSaver().get(config))?.channel_values;
const writesOf = async (config: object, saver = newSaver()) => (await saver.getTuple(config))?.pendingWrites;

async function bytesOf(thread: string): Promise<number> {
  return (await liveEntries(ledger, thread)).reduce((sum, { payload }) => sum + payload.length, 0);
}

async function copiesOf(thread: string, text = "item 0"): Promise<number> {
  return (await liveEntries(ledger, thread)).filter((entry) => entry.text().includes(text)).length;
}

/** Returns a saver that has stored `list` as the first entry of a new thread. */
async function begin(options: Partial<LedgerSaverOptions> = {}) {
  const [saver, thread] = [newSaver(options), crypto.randomUUID()];
  const root = await saver.put(onThread(thread), checkpointWith("1", { list }), loop);
  return { saver, thread, root, eraseList: () => ledger.erase(`langgraph/${thread}`, 1n) };
}

test.each([
  ["nested", "async"],
  ["parallel", "sync"],
  ["sends", "async"],
  ["handoff", "async"],
  ["handoff", "exit"],
] as const)("the turns of the graph %s do not store the history again (%s)", async (name, durability) => {
  const thread = `${name}-${durability}`;
  const config = { ...onThread(thread), durability };
  const turn = async (checkpointer: BaseCheckpointSaver) =>
    textsIn(await teams[name]().compile({ checkpointer }).invoke(say("next"), config));
  const [warm, memory] = [newSaver(), new MemorySaver()];
  for (const saver of [warm, memory]) await chatGraph(saver, () => "noted").invoke(say(history), config);
  const before = await bytesOf(thread);
  for (const saver of [warm, newSaver()]) expect(await turn(saver)).toEqual(await turn(memory));
  expect((await bytesOf(thread)) - before).toBeLessThan(history.length);
});

test("a run that stopped in a subgraph is resumed after a prune, also by a saver that does not share", async () => {
  const config = onThread("approval");
  await chatGraph(newSaver(), () => "noted").invoke(say(history), config);
  await approvalTeam().compile({ checkpointer: newSaver() }).invoke(say("next"), config);
  await newSaver().prune(["approval"]);
  expect(await copiesOf("approval", history)).toBe(1);
  const graph = approvalTeam().compile({ checkpointer: newSaver({ shareLists: false }) });
  const state = await graph.invoke(new Command({ resume: "yes" }), config);
  expect(textsIn(state)).toEqual([history, "noted", "next", "a read 3", "in Zürich", "yes"]);
});

test("messages that serialize differently once they are loaded are shared", async () => {
  const id = ["langchain_core", "messages", "AIMessage"];
  const stored = [{ kwargs: { content: history, id: "1" }, id, type: "constructor", lc: 1 }];
  await newSaver().put(onThread("reloaded"), checkpointWith("1", { messages: stored }), loop);
  const saver = newSaver();
  const state = (await saver.get(onThread("reloaded")))?.channel_values;
  const config = await saver.put(
    inSubgraph("reloaded"),
    checkpointWith("2", { ...state, __start__: state }),
    loop,
  );
  expect(await copiesOf("reloaded", history)).toBe(1);
  expect(await valuesOf(config)).toEqual({ ...state, __start__: state });
});

test("two channels with one list name no key twice, and the first owner keeps its pieces", async () => {
  const { saver, thread, root } = await begin();
  const values = { copy: list, list: [...list, "more"], __pregel_tasks: [{ args: { list } }] };
  const config = await saver.put(root, checkpointWith("2", values), loop);
  expect(await valuesOf(config)).toEqual(values);
  const entries = await liveEntries(ledger, thread);
  expect(entries.at(-1)?.json<Stored>().values["list"]?.[0]).toBe(entries[0]?.key);
  expect(await copiesOf(thread)).toBe(2);
});

test("runs of a subgraph do not merge a borrowed piece, and the parent adopts a chain", async () => {
  const { saver, thread, root } = await begin();
  const resultOf = (run: number) => ({ list: [...list, `result ${run}.`.padEnd(2000)] });
  for (let run = 0; run < 20; run++)
    await saver.put(inSubgraph(thread, `run${run}`), checkpointWith("2", resultOf(run)), loop);
  expect(await valuesOf(await saver.put(root, checkpointWith("3", resultOf(19)), loop))).toEqual(
    resultOf(19),
  );
  expect([await copiesOf(thread), await copiesOf(thread, "result 19.")]).toEqual([1, 1]);
});

test.each(["sync", "async", "exit"] as const)(
  "a graph with a DeltaChannel has no shared values (%s)",
  async (durability) => {
    const inner = new StateGraph(Annotation.Root({ list: Annotation<string[]>() }))
      .addNode("pass", () => ({}))
      .addEdge(START, "pass")
      .compile();
    const delta = () =>
      new DeltaChannel<string[], string[]>((all, writes) => writes.at(-1) ?? all, { snapshotFrequency: 4 });
    const outer = new StateGraph(Annotation.Root({ list: delta }))
      .addNode("inner", inner)
      .addEdge(START, "inner");
    const thread = `delta-${durability}`;
    for (let turn = 0; turn < 3; turn++)
      await outer.compile({ checkpointer: newSaver() }).invoke({ list }, { ...onThread(thread), durability });
    const ofRoot = (await liveEntries(ledger, thread)).filter(({ key }) => key.includes("::"));
    expect(ofRoot.map(({ metadata }) => metadata["type"])).not.toContain(sharedType);
  },
);

test("interrupts, errors and resume values are whole", async () => {
  const { saver, thread, root } = await begin();
  for (const channel of ["__interrupt__", "__error__", "__resume__"])
    await saver.putWrites(root, [[channel, list]], "task");
  expect(await copiesOf(thread)).toBe(4);
});

describe("nothing is shared", () => {
  async function copiesWith(options: Partial<LedgerSaverOptions>): Promise<number> {
    const { saver, thread, root } = await begin(options);
    await saver.put(inSubgraph(thread), checkpointWith("2", { list, __start__: { list } }), loop);
    await saver.putWrites(root, [["list", list]], "task");
    return await copiesOf(thread);
  }

  test("with the option, or a serializer", async () => {
    expect(await copiesWith({ shareLists: false })).toBe(4);
    expect(await copiesWith({ serde: new MemorySaver().serde })).toBe(4);
    expect(() => newSaver({ shareLists: "false" as never })).toThrow("give true or false");
  });

  test("with a checkpoint whose call has failed", async () => {
    let failures = 1;
    const client: LedgerClient = {
      ...ledger,
      putBatch: (...given) =>
        failures-- > 0 ? Promise.reject(new Error("lost")) : ledger.putBatch(...given),
    };
    const saver = newSaver({ client });
    await expect(saver.put(onThread("lost"), checkpointWith("1", { list }), loop)).rejects.toThrow("lost");
    expect(await valuesOf(await saver.put(inSubgraph("lost"), checkpointWith("2", { list }), loop))).toEqual({
      list,
    });
  });
});

describe("after the erasure of a piece", () => {
  test.each([{ list }, { __start__: { list } }])(
    "a checkpoint without a parent is stored whole (%#)",
    async (values) => {
      const { saver, thread, eraseList } = await begin();
      await eraseList();
      expect(await valuesOf(await saver.put(inSubgraph(thread), checkpointWith("2", values), loop))).toEqual(
        values,
      );
    },
  );

  test("an earlier call does not count, also for its writer, and a later one is stored whole", async () => {
    const { saver, thread, eraseList } = await begin();
    const config = await saver.put(inSubgraph(thread), checkpointWith("2"), loop);
    const write = () =>
      saver.putWrites(
        config,
        [
          ["count", 1],
          ["list", list],
        ],
        "task",
      );
    await write();
    await eraseList();
    for (const reader of [saver, newSaver()]) expect(await writesOf(config, reader)).toEqual([]);
    await write();
    expect(await writesOf(config)).toEqual([
      ["task", "count", 1],
      ["task", "list", list],
    ]);
  });

  test("a call that was under way during the saver's own deleteThread is stored whole", async () => {
    const interruptions: (() => Promise<void>)[] = [];
    const client: LedgerClient = {
      ...ledger,
      async putBatch(...given) {
        await interruptions.pop()?.();
        return await ledger.putBatch(...given);
      },
    };
    const { saver, thread } = await begin({ client });
    interruptions.push(() => saver.deleteThread(thread));
    expect(await valuesOf(await saver.put(inSubgraph(thread), checkpointWith("2", { list }), loop))).toEqual({
      list,
    });
  });
});

describe.each([-1, 0, 1, 9])(
  "a piece that only an old checkpoint has, before erasure %i of a prune,",
  (moment) => {
    /** Returns the id of the thread. */
    async function race(store: (saver: LedgerSaver, thread: string, newest: object) => Promise<unknown>) {
      const { saver, thread, root } = await begin();
      const newest = await saver.put(root, checkpointWith("2"), loop);
      let stored: Promise<unknown> | undefined;
      const once = () => (stored ??= store(saver, thread, newest));
      if (moment < 0) await once();
      await newSaver({ client: beforeErasures(ledger, (count) => count === moment && once()) }).prune([
        thread,
      ]);
      await once();
      return thread;
    }

    test("can be named by a write", async () => {
      const thread = await race((saver, _, newest) => saver.putWrites(newest, [["list", list]], "task"));
      expect(await writesOf(onThread(thread))).toEqual([["task", "list", list]]);
      expect(await copiesOf(thread)).toBe(1);
    });

    test("can be named by the input of a subgraph", async () => {
      const values = { __start__: { list } };
      const thread = await race((saver, id) => saver.put(inSubgraph(id), checkpointWith("3", values), loop));
      expect(await valuesOf(inSubgraph(thread))).toEqual(values);
    });
  },
);

test("a malformed write is refused by its sequence, and does not stop a prune", async () => {
  const { thread, root } = await begin();
  const metadata = { type: sharedType, task: "task", idx: "0", channel: "list", call: "a/1" };
  await ledger.append(`langgraph/${thread}`, "write::1", { lists: [{}], value: [] }, { metadata });
  await expect(writesOf(root)).rejects.toThrow(/entry 4 of .* cannot be read .*lists\[0\]\.path/);
  await newSaver().prune([thread]);
});
