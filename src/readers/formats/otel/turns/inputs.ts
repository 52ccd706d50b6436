/**
 * Finds what is new in the input of a model, and who said it. Each call repeats the history, or a part of it.
 *
 * @module
 */

import { type Message, noticeOf } from "../../../message.ts";
import type { Turn } from "./chat.ts";
import { type ModelCall, neighboursMax } from "./model-calls.ts";
import { type Place, placeOf } from "./operations.ts";
import type { TurnStart } from "./timeline.ts";
import type { Transcript } from "./transcript.ts";
import {
  callKeyOf,
  contains,
  copies,
  firstWordOf,
  hasPart,
  hasSameWords,
  isRequest,
  keysOf,
  quotes,
  startOf,
  wordsOf,
} from "./wording.ts";

/** A model's input, or a piece of it. */
interface Input {
  readonly history: readonly Message[];
  readonly transcript: Transcript;
  readonly place: Place;
}

/** A shorter answer is a label or a query. */
const summaryLengthMin = 24;
/** The end of a past that is told already is told again, because the spans around a call may quote it. */
const retoldMax = 5;
const rewritten = noticeOf("The history has this in place of an earlier message.").parts;

export class Inputs {
  hasUntracedSummary = false;
  readonly #chat: Transcript;
  readonly #examples: ReadonlySet<string>;
  /** The latest answers of side calls. One of them may be a summary. */
  #sideAnswers: Message[] = [];
  /** The latest questions and answers of the chat. */
  #said: Message[] = [];
  /** The chat's last input, of which nothing is new any more. */
  #lastHistory: readonly Message[] = [];
  #saidCount = 0;
  #firstQuestion: Message | undefined;

  /** `examples` has the keys of the made-up turns in the chat's prompt. */
  constructor(chat: Transcript, examples: ReadonlySet<string>) {
    this.#chat = chat;
    this.#examples = examples;
  }

