/**
 * Tells the runs that are turns of the chat from those that the application makes beside it, where no span around them does.
 *
 * @module
 */

import { instructionsOf, isRepetition, templateOf, usesTools } from "./exchanges.ts";
import { likeliestFirst, type MainLine } from "./main-line.ts";
import { type ModelCall, neighboursMax } from "./model-calls.ts";
import { hasSameWords, quotes, textOf, wordsOf } from "./wording.ts";

export interface SideRuns {
  readonly lines: ReadonlySet<MainLine>;
  /** True if the chat was chosen among related runs by weak signs. */
  readonly isGuess: boolean;
}

export function sideRunsOf(all: readonly MainLine[]): SideRuns {
  const lines = all.filter((line) => line.exchanges.length > 0 && templateOf(line.opening) !== "");
  const continued = new Set(lines.filter(isContinued));
  return continued.size > 0 ? besideHistory(lines, continued) : besideEachOther(lines);
}

function isContinued({ run, exchanges }: MainLine): boolean {
  const own = new Set(run.exchanges);
  return exchanges.some(({ next }) => next.some((later) => !own.has(later)));
}

/** The chat is what later histories repeat, and what resembles that. */
function besideHistory(lines: readonly MainLine[], continued: ReadonlySet<MainLine>): SideRuns {
  const chat = chatOf(lines, continued);
  const chatByTrace = Map.groupBy(chat, traceOf);
  const chatRoots = new Set([...chat].map(rootNameOf));
  const side = new Set<MainLine>();
  const open: MainLine[] = [];
  let later: MainLine | undefined;
  for (const [at, line] of [...lines.entries()].toReversed()) {
    if (chat.has(line)) {
      later = line;
      continue;
    }
    const inTrace = chatByTrace.get(traceOf(line));
    // The application's own function for a turn may also answer without the history.
    if (inTrace === undefined && rootNameOf(line) !== undefined && chatRoots.has(rootNameOf(line))) continue;
    const { first, last, previous } = line.opening;
    const isSkipped = (later?.opening.previous?.first.startNs ?? first.startNs) < first.startNs;
    const isAboutChat = neighboursOf(lines, at).some(
      (other) => chat.has(other) && (isAbout(line, other) || isDuring(line, other)),
    );
    const isWithinTurn = inTrace !== undefined && !isNextTurn(line, inTrace);
    if (isWithinTurn || (previous === undefined && isAboutChat)) side.add(line);
    else if (isSkipped && previous !== undefined && last.error === undefined) side.add(line);
    else open.push(line);
  }
  const templates = new Set([...side].map(({ opening }) => templateOf(opening)));
  for (const line of open) if (templates.has(templateOf(line.opening))) side.add(line);
  return { lines: side, isGuess: false };
}

/** Where one trace has several turns whose instructions change, as with documents in them, only the history tells the next. */
function isNextTurn({ opening }: MainLine, turns: readonly MainLine[]): boolean {
  const latest = turns.slice(-2).map((turn) => instructionsOf(turn.opening.first));
  return new Set(latest).size > 1 && opening.followsDirectly && opening.previous === turns.at(-1)?.closing;
}

function chatOf(lines: readonly MainLine[], continued: ReadonlySet<MainLine>): Set<MainLine> {
  const calls = [...continued].flatMap(({ exchanges }) => exchanges.flatMap((exchange) => exchange.calls));
  const instructions = new Set(calls.map(instructionsOf));
  const addenda = new Set(lines.filter(isAddendum).map(({ opening }) => wordsOf(opening.first.request)));
  const chat = new Set(continued);
  for (const [at, line] of lines.entries()) {
    const { first, previous } = line.opening;
    const isAlike =
      instructions.has(instructionsOf(first)) && (previous !== undefined || instructionsOf(first) !== "");
    const isAttempt = neighboursOf(lines, at).some(
      (other) => continued.has(other) && isRepetition(line.opening, other.opening),
    );
    if (isAttempt || (isAlike && !addenda.has(wordsOf(first.request)))) chat.add(line);
  }
  return chat;
}

