/**
 * Keeps one `Chat` of the SDK in step with the store. While a request of its own runs, the SDK writes the messages; at other times
 * the live feed does. So a tab needs one connection, and a hidden tab none.
 *
 * @module
 */
import { type ChatApi } from "./api.js";
import { type Branches } from "./feed.js";
import type { Finish, SdkChat, SdkChatInit, SendOptions, StreamEvent, ToolCall } from "./sdk.js";
import { type Turn } from "./turn.js";
/** What the page knows beside the SDK's messages, status and error. */
export interface ChatView {
    readonly branches: Branches;
    /** False while the server cannot be reached. Requests are repeated until it can. */
    readonly isConnected: boolean;
}
export declare class ChatSync {
    #private;
    constructor(chat: SdkChat, init: SdkChatInit, api: ChatApi, turnOf: (id: string) => Turn);
    follow(onChange?: (view: ChatView) => void): () => void;
    /** The SDK's transport. */
    send({ messages, trigger, messageId, abortSignal, headers, body, }: SendOptions): ReadableStream<StreamEvent>;
    onToolCall(toolCall: ToolCall): unknown;
    onFinish(finish: Finish): void;
    /** Resolves when the stopped answer is stored. */
    stop(stopReading: () => Promise<void>): Promise<void>;
    /** Ends all that the page does for this chat, and leaves the model running. */
    dispose(stopReading: () => Promise<void>): Promise<void>;
    /** Shows the stored chat again, whatever the page has changed. */
    reload(): void;
}
