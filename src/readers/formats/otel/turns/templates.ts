/**
 * Finds the question in a prompt that a program has made from a template.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import { textOf } from "./wording.ts";

/** The texts on both sides of the question in a prompt. An empty one is the prompt's beginning or end. */
export interface Frame {
  readonly before: string;
  readonly after: string;
}

const frameLength = 10;
const questionWords =
  "(?:user'?s? )?(?:question|query)|human|user|frage|pregunta|pergunta|domanda|vraag|вопрос|问题|質問|질문";
const questionLabel = new RegExp(`\\n[ \\t]*(?:${questionWords}) ?[:：]`, "gi");
const endingLabel = new RegExp(`(?:^|[^\\p{L}])(?:${questionWords}) ?[:：>][\\s*"“']*$`, "iu");
const labelLength = 32;
/** Begins the documents in a prompt. */
const contextHeading =
  /^[ \t#*]*(?:(?:retrieved |relevant )?(?:context[eo]?|kontext|documents|sources|passages)(?: information)?(?: ?:| is below)|<(?:context|documents)>)/im;
const [openingMark, closingMark] = [/(?:^|[\n:：>"“'`])[ \t*]*$/, /^[ \t]*(?:$|[\r\n<"”'`])/];
const answerCue = /^\s*(?:(?:helpful )?answer|ai|assistant):$/i;

export function frameOf(prompt: string, question: string): Frame | undefined {
  const start = prompt.lastIndexOf(question);
  if (start < 0 || question === "" || question.trim() === prompt.trim()) return undefined;
  const end = start + question.length;
  // Documents differ from turn to turn, so the frame has only the label before the question.
  const before = /[^\n]*\n*$/.exec(prompt.slice(Math.max(0, start - frameLength), start))?.[0] ?? "";
  return { before, after: prompt.slice(end, end + frameLength) };
}

export function framed(prompt: string, frame: Frame | undefined): string | undefined {
  if (frame === undefined) return undefined;
  const end = prompt.lastIndexOf(frame.after);
  const start = frame.before === "" ? 0 : prompt.slice(0, end).lastIndexOf(frame.before);
  return start < 0 || end < 0 ? undefined : prompt.slice(start + frame.before.length, end);
}

/** A query is the question if a longer prompt has it after a label or as a line, and not if it is only some words of a sentence. */
export function asLineEnd(prompt: string, query: string | undefined): string | undefined {
  const lines = `\n${prompt}\n`;
  return query !== undefined && [`: ${query}\n`, `\n${query}\n`].some((form) => lines.includes(form))
    ? query
    : undefined;
}

/** True if the prompt has the text on lines of its own, after a label, or between quotes or tags. */
export function standsApart(prompt: Message, text: Message): boolean {
  return framesAround(prompt, text).some(
    ({ before, after }) => openingMark.test(before) && closingMark.test(after),
  );
}

export function followsQuestionLabel(prompt: Message, text: Message): boolean {
  // A history that is folded into the prompt has labels too, and only the last counts.
  const [last] = framesAround(prompt, text);
  const lastLabel = [...textOf(prompt).matchAll(questionLabel)].at(-1)?.index ?? -1;
  const isLast = textOf(prompt).lastIndexOf(textOf(text).trim()) > lastLabel;
  return last !== undefined && isLast && endingLabel.test(last.before) && closingMark.test(last.after);
}

export function followsContextHeading(prompt: Message, text: Message): boolean {
  const [last] = framesAround(prompt, text);
  return last !== undefined && hasContextHeading(last.before.trimEnd().split("\n").at(-1) ?? "");
}

/** Returns the surroundings of the last and of the first place at which the prompt has the text. */
function framesAround(prompt: Message, text: Message): Frame[] {
  const [whole, piece] = [textOf(prompt), textOf(text).trim()];
  const starts = piece === "" ? [] : [whole.lastIndexOf(piece), whole.indexOf(piece)];
  return starts
    .filter((start) => start >= 0)
    .map((start) => ({
      before: whole.slice(Math.max(0, start - labelLength), start),
      after: whole.slice(start + piece.length, start + piece.length + labelLength),
    }));
}

export function hasContextHeading(prompt: string): boolean {
  return contextHeading.test(prompt);
}

/** Returns the line after the last label such as `Question:`, and the rest of the prompt without a cue such as `Answer:`. */
export function labelledQuestionIn(prompt: string): { question: string; rest: string } | undefined {
  const label = [...prompt.matchAll(questionLabel)].at(-1);
  if (label === undefined) return undefined;
  const [question = "", ...lines] = prompt
    .slice(label.index + label[0].length)
    .trim()
    .split("\n");
  const rest = lines.join("");
  return { question: question.trim(), rest: answerCue.test(rest) ? "" : rest };
}
