import { afterAll, describe, expect, test } from "bun:test";
import { Annotation, START, StateGraph } from "@langchain/langgraph";
import * as channels from "@langchain/langgraph/channels";
import { type BaseCheckpointSaver, emptyCheckpoint, MemorySaver } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { withoutIndex } from "../without-index.ts";
import { onThread } from "./graphs.ts";

const server = await startServerProcess(withoutIndex);
afterAll(() => server[Symbol.asyncDispose]());

const kinds: Record<string, (names: string[]) => channels.BaseChannel> = {
  AnyValue: () => new channels.AnyValue(),
  BinaryOperatorAggregate: () => new channels.BinaryOperatorAggregate<string>((all, more) => all + more),
  DeltaChannel: () =>
    new channels.DeltaChannel<string[], string>((all, writes) => [...all, ...writes], {
      snapshotFrequency: 3,
    }),
  DynamicBarrierValue: () => new channels.DynamicBarrierValue(),
  EphemeralValue: () => new channels.EphemeralValue(),
  LastValue: () => new channels.LastValue(),
  LastValueAfterFinish: () => new channels.LastValueAfterFinish(),
  NamedBarrierValue: (names) => new channels.NamedBarrierValue(new Set(names)),
  NamedBarrierValueAfterFinish: (names) => new channels.NamedBarrierValueAfterFinish(new Set(names)),
  Topic: () => new channels.Topic(),
  "Topic of unique values": () => new channels.Topic({ unique: true, accumulate: true }),
  UntrackedValueChannel: () => new channels.UntrackedValueChannel(),
};

test("no kind of channel is left out", () => {
  const classes = Object.keys(channels).filter((name) => /^[A-Z]/.test(name));
  expect(classes.filter((name) => !(name in kinds))).toEqual(["BaseChannel"]);
});

describe.each([
  ["small", ""],
  ["large", ".".repeat(300)],
])("with %s values", (size, padding) => {
  test.each(Object.entries(kinds))(
    "%s has the history that MemorySaver gives it",
    async (kind, channelOf) => {
      const names = [`first${padding}`, `second${padding}`];
      const [first, second] = kind === "DynamicBarrierValue" ? [{ __names: [names[1]] }, names[1]] : names;
      const state = Annotation.Root({ tested: () => channelOf(names), turn: Annotation<number>() });
      const builder = new StateGraph(state)
        .addNode("first", () => ({ tested: first }))
        .addNode("second", () => ({ tested: second }))
        .addNode("beside", () => ({}))
        .addNode("deferred", () => ({}), { defer: true })
        .addEdge(START, "first")
        .addEdge(START, "beside")
        .addEdge("first", "second")
        .addEdge(["second", "beside"], "deferred");
      const thread = { ...onThread(`${kind} ${size}`), durability: "sync" } as const;
      async function historyWith(newSaver: () => BaseCheckpointSaver) {
        const newGraph = () => builder.compile({ checkpointer: newSaver(), interruptAfter: "*" });
        for (const input of [{ turn: 1 }, null, null, { turn: 2 }, null, null])
          await newGraph().invoke(input, thread);
        const states = await Array.fromAsync(newGraph().getStateHistory(thread), ({ values, next }) => ({
          values,
          next,
        }));
        const stored = await Array.fromAsync(
          newSaver().list(thread),
          ({ checkpoint }) => checkpoint.channel_values,
        );
        return { states, stored };
      }
      const memory = new MemorySaver();
      const history = await historyWith(() => new LedgerSaver({ url: server.url }));
      expect(history).toEqual(await historyWith(() => memory));
      expect(history.states.filter(({ next }) => next.includes("deferred"))).toHaveLength(2);
    },
  );
});

test("put without newVersions keeps all channels, as MemorySaver does", async () => {
  const saver = new LedgerSaver({ url: server.url });
  const checkpoint = { ...emptyCheckpoint(), channel_values: { said: "one" }, channel_versions: { said: 1 } };
  const config = await saver.put(onThread("all"), checkpoint, { source: "input", step: -1, parents: {} });
  expect(await saver.get(config)).toEqual(checkpoint);
});
