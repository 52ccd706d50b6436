/**
 * Reads what a model was given: for one answer, or for the flagged answers of a list.
 *
 * @module
 */
import type { Client } from "@connectrpc/connect";
import { listFilters } from "../core/filters/tables.js";
import type * as wire from "../gen/converge/ledger/v1/conversations_pb.js";
import { type FlaggedAnswer } from "./chat-request.js";
import { type FilterOptions, type Readable } from "./conversations.js";
import type { MessagePlace } from "./feedback.js";
import type { SendCall } from "./call.js";
export type ModelInput = Readable<wire.ModelInput>;
export interface InputOptions {
    /** The conversation's id. Only needed for a trace that several conversations share. */
    readonly conversation?: string | undefined;
    readonly signal?: AbortSignal | undefined;
}
export interface FlaggedAnswersOptions extends FilterOptions<typeof listFilters> {
    /** Reads at most this many conversations; all unless given. */
    readonly limit?: number | undefined;
    /** Awaited after each conversation, with the number of those that were read so far. */
    readonly onProgress?: ((conversations: number) => unknown) | undefined;
    /** Takes each reason why answers may be lacking. Without it, such a reason ends the call with an error. */
    readonly onGap?: ((gap: string) => void) | undefined;
    readonly signal?: AbortSignal | undefined;
}
export interface InputCalls {
    /** Returns what the model was given for an answer of a transcript, or for the last answer of the conversation with this id. */
    input(answer: MessagePlace | string, options?: InputOptions): Promise<ModelInput>;
    /** Yields each answer with a thumb down or a note, or that `feedback`, `failed`, `error` or `finish` ask for, with its input. */
    flaggedAnswers(options?: FlaggedAnswersOptions): AsyncGenerator<FlaggedAnswer, void>;
}
type Service = Client<typeof wire.ConversationService>;
/** `url` is the address of the server, for links to its console. */
export declare function inputCalls(service: Service, call: SendCall, url: string): InputCalls;
export {};
