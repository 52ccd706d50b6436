/**
 * Keeps one `Chat` of the SDK in step with the store. While a request of its own runs, the SDK writes the messages; at other times
 * the live feed does. So a tab needs one connection, and a hidden tab none.
 *
 * @module
 */

import { answerEvents, type Delivery, Handover } from "./answer.ts";
import { type ChatApi, pathOf, throughOutage } from "./api.ts";
import { type Branches, Feed, type StoredState } from "./feed.ts";
import type { Finish, PageMessage, SdkChat, SdkChatInit, SendOptions, StreamEvent, ToolCall } from "./sdk.ts";
import { StandingMessages } from "./standing-messages.ts";
import { OwnDecisions, waitingCalls, withSkippedDenied } from "./tool-parts.ts";
import { browser, type ChatRequest, isHidden, type Turn } from "./turn.ts";

/** What the page knows beside the SDK's messages, status and error. */
export interface ChatView {
  readonly branches: Branches;
  /** False while the server cannot be reached. Requests are repeated until it can. */
  readonly isConnected: boolean;
}

export class ChatSync {
  readonly #chat: SdkChat;
  readonly #init: SdkChatInit;
  readonly #api: ChatApi;
  readonly #turnOf: (id: string) => Turn;
  readonly #feed: Feed;
  readonly #decisions = new OwnDecisions();
  readonly #standing = new StandingMessages();
  readonly #followers = new Set<{ readonly onChange: ((view: ChatView) => void) | undefined }>();
  /** The requests and stops of this chat that are under way. */
  readonly #running = new Set<AbortController>();
  /** The requests whose `onFinish` is still to come. The SDK writes messages until then. */
  #unfinished = 0;
  #connection: AbortController | undefined;
  #view: ChatView | undefined;
  /** The stored state that the page has taken into account. */
  #seen: StoredState | undefined;
  /** Why the last request ended, unless it ended with its answer. */
  #ending: Handover["reason"] | "failed" | undefined;
  /** The page shows a refused request with its error, until the stored chat changes. */
  #showsRefusal = false;
  /** The feed brings the rest of this chat's own answer, also to a hidden tab. */
  #awaitsAnswer = false;

  constructor(chat: SdkChat, init: SdkChatInit, api: ChatApi, turnOf: (id: string) => Turn) {
    this.#chat = chat;
    this.#init = init;
    this.#api = api;
    this.#turnOf = turnOf;
    this.#feed = new Feed(api, init.id);
    this.#standing.watch(chat);
  }

