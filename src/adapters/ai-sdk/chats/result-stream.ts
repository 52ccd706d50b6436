/**
 * The UI message stream of a model's result, with the facts that the SDK's events lack: tokens, models and the causes of errors.
 * They travel beside the events under a symbol. So they pass through `createUIMessageStream`, and no JSON for a page has them.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";
import type { ModelCall } from "../../../core/ui-message/run.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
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

/** The options of a result's own `toUIMessageStream`. */
export type ResultStreamOptions<Result extends ModelResult> = Partial<
  NonNullable<Parameters<Result["toUIMessageStream"]>[0]>
>;

export interface EventFacts {
  /** Of the step that the event ends, or of the request that has failed before any step. */
  readonly call?: ModelCall | undefined;
  /** Of the event's error. */
  readonly cause?: string | undefined;
  readonly status?: number | undefined;
}

export const maskedError = "An error occurred.";
const causeLengthMax = 8192;
/** Registered, because a bundler may load this module twice. */
const factsKey = Symbol.for("converge-ledger.event-facts");

export function isModelResult(value: unknown): value is ModelResult {
  return isObject(value) && typeof value["toUIMessageStream"] === "function";
}

export function factsOf(event: object): EventFacts {
  return (event as { [factsKey]?: EventFacts })[factsKey] ?? {};
}

/**
 * Like `result.toUIMessageStream(options)`, but a chat store also learns each call's tokens and model, and the causes of errors. Give
 * it to `writer.merge` of `createUIMessageStream`. The page gets "An error occurred." for every error, unless you give `onError`.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- the package does not depend on the SDK's types
export function uiMessageStreamOf<Result extends ModelResult, Chunk = any>(
  result: Result,
  options: ResultStreamOptions<Result> = {},
): ReadableStream<Chunk> {
  if (!isModelResult(result))
    throw new TypeError("uiMessageStreamOf needs a result: give what streamText has returned");
  const { onError, messageMetadata } = options as Partial<Parameters<ModelResult["toUIMessageStream"]>[0]>;
  // Callbacks such as `onFinish` get the message, and must get it masked.
  const masksHere = !Object.entries(options).some(
    ([name, value]) => /^on[A-Z]/.test(name) && value !== undefined,
  );
  const facts = new FactsAhead();
  const events = result.toUIMessageStream({
    sendSources: true,
    // The SDK warns that a mask of its own can invalidate later reasoning. The store's history allows for that.
    ...(masksHere && { redactToolErrors: false }),
    ...options,
    // Some releases of versions 5 and 6 show the error to the page unless told otherwise.
    onError: onError ?? (() => maskedError),
    messageMetadata(step) {
      if (isTyped(step.part)) facts.note(step.part);
      return messageMetadata?.(step);
    },
  });
  const completed = (event: UiEvent): object => ({
    ...event,
    ...(masksHere && isOwnToolError(event) && { errorText: maskedError }),
    [factsKey]: facts.take(event),
  });
  return events.pipeThrough(
    new TransformStream<unknown, Chunk>({
      transform: (event, stream) => stream.enqueue((isTyped(event) ? completed(event) : event) as Chunk),
    }),
  );
}

/** The SDK shows the model's parts to a callback ahead of their events. */
class FactsAhead {
  readonly #calls: ModelCall[] = [];
  readonly #errors: EventFacts[] = [];
  /** By step and call. Some providers use the same id in every step. */
  readonly #toolCauses = new Map<string, string>();
  #notedSteps = 0;
  #takenSteps = 0;

  note(part: UiEvent): void {
    const { type, error, toolCallId, invalid } = part;
    if (type === "start-step") this.#notedSteps += 1;
    else if (type === "finish-step") this.#calls.push(modelCallOf(part));
    else if (type === "error") {
      const call = this.#notedSteps === 0 ? refusedCallOf(error) : undefined;
      this.#errors.push({ call, cause: causeOf(error), status: statusOf(error) });
    } else if (type === "tool-error" || (type === "tool-call" && invalid === true)) {
      const key = `${this.#notedSteps}:${String(toolCallId)}`;
      if (!this.#toolCauses.has(key)) this.#toolCauses.set(key, causeOf(error));
    }
  }

  take(event: UiEvent): EventFacts | undefined {
    const { type, toolCallId } = event;
    if (type === "start-step") this.#takenSteps += 1;
    if (type === "finish-step") return { call: this.#calls.shift() };
    if (type === "error") return this.#errors.shift();
    if (type === "tool-input-error" || isOwnToolError(event))
      return { cause: this.#toolCauses.get(`${this.#takenSteps}:${String(toolCallId)}`) };
    return undefined;
  }
}

/** A provider needs the errors of its own tools back as it gave them. */
function isOwnToolError({ type, providerExecuted }: UiEvent): boolean {
  return (type === "tool-output-error" || type === "tool-input-error") && providerExecuted !== true;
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

/** After retries, the SDK's error has that of the last attempt. */
function lastErrorOf(error: unknown): Readonly<Record<string, unknown>> {
  const last = isObject(error) ? (error["lastError"] ?? error) : undefined;
  return isObject(last) ? last : {};
}

/** Returns the HTTP status in an error of the SDK, or of a provider's own client. */
export function statusOf(error: unknown): number | undefined {
  const { statusCode, status } = lastErrorOf(error);
  return [statusCode, status].find((code) => typeof code === "number");
}

/** The SDK's error has the body of the request, in which most providers want the model. */
function refusedCallOf(error: unknown): ModelCall | undefined {
  const body = lastErrorOf(error)["requestBodyValues"];
  const model = isObject(body) ? body["model"] : undefined;
  return typeof model === "string" && model !== "" ? { model, finishReason: "error" } : undefined;
}

/** Any value can be thrown. */
export function causeOf(error: unknown): string {
  const message = isObject(error) ? error["message"] : error;
  const text =
    typeof message === "string" ? message : (unlessThrown(() => JSON.stringify(error)) ?? maskedError);
  return (error instanceof Error ? `${error.name}: ${text}` : text).slice(0, causeLengthMax);
}
