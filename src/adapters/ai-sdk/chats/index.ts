/**
 * The whole store of a chat of the AI SDK: its messages, its running answer, its title and its votes.
 *
 * @module
 */

import { checkOptions, signal } from "../../../client/options.ts";
import { connect } from "../../connect.ts";
import { nameOf } from "../../names.ts";
import { unlessRefused } from "../follow.ts";
import { handle, type HandleOptions } from "../routes/handle.ts";
import type { GenerateWithFields } from "../routes/routes.ts";
import { change } from "./change.ts";
import { ChatLog } from "./chat-log.ts";
import { eraseChat } from "./delete.ts";
import { type ChatDirectory, chatDirectory, checkedTitle } from "./directory.ts";
import { stopRun } from "./end-run.ts";
import { chatIdMetadata, keys } from "./layout.ts";
import { move, type UsersChat } from "./move.ts";
import { ChatRefusal } from "./refusal.ts";
import { checkedId, requestOf } from "./request.ts";
import { type Generate, type Reply, respond } from "./respond.ts";
import { replayRun } from "./resume.ts";
import { save } from "./save.ts";
import { type ChatStoreOptions, settingsOf } from "./settings.ts";
import { type ChatState, stateOf, statesOf } from "./state.ts";

/** Fits the SDK's `UIMessage`. Give your own type as `createChatStore<MyMessage>`. */
export interface ChatMessage {
  id: string;
  role: "system" | "user" | "assistant";
  // oxlint-disable-next-line typescript/no-explicit-any -- the package does not depend on the SDK's types
  metadata?: any;
  // oxlint-disable-next-line typescript/no-explicit-any
  parts: any[];
}

export interface FollowOptions {
  /** Ends the loop. */
  readonly signal?: AbortSignal | undefined;
}

export interface SaveOptions {
  /** As for `rename`. Without it the chat keeps its title. */
  readonly title?: string | null | undefined;
}

/** The chats of one user. A chat begins with its first question, and one that does not exist has no messages. */
export interface ChatStore<Message = ChatMessage> extends ChatDirectory {
  /** Answers any request of the page, or of the SDK's transport, with one of the calls below. */
  handle(request: Request, generate: GenerateWithFields<Message>, options?: HandleOptions): Promise<Response>;
  /**
   * Stores the question of a request's body, and streams and stores the answer of `generate`. The body is that of the SDK's
   * transport, or `{ id, message, parentId }`. A body that is refused gets a response with a status from 400.
   */
  respond(body: unknown, generate: Generate<Message>): Promise<Response>;
  /** Answers the SDK's request to resume: replays and follows the running answer, or responds with 204. */
  resume(id: string): Promise<Response>;
  /** Returns the messages of the current branch. */
  load(id: string): Promise<Message[]>;
  /** Yields the messages at once, and after each change. */
  follow(id: string, options?: FollowOptions): AsyncGenerator<Message[], void>;
  /** Like `load`, with the status and the alternatives. */
  state(id: string): Promise<ChatState<Message>>;
  followState(id: string, options?: FollowOptions): AsyncGenerator<ChatState<Message>, void>;
  /** Shows another alternative of a message of the current branch, with the newest messages below it. */
  switchBranch(id: string, messageId: string, index: number): Promise<void>;
  /** Moves a list of messages in, each with the time of its `createdAt`. They are trusted, so never pass those of a page. */
  save(
    id: string,
    messages: readonly (Message | (Message & { createdAt: Date | string | number | null }))[],
    options?: SaveOptions,
  ): Promise<void>;
  /** Moves a chat to another user's store, with its branches, times, tokens, title and votes. Here it is then deleted. */
  move(id: string, target: ChatStore<Message>): Promise<void>;
  /** Stops the running answer, from any process, and resolves when it is stored. Returns false if none was running. */
  stop(id: string): Promise<boolean>;
  /** Stops the running answer, and erases the chat with its traces and votes. */
  delete(id: string): Promise<void>;
  /** Returns the id of the chat's context, which is also that of its conversation. */
  contextOf(id: string): Promise<string>;
}

const chatOpeners = new WeakMap<object, (id: string) => Promise<UsersChat>>();

