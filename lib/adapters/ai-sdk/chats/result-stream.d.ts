/**
 * The UI message stream of a model's result, with the facts that the SDK's events lack: tokens, models and the causes of errors.
 * They travel beside the events under a symbol. So they pass through `createUIMessageStream`, and no JSON for a page has them.
 *
 * @module
 */
import type { ModelCall } from "../../../core/ui-message/run.js";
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
/** The options of a result's own `toUIMessageStream`. */
export type ResultStreamOptions<Result extends ModelResult> = Partial<NonNullable<Parameters<Result["toUIMessageStream"]>[0]>>;
export interface EventFacts {
    /** Of the step that the event ends, or of the request that has failed before any step. */
    readonly call?: ModelCall | undefined;
    /** Of the event's error. */
    readonly cause?: string | undefined;
    readonly status?: number | undefined;
}
export declare const maskedError = "An error occurred.";
export declare function isModelResult(value: unknown): value is ModelResult;
export declare function factsOf(event: object): EventFacts;
/**
 * Like `result.toUIMessageStream(options)`, but a chat store also learns each call's tokens and model, and the causes of errors. Give
 * it to `writer.merge` of `createUIMessageStream`. The page gets "An error occurred." for every error, unless you give `onError`.
 */
export declare function uiMessageStreamOf<Result extends ModelResult, Chunk = any>(result: Result, options?: ResultStreamOptions<Result>): ReadableStream<Chunk>;
/** Returns the HTTP status in an error of the SDK, or of a provider's own client. */
export declare function statusOf(error: unknown): number | undefined;
/** Any value can be thrown. */
export declare function causeOf(error: unknown): string;
