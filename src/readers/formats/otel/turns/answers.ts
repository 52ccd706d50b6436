/**
 * Finds the answer in the result of a function, by comparing its texts with what the function's models have said.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { MemberText } from "../member-texts.ts";
import type { Span } from "../trace.ts";
import { answerOf, type CallsBelow } from "./model-calls.ts";
import type { Peers } from "./peers.ts";
import { hasSameWords, isSentence, quotes, wordsOf } from "./wording.ts";

/** A result may also repeat the `question`. */
export function foundAnswerOf(
  span: Span,
  question: Message | undefined,
  below: ReadonlyMap<Span, CallsBelow>,
  peers: Peers,
): Message | undefined {
  const named = answerOf(span);
  const texts = textsOf(span).filter((text) => !hasSameWords(text, question));
  if (texts.length === 0) return named;
  const answers = answersBelow(below.get(span));
  // A usual name may also be that of a status, such as `"message": "ok"`.
  if (named !== undefined && answers.some((answer) => sharedLength(named, answer) > 0)) return named;
  const given = givenAmong(texts, answers);
  if (named !== undefined) return given !== undefined && isStatus(span, named, peers) ? given : named;
  // The application may have replaced the model's answer, or have answered by itself.
  const usualPaths = peers
    .of(span)
    .map((peer) => givenAmong(textsOf(peer), answersBelow(below.get(peer)))?.path);
  const usual = texts.find(({ path }) => usualPaths.includes(path));
  const sentences = answers.length === 0 && question !== undefined ? texts.filter(isSentence) : [];
  return given ?? usual ?? (sentences.length === 1 ? sentences[0] : undefined);
}

function textsOf({ contents }: Span): MemberText[] {
  return contents.output.texts?.filter(({ role, isListed }) => role === "assistant" && !isListed) ?? [];
}

function answersBelow(calls: CallsBelow | undefined): Message[] {
  return [...new Set(calls && [...calls.sample, calls.last])].flatMap(({ answer }) => answer ?? []);
}

/** A result may also have a rewritten query or a verdict, which are shorter. */
function givenAmong(texts: readonly MemberText[], answers: readonly Message[]): MemberText | undefined {
  const shares = texts.map((text) => ({
    text,
    length: Math.max(0, ...answers.map((answer) => sharedLength(text, answer))),
  }));
  return shares
    .filter(({ length }) => length > 0)
    .sort((a, b) => b.length - a.length || wordsOf(a.text).length - wordsOf(b.text).length)[0]?.text;
}

/** An application may add to an answer or cut it. Which member of a model's JSON it has shown is not known. */
function sharedLength(text: Message, answer: Message): number {
  if (hasSameWords(text, answer) || quotes(text, answer)) return wordsOf(answer).length;
  const isCut = isSentence(text) && quotes(answer, text) && !/^[[{`]/.test(wordsOf(answer));
  return isCut ? wordsOf(text).length : 0;
}

function isStatus(span: Span, named: Message, peers: Peers): boolean {
  if (!isSentence(named)) return true;
  peers.haveWeight = true;
  const others = peers.of(span);
  return others.length > 0 && others.every((peer) => hasSameWords(answerOf(peer), named));
}
