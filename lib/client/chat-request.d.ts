/**
 * An input in the form of OpenAI's Chat Completions API, which test tools and scripts take.
 *
 * @module
 */
import type { ModelInput } from "./inputs.js";
export interface ChatMessage {
    readonly role: string;
    /** A list if the message has files; null if it has only calls. */
    readonly content: string | readonly ContentPart[] | null;
    readonly tool_calls?: readonly ChatToolCall[];
    readonly tool_call_id?: string;
}
type ContentPart = {
    readonly type: "text";
    readonly text: string;
} | {
    readonly type: "image_url";
    readonly image_url: {
        readonly url: string;
    };
} | {
    readonly type: "file";
    readonly file: {
        readonly filename: string;
        readonly file_data: string;
    };
};
interface ChatToolCall {
    readonly id: string;
    readonly type: "function";
    readonly function: {
        readonly name: string;
        readonly arguments: string;
    };
}
interface ChatTool {
    readonly type: "function";
    readonly function: {
        readonly name: string;
        readonly description?: string;
        readonly parameters?: unknown;
    };
}
export interface ChatRequest {
    readonly model: string;
    readonly messages: readonly ChatMessage[];
    /** Missing if the record does not tell them. */
    readonly tools?: readonly ChatTool[];
    readonly parameters: Readonly<Record<string, unknown>>;
}
/** A line of the download. It is plain JSON. */
export interface FlaggedAnswer {
    readonly conversation: string;
    /** `CONTEXT@SEQUENCE`. */
    readonly address: string;
    readonly time: string | null;
    /** Why it was selected: `down`, `note`, `up`, `score`, `failed`, `length`, `filtered`, `refused` or `empty`. */
    readonly flags: readonly string[];
    /** Null if the request is not stored; `missing` then says why. */
    readonly input: ChatRequest | null;
    readonly missing?: string;
    /** Why the input may be incomplete. */
    readonly caveats?: readonly string[];
    readonly documents: readonly {
        readonly name: string;
        readonly score?: number;
        readonly text: string;
    }[];
    readonly answer: ChatMessage;
    readonly error?: string;
    readonly finish: string | null;
    readonly labels: readonly string[];
    readonly feedback: readonly Readonly<Record<string, string | number>>[];
    readonly link: string;
}
/** Returns undefined if the request is not stored. The model's reasoning is left out. */
export declare function chatRequestOf(input: ModelInput): ChatRequest | undefined;
/** `url` is the address of the server. */
export declare function flaggedAnswerOf(input: ModelInput, url: string): FlaggedAnswer;
export {};
