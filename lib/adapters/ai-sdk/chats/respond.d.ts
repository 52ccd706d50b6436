/**
 * Answers a page's request.
 *
 * @module
 */
import type { UiMessage } from "../../../core/ui-message/message.js";
import type { Generated } from "./answer-events.js";
import type { ChatLog } from "./chat-log.js";
import type { ChatRequest } from "./request.js";
import type { Settings } from "./settings.js";
/** `signal` aborts when the answer is stopped, replaced by a new question, or deleted. */
export type Generate<Message = UiMessage> = (history: Message[], signal: AbortSignal) => Generated | PromiseLike<Generated>;
export interface Reply {
    readonly response: Response;
    /** Resolves when the answer that this request produces is stored. */
    readonly stored?: Promise<void>;
}
export declare function respond(log: ChatLog, request: ChatRequest, generate: Generate, settings: Settings): Promise<Reply>;
