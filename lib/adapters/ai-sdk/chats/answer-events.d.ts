/**
 * Runs the application's function, and yields the events of its answer as they are stored.
 *
 * @module
 */
import type { UiEvent } from "../../../core/ui-message/message.js";
import { type ModelResult } from "./result-stream.js";
export type Generated = ModelResult | ReadableStream<unknown>;
/** Never throws: a failure becomes an `error` event. `cancelled` ends the reading of the application's stream. */
export declare function answerEvents(generate: () => Generated | PromiseLike<Generated>, cancelled: AbortSignal, onError: (error: unknown) => void): AsyncGenerator<UiEvent, void>;
