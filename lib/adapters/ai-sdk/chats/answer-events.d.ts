/**
 * Runs the application's function, and yields the events of its answer as they are stored.
 *
 * @module
 */
import type { UiEvent } from "../../../core/ui-message/message.js";
/** The result of `streamText`, or of an agent's `stream`. */
export interface ModelResult {
    toUIMessageStream(options: {
        sendSources: boolean;
        onError: () => string;
        messageMetadata: (step: {
            part: object;
        }) => undefined;
    }): ReadableStream<unknown>;
}
export type Generated = ModelResult | ReadableStream<unknown>;
export declare const maskedError = "An error occurred.";
/** Never throws: a failure becomes an `error` event. `cancelled` ends the reading of the application's stream. */
export declare function answerEvents(generate: () => Generated | PromiseLike<Generated>, cancelled: AbortSignal, onError: (error: unknown) => void): AsyncGenerator<UiEvent, void>;
