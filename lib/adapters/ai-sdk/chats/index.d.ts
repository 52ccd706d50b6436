/**
 * The whole store of a chat of the AI SDK: its messages, its running answer, its title and its votes.
 *
 * @module
 */
import { type HandleOptions } from "../routes/handle.js";
import type { GenerateWithFields } from "../routes/routes.js";
import { type ChatDirectory } from "./directory.js";
import { type Generate } from "./respond.js";
import { type ChatStoreOptions } from "./settings.js";
import { type ChatState } from "./state.js";
/** Fits the SDK's `UIMessage`. Give your own type as `createChatStore<MyMessage>`. */
export interface ChatMessage {
    id: string;
    role: "system" | "user" | "assistant";
    metadata?: any;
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
    save(id: string, messages: readonly (Message | (Message & {
        createdAt: Date | string | number | null;
    }))[], options?: SaveOptions): Promise<void>;
    /** Moves a chat to another user's store, with its branches, times, tokens, title and votes. Here it is then deleted. */
    move(id: string, target: ChatStore<Message>): Promise<void>;
    /** Stops the running answer, from any process, and resolves when it is stored. Returns false if none was running. */
    stop(id: string): Promise<boolean>;
    /** Stops the running answer, and erases the chat with its traces and votes. */
    delete(id: string): Promise<void>;
    /** Returns the id of the chat's context, which is also that of its conversation. */
    contextOf(id: string): Promise<string>;
}
export declare function createChatStore<Message = ChatMessage>(options: ChatStoreOptions): ChatStore<Message>;
