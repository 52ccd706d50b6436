/**
 * Decides for all formats how each answer has ended, and whether its turn has failed by that. The reader of a format tells only the
 * provider's reason, and gives an answer whose contents it does not know a notice.
 *
 * @module
 */

import { finishExplanation, finishLabel } from "../core/finish-text.ts";
import type { Conversation, PlacedMessage } from "./conversation.ts";
import { finishOfFailure, isCancellation, stopNoticeOf } from "./formats/response/failure-texts.ts";
import type { Finish, Message, Notice, Part } from "./message.ts";
import { messagesOfStep, type Step, stepsOf } from "./steps.ts";
import { tellsStop } from "./stops.ts";

type Told = Pick<Conversation, "source" | "messages">;

/** Claude Code stores this in place of an empty answer. */
const blankText = /^\s*(?:\(no content\))?$/;
/** The Claude Agent SDK takes a structured result through this tool, and then calls the model again. */
const resultTool = "StructuredOutput";
/** The AI SDK's parts that an application or a search sends ahead of the answer. */
const sideData = /^(?:data|source)-/;

/** Returns the messages with their final `finish`, and with a failure wherever the provider has left a turn without an answer. */
export function withEndings({ source, messages }: Told): readonly PlacedMessage[] {
  if (!messages.some(mayEndBadly)) return messages;
  const subagents = new Set(messages.flatMap(({ role, agent }) => (role === "task" ? (agent ?? []) : [])));
  const endings = new Endings(subagents, beforeStoppedRetries(messages));
  for (const turn of turnsOf(stepsOf({ source, messages }))) endings.settle(turn);
  return messages.flatMap((message) => {
    const final = endings.changed.get(message) ?? message;
    return message.finish !== undefined && source !== "otel" && tellsNothing(final) ? [] : final;
  });
}

/** True for the failure that {@link withEndings} gives a turn without an answer. */
export function isMissingAnswer({ finish, error }: Pick<Step, "finish" | "error">): boolean {
  return error !== undefined && error === finishExplanation(finish);
}

/** True for the four ends that views mark. */
export function isFlagged(finish: Finish | undefined): boolean {
  return finishLabel(finish) !== undefined;
}

/** Spares most conversations the steps. */
function mayEndBadly({ finish, parts }: Message): boolean {
  return (
    isFlagged(finish) ||
    (finish !== undefined && parts.every((part) => !isContent(part) || isSideData(part))) ||
    parts.some((part) => "isError" in part && part.isError === true)
  );
}

/** Returns the messages whose retry was stopped at once. Such a retry is no step. */
function beforeStoppedRetries(messages: readonly PlacedMessage[]): Set<PlacedMessage> {
  return new Set(
    messages.filter(({ agent, user }, at) => {
      const next = messages[at + 1];
      if (next?.role !== "assistant" || next.agent !== agent || next.user !== user) return false;
      return tellsStop(next) && next.opensTurn !== true && next.answersEarlierQuestion !== true;
    }),
  );
}

/** The turns of several users may overlap. */
function turnsOf(steps: readonly Step[]): Step[][] {
  const turns: Step[][] = [];
  const open = new Map<string | undefined, Step[]>();
  for (const step of steps) {
    const { user, opensTurn, answersEarlierQuestion } = step.request ?? step.message;
    const opens = opensTurn === true || answersEarlierQuestion === true;
    let turn = open.get(user);
    if (turn === undefined || step.kind === "user" || (opens && step.kind !== "tool")) {
      turn = [];
      turns.push(turn);
      open.set(user, turn);
    }
    turn.push(step);
  }
  return turns;
}

class Endings {
  readonly changed = new Map<PlacedMessage, PlacedMessage>();
  /** The agents that were given a task. They answer their caller, and any other agent answers the user. */
  readonly #subagents: ReadonlySet<string>;
  readonly #beforeStoppedRetries: ReadonlySet<PlacedMessage>;

  constructor(subagents: ReadonlySet<string>, beforeStopped: ReadonlySet<PlacedMessage>) {
    this.#subagents = subagents;
    this.#beforeStoppedRetries = beforeStopped;
  }

  settle(turn: readonly Step[]): void {
    const finishes = this.#finishesOf(turn);
    for (const [step, finish] of finishes) this.#mark(step, finish);
    const lastCallAt = turn.findLastIndex(({ kind }) => kind === "model");
    const hasMark = [...finishes.values()].some(isFlagged);
    for (const [at, step] of turn.entries()) {
      if (step.error === undefined) continue;
      // A tool that has aborted a request of its own has failed, and then its model goes on.
      if (isCancellation(step.error) && (step.kind !== "tool" || at > lastCallAt)) this.#markStopped(step);
      else if (step.kind === "model" ? !isFlagged(step.finish) : step.kind === "run" && !hasMark)
        this.#mark(step, finishOfFailure(step.error) ?? step.finish);
    }
    const unanswered = this.#unansweredIn(turn, finishes);
    if (unanswered !== undefined) this.#fail(unanswered, finishes.get(unanswered));
  }

