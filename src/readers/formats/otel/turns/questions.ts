/**
 * Finds the user's words among the arguments of a function, by comparing them with the prompts that the function has made.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { MemberText } from "../member-texts.ts";
import type { Span } from "../trace.ts";
import type { CallsBelow, ModelCall } from "./model-calls.ts";
import type { Peers } from "./peers.ts";
import { followsContextHeading, followsQuestionLabel, standsApart } from "./templates.ts";
import {
  contains,
  endsSentence,
  hasSameWords,
  isQuestionText,
  isSentence,
  openRequestOf,
  quotes,
  textOf,
  wordsOf,
} from "./wording.ts";

export interface FoundQuestion {
  readonly message?: Message | undefined;
  /** True if another argument may as well be the question, or one that was not taken. */
  readonly isGuess: boolean;
}

interface Candidate {
  readonly message: Message;
  readonly path: string | undefined;
  readonly weight: number;
  /** False if it may be a value in the user's own sentence, such as a name. */
  readonly isEnough: boolean;
  readonly isWhole: boolean;
}

/** How much each sign speaks for an argument. */
const weights = {
  wholeRequest: 4,
  query: 4,
  usualPlace: 3,
  tellingName: 3,
  usualName: 1,
  labelled: 3,
  inPrompt: 2,
  sentence: 2,
  questionMark: 2,
  last: 1,
  long: -1,
  documents: -4,
  listed: -3,
  constant: -4,
  history: -5,
};
/** A smaller lead is a guess. */
const leadMin = 2;
/** Of a text that is more often a document than a question. */
const longLength = 500;
const tellingName = /(?:question|query|message|msg|user_?input)[^.]*$/i;

export class Questions {
  readonly #below: ReadonlyMap<Span, CallsBelow>;
  readonly #queries: ReadonlyMap<string, string>;
  readonly #peers: Peers;
  readonly #candidates = new Map<Span, readonly Candidate[]>();

  /** `queries` has, by trace, the texts for which documents were retrieved. */
  constructor(below: ReadonlyMap<Span, CallsBelow>, queries: ReadonlyMap<string, string>, peers: Peers) {
    this.#below = below;
    this.#queries = queries;
    this.#peers = peers;
  }

  of(span: Span): FoundQuestion {
    if (span.contents.input.texts === undefined)
      return { message: namedQuestionOf(span, this.#recordedCalls(span)), isGuess: false };
    // A function has the question at the same place in each turn, also if it is only "yes".
    const usualPaths = new Set(
      this.#peers.of(span).flatMap((peer) => {
        const { best, isGuess } = choiceAmong(this.#candidatesOf(peer));
        return isGuess ? [] : (best?.path ?? []);
      }),
    );
    const own = this.#candidatesOf(span).map((each) =>
      usualPaths.has(each.path ?? "?")
        ? { ...each, weight: each.weight + weights.usualPlace, isEnough: true }
        : each,
    );
    const { best, isGuess } = choiceAmong(own);
    if (best !== undefined || this.#recordedCalls(span).length > 0)
      return { message: best?.message, isGuess };
    const message = span.contents.input.texts.find(({ path }) => usualPaths.has(path));
    return { message, isGuess: isGuess && message === undefined };
  }

  #recordedCalls(span: Span): ModelCall[] {
    const calls = this.#below.get(span)?.sample ?? [];
    return calls.filter(({ lastInput }) => lastInput !== undefined && lastInput.parts.length > 0);
  }

