/**
 * The turns of the chat, with the user's own words in each.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";
import { markAbandoned } from "./branches.ts";
import { instructionsOf } from "./exchanges.ts";
import type { MainLine } from "./main-line.ts";
import {
  asLineEnd,
  type Frame,
  framed,
  frameOf,
  hasContextHeading,
  labelledQuestionIn,
} from "./templates.ts";
import { copies, firstWordOf, hasSameWords, isRequest, textOf, wordsOf } from "./wording.ts";

export interface Question {
  readonly message: Message;
  readonly layers: Call<Span>;
  /** True if only the look of a prompt tells that a template has made it. */
  readonly isGuess?: boolean;
}

export interface Turn extends MainLine {
  /** Missing if it is not recorded, or if the turn answers that of the turn before again. */
  question: Question | undefined;
  /** The words of the messages that the user has sent just before the question. */
  readonly preface: ReadonlySet<string>;
  /** What the chat went on without. */
  abandoned?: "answer" | "turn";
}

/** What other turns show about the program's prompts. */
interface Prompting {
  frame?: Frame | undefined;
  /** A message that the program puts after the question. */
  reminder?: Message | undefined;
  /** True if all prompts are made from one template that has a label before the question. */
  readonly isLabelled: boolean;
  /** True if different prompts have the same long beginning or end. */
  readonly hasTemplate: boolean;
}

const templateLengthMin = 16;

/** `queries` has, by trace, the texts for which documents were retrieved. */
export function turnsOf(
  lines: readonly MainLine[],
  queries: ReadonlyMap<string, string>,
  hasCrashed: (line: MainLine) => boolean,
): Turn[] {
  const prompting: Prompting = promptingOf(lines);
  let addsContext = false;
  const turns = lines.map((line, at): Turn => {
    const { first } = line.opening;
    if (isHandedOn(line, lines[at - 1])) return { ...line, question: undefined, preface: new Set() };
    const question =
      joinedQuestionOf(line, lines[at - 1]) ?? questionOf(line, prompting, queries.get(first.span.traceId));
    if (question !== undefined && question.isGuess !== true && first.request !== undefined) {
      prompting.frame = frameOf(textOf(first.request), textOf(question.message)) ?? prompting.frame;
      if (first.otherRequests.includes(question.message)) prompting.reminder = first.request;
    }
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

function promptingOf(lines: readonly MainLine[]): Prompting {
  const requests = lines.flatMap(({ opening }) => opening.first.request ?? []);
  if (requests.length < 2) return { isLabelled: false, hasTemplate: false };
  const isEqualInAll = (pieceOf: (request: Message) => string | undefined): boolean => {
    const pieces = new Set(requests.map(pieceOf));
    return pieces.size === 1 && !pieces.has(undefined);
  };
  const isLabelled =
    isEqualInAll(firstWordOf) && isEqualInAll((request) => labelledQuestionIn(textOf(request))?.rest);
  const hasTemplate =
    !isEqualInAll(wordsOf) &&
    requests.every((request) => textOf(request).trim().includes("\n")) &&
    (isEqualInAll((request) => wordsOf(request).slice(0, templateLengthMin)) ||
      isEqualInAll((request) => wordsOf(request).slice(-templateLengthMin)));
  return { isLabelled, hasTemplate };
}

/** In a team, an agent gets the answer of another in the user's role. */
function isHandedOn({ opening: { first } }: MainLine, before: MainLine | undefined): boolean {
  if (before === undefined) return false;
  const { last } = before.closing;
  return copies(first.request, last.answer) && instructionsOf(first) !== instructionsOf(last);
}

/** A program may send its context in the user's role. The input of the run and the next history have only what the user said. */
function confirmedWordsOf({ run, closing }: MainLine): Set<string> | undefined {
  const history = run.question?.span.contents.input.messages ?? closing.next.at(-1)?.first.readInput();
  return history && new Set(history.filter(isRequest).map(wordsOf));
}

/**
 * Spring AI records the instructions, the history and the question as one text, joined by line breaks. The question follows the
 * answer of the turn before. Without that, nothing tells where the instructions end.
 */
function joinedQuestionOf({ run, opening }: MainLine, before: MainLine | undefined): Question | undefined {
  const { request, layers, span, readInput } = opening.first;
  const isJoined = span.instrumentation.name?.startsWith("org.springframework.") === true;
  if (!isJoined || run.question !== undefined || request === undefined || readInput().length > 1)
    return undefined;
  if (span.contents.input.lacksRoles === true) return undefined;
  const prompt = textOf(request).trim();
  const answer = before?.closing.last.answer;
  const boundary = answer === undefined || wordsOf(answer) === "" ? undefined : `\n${textOf(answer)}\n`;
  if (boundary !== undefined && prompt.includes(boundary))
    return { message: userMessageOf(prompt.slice(prompt.lastIndexOf(boundary) + boundary.length)), layers };
  // Retrieved documents follow the question.
  const lastLineAt = hasContextHeading(prompt) ? 0 : prompt.lastIndexOf("\n") + 1;
  return lastLineAt === 0
    ? undefined
    : { message: userMessageOf(prompt.slice(lastLineAt)), layers, isGuess: true };
}

/** A program adds documents to a question when it is asked, and keeps it in the history without them. */
function questionOf(
  { run, opening }: MainLine,
  { frame, reminder, isLabelled, hasTemplate }: Prompting,
  query: string | undefined,
): Question | undefined {
  const { request, otherRequests, layers } = opening.first;
  if (run.question !== undefined && !hasSameWords(run.question.message, request))
    return { message: run.question.message, layers: [run.question.span] };
  if (request === undefined) return undefined;
  const isDropped = !hasSameWords(request, opening.keptRequest);
  const beforeContext = otherRequests.findLast(
    (other) => hasSameWords(other, opening.keptRequest) || hasSameWords(request, reminder),
  );
  if (isDropped && beforeContext !== undefined) return { message: beforeContext, layers };
  const prompt = textOf(request);
  const kept = opening.keptRequest && textOf(opening.keptRequest);
  const labelled = run.question === undefined ? labelledQuestionIn(prompt)?.question : undefined;
  const isPiece = (words: string | undefined): words is string =>
    words !== undefined && words !== "" && words.trim() !== prompt.trim() && prompt.includes(words);
  const text = [
    kept,
    asLineEnd(prompt, query),
    isLabelled ? labelled : undefined,
    kept === undefined ? framed(prompt, frame) : undefined,
  ].find(isPiece);
  if (text !== undefined) return { message: userMessageOf(text), layers };
  // A person may paste such a text too, so it stays whole.
  const looksMade = hasTemplate || hasContextHeading(prompt);
  return { message: request, layers, isGuess: looksMade && run.question === undefined };
}

function userMessageOf(text: string): Message {
  return { role: "user", parts: [{ kind: "text", text }] };
}
