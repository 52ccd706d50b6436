import { afterAll, expect, test } from "bun:test";
import { AIMessage } from "@langchain/core/messages";
import { MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import * as sdk from "@openai/agents";
import { assistantMessage, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { createResumableStreamContext } from "../../src/adapters/ai-sdk/index.ts";
import { LedgerSessionStore } from "../../src/adapters/claude-agent/index.ts";
import type { LabelsOption } from "../../src/adapters/labels.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { LedgerSession } from "../../src/adapters/openai-agents/index.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { startServerProcess } from "../support/server-process.ts";

sdk.setTracingDisabled(true);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

async function stepsIn(id: string): Promise<string[]> {
  const conversation = await readConversation(clientPort(ledger), id);
  return stepsOf(conversation ?? { source: "plain", messages: [] }).map(({ kind, labels = [] }) =>
    [kind, ...labels].join(" "),
  );
}

async function storedText(id: string): Promise<string> {
  const entries = await Array.fromAsync(ledger.get(id));
  return JSON.stringify(entries.map((entry) => [entry.metadata, entry.text()]));
}

function graphOf(checkpointer: LedgerSaver) {
  return new StateGraph(MessagesAnnotation)
    .addNode("answer", ({ messages }) => {
      if (messages.at(-1)?.content === "Crash") throw new Error("boom");
      return { messages: [new AIMessage(`Answer ${messages.length}`)] };
    })
    .addEdge(START, "answer")
    .compile({ checkpointer });
}

test.each(["async", "exit"] as const)(
  "each run of a graph labels its turn, with the durability %s",
  async (durability) => {
    const graph = graphOf(new LedgerSaver({ url }));
    const chat = (question: string, config: object): Promise<unknown> =>
      graph.invoke(
        { messages: [question] },
        { ...config, durability, configurable: { thread_id: durability, user_id: "7" } },
      );
    await chat("One", { metadata: { release: "1.4", api_key: "sesame" }, tags: ["beta"] });
    await chat("Two", {});
    await chat("Three", { metadata: { release: "1.5", plan: "pro" } });
    await expect(chat("Crash", { metadata: { release: "1.6" } })).rejects.toThrow("boom");
    expect(await stepsIn(`langgraph/${durability}`)).toEqual([
      "user release=1.4 tag=beta",
      "model release=1.4 tag=beta",
      "user",
      "model",
      "user plan=pro release=1.5",
      "model plan=pro release=1.5",
      "user release=1.6",
      "run release=1.6",
    ]);
    expect(await storedText(`langgraph/${durability}`)).not.toContain("sesame");
  },
);

test("a copy of `configurable` in the metadata is not stored", async () => {
  const configurable = { thread_id: "copied", phone: "555-0100" };
  await graphOf(new LedgerSaver({ url })).invoke(
    { messages: ["One"] },
    { configurable, metadata: { ...configurable, plan: "pro" } },
  );
  expect(await stepsIn("langgraph/copied")).toEqual(["user plan=pro", "model plan=pro"]);
  expect(await storedText("langgraph/copied")).not.toContain("555-0100");
});

test("a run does not fail if its labels have more bytes than an entry's metadata may", async () => {
  const names = Array.from({ length: 31 }, (_, at) => `${"名".repeat(60)}${at}`);
  const metadata = { ...Object.fromEntries(names.map((name) => [name, "値".repeat(128)])), release: "1.5" };
  await graphOf(new LedgerSaver({ url })).invoke(
    { messages: ["One"] },
    { configurable: { thread_id: "wide" }, metadata },
  );
  expect((await stepsIn("langgraph/wide"))[0]).toStartWith("user left-out=(too many) release=1.5 名");
});

test("old turns keep their release through a prune", async () => {
  const checkpointer = new LedgerSaver({ url });
  for (const release of ["1.4", "1.5"])
    await graphOf(checkpointer).invoke(
      { messages: [release] },
      { metadata: { release }, configurable: { thread_id: "pruned" } },
    );
  await checkpointer.prune(["pruned"]);
  expect((await stepsIn("langgraph/pruned")).slice(0, 2)).toEqual(["user release=1.4", "model release=1.4"]);
});

test("a saver with a serializer of its own records no label beside it", async () => {
  const graph = graphOf(new LedgerSaver({ url, serde: new MemorySaver().serde }));
  await graph.invoke(
    { messages: ["One"] },
    { metadata: { plan: "platinum" }, configurable: { thread_id: "own" } },
  );
  expect(await storedText("langgraph/own")).not.toContain("platinum");
});

test("a session labels the turns that it stores, and search does not find their metadata", async () => {
  for (const release of ["1.4", "1.5"]) {
    const session = new LedgerSession({
      url,
      sessionId: "s",
      labels: { release, environment: undefined, tags: ["beta"] },
    });
    const model = new ScriptedModel([modelResponse([assistantMessage(`No, in ${release}`)])]);
    await sdk.run(new sdk.Agent({ name: "Gardener", model }), "Dry?", { session });
  }
  expect(await stepsIn("openai/s")).toEqual(
    ["user release=1.4", "model release=1.4", "user release=1.5", "model release=1.5"].map(
      (step) => `${step} tag=beta`,
    ),
  );
  expect((await ledger.search("beta", { prefix: "openai/" })).hits).toEqual([]);
});

test("the release of a store replaces the version of Claude Code, and a line is still stored once", async () => {
  const key = { projectKey: "garden", sessionId: "s" };
  const message = { role: "user", content: "Dry?" };
  const lines = ["a", "b"].map((uuid) => ({ type: "user", uuid, sessionId: "s", version: "2.1.0", message }));
  await new LedgerSessionStore({ url }).append(key, lines.slice(0, 1));
  const store = new LedgerSessionStore({ url, labels: { release: 15 } });
  await store.append(key, lines);
  expect(await store.load(key)).toEqual(lines);
  expect(await stepsIn("claude/garden/s")).toEqual(["user release=2.1.0", "user release=15"]);
});

test("a stream has the labels of its adapter, its call and its message", async () => {
  const streams = createResumableStreamContext({ url, labels: { release: "1.4", environment: "qa" } });
  const answer = (messageMetadata: object): ReadableStream<string> => {
    const chunks = [
      { type: "start" },
      { type: "text-delta", id: "t", delta: "No" },
      { type: "finish", messageMetadata },
    ];
    return new ReadableStream({
      start(controller) {
        for (const chunk of chunks) controller.enqueue(`data: ${JSON.stringify(chunk)}\n\n`);
        controller.close();
      },
    });
  };
  await streams.record("a")({ stream: answer({ plan: "pro", createdAt: 1, totalTokens: 5, userId: "7" }) });
  await streams.record("a", undefined, { labels: { release: "1.5" } })({ stream: answer({}) });
  await (await streams.resumableStream("b", () => answer({})))?.pipeTo(new WritableStream());
  expect(await stepsIn("streams/a")).toEqual([
    "model environment=qa plan=pro release=1.4",
    "model environment=qa release=1.5",
  ]);
  expect(await stepsIn("streams/b")).toEqual(["model environment=qa release=1.4"]);
});

test.each<[unknown, string]>([
  ["release=1", "labels is no object"],
  [{ "a=b": 1 }, 'labels has the unusable name "a=b"'],
  [{ note: "x".repeat(129) }, "the label note has an unusable value"],
  [{ cart: {} }, "the label cart has an unusable value"],
  [{ tags: Array.from({ length: 33 }, (_, nth) => nth) }, "labels has 33 values: give at most 32"],
])("unusable labels are refused: %#", (labels, text) => {
  expect(() => new LedgerSession({ url, labels: labels as LabelsOption })).toThrow(text);
});
