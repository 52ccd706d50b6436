/**
 * A turn may end before the chat's model has recorded the question. A side call that gets the bare question in other turns, such as
 * a guardrail or a rewriter, then tells it.
 *
 * @module
 */

import type { Turn } from "./chat.ts";
import { type Exchange, instructionsOf } from "./exchanges.ts";
import { hasSameWords } from "./wording.ts";

/** Returns the turns with those that only side calls show. `exchanges` are all of the conversation. */
export function withEarlyEnds(turns: readonly Turn[], exchanges: readonly Exchange[]): Turn[] {
  const ofChat = new Set(turns.flatMap((turn) => turn.exchanges));
  const byTrace = new Map(turns.map((turn) => [traceOf(turn.opening), turn]));
  const sideCalls = exchanges.filter(
    (exchange) => !ofChat.has(exchange) && exchange.first.tool === undefined,
  );
  const witnesses = new Set(
    sideCalls
      .filter((exchange) =>
        hasSameWords(exchange.first.request, byTrace.get(traceOf(exchange))?.question?.message),
      )
      .map(({ first }) => instructionsOf(first)),
  );
  const all = [...turns];
  for (const exchange of sideCalls) {
    const { request, layers } = exchange.first;
    if (request === undefined || !witnesses.has(instructionsOf(exchange.first))) continue;
    const question = { message: request, layers };
    const known = byTrace.get(traceOf(exchange));
    if (known === undefined) {
      const run = { exchanges: [exchange] };
      const turn: Turn = {
        run,
        exchanges: [],
        opening: exchange,
        closing: exchange,
        question,
        preface: new Set(),
      };
      byTrace.set(traceOf(exchange), turn);
      all.push(turn);
    } else if (known.opening.first.lastInput === undefined || known.opening.first.isCut)
      known.question ??= question;
  }
  return all;
}

function traceOf({ first }: Exchange): string {
  return first.span.traceId;
}
