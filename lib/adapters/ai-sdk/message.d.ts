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
/** Returns the message that an answer to these messages continues, or null if the answer is a new message. */
export declare function continuedIn(messages: readonly Message[]): Message | null;
/** Returns the events between `start` and `finish`. Fields that are undefined are left out when an event is sent. */
export declare function eventsOf({ metadata, parts }: Message): ChunkEvent[];