  /** A model may have nothing to add to what it has said earlier in the turn. An abandoned answer has only its own words. */
  #finishesOf(turn: readonly Step[]): Map<Step, Finish | undefined> {
    const finishes = new Map<Step, Finish | undefined>();
    const haveSpoken = new Set<string | undefined>();
    const spokenAnswers = new Set<string>();
    for (const step of turn) {
      if (step.kind !== "model") continue;
      const { finish, error, message } = step;
      const speaker = this.#speakerOf(message);
      const isNormal = finish === "stop" || finish === "empty";
      const answer = speaker === undefined ? message.messageId : undefined;
      const hasSpoken = haveSpoken.has(speaker) || (answer !== undefined && spokenAnswers.has(answer));
      const isEmpty = isNormal && error === undefined && isBlank(step) && !hasSpoken;
      finishes.set(step, isEmpty ? "empty" : isNormal ? "stop" : finish);
      if (!partsOf(step).some(isSpeech)) continue;
      if (message.dropped !== "branch") haveSpoken.add(speaker);
      else if (answer !== undefined) spokenAnswers.add(answer);
    }
    return finishes;
  }

  /** Returns the call that has left the user without an answer, unless the turn has another failure for that. */
  #unansweredIn(turn: readonly Step[], finishes: ReadonlyMap<Step, Finish | undefined>): Step | undefined {
    const calls = [...finishes.keys()];
    const own = calls.filter(({ message }) => this.#speakerOf(message) === undefined);
    const last = own.at(-1) ?? calls.at(-1);
    if (last === undefined) return undefined;
    const finish = finishes.get(last);
    if (!isFlagged(finish) || !isBlank(last) || (own.length === 0 && finish === "empty")) return undefined;
    if (messagesOfStep(last).some((piece) => this.#beforeStoppedRetries.has(piece))) return undefined;
    const hasEndedOtherwise = turn
      .slice(turn.indexOf(last))
      .some(
        ({ kind, error, message }) => error !== undefined && (kind === "run" || message === last.message),
      );
    return hasEndedOtherwise || own.some(isWholeAnswer) ? undefined : last;
  }

  /** Undefined for the chat itself. */
  #speakerOf({ agent, isSideCall }: Message): string | undefined {
    return isSideCall === true || this.#subagents.has(agent ?? "") ? (agent ?? "") : undefined;
  }

  /** Each piece of an answer may repeat its reason. Only the last one is marked. */
  #mark(step: Step, finish: Finish | undefined): void {
    if (finish === step.finish && !isFlagged(finish)) return;
    const pieces = messagesOfStep(step);
    for (const piece of pieces) {
      const own = piece === pieces.at(-1) ? finish : undefined;
      if (piece.finish !== own) this.#change(piece, () => ({ finish: own }));
    }
  }

  #markStopped(step: Step): void {
    const stopped = (part: Part): Part => {
      if (part === step.result) return { ...part, isError: false };
      const isOwn = step.kind !== "tool" && part.kind === "notice" && part.isError === true;
      return isOwn ? { kind: "notice", text: stopNoticeOf(part.text) } : part;
    };
    for (const piece of messagesOfStep(step))
      this.#change(piece, ({ parts }) => ({ parts: parts.map(stopped) }));
  }

  #fail(step: Step, finish: Finish | undefined): void {
    this.#change(step.continuation?.at(-1) ?? step.message, ({ parts }) => {
      const told = parts.find(restatesFinish);
      const failure: Notice = {
        kind: "notice",
        text: told?.text ?? finishExplanation(finish) ?? "",
        isError: true,
      };
      return { parts: [...parts.filter((part) => part !== told), failure] };
    });
  }

  #change(message: PlacedMessage, changesOf: (current: PlacedMessage) => Partial<Message>): void {
    const current = this.changed.get(message) ?? message;
    this.changed.set(message, { ...current, ...changesOf(current), sequence: message.sequence });
  }
}

function partsOf(step: Step): Part[] {
  return messagesOfStep(step).flatMap(({ parts }) => parts);
}

function isBlank(step: Step): boolean {
  const wasStopped = isFlagged(step.finish) && step.finish !== "empty";
  // An application may put the answer into a data part, but not if it has streamed the provider's response.
  const ignoresData = wasStopped || step.message.responseId !== undefined;
  return partsOf(step).every((part) => !isContent(part) || (ignoresData && isSideData(part)));
}

function isSideData(part: Part): boolean {
  return part.kind === "data" && sideData.test(part.label);
}

/** A text beside a tool call only announces the answer. */
function isWholeAnswer(step: Step): boolean {
  const parts = partsOf(step);
  return (
    step.message.dropped !== "branch" &&
    parts.some((part) => part.kind === "text" && isContent(part)) &&
    !parts.some(({ kind }) => kind === "call")
  );
}

/** Reasoning is no answer. A notice stands for contents that are not known. */
function isContent(part: Part): boolean {
  if (part.kind === "text") return !blankText.test(part.text);
  return part.kind !== "reasoning" && !restatesFinish(part);
}

function isSpeech(part: Part): boolean {
  if (part.kind === "call") return part.name === resultTool;
  return (part.kind === "text" || part.kind === "file") && isContent(part);
}

function restatesFinish(part: Part): part is Notice {
  return part.kind === "notice" && part.restatesFinish === true;
}

/** True for a message that a reader has kept only because it might be an empty answer. */
function tellsNothing({ role, parts, finish, tokens, cost, durationMs }: Message): boolean {
  const isCounted = (tokens ?? cost ?? durationMs) !== undefined;
  return role === "assistant" && parts.length === 0 && !isCounted && !isFlagged(finish);
}
