// What a question follows after `setMessages`, which assigns to the `messages` of the SDK's own Chat.
import { afterAll, expect, test } from "bun:test";
import { Chat } from "@ai-sdk/react";
import type { UIMessage } from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createChatClient } from "../../../../src/adapters/ai-sdk/page/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { until } from "../../../support/until.ts";
import { createAssistant } from "../chats/assistant.ts";
import { Hold, scriptedModel } from "../chats/model.ts";
import { messageOf, textsOf } from "./application.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());

const limitMs = 60_000;

function questionsOf(messages: readonly Pick<UIMessage, "role" | "parts">[]): string[] {
  return textsOf(messages.filter(({ role }) => role === "user"));
}

/** A model that refuses every history with the question "bad". */
function startApplication() {
  const store = createChatStore({ url: server.url, userId: crypto.randomUUID(), maxMessageBytes: 500 });
  const { answer, willReply } = createAssistant({
    scripted: scriptedModel((prompt) => [
      JSON.stringify(prompt).includes('"bad"') ? new Error("400") : "Noted.",
    ]),
  });
  let given: string[] = [];
  /** Each holds up one request before its model is called. */
  const delays: Hold[] = [];
  const generate: Parameters<typeof store.handle>[1] = async (history, signal) => {
    given = questionsOf(history);
    await delays.shift()?.wait(signal);
    return await answer(history, signal);
  };
  async function openTab(init: { onError?: () => void; messages?: UIMessage[] } = {}) {
    const client = createChatClient({
      fetch: (url, request) => store.handle(new Request(`http://localhost${url}`, request), generate),
    });
    const chat = client.open(Chat, { ...init, id: "c" });
    const loaded = Promise.withResolvers<unknown>();
    const leave = init.messages === undefined ? chat.follow(loaded.resolve) : () => {};
    if (init.messages === undefined) await loaded.promise;
    /** Resolves with the questions that the model got for the last of them. */
    const ask = async (...texts: string[]): Promise<string[]> => {
      for (const text of texts) await chat.sendMessage({ text });
      return given;
    };
    const keep = (from: number, to?: number): void => void (chat.messages = chat.messages.slice(from, to));
    return { chat, ask, keep, leave, [Symbol.asyncDispose]: chat.dispose };
  }
  return { store, willReply, delays, openTab, stored: async () => questionsOf(await store.load("c")) };
}

test.each<[string, [from: number, to?: number][], string[]]>([
  ["an edit", [[0, 2]], ["a", "new"]],
  ["Clear", [[0, 0]], ["new"]],
  ["dropping only the last answer", [[0, -1]], ["a", "b", "c", "new"]],
  ["hiding old messages", [[4]], ["a", "b", "c", "new"]],
  ["hiding old messages, and editing the first that is left", [[4], [0, 0]], ["a", "b", "new"]],
])(
  "after %s a question follows what is left standing",
  async (_, slices, expected) => {
    const { openTab, stored } = startApplication();
    await using tab = await openTab();
    await tab.ask("a", "b", "c");
    for (const slice of slices) tab.keep(...slice);
    expect(await tab.ask("new")).toEqual(expected);
    expect(await stored()).toEqual(expected);
    expect(await tab.ask("next")).toEqual([...expected, "next"]);
  },
  limitMs,
);

test(
  "what was cut off stays as a branch, to which the page can return",
  async () => {
    const { store, openTab } = startApplication();
    await using tab = await openTab();
    await tab.ask("a", "b");
    const before = tab.chat.messages;
    tab.keep(0, 0);
    await tab.ask("new");
    expect(Object.values((await store.state("c")).branches)).toEqual([{ index: 1, count: 2 }]);
    // As the branch picker of assistant-ui does.
    tab.chat.messages = before;
    expect(await tab.ask("c")).toEqual(["a", "b", "c"]);
  },
  limitMs,
);

