/**
 * Checks the body of a page's request, and the messages that move in.
 *
 * @module
 */
import type { UiMessage } from "../../../core/ui-message/message.js";
export interface ChatRequest {
    readonly chatId: string;
    readonly message: UiMessage;
    /** The page's copy of the answer before a question. It may have decisions and tool outputs that the page has not sent yet. */
    readonly previous: UiMessage | undefined;
    /** Null for a first message, and undefined for the end of the stored branch. */
    readonly parentId: string | null | undefined;
    readonly trigger: "submit-message" | "regenerate-message" | undefined;
    readonly messageId: string | undefined;
    /** The limit of the decisions and tool outputs that the page adds to an answer. */
    readonly addedBytesMax: number;
}
export declare function requestOf(body: unknown, maxMessageBytes: number): ChatRequest;
export declare function checkedId(field: string, id: unknown): string;
/** Returns a copy with the fields of a `UIMessage`. A missing id becomes the empty one. */
export declare function checkedMessage(field: string, given: unknown, bytesMax: number): UiMessage;
export declare function checkSize(field: string, json: string, bytesMax: number): void;