  /** Is told of each question and each answer. */
  note(message: Message, transcript: Transcript): void {
    if (transcript.speaker.isSideCall && mayBeSummary(message))
      this.#sideAnswers = [...this.#sideAnswers.slice(-neighboursMax), message];
    if (transcript !== this.#chat) return;
    this.#said = [...this.#said.slice(-neighboursMax), message];
    this.#saidCount += 1;
    if (message.role === "user") this.#firstQuestion ??= message;
  }

  /**
   * Adds what was said before a turn and is in no trace. Unless the call is the first thing in the turn, its instructions and
   * summaries wait for {@link addRest}: they may be made from what comes before it.
   */
  addPast({ turn, startNs, isImmediate, helpers }: TurnStart, isResumed: boolean): void {
    const call = turn.opening.first;
    const place = { ...placeOf(call.layers), timeNs: startNs };
    const all = call.readInput();
    const history = call.request === undefined ? all : all.slice(0, all.findLastIndex(isRequest));
    const lastAnswer = history.findLastIndex(({ role }) => role === "assistant");
    const input = { history, transcript: this.#chat, place };
    this.#chat.instructions.expect(all, this.#chat.instructions);
    const hasTemplate = fillsTemplate(turn, history);
    const untracedFrom = hasTemplate ? history.length : this.#untracedFrom(history);
    // A person may say the same again.
    const isNewByPlace = (message: Message, at: number): boolean =>
      at >= untracedFrom && isSpoken(message) && (at <= lastAnswer || turn.preface.has(wordsOf(message)));
    const toldFrom = isResumed && this.#saidCount === 0 ? history.length - retoldMax : 0;
    let isInUntracedTurn = false;
    for (const [at, message] of this.#newMessages(input, isNewByPlace)) {
      if (at < toldFrom && isSpoken(message)) {
        this.#chat.remember(message);
        continue;
      }
      if (at > lastAnswer && hasSameWords(message, turn.question?.message)) continue;
      const isPreface = turn.preface.has(wordsOf(message));
      // Between the last answer and the question, a program puts its context.
      const isContext = !isSpoken(message) || (at > lastAnswer && call.request !== undefined && !isPreface);
      if ((isContext && !isImmediate) || helpers.some(({ answer }) => quotes(message, answer))) continue;
      if (isContext || this.#isSummary(message, history)) this.#addContext(message, input);
      else if (this.#isExample(message)) this.#addPrompt(message, input, "example");
      else if (isPreface && at > lastAnswer && isNewByPlace(message, at)) this.#chat.add(message, place);
      else if (isNewByPlace(message, at)) this.#addUntraced(message, place);
      else if (!isInUntracedTurn && this.#isVariant(message)) this.#chat.remember(message);
      else if (hasTemplate) this.#addPrompt(message, input, "turn");
      else {
        const goesOn = at < lastAnswer && !this.#isKnown(history[at + 1], this.#chat);
        const isUntraced: boolean =
          isInUntracedTurn ||
          isPreface ||
          hasPart(message, "call") ||
          (message.role === "user" && goesOn && !this.#replacesQuestion(history, at));
        if (isUntraced) this.#addUntraced(message, place);
        else this.#addReplacement(message, input);
        isInUntracedTurn = isUntraced && goesOn;
      }
    }
  }

  /** Adds the results of tools, and what the program has put into the input. The caller adds `request`. */
  addRest(call: ModelCall, transcript: Transcript, place: Place, request: Message | undefined): void {
    const history = call.readInput();
    const input = { history, transcript, place };
    transcript.instructions.expect(history, this.#chat.instructions);
    for (const [, message] of this.#newMessages(input)) {
      if (request !== undefined && message.role === "user" && wordsOf(message) === wordsOf(request)) continue;
      if (transcript === this.#chat && hasPart(message, "call")) this.#addUntraced(message, place);
      else if (message.role === "assistant" && this.#isVariant(message)) transcript.remember(message);
      else this.#addContext(message, input);
    }
    if (transcript === this.#chat) this.#lastHistory = history;
  }

  /** True for an answer of the chat that another agent gets in the user's role. */
  isRelayed(message: Message): boolean {
    return (
      message.role === "user" && this.#said.some((said) => said.role === "assistant" && copies(message, said))
    );
  }

  /** Returns the index after the last traced turn; the history's length if that turn is not in it, or nothing new follows. */
  #untracedFrom(history: readonly Message[]): number {
    const [before, last] = [this.#said.at(-2), this.#said.at(-1)];
    if (last === undefined) return 0;
    const isLast = (message: Message): boolean => message.role === "assistant" && hasSameWords(message, last);
    const ofPair = history.findLastIndex(
      (message, at) => isLast(message) && hasSameWords(history[at - 1], before),
    );
    const from = 1 + (ofPair < 0 ? history.findLastIndex(isLast) : ofPair);
    if (from === 0 || history[from]?.role !== "user") return history.length;
    const rest = history.slice(from).filter(isSpoken);
    const isNew = rest.every(isRequest) || rest.some((message) => !this.#isKnown(message, this.#chat));
    return isNew ? from : history.length;
  }

  /** True if the traced question that came after the message before `at` is gone from the history. */
  #replacesQuestion(history: readonly Message[], at: number): boolean {
    const before = history[at - 1];
    const replaced =
      before !== undefined && isSpoken(before)
        ? this.#said.findLast((_, nth) => hasSameWords(this.#said[nth - 1], before))
        : this.#said.find(
            (said) => said === this.#firstQuestion && firstWordOf(said) === firstWordOf(history[at]),
          );
    return replaced?.role === "user" && !history.some((message) => contains(message, replaced));
  }

  #addUntraced(message: Message, place: Place): void {
    const hasNoCall = message.role === "assistant";
    this.#chat.add(message, { ...place, fromHistory: "turn", ...(hasNoCall && { hasNoCall }) });
  }

  #addContext(message: Message, input: Input): void {
    const { history, transcript, place } = input;
    if (transcript === this.#chat && this.#isSummary(message, history))
      transcript.add(message, place, "summary");
    else if (isSpoken(message)) this.#addPrompt(message, input);
    else transcript.add(message, place);
  }

  /** Adds a message that stands among traced ones, although no trace has it. In place of the history's beginning, that is a summary. */
  #addReplacement(message: Message, input: Input): void {
    const { history, place } = input;
    if (history.find(isSpoken) === message && history.filter(isSpoken).length < this.#saidCount) {
      this.hasUntracedSummary = true;
      this.#chat.add(message, place, "summary");
    } else {
      this.#chat.remember(message);
      this.#addPrompt({ ...message, parts: [...rewritten, ...message.parts] }, input);
    }
  }

  #isExample(message: Message): boolean {
    return keysOf(message).some((key) => this.#examples.has(key));
  }

  /** Yields the messages that no span has brought yet, with their indexes. On the way it gives each result to its call. */
  *#newMessages(
    input: Input,
    isNew?: (message: Message, at: number) => boolean,
  ): Generator<[number, Message]> {
    const { history, transcript } = input;
    const lastAnswer = history.findLastIndex(({ role }) => role === "assistant");
    for (let at = 0; at < history.length; at += 1) {
      const message = history[at];
      if (message !== undefined && transcript.instructions.isDue(message)) {
        yield [at, message];
        continue;
      }
      if (message === undefined || (at <= lastAnswer && message === this.#lastHistory[at])) continue;
      const isKnown = isNew?.(message, at) !== true && this.#isKnown(message, transcript);
      // A tool may give the same result again.
      if (isKnown && at <= lastAnswer) continue;
      if (!isKnown && transcript === this.#chat && this.isRelayed(message)) {
        transcript.remember(message);
        continue;
      }
      const rest = hasPart(message, "result") ? this.#takeResults(message, isKnown, input) : message;
      if (!isKnown && rest.parts.some(({ kind }) => kind !== "reasoning")) yield [at, rest];
    }
  }

  /** Returns the rest of the message. */
  #takeResults(message: Message, isKnown: boolean, { history, transcript, place }: Input): Message {
    if (message.role === "assistant") return message;
    for (const part of message.parts) {
      if (part.kind !== "result" || transcript.addResultOfInput(part, place)) continue;
      // A result stands alone only if the history was trimmed between it and its call. Otherwise an unknown id is the sender's
      // fault: OpenLLMetry gives a call of the Responses API the id of its item, and the result that of the call.
      const isAlone =
        !isKnown &&
        transcript === this.#chat &&
        !transcript.awaitsResults &&
        part.callId !== "" &&
        !transcript.knows([callKeyOf(part.callId)]) &&
        history.find((each) => each === message || hasPart(each, "call")) === message;
      if (isAlone) transcript.add({ role: "tool", parts: [part] }, { ...place, fromHistory: "turn" });
    }
    transcript.remember(message);
    return withoutResults(message);
  }

  /** The tool calls in a prompt were not made in this conversation. */
  #addPrompt(message: Message, { transcript, place }: Input, fromHistory?: Message["fromHistory"]): void {
    const parts = message.parts.map((part) =>
      part.kind === "call" ? ({ kind: "data", label: part.name, value: part.arguments } as const) : part,
    );
    transcript.remember(message);
    transcript.add({ ...message, parts }, { ...place, ...(fromHistory && { fromHistory }) }, "prompt");
  }

  /** Subagents and side calls may get the history of the chat. */
  #isKnown(message: Message | undefined, transcript: Transcript): boolean {
    if (message === undefined) return false;
    const keys = keysOf(message);
    return transcript.knows(keys) || this.#chat.knows(keys);
  }

  /** A history may keep only a piece of a message, or put a label before it. */
  #isVariant(message: Message): boolean {
    return (
      !hasPart(message, "call") &&
      this.#said.some(
        (said) => said.role === message.role && (quotes(said, message) || quotes(message, said)),
      )
    );
  }

  /** A summary is the answer of a side call, in a history that has lost its beginning. */
  #isSummary(message: Message, history: readonly Message[]): boolean {
    return (
      this.#saidCount > 1 &&
      this.#sideAnswers.some((answer) => quotes(message, answer)) &&
      !history.some((each) => each !== message && each.role === "user" && contains(each, this.#firstQuestion))
    );
  }
}

export function mayBeSummary(answer: Message): boolean {
  return wordsOf(answer).length >= summaryLengthMin;
}

/** True if the earlier requests are made from the template of the turn's own, as a framework's examples are. */
function fillsTemplate({ question, opening }: Turn, history: readonly Message[]): boolean {
  const start = startOf(opening.first.request);
  return (
    question !== undefined &&
    start !== startOf(question.message) &&
    start === startOf(history.findLast(isRequest))
  );
}

function isSpoken({ role }: Message): boolean {
  return role === "user" || role === "assistant";
}

export function withoutResults(message: Message): Message {
  return hasPart(message, "result")
    ? { ...message, parts: message.parts.filter(({ kind }) => kind !== "result") }
    : message;
}
