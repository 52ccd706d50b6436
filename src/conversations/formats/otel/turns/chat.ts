/**
 * The turns of the chat: the user's own words in each, and those that an edit or a regeneration has replaced.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";
import { type Exchange, isRepetition } from "./exchanges.ts";
import type { MainLine } from "./main-line.ts";
import { hasSameWords, isRequest, textOf, wordsOf } from "./wording.ts";

export interface Question {
  readonly message: Message;
  readonly layers: Call<Span>;
}

export interface Turn extends MainLine {
  /** Missing if it is not recorded, or if the turn answers that of the turn before again. */
  question: Question | undefined;
  /** The words of the messages that the user has sent just before the question. */
  readonly preface: ReadonlySet<string>;
  /** What the chat went on without. */
  abandoned?: "answer" | "turn";
}

/** The texts on both sides of the question in a prompt. An empty one is the prompt's beginning or end. */
interface Frame {
  readonly before: string;
  readonly after: string;
}

const frameLength = 10;

/** `queries` has, by trace, the texts for which documents were retrieved. */
export function turnsOf(
  lines: readonly MainLine[],
  queries: ReadonlyMap<string, string>,
  hasCrashed: (line: MainLine) => boolean,
): Turn[] {
  let frame: Frame | undefined;
  let addsContext = false;
  const turns = lines.map((line, at): Turn => {
    const { first } = line.opening;
    const question = questionOf(line, frame, queries.get(first.span.traceId));
    if (question !== undefined && first.request !== undefined)
      frame = frameOf(textOf(first.request), textOf(question.message)) ?? frame;
    const others = first.otherRequests.map(wordsOf);
    const confirmed = others.length === 0 ? undefined : confirmedWordsOf(line);
    const hasHistory = line.opening.previous !== undefined;
    const preface =
      hasHistory || at === 0
        ? others.filter((words) => confirmed?.has(words) ?? (hasHistory && !addsContext))
        : [];
    addsContext ||= preface.length < others.length;
    return { ...line, question, preface: new Set(preface) };
  });
  markAbandoned(turns, hasCrashed);
  return turns;
}

/** A program may send its context in the user's role. The input of the run and the next history have only what the user said. */
function confirmedWordsOf({ run, closing }: MainLine): Set<string> | undefined {
  const history = run.question?.span.contents.input.messages ?? closing.next.at(-1)?.first.readInput();
  return history && new Set(history.filter(isRequest).map(wordsOf));
}

/** A program adds documents to a question when it is asked, and keeps it in the history without them. `frame` is of an earlier turn. */
function questionOf(
  { run, opening }: MainLine,
  frame: Frame | undefined,
  query: string | undefined,
): Question | undefined {
  const { request, layers } = opening.first;
  if (run.question !== undefined && !hasSameWords(run.question.message, request))
    return { message: run.question.message, layers: [run.question.span] };
  if (request === undefined) return undefined;
  const isDropped = !hasSameWords(request, opening.keptRequest);
  const beforeContext = opening.first.otherRequests.find((other) => hasSameWords(other, opening.keptRequest));
  if (isDropped && beforeContext !== undefined) return { message: beforeContext, layers };
  const prompt = textOf(request);
  const kept = opening.keptRequest && textOf(opening.keptRequest);
  const text = [kept, asLineEnd(prompt, query), kept === undefined ? framed(prompt, frame) : undefined].find(
    (words) => words && words.trim() !== prompt.trim() && prompt.includes(words),
  );
  return {
    message: text === undefined ? request : { role: "user", parts: [{ kind: "text", text }] },
    layers,
  };
}

function frameOf(prompt: string, question: string): Frame | undefined {
  const start = prompt.lastIndexOf(question);
  if (start < 0 || question === "" || question.trim() === prompt.trim()) return undefined;
  const end = start + question.length;
  // Documents differ from turn to turn, so the frame has only the label before the question.
  const before = /[^\n]*\n*$/.exec(prompt.slice(Math.max(0, start - frameLength), start))?.[0] ?? "";
  return { before, after: prompt.slice(end, end + frameLength) };
}

function framed(prompt: string, frame: Frame | undefined): string | undefined {
  if (frame === undefined) return undefined;
  const end = prompt.lastIndexOf(frame.after);
  const start = frame.before === "" ? 0 : prompt.slice(0, end).lastIndexOf(frame.before);
  return start < 0 || end < 0 ? undefined : prompt.slice(start + frame.before.length, end);
}

/** A query is the question if a longer prompt has it after a label or as a line, and not if it is only some words of a sentence. */
function asLineEnd(prompt: string, query: string | undefined): string | undefined {
  const lines = `\n${prompt}\n`;
  return query !== undefined && [`: ${query}\n`, `\n${query}\n`].some((form) => lines.includes(form))
    ? query
    : undefined;
}

/** Goes back from the last turn. The turns that its history leaves out, although it has an earlier one, are abandoned. */
function markAbandoned(turns: readonly Turn[], hasCrashed: (line: MainLine) => boolean): void {
  const positions = new Map<Exchange | undefined, number>(
    turns.flatMap(({ exchanges }, at) => exchanges.map((exchange) => [exchange, at])),
  );
  let forkAt = turns.length;
  for (const [at, turn] of [...turns.entries()].toReversed()) {
    const { opening, closing } = turn;
    const after = turns[at + 1];
    const isAnswered = turn.exchanges.length > 0 && closing.last.answer !== undefined && !hasCrashed(turn);
    const isAskedAgain = after !== undefined && isRepetition(opening, after.opening);
    // The first turn has no history that could show a fork.
    const isReplacedStart = isAskedAgain && closing.next.length === 0 && after.closing.next.length > 0;
    const isLeftOut = at > forkAt && opening.previous !== undefined;
    if (isAnswered && (isLeftOut || isReplacedStart)) {
      turn.abandoned = isAskedAgain && after.abandoned !== "turn" ? "answer" : "turn";
      if (isAskedAgain) after.question = undefined;
    } else if (at <= forkAt && opening.followsDirectly) forkAt = positions.get(opening.previous) ?? at;
    else if (at <= forkAt) forkAt = at;
  }
}
