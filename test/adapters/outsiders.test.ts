/** The evidence of what real frameworks store has no redacted message, no note and no configuration. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { AIMessage, HumanMessage, RemoveMessage } from "@langchain/core/messages";
import { Annotation, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { LedgerSession } from "../../src/adapters/openai-agents/index.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { outsiderOf, wordsIn } from "../conversations/planted-words.ts";
import { sendSpans, spansOfTurns } from "../conversations/shared-turns.ts";
import { expectNoStrangers, turnOf } from "../conversations/strangers.ts";
import { startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";
import { storedChat } from "./ai-sdk/chats/stored-chat.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const { evidence } = outsiderOf(url);

const words = ["kettle", "lantern", "eczema", "4111-1111", "Offer half"];

test.each(["async", "exit"] as const)(
  "LangGraph with a subgraph and the durability %s",
  async (durability) => {
    const prefix = `${durability}/`;
    const State = Annotation.Root({ ...MessagesAnnotation.spec, plan: Annotation<string> });
    const helper = new StateGraph(State)
      .addNode("answer", ({ messages }) => ({
        messages: [new AIMessage(`Answer ${messages.length}`)],
        plan: "Offer half at first",
      }))
      .addEdge(START, "answer")
      .compile();
    const graph = new StateGraph(State)
      .addNode("helper", helper)
      .addEdge(START, "helper")
      .compile({ checkpointer: new LedgerSaver({ url, prefix }) });
    const config = { configurable: { thread_id: "1" }, durability };
    const ask = (id: string, content: string): Promise<unknown> =>
      graph.invoke({ messages: [new HumanMessage({ id, content })] }, config);
    await ask("a", "Where is my kettle?");
    await ask("b", "Your cream gave me eczema.");
    await ask("c", "My card is 4111-1111.");
    await graph.updateState(config, {
      messages: [
        new RemoveMessage({ id: "b" }),
        new HumanMessage({ id: "c", content: "My card is [REDACTED]." }),
      ],
    });
    await ask("d", "And my lantern?");

    const file = await evidence(`${prefix}1`);
    expect(wordsIn(file, words)).toEqual(["kettle", "lantern"]);
    expect(file).toMatch(
      /perhaps to redact it[^]*later removed this message[^]*?record is private[^]*\[REDACTED\]/,
    );
    expect(wordsIn(await evidence(`${prefix}1`, "--with-earlier-wordings"), words)).toContainValues(
      words.slice(0, 4),
    );
    expect(wordsIn(await evidence(`${prefix}1`, "--complete"), words)).toEqual(words);
  },
);

test.each(["with a record", "without one", "without one, and again with one"])(
  "a LangGraph thread that is pruned %s, whose subgraph still has dropped messages",
  async (how) => {
    const ledger = createLedgerClient({ url });
    const prefix = `${how.replaceAll(/\W+/g, "-")}/`;
    const checkpointer = new LedgerSaver({ url, prefix });
    const helper = new StateGraph(MessagesAnnotation)
      .addNode("answer", ({ messages }) => ({
        messages: [new AIMessage(`Answer to ${messages.at(-1)?.id}`)],
      }))
      .addEdge(START, "answer")
      .compile();
    const graph = new StateGraph(MessagesAnnotation)
      .addNode("helper", helper)
      .addEdge(START, "helper")
      .compile({ checkpointer });
    const config = { configurable: { thread_id: "1" } };
    const ask = (id: string, content: string): Promise<unknown> =>
      graph.invoke({ messages: [new HumanMessage({ id, content })] }, config);
    await ask("a", "Where is my kettle?");
    await ask("b", "Your cream gave me eczema.");
    const beforeBranch = await graph.getState(config);
    await ask("c", "My card is 4111-1111.");
    await graph.updateState(beforeBranch.config, { messages: [new RemoveMessage({ id: "b" })] });
    await ask("d", "And my lantern?");
    if (how !== "with a record")
      await new LedgerSaver({ client: { ...ledger, stepRecord: async () => "" }, prefix }).prune(["1"]);
    if (how !== "without one") {
      await ask("e", "Thank you.");
      await checkpointer.prune(["1"]);
    }

    expect(wordsIn(await evidence(`${prefix}1`), words)).toEqual(["kettle", "lantern"]);
    expect(wordsIn(await evidence(`${prefix}1`, "--with-earlier-wordings"), words)).toEqual(
      words.slice(0, 4),
    );
  },
);

test("a session of the OpenAI Agents SDK, whose history a summary has replaced", async () => {
  const session = new LedgerSession({ url, sessionId: "1" });
  const turn = (question: string, text: string): Parameters<typeof session.addItems>[0] => [
    { role: "user", content: question },
    { role: "assistant", status: "completed", content: [{ type: "output_text", text }] },
  ];
  await session.addItems(turn("Your cream gave me eczema.", "We are sorry."));
  await session.popItem();
  await session.popItem();
  await session.addItems([{ role: "user", content: "Summary: a complaint about a cream." }]);
  await session.addItems(turn("Where are my kettle and my lantern?", "It is on its way."));
  expect(wordsIn(await evidence("openai/1"), words)).toEqual(["kettle", "lantern"]);
  expect(wordsIn(await evidence("openai/1", "--complete"), words)).toContain("eczema");
});

test("the traces of a session do not bring back what the application has removed from it", async () => {
  const session = new LedgerSession({ url, sessionId: "traced", userId: "7" });
  const turns = ["kettle", "eczema", "lantern"].map((word) => turnOf(word, "7"));
  const items = turns.map(({ question, answer }): Parameters<typeof session.addItems>[0] => [
    { role: "user", content: question },
    { role: "assistant", status: "completed", content: [{ type: "output_text", text: answer }] },
  ]);
  await session.addItems(items.flat());
  for (let count = 0; count < 4; count += 1) await session.popItem();
  await session.addItems(items[2] ?? []);
  const traced = turns.map((turn, at) => ({
    ...turn,
    history: turns.slice(0, at).flatMap(({ question, answer }) => [question, answer]),
  }));
  await sendSpans(url, spansOfTurns("traced", traced), Date.now());
  expect(await evidence("openai/traced", "--complete")).toContain("otel/shop/traced");
  expect(wordsIn(await evidence("openai/traced"), words)).toEqual(["kettle", "lantern"]);
});

test("the AI SDK's chat store, with an edited question and beside strangers", async () => {
  const chat = storedChat({ url, prefix: "app/chats/", userId: "7" });
  const page = await chat.open();
  for (const word of ["kettle", "eczema"]) {
    const { question, answer } = turnOf(word);
    chat.assistant.willReply([answer]);
    await page.sendMessage({ text: question });
  }
  chat.assistant.willReply(["It is on its way to you."]);
  await page.sendMessage({ text: "And where is my lantern?", messageId: page.messages[2]?.id ?? "" });
  const id = await chat.store.contextOf(chat.id);
  expect(wordsIn(await evidence(id), words)).toEqual(["kettle", "lantern"]);
  expect(wordsIn(await evidence(id, "--complete"), words)).toContain("eczema");
  await expectNoStrangers(url, { id, word: "kettle", prefix: "app/", isJoined: false }, []);
});
