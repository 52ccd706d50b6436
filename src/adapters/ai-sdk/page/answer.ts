/**
 * Sends one request for an answer, through any outage and without a second answer, and reads its events.
 *
 * @module
 */

import { orAborted } from "../../../system/tasks/or-aborted.ts";
import { type ChatApi, ChatRequestError, isOutage, pathOf, throughOutage } from "./api.ts";
import type { StoredState } from "./feed.ts";
import type { SendOptions, StreamEvent } from "./sdk.ts";
import { serverEventsOf } from "./server-events.ts";
import type { ChatRequest, Turn } from "./turn.ts";

/**
 * The response will not bring the end of the answer, and the feed takes over. With this name the SDK shows no error, and sends
 * nothing automatically.
 */
export class Handover extends Error {
  override readonly name = "AbortError";
  readonly reason: "cut" | "stopped" | "stale";

  constructor(reason: Handover["reason"]) {
    super(reason);
    this.reason = reason;
  }
}

export interface Delivery {
  readonly api: ChatApi;
  readonly turn: Turn;
  readonly request: ChatRequest;
  readonly headers?: SendOptions["headers"];
  /** An earlier page may have delivered the request. */
  readonly isRestored?: boolean;
  readonly signal: AbortSignal;
  readonly onConnection: (isConnected: boolean) => void;
}

/** Ends when the answer is stored. Throws Handover, or ChatRequestError for a refusal. */
export async function* answerEvents(delivery: Delivery): AsyncGenerator<StreamEvent, void> {
  const { turn, request, signal } = delivery;
  let failure: StreamEvent | undefined;
  let isStopped = false;
  let isWhole = false;
  let isStarted = false;
  turn.markUnsent(request);
  try {
    const response = await orAborted(
      turn.inOrder(() => deliver(delivery)),
      signal,
    );
    delivery.onConnection(true);
    for await (const data of serverEventsOf(response, signal)) {
      isWhole = data === "[DONE]";
      if (isWhole) break;
      const event = JSON.parse(data) as StreamEvent;
      if (!isStarted && event.type === "start" && event.messageId !== undefined) {
        isStarted = true;
        turn.answer = { id: event.messageId };
      }
      turn.markSettled(request);
      isStopped ||= event.type === "abort";
      // The SDK stops reading at an error, and the page would then see the answer as still running.
      if (event.type === "error") failure ??= event;
      else yield event;
    }
  } catch (error) {
    if (error instanceof ChatRequestError && error.statusCode === 409) throw new Handover("stale");
    if (!isOutage(error) && !signal.aborted) throw error;
  } finally {
    turn.markSettled(request);
  }
  if (isStopped || signal.aborted) throw new Handover("stopped");
  if (!isWhole) throw new Handover("cut");
  if (failure !== undefined) yield failure;
}

/** An attempt is never aborted: the server might still accept it, after the stop that follows. */
async function deliver(delivery: Delivery): Promise<Response> {
  const { api, request, headers, isRestored, signal, onConnection } = delivery;
  const attempt = async (isRepeat: boolean): Promise<Response> => {
    const body = isRepeat || isRestored ? await repeatedBody(api, request) : request.body;
    return await api.call("POST", "", { body: { ...(await api.fields()), ...body }, headers });
  };
  const response = await throughOutage(attempt, signal, () => onConnection(false));
  if (signal.aborted) await response.body?.cancel();
  return response;
}

/**
 * The store recognises a repeated question or continuation, but would take a repeated edit or regeneration for another one. If the
 * first attempt has arrived, the repeat is sent as a plain question, which joins its answer.
 */
async function repeatedBody(api: ChatApi, { body, replaces }: ChatRequest): Promise<ChatRequest["body"]> {
  const question = body.messages.at(-1);
  const isPlain = body.trigger === "submit-message" && body.messageId === undefined;
  if (isPlain || question?.role !== "user") return body;
  const { messages, status } = await api.read<StoredState>(pathOf(body.id));
  const at = messages.findIndex(({ id }) => id === question.id);
  const answer = messages[at + 1];
  const hasArrived = at !== -1 && (answer === undefined ? status !== "ready" : answer.id !== replaces);
  return hasArrived ? { ...body, trigger: "submit-message", messageId: undefined } : body;
}
