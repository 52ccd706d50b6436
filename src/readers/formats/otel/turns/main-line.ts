/**
 * Tells the exchanges of a run that answer its request from those that only help, such as a rewriter or a judge.
 *
 * @module
 */

import { asObject } from "../../../../core/json-values.ts";
import type { Message } from "../../../message.ts";
import { valueIn } from "../../values.ts";
import { type Exchange, instructionsOf, isRepetition, templateOf, usesTools } from "./exchanges.ts";
import { isStreamed, neighboursMax } from "./model-calls.ts";
import type { Run } from "./runs.ts";
import { hasPart, hasSameWords, quotes, textOf, wordsOf } from "./wording.ts";

/** The exchanges that answer the request of a run. */
export interface MainLine {
  readonly run: Run;
  readonly exchanges: readonly Exchange[];
  readonly opening: Exchange;
  readonly closing: Exchange;
}

/** What the runs with a proven main line have shown about the program. */
interface Habits {
  readonly mainTemplates: Set<string>;
  readonly sideTemplates: Set<string>;
}

export function mainLinesOf(runs: readonly Run[]): MainLine[] {
  const proven = new Map(runs.map((run) => [run, withTheirSteps(run, provenExchanges(run))]));
  const habits: Habits = { mainTemplates: new Set(), sideTemplates: new Set() };
  for (const [run, main] of proven)
    for (const exchange of main.size === 0 ? [] : run.exchanges)
      (main.has(exchange) ? habits.mainTemplates : habits.sideTemplates).add(templateOf(exchange));
  return [...proven].flatMap(([run, known]) => {
    const main = known.size > 0 ? known : withTheirSteps(run, likelyExchanges(run, habits));
    const exchanges = run.exchanges.filter((exchange) => main.has(exchange));
    // A guardrail may end a run before the model is asked.
    const opening = exchanges[0] ?? run.exchanges[0];
    return opening === undefined ? [] : { run, exchanges, opening, closing: exchanges.at(-1) ?? opening };
  });
}

/** An exchange is proven by the run's own answer, or by the history of a later run. */
function provenExchanges({ exchanges, answer }: Run): Exchange[] {
  const own = new Set(exchanges);
  const continued = exchanges.filter(({ next }) => next.some((later) => !own.has(later)));
  const given = answer?.message;
  const isExact = ({ last }: Exchange): boolean => hasSameWords(last.answer, given);
  const answering =
    continued.find(isExact) ??
    exchanges.find(isExact) ??
    exchanges.findLast(({ last }) => quotes(last.answer, given) || quotes(given, last.answer)) ??
    exchanges.findLast(({ last }) => hasArgument(last.answer, given));
  return answering === undefined ? continued : [...continued, answering];
}

/** An agent may give its answer to a tool that ends the run. */
function hasArgument(answer: Message | undefined, given: Message | undefined): boolean {
  if (given === undefined || answer === undefined) return false;
  return answer.parts.some(
    (part) =>
      part.kind === "call" && Object.values(asObject(valueIn(part.arguments))).includes(textOf(given)),
  );
}

function likelyExchanges({ exchanges, question }: Run, { mainTemplates, sideTemplates }: Habits): Exchange[] {
  const usual = exchanges.filter((exchange) => mainTemplates.has(templateOf(exchange)));
  const possible = exchanges.filter((exchange) => !sideTemplates.has(templateOf(exchange)));
  return likeliestFirst(usual.length > 0 ? usual : possible, wordsOf(question?.message)).slice(0, 1);
}

/** Orders exchanges by the signs of being the chat. Helpers answer with a label, a query or a title, so the last sign is length. */
export function likeliestFirst(exchanges: readonly Exchange[], question = ""): Exchange[] {
  if (exchanges.length < 2) return [...exchanges];
  const own = new Set<Exchange | undefined>(exchanges);
  const ranked = exchanges.map((exchange, at) => {
    const { first, last, previous } = exchange;
    const earlier = exchanges.slice(Math.max(0, at - neighboursMax), at);
    const signs = [
      usesTools(exchange),
      previous !== undefined && !own.has(previous),
      !earlier.some((other) => judges(exchange, other)),
      last.error !== undefined && at === exchanges.length - 1,
      !/^[[{]/.test(wordsOf(last.answer)),
      wordsOf(first.request) === question,
      isStreamed(last),
    ];
    const rank = signs.reduce((sum, sign) => 2 * sum + Number(sign), 0);
    return { exchange, rank, length: wordsOf(last.answer).length };
  });
  return ranked.toSorted((a, b) => b.rank - a.rank || b.length - a.length).map(({ exchange }) => exchange);
}

/** A judge gets a request with its answer, which unlike a query or a label is a statement. */
function judges({ first: { request } }: Exchange, { first, last }: Exchange): boolean {
  return (
    /[.!。]/.test(wordsOf(last.answer)) && quotes(request, last.answer) && quotes(request, first.request)
  );
}

/** Adds the exchanges that lead to the given ones: by their history, as steps of the same agent, or by a handoff. */
function withTheirSteps({ exchanges, question }: Run, given: readonly Exchange[]): Set<Exchange> {
  const main = new Set(given);
  const final = given.at(-1);
  if (final === undefined) return main;
  const instructions = new Set(given.map(({ last }) => wordsOf(last.instructions)));
  const asked = question?.message ?? final.first.request;
  const own = new Set(exchanges);
  for (const exchange of exchanges.toReversed()) {
    const { first, last, previous, next } = exchange;
    const isSameAgent = instructionsOf(first) !== "" && instructions.has(wordsOf(first.instructions));
    const isStep = isSameAgent && (first.agent !== undefined || first.startNs < final.first.startNs);
    const isActing = usesTools(exchange) || (hasPart(last.answer, "call") && first.agent !== undefined);
    const resumesOwnHistory =
      previous !== undefined &&
      !own.has(previous) &&
      hasSameWords(first.instructions, previous.last.instructions);
    // Nothing says that a call without contents is a side call.
    const isUnknown =
      wordsOf(first.request) === "" &&
      instructionsOf(first) === "" &&
      first.span.agentName === final.first.span.agentName;
    if (
      isStep ||
      resumesOwnHistory ||
      isUnknown ||
      isRepetition(exchange, final) ||
      next.some((later) => main.has(later)) ||
      (isActing && hasSameWords(first.request, asked))
    )
      main.add(exchange);
  }
  return main;
}
