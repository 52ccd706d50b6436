/**
 * One instrumentation of a program may record no messages while another does. The history of a later turn then has the words of the
 * turns that lack them.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Span } from "../trace.ts";
import type { Turn } from "./chat.ts";
import { examplesOf } from "./examples.ts";
import { hasPart, hasSameWords, isRequest, keysOf } from "./wording.ts";

/**
 * Gives a question, and if possible an answer, to each turn that has recorded neither. Such a turn must be a trace of its own, with
 * a root like that of a recorded turn: any other call may be a side call.
 */
export function completeUnrecordedTurns(turns: readonly Turn[]): void {
  const recorded = turns.filter((turn) => !isUnrecorded(turn));
  if (recorded.length === 0 || recorded.length === turns.length) return;
  const byTrace = Map.groupBy(turns, ({ opening }) => opening.first.span.traceId);
  const rootNames = new Set(recorded.flatMap((turn) => rootOf(turn)?.name ?? []));
  const examples = examplesOf(recorded);
  let before: Turn | undefined;
  let unrecorded: Turn[] = [];
  for (const turn of turns) {
    if (isUnrecorded(turn)) {
      const root = rootOf(turn);
      if (root !== undefined && rootNames.has(root.name) && byTrace.get(root.traceId)?.length === 1)
        unrecorded.push(turn);
      continue;
    }
    if (unrecorded.length > 0) {
      const said = saidBetween(before, turn).filter((each) => !keysOf(each).some((key) => examples.has(key)));
      if (said.length === 0) markUnrecorded(unrecorded);
      else completeFromMessages(unrecorded, said, turn, before);
    }
    [before, unrecorded] = [turn, []];
  }
  markUnrecorded(unrecorded);
}

function isUnrecorded({ question, opening, closing }: Turn): boolean {
  return question === undefined && opening.first.lastInput === undefined && closing.last.answer === undefined;
}

/** Returns undefined if no span is around the turn's call. */
function rootOf({ opening }: Turn): Span | undefined {
  let root = opening.first.span.parent;
  while (root?.parent !== undefined) root = root.parent;
  return root;
}

/** Returns the history of `next` after the answer of `before`, or all of it without that answer. It ends with an answer. */
function saidBetween(before: Turn | undefined, next: Turn): Message[] {
  const history = next.opening.first.readInput().filter(({ role }) => role !== "system");
  const past = history.slice(0, history.findLastIndex(({ role }) => role === "assistant") + 1);
  return past.slice(past.findLastIndex((message) => hasSameWords(message, before?.closing.last.answer)) + 1);
}

/** Changes nothing unless `said` is exactly one question and one answer for each turn that has not failed. */
function completeFromMessages(
  turns: readonly Turn[],
  said: readonly Message[],
  next: Turn,
  before: Turn | undefined,
): void {
  const { first, previous } = next.opening;
  const answered = turns.filter(({ closing }) => closing.last.error === undefined);
  const alternates = said.every((message, at) =>
    at % 2 === 0 ? isRequest(message) : message.role === "assistant" && !hasPart(message, "call"),
  );
  if (first.isCut || previous !== before?.closing || !alternates || said.length !== 2 * answered.length)
    return;
  for (const [at, turn] of answered.entries()) {
    const [question, answer] = said.slice(2 * at, 2 * at + 2);
    turn.question = question && { message: question, layers: first.layers };
    turn.keptAnswer = answer && { message: answer, layers: first.layers };
  }
  markUnrecorded(turns);
}

/** Without a question, a call would count for the turn before, whose answer would seem to have taken that long. */
function markUnrecorded(turns: readonly Turn[]): void {
  for (const turn of turns)
    turn.question ??= { message: { role: "user", parts: [] }, layers: turn.opening.first.layers };
}
