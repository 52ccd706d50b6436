/**
 * The answers of a chat, each with its address and its traced call.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { Conversation, PlacedMessage } from "../../readers/conversation.ts";
import { messageIndexer } from "../../readers/feedback/targets.ts";
import { type Call, callsOf } from "../../readers/formats/otel/calls.ts";
import type { Span } from "../../readers/formats/otel/trace.ts";
import type { Message } from "../../readers/message.ts";
import { messagesOfStep, type Step, stepsOf } from "../../readers/steps.ts";
import { turnsOf } from "../../readers/turns.ts";

export interface Address {
  readonly contextId: string;
  readonly sequence: bigint;
  readonly index?: number | undefined;
}

export class ChatAnswers {
  readonly chat: Conversation;
  readonly steps: readonly Step[];
  /** Those of the transcript: a message with only results stands beside its calls. */
  readonly messages: readonly PlacedMessage[];
  readonly #places = new Map<Message, { readonly position: number; readonly index: number }>();
  /** By each message of an answer. */
  readonly #steps = new Map<Message, Step>();
  readonly #calls: readonly Call<Span>[];
  readonly #callsByEntry = new Map<string, Call<Span>>();

  constructor(chat: Conversation) {
    this.chat = chat;
    this.steps = stepsOf(chat);
    this.messages = turnsOf(chat.messages).map(({ message }) => message as PlacedMessage);
    const indexOf = messageIndexer();
    for (const [position, message] of this.messages.entries())
      this.#places.set(message, { position, index: indexOf(message) });
    for (const step of this.steps)
      if (step.kind === "model") for (const piece of messagesOfStep(step)) this.#steps.set(piece, step);
    this.#calls = callsOf(chat.spans ?? []).filter(([{ kind }]) => kind === "llm");
    for (const call of this.#calls)
      for (const { contextId, sequence } of call) this.#callsByEntry.set(`${contextId}@${sequence}`, call);
  }

  positionOf(message: Message): number {
    return this.#places.get(message)?.position ?? -1;
  }

  addressOf(message: PlacedMessage): Address {
    const { contextId, sequence } = message;
    return { contextId, sequence, index: this.#places.get(message)?.index };
  }

  stepOf(answer: Message): Step | undefined {
    return this.#steps.get(answer);
  }

  /** A format may store the reasoning, the text and each call of one answer apart. */
  piecesOf(answer: PlacedMessage): PlacedMessage[] {
    const step = this.#steps.get(answer);
    return step === undefined ? [answer] : messagesOfStep(step);
  }

  /** Returns the answer as its trace has it. */
  tracedFormOf(answer: PlacedMessage): PlacedMessage {
    const copies = this.piecesOf(answer).flatMap(({ tracedCopies = [] }) => tracedCopies);
    return copies.find(isOwnOutput) ?? answer;
  }

  /** Returns the spans of the call that has given the answer. */
  callOf(answer: PlacedMessage): Call<Span> | undefined {
    const traced = this.tracedFormOf(answer);
    if (!isOwnOutput(traced)) return undefined;
    const { contextId, sequence, alsoIn = [], timeNs = 0n } = traced;
    const call = [sequence, ...alsoIn]
      .map((each) => this.#callsByEntry.get(`${contextId}@${each}`))
      .find(Boolean);
    if (call === undefined || call[0].agentEvent !== undefined) return call;
    if (call.some(({ startNs, endNs }) => startNs < timeNs || endNs === timeNs)) return call;
    // An answer that its span lacks has the place of the later call whose history has it.
    return (
      this.#calls.find(([{ endNs }]) => endNs === timeNs) ??
      this.#calls.findLast(([{ startNs, endNs }]) => startNs <= timeNs && timeNs <= endNs)
    );
  }

  /** Returns the messages from the user's question up to this message, without it. */
  turnBefore(message: PlacedMessage): PlacedMessage[] {
    const turn: PlacedMessage[] = [];
    for (let at = this.positionOf(message) - 1, earlier; (earlier = this.messages[at]); at -= 1) {
      if (earlier.user !== message.user) continue;
      turn.push(earlier);
      if (earlier.role === "user") break;
    }
    return turn.reverse();
  }

  /** Returns the answers of an entry, or the one with the index. Throws MESSAGE_NOT_FOUND or NOT_AN_ANSWER. */
  answersAt(address: Address): PlacedMessage[] {
    const { contextId, sequence, index } = address;
    const isHere = (message: PlacedMessage): boolean =>
      message.contextId === contextId && message.sequence === sequence;
    const isAlsoHere = (message: PlacedMessage): boolean =>
      [message, ...(message.tracedCopies ?? [])].some(
        (form) =>
          form.contextId === contextId &&
          (form.sequence === sequence ||
            form.alsoIn?.includes(sequence) === true ||
            form.earlier?.some((wording) => wording.sequence === sequence) === true),
      );
    const here = this.messages.filter(isHere);
    const named = index === undefined ? here : here.slice(index, index + 1);
    const mayBeCopy = index === undefined || here.length === 0;
    const ofSpan = this.#callsByEntry.get(`${contextId}@${sequence}`);
    const candidates = [
      () =>
        named.filter(
          (message) => ofSpan === undefined || index !== undefined || this.callOf(message) === ofSpan,
        ),
      () =>
        mayBeCopy && ofSpan !== undefined ? this.messages.filter((each) => this.callOf(each) === ofSpan) : [],
      () => named,
      () => (mayBeCopy ? this.messages.filter(isAlsoHere) : []),
    ];
    for (const candidatesOf of candidates) {
      const answers = candidatesOf().filter(isAnswer);
      if (answers.length > 0) return answers;
    }
    throw this.#refusal(
      address,
      named.at(-1) ?? (mayBeCopy ? this.chat.messages.findLast(isAlsoHere) : undefined),
    );
  }

  #refusal({ contextId, sequence, index }: Address, message: PlacedMessage | undefined): Error {
    const name = quote(`${contextId}@${sequence}`) + (index === undefined ? "" : `, index ${index},`);
    const facts = { field: "message", value: `${contextId}@${sequence}`.slice(0, 64) };
    if (message === undefined) {
      const { gaps = [] } = this.chat.members.find((member) => member.contextId === contextId) ?? {};
      const isErased = gaps.some(({ from, to }) => from <= sequence && sequence <= to);
      return refused(
        "MESSAGE_NOT_FOUND",
        `${name} ${isErased ? "is erased" : "is no message of the conversation"}`,
        facts,
      );
    }
    const later = this.chat.messages.slice(this.chat.messages.indexOf(message));
    const next = later.find((each) => isAnswer(each) && each.isSideCall !== true);
    const remedy = next && `the next answer is ${quote(`${next.contextId}@${next.sequence}`)}`;
    const text = `${name} is no answer of a model, but a message in the role ${quote(message.role)}`;
    return refused("NOT_AN_ANSWER", text, { ...facts, ...(remedy && { remedy }) });
  }
}

export function isAnswer({ role, tokens }: Message): boolean {
  return role === "assistant" || (role === "summary" && tokens !== undefined);
}

/** Further choices, and the rest of a traced copy, are no calls of their own, but a call has given them. */
function isOwnOutput(message: Message): boolean {
  const { fromHistory, hasNoCall, model, dropped } = message;
  return (
    isAnswer(message) && fromHistory === undefined && (hasNoCall !== true || (model ?? dropped) !== undefined)
  );
}
