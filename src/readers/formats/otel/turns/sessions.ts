/**
 * Tells a span that lasts for several turns from one whose program asks its model again. A history that grows by an answer and a
 * question has a new turn, unless the program has made that question.
 *
 * @module
 */

import { type Exchange, instructionsOf } from "./exchanges.ts";
import { neighboursMax } from "./model-calls.ts";
import type { Run } from "./runs.ts";
import { hasPart, hasSameWords, isQuestionText, quotes, startOf, wordsOf } from "./wording.ts";

/** Returns the runs, with one for each exchange in place of a session. */
export function withoutSessions(runs: readonly Run[]): Run[] {
  return runs.flatMap((run): Run | Run[] => {
    const { question, exchanges } = run;
    const own = new Set<Exchange | undefined>(exchanges);
    const followUps = exchanges.filter(
      ({ previous, followsDirectly }) => followsDirectly && own.has(previous),
    );
    const spoken = spokenAmong(followUps, run);
    const areUnlike = new Set(followUps.map(({ first }) => startOf(first.request))).size > 1;
    if (spoken.length === 0 && !(question === undefined && areUnlike)) return run;
    const mayBeOneTurn =
      hasSameWords(exchanges[0]?.first.request, question?.message) &&
      !spoken.some(({ first }) => first.request !== undefined && isQuestionText(first.request));
    return exchanges.map((exchange) => ({ exchanges: [exchange], mayBeOneTurn }));
  });
}

/** Leaves out those that pass on what a model has said, as a critic does, and all of a run that a later history has as one turn. */
function spokenAmong(followUps: readonly Exchange[], { exchanges, question }: Run): Exchange[] {
  const replies = new Set(followUps.filter(followsOwnWords));
  const isOneTurn = [...replies].some(
    ({ first, keptRequest }) =>
      hasSameWords(keptRequest, question?.message) && !hasSameWords(keptRequest, first.request),
  );
  if (isOneTurn) return [];
  return exchanges.filter(
    (exchange, at) =>
      replies.has(exchange) &&
      !exchanges
        .slice(Math.max(0, at - neighboursMax), at)
        .some(({ last }) => quotes(exchange.first.request, last.answer)),
  );
}

/** True if the exchange goes on from words of the same agent. Code, JSON or a step of ReAct is an answer to a program. */
function followsOwnWords({ first, previous }: Exchange): boolean {
  if (previous === undefined || instructionsOf(first) !== instructionsOf(previous.last)) return false;
  const { answer } = previous.last;
  return !hasPart(answer, "call") && !/^(?:[[{<`]|Thought:|Action:)/.test(wordsOf(answer));
}
