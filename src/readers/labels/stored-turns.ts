/**
 * Gives all messages of a stored turn the labels that any of them has.
 *
 * @module
 */

import { joinedLabels } from "../../core/label-list.ts";
import type { Labels } from "../../core/labels.ts";
import type { PlacedMessage } from "../conversation.ts";
import { LabelPool } from "./label-pool.ts";

interface Turn {
  readonly first: PlacedMessage;
  /** Those of each of its messages. */
  readonly labels: (Labels | undefined)[];
}

export function withTurnLabels<Said extends PlacedMessage>(messages: Said[]): Said[] {
  if (messages.every(({ labels }) => labels === undefined)) return messages;
  const pool = new LabelPool();
  const turns = turnsOf(messages);
  const joined = new Map(
    Array.from(new Set(turns), (turn) => [turn, pool.shared(joinedLabels(turn.labels))]),
  );
  return messages.map((message, at) => {
    const labels = joined.get(turns[at] as Turn);
    return message.labels === labels ? message : { ...message, labels };
  });
}

/** Returns the turn of each message. The turns of several users may overlap. A stream has only the answers, and each has its labels. */
function turnsOf(messages: readonly PlacedMessage[]): Turn[] {
  const hasQuestions = messages.some(isQuestion);
  const questions = nextQuestionsOf(messages);
  const turns: Turn[] = [];
  const open = new Map<string | undefined, Turn>();
  let upcoming: Turn | undefined;
  for (const [at, message] of messages.entries()) {
    const { role, labels, user } = message;
    const question = questions[at];
    let turn = open.get(user);
    if (question?.isAdjacent === true) {
      if (upcoming?.first !== question.message) upcoming = { first: question.message, labels: [] };
      turn = upcoming;
      open.set(question.message.user, turn);
    } else if (
      turn === undefined ||
      (!hasQuestions && role === "assistant" && labels !== turn.first.labels)
    ) {
      turn = { first: message, labels: [] };
      open.set(user, turn);
    }
    turn.labels.push(ownLabelsOf(message, turn.first, question?.message));
    turns.push(turn);
  }
  return turns;
}

interface NextQuestion {
  readonly message: PlacedMessage;
  /** True for the question itself, and for the instructions that stand right before it. */
  readonly isAdjacent: boolean;
}

function nextQuestionsOf(messages: readonly PlacedMessage[]): (NextQuestion | undefined)[] {
  let next: NextQuestion | undefined;
  return messages
    .toReversed()
    .map((message) => {
      if (isQuestion(message)) next = { message, isAdjacent: true };
      else if (next?.isAdjacent === true && !isInstruction(message)) next = { ...next, isAdjacent: false };
      return next;
    })
    .reverse();
}

/** A request may be the first to have the answer of the turn before. The request's labels are not those of that turn. */
function ownLabelsOf(
  message: PlacedMessage,
  first: PlacedMessage,
  question: PlacedMessage | undefined,
): Labels | undefined {
  if (question === undefined || !isInSameEntry(message, question) || isInSameEntry(first, question))
    return message.labels;
  const own = message.labels?.filter((label) => question.labels?.includes(label) !== true);
  return own?.length === 0 ? undefined : own;
}

function isInSameEntry(one: PlacedMessage, other: PlacedMessage): boolean {
  return one.sequence === other.sequence && one.contextId === other.contextId;
}

function isQuestion({ role }: PlacedMessage): boolean {
  return role === "user";
}

function isInstruction({ role, parts }: PlacedMessage): boolean {
  return role === "system" && parts.every(({ kind }) => kind === "text");
}