  /** Not before its first use, because a chat is also created where a page is rendered on the server. */
  get #turn(): Turn {
    return this.#turnOf(this.#init.id);
  }

  follow(onChange?: (view: ChatView) => void): () => void {
    const follower = { onChange };
    this.#followers.add(follower);
    browser.document?.addEventListener("visibilitychange", this.#connect);
    if (this.#view !== undefined) onChange?.(this.#view);
    for (const request of this.#turn.takeRestored()) this.#resend(request).catch(this.#fail);
    this.#connect();
    return () => {
      this.#followers.delete(follower);
      if (this.#followers.size === 0)
        browser.document?.removeEventListener("visibilitychange", this.#connect);
      this.#connect();
    };
  }

  /** The SDK's transport. */
  send({
    messages,
    trigger,
    messageId,
    abortSignal,
    headers,
    body,
  }: SendOptions): ReadableStream<StreamEvent> {
    const stored = this.#feed.state?.messages ?? [];
    const at = stored.findIndex(({ id }) => id === messages.at(-1)?.id);
    const { parentId, undo } = this.#standing.send(messages);
    const request = copyOf({
      body: { parentId, ...body, id: this.#init.id, messages: lastOf(messages, stored), trigger, messageId },
      replaces: at === -1 ? undefined : stored[at + 1]?.id,
    });
    const controller = this.#begin();
    const end = (): void => {
      controller.abort();
      this.#end(controller);
    };
    abortSignal.addEventListener("abort", end);
    this.#ending = undefined;
    this.#turn.answer = undefined;
    this.#turn.startedCalls.clear();
    this.#decisions.clear();
    const events = this.#events({ request, headers, signal: controller.signal });
    this.#unfinished += 1;
    const pull = async (stream: ReadableStreamDefaultController<StreamEvent>): Promise<void> => {
      try {
        const { done, value } = await events.next();
        if (value?.type === "start" && value.messageId !== undefined) this.#standing.expect(value.messageId);
        if (value?.type === "error") this.#ending = "failed";
        if (!done) return stream.enqueue(value);
        stream.close();
      } catch (error) {
        if (error instanceof Handover) this.#ending = error.reason;
        if (!(error instanceof Handover)) undo();
        else if (error.reason === "stale") this.#standing.forget();
        stream.error(error);
      }
      end();
    };
    return new ReadableStream({ pull, cancel: end }, { highWaterMark: 0 });
  }

  onToolCall(toolCall: ToolCall): unknown {
    this.#turn.startedCalls.add(toolCall.toolCallId);
    return this.#init.onToolCall?.({ toolCall });
  }

  onFinish(finish: Finish): void {
    const turn = this.#turn;
    const isCut = this.#ending === "cut";
    this.#standing.see(this.#chat.messages);
    this.#unfinished -= 1;
    this.#seen = undefined;
    this.#showsRefusal = finish.isError && this.#ending !== "failed";
    this.#awaitsAnswer = isCut || this.#ending === "stale";
    if (isCut) this.#chat.setStatus({ status: "streaming" });
    else if (this.#unfinished === 0) {
      const isAnswered = !finish.isAbort && !finish.isError;
      turn.answer =
        isAnswered && turn.answer ? { id: turn.answer.id, calls: [...turn.startedCalls] } : undefined;
    }
    // The SDK may send the next request at once.
    setTimeout(this.#connect);
    this.#init.onFinish?.(isCut ? { ...finish, isAbort: false, isDisconnect: true } : finish);
  }

  /** Resolves when the stopped answer is stored. */
  async stop(stopReading: () => Promise<void>): Promise<void> {
    const turn = this.#turn;
    turn.abandon();
    const controller = this.#begin();
    const post = (): Promise<unknown> => this.#api.call("POST", pathOf(this.#init.id, "stop"), { body: {} });
    const stopped = turn.inOrder(() => throughOutage(post, controller.signal, () => this.#tell(false)));
    try {
      await Promise.all([stopReading(), stopped]);
    } catch (error) {
      if (!controller.signal.aborted) this.#fail(error);
    } finally {
      this.#end(controller);
    }
  }

  /** Ends all that the page does for this chat, and leaves the model running. */
  async dispose(stopReading: () => Promise<void>): Promise<void> {
    this.#followers.clear();
    browser.document?.removeEventListener("visibilitychange", this.#connect);
    await stopReading();
    this.#awaitsAnswer = false;
    this.#connect();
  }

  /** Shows the stored chat again, whatever the page has changed. */
  reload(): void {
    this.#standing.forget();
    this.#seen = undefined;
    this.#showsRefusal = false;
    this.#disconnect();
    this.#connect();
  }

  #events(
    delivery: Pick<Delivery, "request" | "headers" | "isRestored" | "signal">,
  ): AsyncGenerator<StreamEvent, void> {
    const onConnection = (isConnected: boolean): void => this.#tell(isConnected);
    return answerEvents({ ...delivery, api: this.#api, turn: this.#turn, onConnection });
  }

  /** The feed shows the answer, so the response is read only up to its first event. */
  async #resend(request: ChatRequest): Promise<void> {
    const controller = this.#begin();
    const events = this.#events({ request, isRestored: true, signal: controller.signal });
    try {
      await events.next();
      await events.return();
    } catch (error) {
      if (!(error instanceof Handover)) throw error;
    } finally {
      this.#end(controller);
    }
  }

  #begin(): AbortController {
    const controller = new AbortController();
    this.#running.add(controller);
    this.#turn.running.add(controller);
    this.#disconnect();
    return controller;
  }

  #end(controller: AbortController): void {
    this.#running.delete(controller);
    this.#turn.running.delete(controller);
    setTimeout(this.#connect);
  }

  /** Opens or closes the feed, as the chat's state requires. */
  readonly #connect = (): void => {
    const isWatched = this.#followers.size > 0 && (!isHidden() || this.#feed.state === undefined);
    const isIdle = this.#running.size === 0 && this.#unfinished === 0;
    if (!isIdle || !(isWatched || this.#awaitsAnswer)) return this.#disconnect();
    if (this.#connection !== undefined) return;
    this.#connection = new AbortController();
    const listener = {
      onState: (state: StoredState, isFirst: boolean) => this.#receive(state, isFirst),
      onLost: () => this.#tell(false),
      onRefused: (error: unknown) => {
        this.#disconnect();
        this.#fail(error);
      },
    };
    this.#feed.run(listener, this.#connection.signal).catch(this.#fail);
  };

  #disconnect(): void {
    this.#connection?.abort();
    this.#connection = undefined;
  }

  #receive(state: StoredState, isFirst: boolean): void {
    const isKnown = state.version === this.#seen?.version && state.status === this.#seen.status;
    const keepsPage = isFirst && (isKnown || this.#showsRefusal);
    this.#seen = state;
    this.#showsRefusal = false;
    if (state.status !== "streaming") this.#awaitsAnswer = false;
    if (this.#standing.isCutFrom(state.messages, this.#chat.messages)) this.#keepCut(state);
    else if (!keepsPage) this.#show(state);
    this.#tell(true);
    this.#connect();
  }

  /** The list stays as its user has left it, until the next question. The answer that was cut off may run on meanwhile. */
  #keepCut({ status }: StoredState): void {
    if (this.#chat.status === "streaming" && status !== "streaming")
      this.#chat.setStatus({ status: "ready" });
  }

  #show(state: StoredState): void {
    const chat = this.#chat;
    const hasEnded = chat.status === "streaming" && state.status !== "streaming";
    const stored = state.messages.at(-1);
    const isWaiting = state.status === "ready" && state.ending !== "stopped";
    const keepsDecisions = (isWaiting || state.status === "streaming") && this.#ending !== "stale";
    const shown = chat.messages.at(-1);
    if (!keepsDecisions) this.#decisions.clear();
    else if (shown !== undefined) this.#decisions.note(shown);
    const last = stored && this.#decisions.addedTo(stored);
    this.#ending = undefined;
    // Outside React the SDK changes a continued message in place, and the feed builds on its own copy.
    chat.messages =
      last === undefined ? [] : [...state.messages.slice(0, -1).map(withSkippedDenied), copyOf(last)];
    this.#standing.show(state.messages);
    const error = state.status === "error" ? errorWith(state.error, chat.error) : undefined;
    chat.setStatus({ status: state.status, error });
    if (hasEnded && error !== undefined) this.#init.onError?.(error);

    this.#runOwnTools(state, isWaiting ? last : undefined).catch(this.#fail);
    // The SDK sends no decision that was made while the answer was still running.
    if (hasEnded && isWaiting && last !== stored) this.#sendIfComplete().catch(this.#fail);
  }

  /** Runs the page's tools of an answer that this tab asked for, but did not receive as a response. */
  async #runOwnTools({ status }: StoredState, waiting: PageMessage | undefined): Promise<void> {
    const turn = this.#turn;
    const { answer } = turn;
    if (answer === undefined || turn.running.size > 0) return;
    if (status === "streaming" && answer.calls === undefined) return;
    const calls = (waiting?.id === answer.id ? waitingCalls(waiting) : []).filter(
      ({ toolCallId }) => answer.calls?.includes(toolCallId) ?? true,
    );
    turn.answer =
      calls.length === 0 ? undefined : { id: answer.id, calls: calls.map((call) => call.toolCallId) };
    for (const call of calls) if (!turn.startedCalls.has(call.toolCallId)) await this.onToolCall(call);
  }

  async #sendIfComplete(): Promise<void> {
    const isComplete = await this.#init.sendAutomaticallyWhen?.({ messages: this.#chat.messages });
    if (isComplete && this.#chat.status === "ready") await this.#chat.sendMessage();
  }

  readonly #fail = (thrown: unknown): void => {
    const error = thrown instanceof Error ? thrown : new Error(String(thrown));
    this.#seen = undefined;
    this.#chat.setStatus({ status: "error", error });
    this.#init.onError?.(error);
  };

  #tell(isConnected: boolean): void {
    const branches = this.#feed.state?.branches ?? this.#view?.branches ?? {};
    if (this.#view?.isConnected === isConnected && this.#view.branches === branches) return;
    const view = (this.#view = { branches, isConnected });
    for (const { onChange } of this.#followers) onChange?.(view);
  }
}

/** The answer before a question may have decisions that are not sent yet. The store has all other messages. */
function lastOf(messages: readonly PageMessage[], stored: readonly PageMessage[]): readonly PageMessage[] {
  const before = messages.at(-2);
  const known = stored.findLast(({ id }) => id === before?.id);
  const isChanged = before?.role === "assistant" && JSON.stringify(before) !== JSON.stringify(known);
  return messages.slice(isChanged ? -2 : -1);
}

/** `structuredClone` refuses the proxies of Vue and Svelte. */
function copyOf<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value;
}

function errorWith(message: string | undefined, shown: Error | undefined): Error {
  return shown !== undefined && shown.message === message ? shown : new Error(message);
}
