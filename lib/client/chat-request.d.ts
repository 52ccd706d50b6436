/**
 * An input in the form of OpenAI's Chat Completions API, which test tools and scripts take.
 *
 * @module
 */
import type { TranscriptPart } from "./conversations.js";
import type { ModelInput } from "./inputs.js";
export interface ChatMessage {
    readonly role: string;
    /** A list if the message has several parts or a file; null if it has only calls. */
    readonly content: string | readonly ContentPart[] | null;
    readonly name?: string;
    readonly tool_calls?: readonly ChatToolCall[];
    readonly tool_call_id?: string;
}
type ContentPart = {
    readonly type: "text";
    readonly text: string;
} | {
    readonly type: "refusal";
    readonly refusal: string;
} | {
    readonly type: "image_url";
    readonly image_url: {
        readonly url: string;
        readonly detail?: string;
    };
} | {
    readonly type: "input_audio";
    readonly input_audio: {
        readonly data: string;
        readonly format: string;
    };
} | {
    readonly type: "file";
    readonly file: {
        readonly filename?: string;
        readonly file_data?: string;
        readonly file_id?: string;
    };
};
type ChatToolCall = {
    readonly id: string;
    readonly type: "function";
    readonly function: {
        readonly name: string;
        readonly arguments: string;
    };
} | {
    readonly id: string;
    readonly type: "custom";
    readonly custom: {
        readonly name: string;
        readonly input: string;
    };
};
type ChatTool = {
    readonly type: "function";
    readonly function: {
        readonly name: string;
        readonly description?: string;
        readonly parameters?: unknown;
        readonly strict?: boolean;
    };
} | {
    readonly type: "custom";
    readonly custom: {
        readonly name: string;
        readonly description?: string;
        readonly format?: unknown;
    };
};
/** `block` is the form of a file whose address does not tell all. */
export type ChatPart = Pick<TranscriptPart, "kind" | "name" | "callId" | "text"> & {
    readonly block?: ContentPart;
};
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
    /** Why the input may be incomplete, and what its form cannot carry. */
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
/** Returns undefined if the request is not stored. `JSON.stringify` writes its numbers as they are recorded. */
export declare function chatRequestOf(input: ModelInput): ChatRequest | undefined;
/** `url` is the address of the server. */
export declare function flaggedAnswerOf(input: ModelInput, url: string): FlaggedAnswer;
export declare function chatMessagesOf({ role, parts, }: {
    readonly role: string;
    readonly parts: readonly ChatPart[];
}): ChatMessage[];
export declare function isImageAddress(address: string): boolean;
export {};
