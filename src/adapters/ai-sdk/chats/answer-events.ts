/**
 * Runs the application's function, and yields the events of its answer as they are stored.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";
import { modelCallType, toolCauseKey } from "../../../core/ui-message/run.ts";
import { isObject } from "../../json.ts";
import { isTyped } from "./history.ts";
import {
  causeOf,
  factsOf,
  isModelResult,
  maskedError,
  type ModelResult,
  statusOf,
  uiMessageStreamOf,
} from "./result-stream.ts";

export type Generated = ModelResult | ReadableStream<unknown>;

/** Never throws: a failure becomes an `error` event. `cancelled` ends the reading of the application's stream. */
export async function* answerEvents(
  generate: () => Generated | PromiseLike<Generated>,
  cancelled: AbortSignal,
  onError: (error: unknown) => void,
): AsyncGenerator<UiEvent, void> {
  try {
    const reader = streamOf(await generate()).getReader();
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
      const { call, cause, status } = factsOf(event);
      if (call !== undefined) yield asJson({ type: modelCallType, ...call });
      if (event.type === "error") yield asJson({ ...event, cause, status });
      else yield cause === undefined ? asJson(event) : { ...asJson(event), [toolCauseKey]: cause };
    }
  } catch (error) {
    onError(error);
    yield { type: "error", errorText: maskedError, cause: causeOf(error), status: statusOf(error) };
  }
}

function streamOf(generated: unknown): ReadableStream<unknown> {
  if (isModelResult(generated)) return uiMessageStreamOf(generated);
  if (isObject(generated) && typeof generated["getReader"] === "function")
    return generated as unknown as ReadableStream<unknown>;
  throw new TypeError(
    "the function of respond returned no stream: return the result of streamText, or a UI message stream",
  );
}

/** The application may change an object after it has written it, and a page gets only what JSON has. */
function asJson(event: UiEvent): UiEvent {
  return JSON.parse(JSON.stringify(event)) as UiEvent;
}