test(
  "a cut that is taken back, and a stale tab, lose no message of another tab",
  async () => {
    const { openTab } = startApplication();
    await using stale = await openTab();
    await stale.ask("a");
    stale.leave();
    await using other = await openTab();
    await other.ask("b");
    const before = stale.chat.messages;
    stale.keep(0, 0);
    stale.chat.messages = [...before, messageOf("local", "A note of the page.", "assistant")];
    stale.keep(0, -1);
    expect(await stale.ask("c")).toEqual(["a", "b", "c"]);
  },
  limitMs,
);

test(
  "a refused question that is dropped at its error stays away, also when the feed has connected again",
  async () => {
    const { openTab } = startApplication();
    await using tab = await openTab({ onError: () => tab.keep(0, -2) });
    await tab.ask("a");
    const views: unknown[] = [];
    await tab.ask("bad");
    tab.chat.follow((view) => views.push(view));
    const known = views.length;
    await until("the feed's state", () => views.length > known);
    expect(questionsOf(tab.chat.messages)).toEqual(["a"]);
    expect(await tab.ask("b")).toEqual(["a", "b"]);
  },
  limitMs,
);

test(
  "a cut outlasts a question that the store refuses, and ends when another tab goes on",
  async () => {
    const { openTab } = startApplication();
    await using tab = await openTab();
    await tab.ask("a", "b");
    tab.keep(0, 2);
    await tab.ask("long ".repeat(200));
    expect(tab.chat.error?.message).toContain("the limit is 500");
    tab.keep(0, -1);
    expect(await tab.ask("c")).toEqual(["a", "c"]);
    tab.keep(0, 0);
    await using other = await openTab();
    await other.ask("d");
    await until("the other tab's question", () => questionsOf(tab.chat.messages).join() === "a,c,d");
    expect(await tab.ask("e")).toEqual(["a", "c", "d", "e"]);
  },
  limitMs,
);

test(
  "a page that has loaded its messages itself keeps those that are left standing",
  async () => {
    const { store, openTab } = startApplication();
    await using first = await openTab();
    await first.ask("a", "b");
    await using tab = await openTab({
      messages: [messageOf("hello", "Hello!", "assistant"), ...(await store.load("c"))],
    });
    await tab.ask("c");
    tab.keep(0, -2);
    expect(await tab.ask("d")).toEqual(["a", "b", "d"]);
    tab.keep(0, 1);
    expect(await tab.ask("e")).toEqual(["e"]);
  },
  limitMs,
);

test.each(["is stopped before it has begun", "runs on"])(
  "Clear holds while an answer %s",
  async (when) => {
    const { willReply, delays, openTab } = startApplication();
    await using tab = await openTab();
    await tab.ask("a");
    const hold = new Hold();
    if (when === "runs on") willReply(["Half ", hold, "the rest."]);
    else delays.push(hold);
    const asked = tab.ask("b");
    await hold.reached;
    if (when === "runs on")
      await until("the first word", () => textsOf(tab.chat.messages).at(-1) === "Half ");
    else await tab.chat.stop();
    tab.keep(0, 0);
    hold.release();
    await asked;
    const views: unknown[] = [];
    tab.chat.follow((view) => views.push(view));
    const known = views.length;
    await until("the feed's state", () => views.length > known);
    expect(await tab.ask("new")).toEqual(["new"]);
  },
  limitMs,
);

test(
  "an approval that the next question has skipped is shown as denied",
  async () => {
    const { willReply, openTab } = startApplication();
    await using tab = await openTab();
    willReply([{ tool: "pay", input: {} }]);
    await tab.ask("Pay.");
    expect(tab.chat.messages[1]?.parts.at(-1)).toMatchObject({ state: "approval-requested" });
    await tab.ask("How much?");
    await until("the denial", () => JSON.stringify(tab.chat.messages[1]).includes('"state":"output-denied"'));
  },
  limitMs,
);
