/**
 * A chat as a page shows it.
 *
 * @module
 */
import type { UiMessage } from "../../../core/ui-message/message.js";
import type { RunEnding } from "../../../core/ui-message/run.js";
import type { ChatLog } from "./chat-log.js";
import type { ChatHistory } from "./history.js";
export interface ChatState<Message = UiMessage> {
    /** The current branch, with a running answer as far as it is stored. */
    readonly messages: Message[];
    readonly status: "ready" | "streaming" | "error";
    /** Of the last answer, as the page saw it. */
    readonly error?: string;
    /** How the last message ended, if it is an answer that the store has produced. */
    readonly ending?: RunEnding;
    /** By the id of each message that has alternatives: its index among them, the oldest first. */
    readonly branches: Readonly<Record<string, {
        readonly index: number;
        readonly count: number;
    }>>;
    /** The sequence of the last entry that changed the messages. */
    readonly version: string;
}
export declare function stateOf({ tree, run, version }: ChatHistory): ChatState;
/** Yields the state at once, and after each change. */
export declare function statesOf(log: ChatLog, signal: AbortSignal | undefined): AsyncGenerator<ChatState, void>;