export function createChatStore<Message = ChatMessage>(options: ChatStoreOptions): ChatStore<Message> {
  const ledger = connect(options);
  const settings = settingsOf(options);
  const userPrefix = async (): Promise<string> => `${settings.prefix}${await nameOf(settings.userId)}/`;
  const contextOf = async (id: string): Promise<string> =>
    (await userPrefix()) + (await nameOf(checkedId("id", id)));
  const open = async (id: string): Promise<ChatLog> =>
    new ChatLog(ledger, await contextOf(id), await chatIdMetadata(id));
  const directory = chatDirectory({ ledger, userPrefix, contextOf, onError: settings.onError });
  const openChat = async (id: string): Promise<UsersChat> => ({
    id,
    log: await open(id),
    directory,
    metadata: settings.metadata,
  });
  const state = async (id: string): Promise<ChatState<Message>> =>
    stateOf((await (await open(id)).read()).history) as ChatState<Message>;
  async function* followState(id: string, how: FollowOptions = {}): AsyncGenerator<ChatState<Message>, void> {
    checkOptions("follow", how, { signal });
    yield* statesOf(await open(id), how.signal) as AsyncGenerator<ChatState<Message>, void>;
  }
  const reply = async (body: unknown, generate: Generate): Promise<Reply> => {
    try {
      const request = requestOf(body, settings.maxMessageBytes);
      return await respond(await open(request.chatId), request, generate, settings);
    } catch (error) {
      if (error instanceof ChatRefusal) return { response: error.toResponse() };
      throw error;
    }
  };
  const chats: ChatStore<Message> = {
    handle: (request, generate, how) => handle({ chats, request, generate, onError: settings.onError }, how),
    ...directory,
    contextOf,
    async respond(body, generate) {
      if (typeof generate !== "function")
        throw new TypeError("respond needs a function: give (history, signal) => streamText({ … })");
      const replying = reply(body, generate as Generate);
      // Some platforms end all work at once when the page leaves, even before the response has begun.
      settings.waitUntil(
        replying.then(
          ({ stored }) => stored,
          () => {},
        ),
      );
      return (await replying).response;
    },
    resume: async (id) => replayRun(await (await open(id)).readIfRunning(), { isWhole: true }),
    load: async (id) => (await state(id)).messages,
    async *follow(id, how) {
      for await (const { messages } of followState(id, how)) yield messages;
    },
    state,
    followState,
    switchBranch: async (id, messageId, index) =>
      await switchBranch(await open(id), checkedId("messageId", messageId), index),
    async save(id, messages, how = {}) {
      checkOptions("save", how, { title: true });
      const { title: given } = how;
      const title = given === undefined || given === null ? undefined : checkedTitle(given);
      await save(await open(id), messages, settings);
      // An empty list makes no chat.
      if (title !== undefined && messages.length > 0) await directory.rename(id, title);
    },
    async move(id, target) {
      const openTarget = chatOpeners.get(target);
      if (openTarget === undefined)
        throw new TypeError("move needs a store: give createChatStore({ … }) with the other user's id");
      await move(await openChat(id), await openTarget(id));
    },
    stop: async (id) => await stop(await open(id)),
    async delete(id) {
      const log = await open(id);
      // A ledger that is full takes no request to stop, and no further words either.
      await stop(log).catch(unlessRefused);
      await eraseChat(log);
    },
  };
  chatOpeners.set(chats, openChat);
  return chats;
}

async function stop(log: ChatLog): Promise<boolean> {
  const { run } = (await log.readIfRunning()).history;
  if (run !== undefined) await stopRun(log, run);
  return run !== undefined;
}

async function switchBranch(log: ChatLog, messageId: string, index: number): Promise<void> {
  await change(log, ({ tree, run }) => {
    const shown = run?.fold.message.id === messageId ? run : tree.withId(messageId)[0];
    if (shown === undefined)
      throw new ChatRefusal(404, "the chat has no message with this messageId: load the chat again");
    const alternatives = tree.childrenOf(shown.parent).map(({ node }) => node);
    if (!alternatives.includes(shown.node)) alternatives.push(shown.node);
    const chosen = Number.isInteger(index) ? alternatives[index] : undefined;
    if (chosen === undefined)
      throw new ChatRefusal(
        400,
        `index names no alternative: give a whole number from 0 to ${alternatives.length - 1}`,
      );
    const isCurrent = chosen === run?.node || tree.pathTo(tree.head).some(({ node }) => node === chosen);
    return isCurrent ? [] : [{ key: keys.branch, metadata: { node: tree.newestBelow(chosen) }, value: {} }];
  });
}
