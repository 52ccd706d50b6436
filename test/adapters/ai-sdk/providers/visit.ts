// One chat in a page: the SDK's own Chat, the page's client and the application. After each request it compares the ledger with the log.
import { expect } from "bun:test";
import { Chat } from "@ai-sdk/react";
import { lastAssistantMessageIsCompleteWithApprovalResponses, type UIMessage } from "ai";
import { type ChatStore, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createChatClient, type StoredChat } from "../../../../src/adapters/ai-sdk/page/index.ts";
import type { LedgerClient } from "../../../../src/client/index.ts";
import { until, within } from "../../../support/until.ts";
import { Application, type Provider } from "./application.ts";
import { cutOff } from "./random-reply.ts";
import type { LoggedCall, Reply } from "./stand-in.ts";
import { ExpectedTotals, type RequestKind, type Totals } from "./totals.ts";

/** Where the user presses Stop, if the answer gets there: in a tool, or after a share of the events of one of its calls. */
export type StopPoint = "tool" | { readonly call: number; readonly at: number };

export interface Expected {
  /** The texts and media types of the questions that are left standing. */
  readonly questions: readonly string[];
  /** True if the last question has a file of `refusedType`. The model gets a note for any earlier one. */
  readonly isRefused?: boolean;
  readonly stopAt?: StopPoint | undefined;
  readonly kind: RequestKind;
}

/** No provider takes it. */
export const refusedType = "image/tiff";
const id = "chat";

export class Visit implements AsyncDisposable {
  readonly application: Application;
  provider: Provider = "openai";
  chat!: Chat<UIMessage> & StoredChat;
  readonly #ledger: LedgerClient;
  readonly #errors: unknown[] = [];
  #store: ChatStore<UIMessage>;
  readonly #expected = new ExpectedTotals();
  #stop: { readonly point: StopPoint; readonly firstCall: number; readonly onHeld: () => void } | undefined;
  /** The call whose tools were stopped. */
  #stoppedInTools: LoggedCall | undefined;
  #onFinish = (): void => {};

  constructor(ledger: LedgerClient, nextReply: () => Reply) {
    this.#ledger = ledger;
    this.#store = this.#newUser();
    this.application = new Application({
      reply: () => this.#held(nextReply()),
      holdsTool: () => this.#holdsTool(),
    });
  }

  /** Opens the page, or reloads it. */
  async open(): Promise<void> {
    await this.chat?.dispose();
    const store = this.#store;
    const client = createChatClient({
      body: () => ({ provider: this.provider }),
      fetch: (url, init) =>
        this.application.handle(store, new Request(new URL(url, "http://localhost").href, init)),
    });
    this.chat = client.open(Chat<UIMessage>, {
      id,
      sendAutomaticallyWhen: lastAssistantMessageIsCompleteWithApprovalResponses,
      onFinish: () => this.#onFinish(),
    });
    await within("the chat is loaded", new Promise((loaded) => this.chat.follow(loaded)));
  }

  /** Does something in the page that asks for an answer, waits for the answer's end, and checks what came of it. */
  async request(act: () => unknown, expected: Expected): Promise<void> {
    const { calls, toolRuns } = this.application;
    const [firstCall, firstRun] = [calls.length, toolRuns.length];
    const [held, finished] = [Promise.withResolvers<"held">(), Promise.withResolvers<"finished">()];
    this.#stop = expected.stopAt && { point: expected.stopAt, firstCall, onHeld: () => held.resolve("held") };
    this.#onFinish = () => finished.resolve("finished");
    const acting = act();
    const outcome = await within(
      "the answer ends or is held",
      Promise.race([held.promise, finished.promise]),
    );
    if (outcome === "held") await within("the stop is stored", this.chat.stop());
    await within("the page's request ends", Promise.all([acting, finished.promise]));
    await until("the provider's connection is closed", () => calls.every(({ hasEnded }) => hasEnded));

    const made = calls.slice(firstCall);
    if (outcome === "finished" && made.length === 0) {
      const { lastError } = await this.#summary();
      throw new Error(`No request has reached the provider: ${this.chat.error?.message} ${lastError}`);
    }
    this.#expectAccepted(made, expected);
    this.#expected.addRequest(expected.kind);
    for (const call of made) this.#expected.addCall(call, call === this.#stoppedInTools);
    for (const { tool } of toolRuns.slice(firstRun)) if (tool === "broken") this.#expected.addFailedTool();
    await this.#expectStored(expected.questions);
  }

