/**
 * What `converge-ledger/ai-sdk/page` exports: the browser's side of the chat store. It imports no framework and no ledger client.
 *
 * @module
 */

import { checkOptions, type OptionRules } from "../../../client/options.ts";
import { ChatApi, type ChatClientOptions, ChatRequestError, pathOf } from "./api.ts";
import { ChatSync, type ChatView } from "./chat-sync.ts";
import type { Branches, StoredState } from "./feed.ts";
import type { PageMessage, SdkChat, SdkChatInit, SendOptions } from "./sdk.ts";
import { Turn } from "./turn.ts";

export { type Branches, type ChatClientOptions, ChatRequestError, type ChatView };

/** What `open` adds to the SDK's `Chat`. Its `stop()` also stops the model on the server. */
export interface StoredChat {
  /** Loads the chat and keeps it current. Returns the function that ends this, which leaves a running answer running. */
  follow(onChange?: (view: ChatView) => void): () => void;
  /** Shows another alternative of a message, in every tab. */
  switchBranch(messageId: string, index: number): Promise<void>;
}

export interface ChatListOptions {
  readonly text?: string | undefined;
  readonly pageToken?: string | undefined;
  readonly limit?: number | undefined;
}

export interface ChatList {
  readonly chats: { readonly id: string; readonly title: string; readonly updatedAt: Date }[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
}

type InitOf<Class> = Class extends new (init: infer Init) => object ? Init : never;
type ChatOf<Class> = Class extends new (...init: infer _) => infer Chat ? Chat : never;

export interface ChatClient {
  /** Creates a chat from the `Chat` class of `@ai-sdk/react`, `@ai-sdk/vue` or `@ai-sdk/svelte`. It makes no request yet. */
  open<Class extends new (init: never) => object>(
    Chat: Class,
    init: Omit<InitOf<Class>, "transport"> & { readonly id: string },
  ): ChatOf<Class> & StoredChat;
  load<Message = PageMessage>(id: string): Promise<Message[]>;
  list(options?: ChatListOptions): Promise<ChatList>;
  rename(id: string, title: string): Promise<void>;
  vote(id: string, messageId: string, vote: "up" | "down" | null): Promise<void>;
  votes(id: string): Promise<Record<string, "up" | "down">>;
  /** Stops a running answer and erases the chat. */
  delete(id: string): Promise<void>;
}

const clientRules: OptionRules<ChatClientOptions> = {
  api: true,
  headers: true,
  credentials: true,
  body: true,
  fetch: true,
};

export function createChatClient(options: ChatClientOptions = {}): ChatClient {
  checkOptions("createChatClient", options, clientRules);
  const api = new ChatApi(options);
  const turns = new Map<string, Turn>();
  const turnOf = (id: string): Turn => {
    const turn = turns.get(id) ?? new Turn(api.address + pathOf(id));
    turns.set(id, turn);
    return turn;
  };
  const post = async (id: string, action: string, body: object): Promise<void> => {
    await api.call("POST", pathOf(id, action), { body });
  };
  return {
    open: (Chat, init) => openChat(Chat as never, init, api, turnOf) as never,
    load: async (id) => (await api.read<StoredState>(pathOf(id))).messages as never,
    async list(asked = {}) {
      checkOptions("list", asked, { text: true, pageToken: true, limit: true });
      const query = new URLSearchParams();
      for (const [name, value] of Object.entries(asked)) if (value !== undefined) query.set(name, `${value}`);
      const page = await api.read<ChatList>(`?${query.toString()}`);
      return { ...page, chats: page.chats.map((chat) => ({ ...chat, updatedAt: new Date(chat.updatedAt) })) };
    },
    rename: (id, title) => post(id, "title", { title }),
    vote: (id, messageId, vote) => post(id, "vote", { messageId, vote }),
    votes: async (id) => await api.read(pathOf(id, "votes")),
    async delete(id) {
      // A question that is still being sent would create the chat again.
      turnOf(id).abandon();
      await turnOf(id).inOrder(() => api.call("DELETE", pathOf(id)));
    },
  };
}

function openChat(
  Chat: new (init: SdkChatInit) => SdkChat,
  init: SdkChatInit,
  api: ChatApi,
  turnOf: (id: string) => Turn,
): SdkChat & StoredChat {
  const chat: SdkChat = new Chat({
    ...init,
    transport: { sendMessages: (options: SendOptions) => Promise.resolve(sync.send(options)) },
    onToolCall: ({ toolCall }) => sync.onToolCall(toolCall),
    onFinish: (finish) => sync.onFinish(finish),
  });
  const sync = new ChatSync(chat, init, api, turnOf);
  const stopReading = chat.stop;
  return Object.assign(chat, {
    follow: (onChange?: (view: ChatView) => void) => sync.follow(onChange),
    async switchBranch(messageId: string, index: number) {
      await api.call("POST", pathOf(init.id, "branch"), { body: { messageId, index } });
    },
    stop: () => sync.stop(stopReading),
    dispose: () => sync.dispose(stopReading),
    resumeStream: () => Promise.resolve(sync.reload()),
  });
}
