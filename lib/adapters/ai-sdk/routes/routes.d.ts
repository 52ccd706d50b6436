/**
 * The call of the store that each route makes. The store checks the values.
 *
 * @module
 */
import type { Generated } from "../chats/answer-events.js";
import type { ChatMessage, ChatStore } from "../chats/index.js";
import type { Fields } from "./request-body.js";
/** `fields` has the chat's `id` and the further fields of the request's body, as the page sent them. */
export type GenerateWithFields<Message = ChatMessage> = (history: Message[], signal: AbortSignal, fields: Fields) => Generated | PromiseLike<Generated>;
export interface Handling<Message> {
    readonly chats: ChatStore<Message>;
    readonly request: Request;
    readonly generate: GenerateWithFields<Message>;
    readonly onError: (error: unknown) => void;
}
interface Call extends Handling<ChatMessage> {
    /** The chat's id in the path. */
    readonly id: string;
    readonly query: URLSearchParams;
    /** Of the body. */
    readonly fields: Fields;
}
type Route = (call: Call) => Promise<Response>;
export declare function routesAt(path: string): Readonly<Record<string, Route>> | undefined;
export {};