  #candidatesOf(span: Span): readonly Candidate[] {
    return this.#candidates.getOrInsertComputed(span, () => {
      const calls = this.#recordedCalls(span);
      const named = namedQuestionOf(span, calls);
      const { texts = [] } = span.contents.input;
      const ownText = texts.find((text) => hasSameWords(text, named));
      const others = texts
        .filter((text) => text.role === "user" && !hasSameWords(text, named))
        .filter((text, at, all) => all.findIndex((other) => hasSameWords(other, text)) === at)
        .flatMap((text) => this.#unnamedCandidate(span, text, calls) ?? []);
      const isScript =
        others.filter(({ isWhole }) => isWhole).length > 1 || texts.some((text) => opensChat(text, calls));
      const possible = isScript ? [] : others;
      const isOnlyRequest = named === undefined && possible.length === 1 && possible[0]?.isWhole === true;
      if (possible.length > 0 && !isOnlyRequest) this.#peers.haveWeight = true;
      if (named === undefined) return possible;
      const weighed = this.#weighed(span, ownText ?? { ...named, path: "", isListed: false }, calls);
      // The last of a list of messages needs no name.
      const isTelling = ownText === undefined || tellingName.test(ownText.path);
      const weight = weighed.weight + (isTelling ? weights.tellingName : weights.usualName);
      return [{ ...weighed, message: named, path: ownText?.path, weight, isEnough: true }, ...possible];
    });
  }

  #unnamedCandidate(span: Span, text: MemberText, calls: readonly ModelCall[]): Candidate | undefined {
    if (calls.length === 0) {
      // Without prompts only its form speaks for a text, and most functions without a model answer nobody.
      const hasModel = this.#below.has(span);
      const isAsked = hasModel ? isSentence(text) : span.parent === undefined && isQuestionText(text);
      return isAsked && !text.isListed ? { ...this.#weighed(span, text, calls), isEnough: true } : undefined;
    }
    // The last of a script's questions is not in its first prompt.
    const prompts = (text.isListed ? calls.slice(0, 1) : calls).flatMap(promptsOf);
    const isUsed =
      this.#isQuery(span, text) ||
      prompts.some((prompt) => standsApart(prompt, text) || (isSentence(text) && quotes(prompt, text)));
    return isUsed ? this.#weighed(span, text, calls) : undefined;
  }

  #weighed(span: Span, text: MemberText, calls: readonly ModelCall[]): Candidate {
    const prompts = calls.flatMap(promptsOf);
    const peers = this.#peers.of(span);
    const elsewhere = peers.map(({ contents }) =>
      contents.input.texts?.find(({ path }) => path === text.path),
    );
    const isApart = prompts.some((prompt) => standsApart(prompt, text));
    const isNewEachTime = peers.length > 1 && elsewhere.every((other) => other && !hasSameWords(other, text));
    const signs = {
      wholeRequest: prompts.some((prompt) => hasSameWords(prompt, text)),
      query: this.#isQuery(span, text),
      labelled: prompts.some((prompt) => followsQuestionLabel(prompt, text)),
      inPrompt: prompts.some((prompt) => contains(prompt, text)),
      sentence: isSentence(text) || (isApart && isNewEachTime && !/[\d_]/.test(wordsOf(text))),
      last: prompts.some((prompt) => isLastIn(prompt, text, span.contents.input.texts ?? [])),
      documents: prompts.some((prompt) => followsContextHeading(prompt, text)),
      questionMark: isQuestionText(text),
      long: wordsOf(text).length > longLength,
      listed: text.isListed,
      constant: peers.length > 0 && elsewhere.every((other) => hasSameWords(other, text)),
      history: peers.some(
        (peer) => peer.startNs < span.startNs && quotes(text, this.#below.get(peer)?.last.answer),
      ),
    };
    const weight = (Object.keys(signs) as (keyof typeof signs)[]).reduce(
      (sum, name) => sum + (signs[name] ? weights[name] : 0),
      0,
    );
    const isSpeech = signs.sentence && (isApart || endsSentence(text) || isNewEachTime);
    const isProven = signs.wholeRequest || signs.query || signs.labelled;
    const isOther =
      signs.history || signs.listed || signs.documents || (signs.constant && !signs.questionMark);
    const isEnough = isProven || (isSpeech && !isOther);
    return { message: text, path: text.path, weight, isEnough, isWhole: signs.wholeRequest };
  }

  #isQuery({ traceId }: Span, text: Message): boolean {
    return this.#queries.get(traceId)?.trim() === textOf(text).trim();
  }
}

function choiceAmong(candidates: readonly Candidate[]): { best: Candidate | undefined; isGuess: boolean } {
  const ranked = candidates.toSorted((a, b) => b.weight - a.weight);
  const best = ranked.find(({ isEnough }) => isEnough);
  const rival = ranked.find((each) => each !== best);
  return { best, isGuess: rival !== undefined && rival.weight + leadMin > (best?.weight ?? leadMin) };
}

/**
 * Returns the question that the span names as such, by a role or a usual name. That may also be an id or a path, and some tracers
 * record only the first message of a history.
 */
function namedQuestionOf(span: Span, calls: readonly ModelCall[]): Message | undefined {
  const message = openRequestOf(span.contents.input.messages);
  if (message === undefined || message.parts.length === 0) return undefined;
  if (calls.length === 0 || calls.some(({ request }) => contains(request, message))) return message;
  const isOld = calls.some((call) => pastOf(call).some((each) => hasSameWords(each, message)));
  const isIdentifier = /^[\w./:@#-]*\w$/.test(textOf(message));
  return isOld || isIdentifier ? undefined : message;
}

/** Most templates have the question after the documents. */
function isLastIn(prompt: Message, text: Message, texts: readonly Message[]): boolean {
  const endOf = (piece: Message): number =>
    contains(prompt, piece) ? wordsOf(prompt).lastIndexOf(wordsOf(piece)) + wordsOf(piece).length : 0;
  const end = endOf(text);
  return end > 0 && texts.every((other) => !isSentence(other) || endOf(other) <= end);
}

/** Some programs send the whole prompt in the role of the system. */
function promptsOf({ request, otherRequests, instructions, lastInput }: ModelCall): readonly Message[] {
  if (request !== undefined) return [request, ...otherRequests];
  return instructions !== undefined && lastInput?.role === "system" ? [instructions] : [];
}

/** Returns the messages before the last answer in the call's input. */
function pastOf(call: ModelCall): readonly Message[] {
  const history = call.readInput();
  return history.slice(
    0,
    Math.max(
      0,
      history.findLastIndex(({ role }) => role === "assistant"),
    ),
  );
}

/** True if the first call answers the text, and a later one goes on with another request: the function lasts for several turns. */
function opensChat(text: Message, [first, ...later]: readonly ModelCall[]): boolean {
  const goesOn = (call: ModelCall): boolean =>
    call.request !== undefined &&
    !promptsOf(call).some((prompt) => contains(prompt, text)) &&
    endsSentence(call.readInput().findLast(({ role }) => role === "assistant")) &&
    pastOf(call).some((each) => each.role === "user" && contains(each, text));
  return hasSameWords(first?.request, text) && later.some(goesOn);
}
