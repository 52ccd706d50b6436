// A run on a history that is gone is refused, and the thread stays whole.
import { afterAll, describe, expect, test } from "bun:test";
import assert from "node:assert";
import { Annotation, Command, interrupt, START, StateGraph } from "@langchain/langgraph";
import { type BaseCheckpointSaver, emptyCheckpoint, MemorySaver } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { chatGraph, countingGraph, onThread } from "./graphs.ts";
import {
  beforeErasures,
  chat,
  checkpointWith,
  long,
  loop,
  ordersGraph,
  say,
  textsOf,
} from "./prune-setup.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const newSaver = (client: LedgerClient = ledger) => new LedgerSaver({ client });
const historyOf = (thread: string) => Array.fromAsync(newSaver().list(onThread(thread)));

test("a run, a resumption and an update from a pruned checkpoint are refused", async () => {
  const texts = await chat(newSaver(), "edited", 3);
  const { config } = (await historyOf("edited"))[3] ?? assert.fail();
  await newSaver().prune(["edited"]);
  const graph = chatGraph(newSaver());
  const refusal = `has no checkpoint ${config.configurable?.["checkpoint_id"]}; it may be pruned`;
  await expect(graph.invoke(say("In June."), config)).rejects.toThrow(refusal);
  await expect(graph.invoke(new Command({ resume: "yes" }), config)).rejects.toThrow(refusal);
  await expect(graph.updateState(config, say("In June."), "answer")).rejects.toThrow(refusal);
  expect((await graph.getState(config)).values).toEqual({});
  expect(await textsOf(newSaver(), "edited")).toEqual(texts);
});

describe("a subgraph that keeps its state", () => {
  function graphOf(checkpointer: BaseCheckpointSaver) {
    const said = Annotation<string>();
    const heard = Annotation<string[]>({ reducer: (all, more) => [...all, ...more], default: () => [] });
    const inner = new StateGraph(Annotation.Root({ said, heard }))
      .addSequence({
        hear: (state) => ({ heard: [state.said] }),
        reply: (state) => ({
          said: state.said === "wait" ? interrupt<string, string>("?") : state.heard.join(),
        }),
      })
      .addEdge(START, "hear")
      .compile({ checkpointer: true });
    return new StateGraph(Annotation.Root({ said }))
      .addNode("inner", inner)
      .addEdge(START, "inner")
      .compile({ checkpointer });
  }

  async function pause(saver: BaseCheckpointSaver, thread: string, turns: readonly string[]) {
    for (const said of [...turns, "wait"]) await graphOf(saver).invoke({ said }, onThread(thread));
    // A run from the newest checkpoint is time travel only after an update.
    return await graphOf(saver).updateState(onThread(thread), { said: "c" }, START);
  }

  test.each([[["a", "b"]], [[]]])("has its turns %j in a run from the kept checkpoint", async (turns) => {
    const [name, reference] = [`kept-${turns.length}`, new MemorySaver()];
    const expected = await graphOf(reference).invoke(null, await pause(reference, name, turns));
    const kept = await pause(newSaver(), name, turns);
    for (const _ of [1, 2]) await newSaver().prune([name]);
    expect(await graphOf(newSaver()).invoke(null, kept)).toEqual(expected);
    expect(expected.said).toBe([...turns, "c"].join());
  });

  test("is refused if only its newest checkpoint is left", async () => {
    const kept = await pause(newSaver(), "cut", ["a"]);
    const entries = await Array.fromAsync(ledger.get("langgraph/cut", { key: "checkpoint:inner" }));
    for (const { sequence } of entries.slice(0, -1))
      await ledger.erase("langgraph/cut", sequence, { reason: "thread pruned" });
    await expect(graphOf(newSaver()).invoke(null, kept)).rejects.toThrow("which a subgraph needs");
  });
});

describe("a branch that a prune overtakes", () => {
  /** Runs `before` ahead of its first append, and with `dies` makes no other call that writes. */
  function overtaken(before: () => Promise<unknown>, dies = false): LedgerClient {
    let first: Promise<unknown> | undefined;
    let hasStored = false;
    const die = (): Promise<never> => Promise.reject(new Error("killed"));
    return {
      ...ledger,
      ...(dies && { eraseValue: die }),
      async putBatch(contextId, values) {
        if (dies && hasStored) return await die();
        hasStored ||= [...values].some(({ key }) => key === "checkpoint:");
        await (first ??= before());
        return await ledger.putBatch(contextId, values);
      },
    };
  }

  test.each([
    ["has ended", Infinity, false],
    ["has only begun", 1, false],
    ["has ended, and its process dies", Infinity, true],
  ])("is refused if its DeltaChannel needs what is pruned: the prune %s", async (name, erasures, dies) => {
    const stateOf = async (): Promise<unknown> =>
      (await ordersGraph(newSaver(), 3).getState(onThread(name))).values;
    const finished: object[] = [];
    for (const order of [1, 2, 3, 4, 5, 6, 7]) {
      await ordersGraph(newSaver(), 3).invoke({ order }, onThread(name));
      finished.push((await ordersGraph(newSaver(), 3).getState(onThread(name))).config);
    }
    const state = await stateOf();
    const stop = (count: number): unknown => count >= erasures && Promise.reject(new Error("killed"));
    const prune = () =>
      newSaver(beforeErasures(ledger, stop))
        .prune([name])
        .catch(() => {});
    const branch = ordersGraph(newSaver(overtaken(prune, dies)), 3).invoke({ order: 9 }, finished[0]);
    await expect(branch).rejects.toThrow(dies ? /killed|no checkpoint/ : "has no checkpoint");
    expect(await stateOf()).toEqual(state);
    await newSaver().prune([name]);
    expect(await stateOf()).toEqual(state);
  });

  test("counts as absent if its process dies before it has stored its values again", async () => {
    for (const said of ["first", "second"])
      await countingGraph(newSaver()).invoke({ said: long(said) }, onThread("died"));
    const saver = newSaver(overtaken(() => newSaver().prune(["died"]), true));
    const { config, checkpoint } = (await Array.fromAsync(saver.list(onThread("died"))))[3] ?? assert.fail();
    const put = saver.put(config, { ...checkpoint, id: emptyCheckpoint().id }, loop, {});
    await expect(put).rejects.toThrow("killed");
    for (const _ of [1, 2]) {
      expect((await newSaver().get(onThread("died")))?.channel_values["said"]).toBe(long("second"));
      expect(await historyOf("died")).toHaveLength(1);
      await newSaver().prune(["died"]);
    }
  });

  test("is whole if the prune comes between the batches of its values", async () => {
    await newSaver().put(onThread("large"), checkpointWith("1"), loop, {});
    let between: Promise<unknown> | undefined;
    const putBatch: LedgerClient["putBatch"] = async (contextId, values) => {
      const [first, ...rest] = values;
      const receipts = await ledger.putBatch(contextId, first === undefined ? [] : [first]);
      await (between ??= newSaver()
        .put(onThread("large"), checkpointWith("2"), loop, {})
        .then(() => newSaver().prune(["large"])));
      return [...receipts, ...(await ledger.putBatch(contextId, rest))];
    };
    const values = { said: long("third") };
    await newSaver({ ...ledger, putBatch }).put(onThread("large"), checkpointWith("3", values), loop, {});
    expect((await newSaver().get(onThread("large")))?.channel_values).toEqual(values);
  });
});
