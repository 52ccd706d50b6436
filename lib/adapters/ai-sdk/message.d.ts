/**
 * A message of the AI SDK as the events that build it. Only the page's copy of a message has the outputs of tools that ran in the
 * page, and the answers to approval requests.
 *
 * @module
 */
import type { ChunkEvent } from "./chunks.js";
/** The fields of the SDK's `UIMessage` that are stored. */
export interface Message {
    readonly id: string;
    readonly role: string;
    readonly metadata?: unknown;
    readonly parts: readonly {
        readonly type: string;
    }[];
}
/** What a stream answers. */
export interface ChatRequest {
    /** Null if the stream begins a message. */
    readonly continued: Message | null;
    /** The ids of the user's last two messages, by which a reader tells a regeneration or an edit from a new turn. */
    readonly questionId: string | undefined;
    readonly previousQuestionId: string | undefined;
}
export declare function requestOf(messages: readonly Message[]): ChatRequest;
/** Returns the events between `start` and `finish`. Fields that are undefined are left out when an event is sent. */
export declare function eventsOf({ metadata, parts }: Message): ChunkEvent[];
