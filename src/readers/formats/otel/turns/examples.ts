/**
 * Tells made-up turns in the chat's prompt from turns that took place before tracing began.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Turn } from "./chat.ts";
import { contains, hasSameWords, isRequest, keysOf } from "./wording.ts";

/** Returns the keys of the messages before the first question, if later turns show that they are examples. */
export function examplesOf(turns: readonly Turn[]): Set<string> {
  const [first, second] = turns;
  if (first === undefined || second === undefined || first.opening.first.error !== undefined)
    return new Set();
  const past = pastOf(first);
  // An answer without a question is a greeting.
  const areExamples =
    past.some(isRequest) &&
    ([second, turns.at(-1) ?? second].some((later) => staysWithout(first, later)) ||
      isNotPassed(first, second));
  return new Set(areExamples ? past.flatMap(keysOf) : []);
}

function pastOf({ opening }: Turn): Message[] {
  const history = opening.first.readInput();
  const past = history.slice(0, history.findLastIndex(({ role }) => role === "assistant") + 1);
  return past.filter(({ role }) => role !== "system");
}

/** True if a later prompt begins with the same messages, but lacks the first turn: a trimmed history loses its oldest turns first. */
function staysWithout(first: Turn, later: Turn): boolean {
  const [own, others] = [pastOf(first), pastOf(later)];
  const [keys, laterKeys] = [own.flatMap(keysOf), others.flatMap(keysOf)];
  const { request } = first.opening.first;
  const hasFirstTurn = others
    .slice(own.length)
    .some((each) => contains(request, each) || hasSameWords(each, first.closing.last.answer));
  const isTrimmed = others.length === own.length || (later.opening.previous !== undefined && !hasFirstTurn);
  return (
    isTrimmed &&
    !hasSameWords(request, later.opening.first.request) &&
    keys.every((key, at) => key === laterKeys[at])
  );
}

/** True if the function of a turn gets the history as an argument, and has not got the messages before the first question. */
function isNotPassed(first: Turn, second: Turn): boolean {
  const isGiven = ({ run }: Turn, answer: Message | undefined): boolean => {
    const { messages = [], texts = [] } = run.question?.span.contents.input ?? {};
    return [...messages, ...texts].some((each) => contains(each, answer));
  };
  return (
    first.run.question !== undefined &&
    isGiven(second, first.closing.last.answer) &&
    !isGiven(first, pastOf(first).at(-1))
  );
}
