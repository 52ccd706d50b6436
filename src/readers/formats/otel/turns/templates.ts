/**
 * Finds the question in a prompt that a program has made from a template.
 *
 * @module
 */

/** The texts on both sides of the question in a prompt. An empty one is the prompt's beginning or end. */
export interface Frame {
  readonly before: string;
  readonly after: string;
}

const frameLength = 10;
const questionLabel = /\n[ \t]*(?:(?:user )?(?:question|query)|human|user):/gi;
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

/** Returns the line after the last label such as `Question:`, if at most a cue such as `Answer:` follows it. */
export function labelledQuestionIn(prompt: string): string | undefined {
  const label = [...prompt.matchAll(questionLabel)].at(-1);
  if (label === undefined) return undefined;
  const [question, ...rest] = prompt
    .slice(label.index + label[0].length)
    .trim()
    .split("\n");
  return rest.length === 0 || answerCue.test(rest.join("")) ? question?.trim() : undefined;
}
