/**
 * The hashes by which a traced conversation that begins with a history finds the one that it continues.
 *
 * @module
 */

import type { Conversation } from "../conversation.ts";
import { hashOfData } from "../formats/otel/plain-data.ts";
import { isStandIn, textOf, wordsOf } from "../formats/otel/turns/wording.ts";
import { valueKeyOf } from "../formats/values.ts";
import type { Message } from "../message.ts";
import type { Step } from "../steps.ts";
import { endsOf } from "../text-ends.ts";
import { looksRandom } from "../twins/step-marks.ts";

export interface HistoryMarks {
  /** Of the last answer that the conversation has recorded itself. */
  readonly lastAnswer: number | undefined;
  /** The last answers in the history before its first call, the latest first. */
  readonly repeated: readonly RepeatedAnswer[];
}

export interface RepeatedAnswer {
  readonly mark: number;
  /** The number of steps up to the answer, with its tool calls. */
  readonly stepCount: number;
}

/** More than one, because a trace may be lost or erased. */
const repeatedMax = 3;
/** A shorter answer is compared together with its question. */
const distinctiveLengthMin = 40;

export function historyMarksOf(
  { source, messages }: Conversation,
  steps: readonly Step[],
): HistoryMarks | undefined {
  if (source !== "otel") return undefined;
  const isAnswer = ({ role, isSideCall }: Message): boolean => role === "assistant" && isSideCall !== true;
  const isOwnAnswer = (message: Message): boolean => isAnswer(message) && message.fromHistory === undefined;
  const lastAnswer = markAt(messages, messages.findLastIndex(isOwnAnswer));
  const history = messages.slice(0, Math.max(0, messages.findIndex(isOwnAnswer)));
  const repeated: RepeatedAnswer[] = [];
  for (let at = history.length - 1; at >= 0 && repeated.length < repeatedMax; at -= 1) {
    const message = history[at];
    const mark = message?.fromHistory === "turn" && isAnswer(message) ? markAt(history, at) : undefined;
    if (mark === undefined) continue;
    const told = new Set<Message>(history.slice(0, at + 1));
    const stepCount = steps.findIndex(
      (step) => step.kind === "model" || !told.has(step.request ?? step.message),
    );
    if (stepCount <= 0) break;
    repeated.push({ mark, stepCount });
  }
  return lastAnswer === undefined && repeated.length === 0 ? undefined : { lastAnswer, repeated };
}

/** An id such as `call_0` says nothing, so such a call is known by its arguments and its question. */
function markAt(messages: readonly Message[], at: number): number | undefined {
  const answer = messages[at];
  if (answer === undefined) return undefined;
  const call = answer.parts.findLast((part) => part.kind === "call");
  if (call !== undefined && looksRandom(call.id)) return hashOfData([call.id, call.name]) >>> 0;
  const words = endsOf(call === undefined ? wordsOf(answer) : call.name + valueKeyOf(call.arguments));
  if (words === "" || isStandIn(textOf(answer))) return undefined;
  if (call === undefined && words.length >= distinctiveLengthMin) return hashOfData(words) >>> 0;
  const question = messages.findLast(({ role }, nth) => nth < at && role === "user");
  return hashOfData([words, endsOf(wordsOf(question))]) >>> 0;
}
