import { afterAll, expect, test } from "bun:test";
import { entrypoint, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import * as sdk from "@openai/agents";
import { assistantMessage, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { createResumableStreamContext } from "../../src/adapters/ai-sdk/index.ts";
import { LedgerSessionStore } from "../../src/adapters/claude-agent/index.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { LedgerSession } from "../../src/adapters/openai-agents/index.ts";
import { userOfRunContext } from "../../src/adapters/user.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { startServerProcess } from "../support/server-process.ts";

sdk.setTracingDisabled(true);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

async function conversationsOf(prefix: string, user: string): Promise<string[]> {
  const { conversations } = await ledger.conversations({ prefix, user });
  return conversations.map(({ id }) => id.slice(prefix.length)).toSorted();
}

test("a thread has the users of all its runs, also after a prune", async () => {
  const checkpointer = new LedgerSaver({
    url,
    userId: ({ context }) => context?.["customer"] as string | undefined,
  });
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("wait", () => ({}))
    .addEdge(START, "wait")
    .compile({ checkpointer });
  const chat = (thread_id: string, config: object, configurable = {}): Promise<unknown> =>
    graph.invoke({ messages: ["Is it dry?"] }, { ...config, configurable: { thread_id, ...configurable } });
  await chat("a", { context: { userId: 7, password: "sesame" } });
  expect(JSON.stringify(await graph.getState({ configurable: { thread_id: "a" } }))).not.toMatch(
    /sesame|userId/,
  );
  await chat("a", { context: { user: { id: 8n } } });
  await chat("a", {});
  await checkpointer.prune(["a"]);
  await chat("b", { metadata: { user_id: "7" } });
  await chat("c", { durability: "exit" }, { userId: 7 });
  await chat("d", {}, { langgraph_auth_user: { identity: "7" } });
  await chat("e", { context: { customer: "7", userId: 8 } });
  const flow = entrypoint({ name: "flow", checkpointer }, (question: string) => question);
  await flow.invoke("Dry?", { configurable: { thread_id: "f" }, context: { user_id: 7 } });
  expect(await conversationsOf("langgraph/", "7")).toEqual(["a", "b", "c", "d", "e", "f"]);
  expect(await conversationsOf("langgraph/", "8")).toEqual(["a"]);
});

test("a cleared session keeps the user of its context or option", async () => {
  for (const options of [{ sessionId: "context" }, { sessionId: "option", userId: 8 }]) {
    const session = new LedgerSession({ url, ...options });
    const model = new ScriptedModel([modelResponse([assistantMessage("No")])]);
    await sdk.run(new sdk.Agent({ name: "Gardener", model }), "Dry?", { session, context: { userId: 7 } });
    await session.clearSession();
  }
  expect(await conversationsOf("openai/", "7")).toEqual(["context"]);
  expect(await conversationsOf("openai/", "8")).toEqual(["option"]);
});

test("a transcript gets its user, and a line is still stored once", async () => {
  const key = { projectKey: "garden", sessionId: "s" };
  const message = { role: "user", content: "Dry?" };
  const lines = ["a", "b"].map((uuid) => ({ type: "user", uuid, sessionId: "s", message }));
  await new LedgerSessionStore({ url }).append(key, lines.slice(0, 1));
  const store = new LedgerSessionStore({ url, userId: ({ projectKey }) => `${projectKey}-owner` });
  await store.append(key, lines);
  expect(await store.load(key)).toEqual(lines);
  expect(await conversationsOf("claude/", "garden-owner")).toEqual(["garden/s"]);
});

test("every way to start a stream records its user", async () => {
  const streams = createResumableStreamContext({ url, userId: () => 7 });
  const answer = (): ReadableStream<string> =>
    new Blob(['data: {"type":"start"}\n\ndata: [DONE]\n\n']).stream().pipeThrough(new TextDecoderStream());
  await streams.record("a", undefined, { userId: 8 })({ stream: answer() });
  await streams.record("b")({ stream: answer() });
  await (await streams.createNewResumableStream("c", answer)).pipeTo(new WritableStream());
  await (await streams.resumableStream("d", answer))?.pipeTo(new WritableStream());
  expect(await conversationsOf("streams/", "7")).toEqual(["b", "c", "d"]);
  expect(await conversationsOf("streams/", "8")).toEqual(["a"]);
});

test("an unusable id is ignored in a context, and refused as an option", () => {
  for (const userId of ["x".repeat(1025), "\ud800", 2 ** 60, 0.5]) {
    expect(userOfRunContext({ userId, user: "postgres" })).toBeUndefined();
    expect(() => new LedgerSession({ url, userId })).toThrow("userId is an unusable");
  }
  const guest = {
    get userId(): never {
      throw new Error("not signed in");
    },
  };
  expect(userOfRunContext(guest)).toBeUndefined();
});
