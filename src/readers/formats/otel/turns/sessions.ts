/**
 * Tells a span that lasts for several turns from one whose program asks its model again. A history that grows by an answer and a
 * question has a new turn, unless the program has made that question.
 *
 * @module
 */

import { type Exchange, instructionsOf } from "./exchanges.ts";
import { neighboursMax } from "./model-calls.ts";
import type { Run } from "./runs.ts";
import {
  contains,
  endsSentence,
  hasPart,
  hasSameWords,
  isQuestionText,
  quotes,
  startOf,
  wordsOf,
} from "./wording.ts";

const personsPauseNs = 3_000_000_000n;

/** Returns the runs, with one for each exchange in place of a session. */
export function withoutSessions(runs: readonly Run[]): Run[] {
  const counts = new Map<string, number>();
  for (const { first } of runs.flatMap(followUpsIn))
    counts.set(wordsOf(first.request), (counts.get(wordsOf(first.request)) ?? 0) + 1);
  // A program asks again in the same words.
  const isNew = ({ first }: Exchange): boolean => counts.get(wordsOf(first.request)) === 1;
  return runs.flatMap((run) => {
    const spoken = spokenFollowUpsIn(run);
    if (isSession(run, spoken.filter(isNew)))
      return run.exchanges.map((exchange) => ({ exchanges: [exchange] }));
    return spoken.some(followsPause) ? Object.assign(run, { mayBeSession: true }) : run;
  });
}

/** `spoken` are the follow-ups that may be a person's. The span of a session may have its first question or its last. */
function isSession(run: Run, spoken: readonly Exchange[]): boolean {
  const { question, answer, span, exchanges } = run;
  const followUps = followUpsIn(run);
  if (question === undefined) {
    const hasOutcome = answer !== undefined || span?.isError === true;
    if ((!hasOutcome && followUps.some(followsOwnWords)) || areUnlike(followUps)) return true;
  } else if (
    !contains(exchanges[0]?.first.request, question.message) &&
    followUps.some((each) => followsOwnWords(each) && hasSameWords(each.first.request, question.message))
  )
    return true;
  // A program gives orders, and seldom asks.
  return (
    spoken.some(({ first }) => first.request !== undefined && isQuestionText(first.request)) ||
    areUnlike(spoken.filter(followsPause))
  );
}

function followUpsIn({ exchanges }: Run): Exchange[] {
  const own = new Set<Exchange | undefined>(exchanges);
  return exchanges.filter(({ previous, followsDirectly }) => followsDirectly && own.has(previous));
}

/** Leaves out those that pass on what a model has said, as a critic does, and all of a run that a later history has as one turn. */
function spokenFollowUpsIn(run: Run): Exchange[] {
  const { exchanges, question } = run;
  const followUps = new Set(followUpsIn(run).filter(followsOwnWords));
  const isOneTurn = [...followUps].some(
    ({ first, keptRequest }) =>
      hasSameWords(keptRequest, question?.message) && !hasSameWords(keptRequest, first.request),
  );
  if (isOneTurn) return [];
  return exchanges.filter(
    (exchange, at) =>
      followUps.has(exchange) &&
      !exchanges
        .slice(Math.max(0, at - neighboursMax), at)
        .some(({ last }) => quotes(exchange.first.request, last.answer)),
  );
}

/** True if the exchange goes on from a sentence of the same agent. Code or JSON would be an answer to a program. */
function followsOwnWords({ first, previous }: Exchange): boolean {
  if (previous === undefined || instructionsOf(first) !== instructionsOf(previous.last)) return false;
  const { answer } = previous.last;
  return !hasPart(answer, "call") && endsSentence(answer);
}

function followsPause({ first, previous }: Exchange): boolean {
  return previous !== undefined && first.startNs - previous.last.span.endNs > personsPauseNs;
}

/** True if their requests are not made from one template. */
function areUnlike(exchanges: readonly Exchange[]): boolean {
  return new Set(exchanges.map(({ first }) => startOf(first.request))).size > 1;
}