/** True for a further request in the trace of a turn, such as one for suggestions, without which the next trace goes on. */
function isAddendum({ opening: { first, previous } }: MainLine): boolean {
  const { traceId } = first.span;
  return previous?.last.span.traceId === traceId && previous.next.at(-1)?.first.span.traceId !== traceId;
}

/** Without any history, successive runs are one turn if they are made from different templates and one is about another. */
function besideEachOther(lines: readonly MainLine[]): SideRuns {
  const side = new Set<MainLine>();
  let isGuess = false;
  for (const group of groupsOf(lines)) {
    const [likeliest] = likeliestFirst(group.map(({ closing }) => closing));
    const main = group.find(({ closing }) => closing === likeliest);
    if (main === undefined) continue;
    const others = group.filter((line) => line !== main);
    const related = others.filter((line) => helps(line, main) || isDuring(line, main));
    if (related.length === 0) continue;
    for (const line of others) if (related.includes(line) || traceOf(line) === traceOf(main)) side.add(line);
    isGuess ||= !others.every((line) => isAbout(line, main)) && !usesTools(main.closing);
  }
  return { lines: side, isGuess };
}

/** A group ends before a run that may be another turn of one of its members. */
function groupsOf(lines: readonly MainLine[]): MainLine[][] {
  const groups: MainLine[][] = [];
  for (const line of lines) {
    const group = groups.at(-1);
    const fits =
      group !== undefined && group.length < neighboursMax && !group.some((other) => isPeer(line, other));
    if (fits) group.push(line);
    else groups.push([line]);
  }
  return groups;
}

function isPeer(one: MainLine, other: MainLine): boolean {
  if (rootNameOf(one) !== undefined && rootNameOf(one) === rootNameOf(other)) return true;
  if (traceOf(one) === traceOf(other)) return templateOf(one.opening) === templateOf(other.opening);
  const isWithinRequest = ({ run, opening }: MainLine): boolean =>
    (run.span ?? opening.first.span).parent !== undefined;
  return (
    (isWithinRequest(one) && isWithinRequest(other)) ||
    instructionsOf(one.opening.first) === instructionsOf(other.opening.first)
  );
}

/** In another trace, a person may quote an earlier message. A helper gets the bare question, or also its answer. */
function helps(line: MainLine, main: MainLine): boolean {
  if (traceOf(line) === traceOf(main)) return isAbout(line, main) || isAbout(main, line);
  const [{ request }, question] = [line.opening.first, main.opening.first.request];
  return (
    hasSameWords(request, question) ||
    (quotes(request, question) && quotes(request, main.closing.last.answer))
  );
}

/** True if the prompt of a run has the question or the answer of another. */
function isAbout({ opening: { first } }: MainLine, { run, opening, closing }: MainLine): boolean {
  const said = [run.question?.message ?? opening.keptRequest ?? opening.first.request, closing.last.answer];
  // The instructions of a later turn may have the history, or the document of an earlier answer.
  const instructions = headingOf(first) === headingOf(opening.first) ? undefined : first.instructions;
  return said.some(
    (message) =>
      hasSameWords(first.request, message) || quotes(first.request, message) || quotes(instructions, message),
  );
}

/** Returns the instructions up to the first place where a template may have a value. */
function headingOf({ instructions }: ModelCall): string | undefined {
  return instructions && /^[^\d:\n]*/.exec(textOf(instructions).trimStart())?.[0];
}

/** True if a run begins while another waits for its tools. */
function isDuring({ opening: { first } }: MainLine, { opening, closing }: MainLine): boolean {
  return opening.first.startNs < first.startNs && first.startNs < closing.last.startNs;
}

function neighboursOf(lines: readonly MainLine[], at: number): MainLine[] {
  return lines.slice(Math.max(0, at - neighboursMax), at + neighboursMax);
}

function traceOf({ run, opening }: MainLine): string {
  return (run.span ?? opening.first.span).traceId;
}

/** Frameworks give the spans of all their agents one name, so only that of a trace's own function counts. */
function rootNameOf({ run: { span } }: MainLine): string | undefined {
  return span?.kind === "agent" || span?.parent !== undefined ? undefined : span?.name;
}