  /** The guest signs in. The chat keeps its failures and tokens. */
  async moveToAccount(): Promise<void> {
    const [guest, account] = [this.#store, this.#newUser()];
    await this.chat.dispose();
    await guest.move(id, account);
    this.#store = account;
    expect(await guest.load(id)).toEqual([]);
    expect(await this.#storedTotals()).toEqual(this.#expected.totals);
    await this.open();
  }

  /** Saves a plain list as another user's chat: by default that of this chat. A list has no tokens, and only some failures. */
  async moveIn(list?: UIMessage[]): Promise<void> {
    const messages = list ?? (await this.#store.load(id));
    this.#store = this.#newUser();
    await this.#store.save(id, messages);
    this.#expected.restart((await this.#summary()).failures);
    await this.open();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.chat.dispose();
    await this.application[Symbol.asyncDispose]();
  }

  #newUser(): ChatStore<UIMessage> {
    const onError = (error: unknown): void => void this.#errors.push(error);
    return createChatStore({ client: this.#ledger, userId: crypto.randomUUID(), flushMs: 10, onError });
  }

  #held(reply: Reply): Reply {
    if (this.#stop === undefined) return reply;
    const { point, firstCall, onHeld } = this.#stop;
    if (point === "tool" || firstCall + point.call !== this.application.calls.length) return reply;
    return cutOff(reply, { by: "hold", at: point.at, onHeld });
  }

  #holdsTool(): boolean {
    if (this.#stop?.point !== "tool") return false;
    this.#stoppedInTools = this.application.calls.slice(this.#stop.firstCall).at(-1);
    this.#stop.onHeld();
    return true;
  }

  #expectAccepted(calls: readonly LoggedCall[], { questions, isRefused = false }: Expected): void {
    for (const call of calls) {
      if (isRefused) expect(call.refusal).toContain(refusedType);
      else expect(call.refusal).toBeUndefined();
      const told = call.questions.map((text) =>
        text.startsWith("[A file is left out") ? refusedType : text,
      );
      expect(told.filter((text) => text !== "")).toEqual([...questions]);
    }
  }

  async #expectStored(questions: readonly string[]): Promise<void> {
    const stored = await this.#store.load(id);
    expect(questionsOf(stored)).toEqual([...questions]);
    await until("the page shows the stored chat", () => {
      expect(this.chat.messages.map((message) => message.id)).toEqual(stored.map((message) => message.id));
      return this.chat.status === "ready" || this.chat.status === "error";
    });
    expect(await this.#storedTotals()).toEqual(this.#expected.totals);
    expect(this.#errors).toEqual([]);
  }

  async #summary(): ReturnType<LedgerClient["conversation"]> {
    return await this.#ledger.conversation(await this.#store.contextOf(id));
  }

  async #storedTotals(): Promise<Totals> {
    const { failures, inputTokens, cachedTokens, outputTokens } = await this.#summary();
    return { failures, inputTokens, cachedTokens, outputTokens };
  }
}

/** Returns the user's texts, and the media type of each file. */
export function questionsOf(messages: readonly UIMessage[]): string[] {
  return messages
    .flatMap(({ role, parts }) => (role === "user" ? parts : []))
    .map((part) => (part.type === "file" ? part.mediaType : part.type === "text" ? part.text : ""))
    .filter((text) => text !== "");
}
