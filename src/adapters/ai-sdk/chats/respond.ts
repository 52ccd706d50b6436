/**
 * Answers a page's request.
 *
 * @module
 */

import type { UiMessage } from "../../../core/ui-message/message.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { eventStreamHeaders } from "../headers.ts";
import type { Generated } from "./answer-events.ts";
import { change } from "./change.ts";
import type { ChatLog } from "./chat-log.ts";
import type { OpenRun } from "./history.ts";
import { keys, placeMetadata, type Start } from "./layout.ts";
import { historyForModel } from "./model-history.ts";
import { inNamingSpan } from "./naming-span.ts";
import { pauseMsOf, silenceMsOf } from "./pace.ts";
import { endingTextOf, eventResponse } from "./page-events.ts";
import { planOf } from "./plan.ts";
import { Producer } from "./produce.ts";
import type { ChatRequest } from "./request.ts";
import { replayAnswer, replayRun } from "./resume.ts";
import type { Settings } from "./settings.ts";

/** `signal` aborts when the answer is stopped, replaced by a new question, or deleted. */
export type Generate<Message = UiMessage> = (
  history: Message[],
  signal: AbortSignal,
) => Generated | PromiseLike<Generated>;

export interface Reply {
  readonly response: Response;
  /** Resolves when the answer that this request produces is stored. */
  readonly stored?: Promise<void>;
}

/** The first write and the watch for a stop come before the first batch. */
const requestsToStart = 3;

export async function respond(
  log: ChatLog,
  request: ChatRequest,
  generate: Generate,
  settings: Settings,
): Promise<Reply> {
  let response: Response | undefined;
  let node: string | undefined;
  const result = await change(log, (history) => {
    const plan = planOf(history, request);
    if (plan.kind === "join") response = replayRun(log, { isWhole: request.message.role === "user" });
    if (plan.kind === "replay") response = replayAnswer(plan.answer);
    if (plan.kind !== "answer") return [];
    ({ node } = plan.place);
    const start: Start = {
      silenceMs: silenceMsOf(settings, pauseMsOf(settings, log.requests + requestsToStart, 0)),
      messageId: history.tree.get(node)?.message.id ?? settings.generateId(),
    };
    return [
      ...plan.messages.map(({ place, message }) => ({
        key: keys.message,
        metadata: { ...settings.metadata, ...placeMetadata(place) },
        value: message,
      })),
      { key: keys.start, metadata: { ...settings.metadata, ...placeMetadata(plan.place) }, value: start },
    ];
  });
  if (response !== undefined) return { response };
  const { run } = log.history;
  if (result === "deleted" || run === undefined || run.node !== node)
    return { response: eventResponse(() => [endingTextOf(undefined)].values()) };
  const named: Generate = (...given) =>
    inNamingSpan(request.chatId, settings.userId, () => generate(...given));
  return produce(log, run, settings.nameTraces ? named : generate, settings);
}

/** A page that leaves does not stop the answer. */
function produce(log: ChatLog, run: OpenRun, generate: Generate, settings: Settings): Reply {
  let page: ReadableStreamDefaultController<Uint8Array> | undefined;
  const body = new ReadableStream<Uint8Array>({
    start: (controller) => {
      page = controller;
    },
    cancel: () => (page = undefined),
  });
  const send = (text: string): void => {
    if (text !== "") page?.enqueue(encodeUtf8(text));
  };
  const { tree } = log.history;
  const stored = new Producer(log, run, settings, send).produce(
    (signal) => generate(historyForModel(tree, run.continued, Date.now()), signal),
    () => page?.close(),
  );
  return { response: new Response(body, { headers: eventStreamHeaders }), stored };
}
