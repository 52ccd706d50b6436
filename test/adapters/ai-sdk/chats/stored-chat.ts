// One chat of an application that uses `createChatStore`.
import { generateId, toUIMessageStream } from "ai";
import {
  type ChatStore,
  type ChatStoreOptions,
  createChatStore,
} from "../../../../src/adapters/ai-sdk/index.ts";
import { until } from "../../../support/until.ts";
import { type Assistant, type AssistantOptions, createAssistant } from "./assistant.ts";
import { Hold, modelId } from "./model.ts";
import { handlerOf, Page } from "./page.ts";
import type { Stage } from "./twelve-chats.ts";

export interface StoredChatOptions extends AssistantOptions {
  readonly id?: string;
  /** What `respond` gets: the result of `streamText`, or a stream of UI messages without or with the total of its tokens. */
  readonly gives?: "result" | "stream" | "stream with tokens";
  /** Runs around each request of a page. */
  readonly around?: (handle: () => Promise<Response>) => Promise<Response>;
}

export interface StoredChat extends Stage {
  readonly id: string;
  readonly store: ChatStore;
  /** The errors that the store has reported. */
  readonly errors: readonly unknown[];
  /** Asks in a new page, and waits for the answer. */
  say(question: string, answer: string): Promise<Page>;
  /** Asks in a new page, and returns when the model waits after `beginning` and that is stored. */
  begin(question: string, beginning: string, rest: string): Promise<RunningAnswer>;
}

export interface RunningAnswer {
  readonly page: Page;
  readonly hold: Hold;
  /** Resolves when the page's request has ended. */
  readonly ended: Promise<void>;
}

export function storedChat(storeOptions: ChatStoreOptions, options: StoredChatOptions = {}): StoredChat {
  const { id = generateId(), gives = "result", around = (handle) => handle() } = options;
  const errors: unknown[] = [];
  const store = createChatStore({
    flushMs: 10,
    onError: (error) => void errors.push(error),
    ...storeOptions,
  });
  const assistant = createAssistant(options);
  const handler = handlerOf(
    store,
    gives === "result" ? assistant.answer : streamOf(assistant, gives !== "stream"),
  );
  const open = async (): Promise<Page> =>
    new Page(id, (request) => around(() => handler(request)), await store.load(id));
  return {
    id,
    store,
    errors,
    assistant,
    open,
    stop: () => store.stop(id),
    async say(question, answer) {
      const page = await open();
      assistant.willReply([answer]);
      await page.sendMessage({ text: question });
      return page;
    },
    async begin(question, beginning, rest) {
      const [page, hold] = [await open(), new Hold()];
      assistant.willReply([beginning, hold, rest]);
      const ended = page.sendMessage({ text: question });
      await until("the beginning is stored", async () => textsOf(await store.load(id)).at(-1) === beginning);
      return { page, hold, ended };
    },
  };
}

/** Returns the text of each message. */
export function textsOf(messages: readonly { readonly parts: readonly object[] }[]): string[] {
  return messages.map(({ parts }) => parts.map((part) => ("text" in part ? part.text : "")).join(""));
}

function streamOf(assistant: Assistant, withTokens: boolean): Parameters<ChatStore["respond"]>[1] {
  return async (history, signal) =>
    toUIMessageStream({
      stream: (await assistant.answer(history, signal)).stream,
      messageMetadata: ({ part }) =>
        withTokens && part.type === "finish" ? { totalUsage: part.totalUsage, modelId } : undefined,
    });
}
