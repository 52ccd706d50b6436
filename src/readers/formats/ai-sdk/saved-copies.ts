/**
 * Finds the stream of which a saved answer is a copy. An application need not save an answer under the id of its stream, or as a
 * `UIMessage`, so the ids of its calls and the beginnings of its texts count too.
 *
 * @module
 */

import type { StoredMessage } from "../../message.ts";
import { isStep } from "./message-names.ts";
import type { StreamedAnswer } from "./recorded-streams.ts";

export interface SavedAnswer {
  readonly messages: readonly StoredMessage[];
  /** Of the question before it. */
  readonly questionId: string | undefined;
}

/** An abridged text has more than this. */
const openingLength = 64;
const anyQuestion = "*";

/** Returns the stream of each saved answer that has one. */
export function streamsOfCopies(
  saved: readonly SavedAnswer[],
  streamed: readonly StreamedAnswer[],
): Map<SavedAnswer, StreamedAnswer> {
  const byId = new Map(streamed.map((answer) => [answer.messageId, answer]));
  byId.delete(undefined);
  const streams = new Map<SavedAnswer, StreamedAnswer>();
  for (const copy of saved) {
    const answer = byId.get(copy.messages[0]?.messageId);
    if (answer !== undefined) streams.set(copy, answer);
  }
  if (streams.size === saved.length) return streams;
  const finder = new Finder(streamed, new Set(streams.values()));
  for (const copy of saved) {
    const messageId = copy.messages[0]?.messageId;
    const answer = byId.get(messageId) ?? finder.take(copy);
    if (answer === undefined) continue;
    streams.set(copy, answer);
    if (messageId !== undefined) byId.set(messageId, answer);
  }
  return streams;
}

class Finder {
  /** By a question and a mark of a step, the newest first. */
  readonly #queues = new Map<string, StreamedAnswer[]>();
  /** The latest answer to each question. */
  readonly #latest = new Map<string | undefined, StreamedAnswer>();
  readonly #taken: Set<StreamedAnswer | undefined>;

  constructor(streamed: readonly StreamedAnswer[], taken: Set<StreamedAnswer>) {
    this.#taken = taken;
    for (const answer of streamed.toReversed()) {
      const questionId = answer.reply?.questionId;
      this.#latest.getOrInsert(questionId, answer);
      for (const mark of new Set(stepsOf(answer).flatMap(marksOf)))
        for (const question of questionId === undefined ? [anyQuestion] : [anyQuestion, `=${questionId}`])
          this.#queues.getOrInsert(`${question} ${mark}`, []).push(answer);
    }
  }

  take({ messages, questionId }: SavedAnswer): StreamedAnswer | undefined {
    const step = messages.find(isStep);
    if (step === undefined) return undefined;
    const isAsked = questionId !== undefined && this.#latest.has(questionId);
    const question = isAsked ? `=${questionId}` : anyQuestion;
    const queues = marksOf(step).map(
      (mark) => [mark, this.#queues.get(`${question} ${mark}`) ?? []] as const,
    );
    const isEarlier = (answer: StreamedAnswer | undefined): boolean =>
      answer !== undefined && (isAsked || answer.sequence < step.sequence);
    for (const [mark, queue] of queues) {
      // The last of a queue stays: an answer with calls may be saved again, under the id that the page has given it.
      while (queue.length > 1 && this.#taken.has(queue.at(-1))) queue.pop();
      const answer = queue.at(-1);
      if (answer === undefined || !isEarlier(answer)) continue;
      if (this.#taken.has(answer) && !mark.startsWith("call")) continue;
      this.#taken.add(answer);
      return answer;
    }
    const latest = this.#latest.get(isAsked ? questionId : undefined);
    if (latest === undefined || !isEarlier(latest) || this.#taken.has(latest) || !mayGrowTo(latest, step))
      return undefined;
    this.#taken.add(latest);
    return latest;
  }
}

/** Tells if a stream whose batches are late or lost has the beginning of the step. */
function mayGrowTo(answer: StreamedAnswer, step: StoredMessage): boolean {
  const [first] = stepsOf(answer);
  const isFinished = answer.runs[0]?.isFinished === true;
  return !isFinished && openingOf(step).startsWith(first === undefined ? "" : openingOf(first));
}

function stepsOf({ runs }: StreamedAnswer): StoredMessage[] {
  return runs.flatMap(({ messages }) => messages.filter(isStep));
}

function marksOf(step: StoredMessage): string[] {
  const call = step.parts.find((part) => part.kind === "call");
  const opening = openingOf(step);
  return [...(call?.id ? [`call ${call.id}`] : []), ...(opening === "" ? [] : [`text ${opening}`])];
}

function openingOf({ parts }: StoredMessage): string {
  const first = parts.find((part) => part.kind === "text");
  return first?.kind === "text" ? first.text.slice(0, openingLength).trim() : "";
}
