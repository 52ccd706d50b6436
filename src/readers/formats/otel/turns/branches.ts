/**
 * Finds the turns that an edit or a regeneration has replaced.
 *
 * @module
 */

import type { Turn } from "./chat.ts";
import { type Exchange, instructionsOf, isRepetition } from "./exchanges.ts";
import type { MainLine } from "./main-line.ts";
import type { ModelCall } from "./model-calls.ts";
import { hasSameWords, keysOf } from "./wording.ts";

/** Goes back from the last turn. The turns that its history leaves out, although it has an earlier one, are abandoned. */
export function markAbandoned(turns: readonly Turn[], hasCrashed: (line: MainLine) => boolean): void {
  const positions = new Map<Exchange | undefined, number>(
    turns.flatMap(({ exchanges }, at) => exchanges.map((exchange) => [exchange, at])),
  );
  /** The nearest later turn that the chat has kept, and the position of the turn from which it goes on. */
  let kept: Turn | undefined;
  let forkAt = turns.length;
  for (const [at, turn] of [...turns.entries()].toReversed()) {
    const { opening, closing } = turn;
    const after = turns[at + 1];
    const previousAt = positions.get(opening.previous) ?? at;
    const isAnswered = turn.exchanges.length > 0 && closing.last.answer !== undefined && !hasCrashed(turn);
    const isAskedAgain = after !== undefined && isRepetition(opening, after.opening);
    const isReplacedStart = kept !== undefined && isReplacedBy(turn, kept);
    const isLeftOut =
      at > forkAt &&
      opening.previous !== undefined &&
      kept !== undefined &&
      (isAskedAgain || !(isConcurrent(turn, turns[at - 1]) || isConcurrent(turn, kept))) &&
      // Each agent of a team may have a history of its own.
      (previousAt >= forkAt || instructionsOf(opening.first) === instructionsOf(kept.opening.first));
    if (isAnswered && (isLeftOut || isReplacedStart)) {
      turn.abandoned = isAskedAgain && after.abandoned !== "turn" ? "answer" : "turn";
      if (isAskedAgain) after.question = undefined;
    } else if (at <= forkAt) {
      kept = turn;
      forkAt = opening.followsDirectly ? previousAt : forkBefore(turns, at);
    }
  }
}

/** The first turn has no history that could show a fork. It is replaced if the chat begins again at once, and goes on from there alone. */
function isReplacedBy({ opening, closing }: Turn, kept: Turn): boolean {
  const later = kept.closing.next.at(-1);
  if (later === undefined || closing.next.length > 0) return false;
  if (isRepetition(opening, kept.opening)) return true;
  const [first, again] = [opening.first, kept.opening.first];
  const pastOf = ({ readInput }: ModelCall): string =>
    readInput()
      .slice(0, -1)
      .filter(({ role }) => role !== "system")
      .flatMap(keysOf)
      .join();
  return (
    (opening.previous ?? kept.opening.previous) === undefined &&
    instructionsOf(first) === instructionsOf(again) &&
    pastOf(first) === pastOf(again) &&
    !later.first.readInput().some((message) => hasSameWords(message, first.request))
  );
}

/** Returns the position before all turns that have the same past as the one at `at`. */
function forkBefore(turns: readonly Turn[], at: number): number {
  let before = at - 1;
  while (hasSamePast(turns[at]?.opening, turns[before]?.opening)) before -= 1;
  return before;
}

/** True if two exchanges go on from the same answer, of which no trace has these words. */
function hasSamePast(one: Exchange | undefined, other: Exchange | undefined): boolean {
  if (one?.previous === undefined || one.previous !== other?.previous || one.first.isCut) return false;
  const [history, others] = [one.first.readInput(), other.first.readInput()];
  const answer = history.at(-2);
  return (
    history.length === others.length && answer?.role === "assistant" && hasSameWords(answer, others.at(-2))
  );
}

/** Turns that run at the same time cannot have each other in their histories. Both stand, unless the next history has only `other`. */
function isConcurrent({ opening, closing }: Turn, other: Turn | undefined): boolean {
  if (other === undefined || other.opening.previous !== opening.previous) return false;
  const overlaps =
    opening.first.startNs < other.closing.last.span.endNs &&
    other.opening.first.startNs < closing.last.span.endNs;
  if (!overlaps) return false;
  const history = other.closing.next.at(-1)?.first.readInput();
  return history?.some((message) => hasSameWords(message, closing.last.answer)) ?? true;
}
