/**
 * Runs the application's function, and yields the events of its answer as they are stored.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";
import { type ModelCall, modelCallType } from "../../../core/ui-message/run.ts";
import { isObject } from "../../json.ts";
import { isTyped } from "./history.ts";

/** The result of `streamText`, or of an agent's `stream`. */
export interface ModelResult {
  toUIMessageStream(options: {
    sendSources: boolean;
    onError: () => string;
    messageMetadata: (step: { part: object }) => undefined;
  }): ReadableStream<unknown>;
}

export type Generated = ModelResult | ReadableStream<unknown>;

export const maskedError = "An error occurred.";
const causeLengthMax = 8192;

/** Never throws: a failure becomes an `error` event. `cancelled` ends the reading of the application's stream. */
export async function* answerEvents(
  generate: () => Generated | PromiseLike<Generated>,
  cancelled: AbortSignal,
  onError: (error: unknown) => void,
): AsyncGenerator<UiEvent, void> {
  // The SDK shows the model's parts to a callback ahead of their events.
  const [calls, causes]: [ModelCall[], string[]] = [[], []];
  const observe = ({ part }: { part: object }): undefined => {
    if (isTyped(part) && part.type === "finish-step") calls.push(modelCallOf(part));
    if (isTyped(part) && part.type === "error") causes.push(causeOf(part["error"]));
  };
  try {
    const reader = streamOf(await generate(), observe).getReader();
    const cancel = (): void => {
      reader.cancel().catch(() => {});
    };
    if (cancelled.aborted) cancel();
    cancelled.addEventListener("abort", cancel);
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      const event = next.value;
      if (!isTyped(event))
        throw new TypeError(
          "the stream has a chunk that is no event: return a UI message stream, not its text or bytes",
        );
      // Only the model's own parts have `request`, and their deltas have other fields than the events.
      if (event.type === "start-step" && "request" in event)
        throw new TypeError(
          "the stream has the model's parts: return the result of streamText, not its stream or fullStream",
        );
      const call = event.type === "finish-step" ? calls.shift() : undefined;
      if (call !== undefined) yield asJson({ type: modelCallType, ...call });
      yield asJson(event.type === "error" ? { ...event, cause: causes.shift() } : event);
    }
  } catch (error) {
    onError(error);
    yield { type: "error", errorText: maskedError, cause: causeOf(error) };
  }
}

function streamOf(
  generated: unknown,
  messageMetadata: (step: { part: object }) => undefined,
): ReadableStream<unknown> {
  if (isObject(generated) && typeof generated["toUIMessageStream"] === "function")
    return (generated as unknown as ModelResult).toUIMessageStream({
      sendSources: true,
      // Some releases of versions 5 and 6 show the error to the page unless told otherwise.
      onError: () => maskedError,
      messageMetadata,
    });
  if (isObject(generated) && typeof generated["getReader"] === "function")
    return generated as unknown as ReadableStream<unknown>;
  throw new TypeError(
    "the function of respond returned no stream: return the result of streamText, or a UI message stream",
  );
}

function modelCallOf({
  response,
  usage,
  finishReason,
  rawFinishReason,
  providerMetadata,
  performance,
}: UiEvent): ModelCall {
  const { modelId: model, id: responseId } = isObject(response) ? response : {};
  const { responseTimeMs } = isObject(performance) ? performance : {};
  const durationMs = typeof responseTimeMs === "number" ? Math.round(responseTimeMs) : undefined;
  return {
    model,
    responseId,
    finishReason,
    rawFinishReason,
    durationMs,
    usage,
    providerMetadata,
  } as ModelCall;
}

function causeOf(error: unknown): string {
  const message = isObject(error) ? error["message"] : error;
  const text = typeof message === "string" ? message : maskedError;
  return (error instanceof Error ? `${error.name}: ${text}` : text).slice(0, causeLengthMax);
}

/** The application may change an object after it has written it, and a page gets only what JSON has. */
function asJson(event: UiEvent): UiEvent {
  return JSON.parse(JSON.stringify(event)) as UiEvent;
}
