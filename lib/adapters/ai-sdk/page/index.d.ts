/**
 * What `converge-ledger/ai-sdk/page` exports: the browser's side of the chat store. It imports no framework and no ledger client.
 *
 * @module
 */
import { type ChatClientOptions, ChatRequestError } from "./api.js";
import { type ChatView } from "./chat-sync.js";
import type { Branches } from "./feed.js";
import type { PageMessage } from "./sdk.js";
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
    readonly chats: {
        readonly id: string;
        readonly title: string;
        readonly updatedAt: Date;
    }[];
    /** Empty on the last page. */
    readonly nextPageToken: string;
}
type InitOf<Class> = Class extends new (init: infer Init) => object ? Init : never;
type ChatOf<Class> = Class extends new (...init: infer _) => infer Chat ? Chat : never;
export interface ChatClient {
    /** Creates a chat from the `Chat` class of `@ai-sdk/react`, `@ai-sdk/vue` or `@ai-sdk/svelte`. It makes no request yet. */
    open<Class extends new (init: never) => object>(Chat: Class, init: Omit<InitOf<Class>, "transport"> & {
        readonly id: string;
    }): ChatOf<Class> & StoredChat;
    load<Message = PageMessage>(id: string): Promise<Message[]>;
    list(options?: ChatListOptions): Promise<ChatList>;
    rename(id: string, title: string): Promise<void>;
    vote(id: string, messageId: string, vote: "up" | "down" | null): Promise<void>;
    votes(id: string): Promise<Record<string, "up" | "down">>;
    /** Stops a running answer and erases the chat. */
    delete(id: string): Promise<void>;
}
export declare function createChatClient(options?: ChatClientOptions): ChatClient;
