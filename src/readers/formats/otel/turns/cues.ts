/**
 * All that the narrator reads of a chat's events and their setting. Equal cues give equal messages, so whatever else `narrator.ts` or
 * `inputs.ts` comes to read must be added here.
 *
 * @module
 */

import { isSameData } from "../plain-data.ts";
import type { Span } from "../trace.ts";
import type { Turn } from "./chat.ts";
import type { ModelCall } from "./model-calls.ts";
import type { Operation } from "./operations.ts";
import type { Purpose } from "./outline.ts";
import type { Setting } from "./setting.ts";
import type { Event, TurnStart } from "./timeline.ts";

/** Each list is preceded by its length, so that the cues of an event end at the same place in both chats that are compared. */
export class Cues {
  /** Scalars and spans. A span stays the same object until its trace changes, and stands for all that follows from the trace alone. */
  readonly #identities: unknown[] = [];
  /** Messages and tokens, which each outline may make anew. */
  readonly #data: unknown[] = [];

  constructor(setting: Setting, events: readonly Event[]) {
    this.#identities.push(setting.hasTracedModel, setting.isResumed);
    this.#data.push([...setting.examples]);
    for (const event of events) this.#addEvent(event, setting);
  }

  startsWith(earlier: Cues): boolean {
    const [identities, data] = [this.#identities, this.#data];
    return (
      earlier.#identities.length <= identities.length &&
      earlier.#identities.every((cue, at) => cue === identities[at]) &&
      earlier.#data.every((cue, at) => isSameData(cue, data[at]))
    );
  }

  #addEvent(event: Event, { fits, extractions, toolsWithModel }: Setting): void {
    this.#identities.push(event.kind);
    switch (event.kind) {
      case "turn start":
        return this.#addTurnStart(event);
      case "turn end":
        return this.#addTurnEnd(event.turn);
      case "model":
        this.#identities.push(extractions.answerOf(event.purpose) !== undefined);
        return this.#addPurpose(event.purpose);
      case "tool start": {
        const rivals = fits.toolsAfter(event.operation).toArray();
        this.#identities.push(event.tool?.span, rivals.length);
        for (const rival of rivals) this.#addOperation(rival);
        return this.#addOperation(event.operation);
      }
      case "tool end":
        return this.#addOperation(event.operation);
      case "embedding":
      case "retrieval":
        this.#identities.push(event.tool?.span, toolsWithModel.has(event.tool));
        return this.#addOperation(event.operation);
      case "crash":
        this.#identities.push(event.span);
    }
  }

  #addTurnStart({ turn, startNs, isImmediate, helpers }: TurnStart): void {
    const { question, exchanges, abandoned, preface, opening } = turn;
    this.#identities.push(
      startNs,
      isImmediate,
      abandoned,
      exchanges.length > 0,
      preface.size,
      helpers.length,
    );
    for (const words of preface) this.#identities.push(words);
    for (const { answer } of helpers) this.#data.push(answer?.parts);
    this.#data.push(question?.message);
    this.#addSpans(question?.layers);
    this.#addInput(opening.first);
  }

  #addTurnEnd({ run: { answer, span }, exchanges, abandoned }: Turn): void {
    this.#identities.push(span, answer?.span, abandoned, exchanges.length);
    this.#data.push(answer?.message);
    for (const { calls } of exchanges) {
      this.#identities.push(calls.length);
      for (const call of calls) {
        this.#identities.push(call.startNs);
        this.#data.push(call.answer?.parts);
      }
    }
  }

  #addPurpose({ call, exchange, speaker, turn }: Purpose): void {
    this.#identities.push(call.tool?.span, call.messageId, call.isBlank, call.isAborted);
    this.#identities.push(exchange.first.span, exchange.previous === undefined);
    this.#identities.push(speaker.agent, speaker.isSideCall);
    this.#identities.push(turn === undefined, turn?.abandoned, turn?.opening.first === call);
    this.#data.push(call.answer?.parts, call.otherChoices, call.tokens, turn?.question?.message);
    this.#addSpans(call.answerIn);
    this.#addInput(call);
  }

  /** Roles that are inferred depend on all other calls, so such an input is like no other. */
  #addInput(call: ModelCall): void {
    const lacksRoles = call.layers.some(({ contents }) => contents.input.lacksRoles === true);
    this.#identities.push(call.agent, lacksRoles && Symbol());
    this.#data.push(call.request);
    this.#addOperation(call);
  }

  #addOperation({ layers, startNs, error, calledAs }: Operation): void {
    this.#identities.push(startNs, error, calledAs);
    this.#addSpans(layers);
  }

  #addSpans(spans: readonly Span[] = []): void {
    this.#identities.push(spans.length);
    for (const span of spans) this.#identities.push(span);
  }
}
