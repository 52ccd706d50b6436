/**
 * Finds the calls that make the title of a chat. They get the user's question too, and may say more than the chat's model does.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Span } from "../trace.ts";
import { type Exchange, usesTools } from "./exchanges.ts";
import { isStreamed, type ModelCall, neighboursMax } from "./model-calls.ts";
import { firstOf } from "./operations.ts";
import type { Run } from "./runs.ts";
import { hasPart, hasSameWords, textOf, wordsOf } from "./wording.ts";

const titleWord = /\b(?:title|titel|titre|t[ií]tulo|titolo)\b|заголов|标题|標題|タイトル|제목/i;
const chatWord = /\b(?:chat|conversa|message|thread|dialog)|чат|对话|對話|会話|대화/i;
/** A request for a title says so at once. Abridged readings keep this much. */
const purposeLength = 200;
const titleLengthMax = 120;
const questionStartLength = 24;
/** An application makes a title sooner than a person asks again. */
const pauseNs = 3_000_000_000n;

/** Takes the exchanges outside all tools, in order. A call counts only beside another that has the same question or trace. */
export function titleCallsOf(exchanges: readonly Exchange[], runs: ReadonlyMap<Span, Run>): Set<Exchange> {
  const runOf = ({ first }: Exchange): Run | undefined => firstOf(first.layers, (layer) => runs.get(layer));
  const makesTitle = (exchange: Exchange, at: number): boolean => {
    const { previous, next, last } = exchange;
    if (previous !== undefined || next.length > 0 || usesTools(exchange) || !mayBeTitle(last.answer))
      return false;
    const run = runOf(exchange);
    const isResultOfRun = hasSameWords(run?.answer?.message, last.answer);
    return exchanges
      .slice(Math.max(0, at - neighboursMax), at + neighboursMax)
      .some(
        (other) =>
          other !== exchange && !(isResultOfRun && runOf(other) === run) && isTitleOf(exchange, other),
      );
  };
  return new Set(exchanges.filter(makesTitle));
}

function isTitleOf({ first: call }: Exchange, { first: chat, last }: Exchange): boolean {
  if ((isStreamed(call) && !isStreamed(chat)) || asksForTitle(chat.instructions)) return false;
  const hasQuestion = hasQuestionOf(call, chat);
  if (hasQuestion && asksForTitle(call.instructions)) return true;
  const followsAtOnce = call.startNs - last.span.endNs < pauseNs && chat.startNs - call.span.endNs < pauseNs;
  return (
    (hasQuestion ? followsAtOnce : call.span.traceId === chat.span.traceId) &&
    [call.instructions, call.request].some(asksForTitle) &&
    !asksForTitle(chat.request)
  );
}

function asksForTitle(message: Message | undefined): boolean {
  const purpose = message === undefined ? "" : textOf(message).slice(0, purposeLength);
  return titleWord.test(purpose) && chatWord.test(purpose);
}

function mayBeTitle(answer: Message | undefined): boolean {
  return !hasPart(answer, "call") && wordsOf(answer).length <= titleLengthMax;
}

/** A prompt may have the question in a template, or within the JSON of its message. */
function hasQuestionOf({ request, instructions }: ModelCall, chat: ModelCall): boolean {
  if (chat.request === undefined || wordsOf(chat.request) === "") return false;
  const question = textOf(chat.request).trim().slice(0, questionStartLength);
  const forms = [question, JSON.stringify(question).slice(1, -1)].map((form) => form.replaceAll(/\s+/g, ""));
  return [request, instructions].some((prompt) => forms.some((form) => wordsOf(prompt).includes(form)));
}
