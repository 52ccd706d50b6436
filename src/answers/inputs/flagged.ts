/**
 * Selects the answers of a chat that a list has flagged.
 *
 * @module
 */

import { hasLabels } from "../../core/labels.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import type { StoredFeedback } from "../../readers/feedback/record.ts";
import { feedbackSummaryOf, parseFeedbackFilter } from "../../readers/feedback/summary.ts";
import { Targets } from "../../readers/feedback/targets.ts";
import type { Step } from "../../readers/steps.ts";
import { failsConversation } from "../../readers/summary.ts";
import { modelTestOf } from "../../readers/model-names.ts";
import { isWantedCall } from "../list/chat-steps.ts";
import { isDuring } from "../steps/chat-selection.ts";
import type { Question } from "../list/question.ts";
import { type ChatAnswers, isAnswer } from "./chat-answers.ts";

/** The filters of a list that select among the answers of one conversation. */
export type AnswerFilters = Pick<
  Question,
  "feedback" | "failed" | "tool" | "model" | "error" | "stepKind" | "finish" | "labels" | "user" | "during"
>;

export interface Flagged {
  /** The first message of the answer. */
  readonly answer: PlacedMessage;
  readonly flags: Set<string>;
  error: string;
}

/** In the order of the chat. */
export function flaggedAnswersOf(
  answers: ChatAnswers,
  feedback: ReadonlyMap<PlacedMessage, readonly StoredFeedback[]>,
  filters: AnswerFilters,
): Flagged[] {
  const all = new Map<PlacedMessage, Flagged>();
  const add = (answer: PlacedMessage | undefined, names: readonly string[], error = ""): void => {
    if (answer === undefined) return;
    const [first = answer] = answers.piecesOf(answer);
    const flagged = all.getOrInsert(first, { answer: first, flags: new Set(), error: "" });
    for (const name of names) flagged.flags.add(name);
    flagged.error ||= error;
  };
  const isWanted = parseFeedbackFilter(filters.feedback || "flagged");
  // As in the list, the period applies to feedback only together with labels.
  for (const [answer, items] of feedback)
    if (isWanted(feedbackSummaryOf(items)) && (filters.labels.length === 0 || isInPeriod(answer, filters)))
      add(answer, flagsOf(items));
  for (const step of answers.steps) {
    if (!isInPeriod(step.message, filters)) continue;
    if (isWantedFailure(step, filters)) add(answerOfStep(answers, step), ["failed"], step.error);
    if (step.finish !== undefined && step.finish === filters.finish) add(step.message, [step.finish]);
  }
  const isSelected = ({ user = filters.user, labels }: PlacedMessage): boolean =>
    (filters.user === "" || user === filters.user) && hasLabels(labels, filters.labels);
  return [...all.values()]
    .filter(({ answer }) => isSelected(answer))
    .sort((one, other) => answers.positionOf(one.answer) - answers.positionOf(other.answer));
}

/** Feedback on another message counts for the answer of its turn, and that on the whole chat for the last answer. */
export function feedbackByAnswer(answers: ChatAnswers): Map<PlacedMessage, StoredFeedback[]> {
  const { chat } = answers;
  const byAnswer = new Map<PlacedMessage, StoredFeedback[]>();
  if (chat.feedback === undefined || chat.feedback.length === 0) return byAnswer;
  const targets = new Targets(chat);
  const last = targets.lastAnswer;
  for (const item of chat.feedback.toSorted((one, other) => Number(one.timeNs - other.timeNs))) {
    const isGeneral = (item.anchor ?? item.responseId ?? item.spanId) === undefined;
    const { message } = targets.of(item) ?? (isGeneral ? last : undefined) ?? {};
    const answer = message && (isAnswer(message) ? message : answerOfTurn(answers, message));
    if (answer !== undefined) byAnswer.getOrInsert(answers.piecesOf(answer)[0] ?? answer, []).push(item);
  }
  return byAnswer;
}

function flagsOf(items: readonly StoredFeedback[]): string[] {
  const { thumbsDown, notes, thumbsUp, scores } = feedbackSummaryOf(items) ?? {};
  const counts = Object.entries({ down: thumbsDown, note: notes, up: thumbsUp, score: scores });
  return counts.filter(([, count = 0]) => count > 0).map(([name]) => name);
}

function isInPeriod({ timeNs = 0n }: PlacedMessage, { during }: AnswerFilters): boolean {
  return isDuring(Number(timeNs / 1_000_000n), during);
}

function isWantedFailure(step: Step, filters: AnswerFilters): boolean {
  if (filters.error === "") return filters.failed && failsConversation(step);
  return step.status === "error" && isWantedCall(step, { ...filters, modelTest: modelTestOf(filters.model) });
}

/** A failed tool belongs to the answer that has asked for it. */
function answerOfStep(answers: ChatAnswers, { message, request }: Step): PlacedMessage | undefined {
  return (
    [request, message].find((each) => each !== undefined && isAnswer(each)) ??
    answerOfTurn(answers, request ?? message)
  );
}

/** Returns the last answer to the user in the turn of a message. */
function answerOfTurn(answers: ChatAnswers, message: PlacedMessage): PlacedMessage | undefined {
  const position = answers.positionOf(message);
  if (position < 0) return undefined;
  const turn = message.role === "user" ? [] : answers.turnBefore(message);
  for (let at = position + 1, later; (later = answers.messages[at]); at += 1) {
    if (later.user !== message.user) continue;
    if (later.role === "user") break;
    turn.push(later);
  }
  const all = turn.filter((each) => isAnswer(each) && each.isSideCall !== true);
  return all.findLast(({ agent }) => agent === undefined) ?? all.at(-1);
}
