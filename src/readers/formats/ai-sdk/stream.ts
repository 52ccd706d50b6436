/**
 * Folds the events of one run into its steps, and notes the entry of each. Unlike the SDK it takes any events, because a stream may
 * be plain text, lack its beginning, or be about the calls of an earlier run.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Message, Notice, Source } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { approvalRequest } from "../approvals.ts";
import { outcomeParts, prose } from "../parts.ts";
import { isCompaction } from "../provider-bookkeeping.ts";
import { finishNamed } from "../response/finish.ts";
import { factsOfCall, factsOfMetadata, failure, stopped } from "./facts.ts";
import {
  abridgePiece,
  bytesOfPiece,
  decisionParts,
  type Piece,
  pieceOf,
  stageOf,
  steeringType,
  stepStartType,
  toolNameOf,
} from "./piece.ts";
import { addPiece, beginsStep, lastStepOf, type Marks, messagesOfRun, type Step } from "./run.ts";

interface Placed {
  readonly piece: Piece;
  readonly step: Step;
  /** True for a text between its events `start` and `end`, which may outlast a step. */
  readonly isOpen?: boolean;
}

/** Events that say nothing new. The whole input of a tool follows its deltas. */
const framing = /^(?:tool-input-(?:start|delta|end)|finish-step)$/;
const textEvent = /^(text|reasoning)-(start|delta|end)$/;
const toolEvent = /^tool-((?:input|output)-(?:available|error|denied))$/;
const sourceBytes = 32;

export class Stream {
  /** Of its first `start` event that has one. */
  messageId: string | undefined;
  /** True once it has the event `finish`. */
  isFinished = false;
  readonly #steps: Step[] = [];
  /** The texts that may grow, by their kind and id. */
  readonly #texts = new Map<string, Placed>();
  /** Tools by the id of the call and of the approval, and data by its type and id. */
  readonly #named = new Map<string, Placed>();
  /** The pieces that the current batch has changed, with their sizes before it. */
  readonly #changed = new Map<Piece, number>();
  readonly #takenBack = new WeakSet<Piece>();
  readonly #abridger: Abridger | undefined;
  #firstTimeNs: bigint | undefined;
  #hasError = false;
  /** True if an earlier step has tokens, so that the total of the stream would count them again. */
  #hasEarlierTokens = false;
  /** True if the chat store has recorded a call, which is more exact than the application's metadata. */
  #hasCalls = false;
  #keptBytes = 0;

  constructor(abridger: Abridger | undefined) {
    this.#abridger = abridger;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** Returns the metadata that the events give their message. */
  addBatch(chunks: readonly unknown[], source: Source): JsonObject[] {
    const metadata: JsonObject[] = [];
    for (const chunk of chunks) {
      const event = this.#eventOf(chunk);
      this.#addEvent(event, source);
      if (isJsonObject(event["messageMetadata"])) metadata.push(event["messageMetadata"]);
    }
    for (const [piece, bytes] of this.#changed) {
      // A text that grows after this still has its true beginning and end.
      abridgePiece(piece, this.#abridger);
      this.#keptBytes += bytesOfPiece(piece) - bytes;
    }
    this.#changed.clear();
    return metadata;
  }

  /** Takes no notice for a stream that goes on. An error of its own events stays. */
  end(ending: Notice | undefined, source: Source): void {
    if (this.#hasError) return;
    const step = lastStepOf(this.#steps);
    step.ending = ending;
    this.#touch(step, source);
  }

  messages(marks: Marks): Message[] {
    const messages = messagesOfRun(this.#steps, marks);
    const last = messages.at(-1);
    const hasEnded = this.isFinished || this.#steps.at(-1)?.ending !== undefined;
    const isGrowing = !hasEnded && this.#texts.values().some(({ isOpen }) => isOpen);
    return last !== undefined && isGrowing ? [...messages.slice(0, -1), { ...last, isGrowing }] : messages;
  }

  /** A stream of plain text has strings, and its text has no id. The strings of server-sent events are their end, and comments. */
  #eventOf(chunk: unknown): JsonObject {
    const isText =
      typeof chunk === "string" && (this.#texts.has("text ") || !/^(?:data)?:.*\n+$/.test(chunk));
    return isText ? { type: "text-delta", delta: chunk } : asObject(chunk);
  }

  #addEvent(event: JsonObject, source: Source): void {
    const type = firstText(event["type"]);
    if (type === undefined || framing.test(type) || event["transient"] === true) return;
    this.#firstTimeNs ??= source.timeNs;
    const [, kind, phase] = textEvent.exec(type) ?? [];
    const [, state] = toolEvent.exec(type) ?? [];
    if (kind === "text" || kind === "reasoning") this.#addText(kind, phase, event, source);
    else if (state !== undefined) this.#addTool(state, event, source);
    else if (type === "tool-approval-request") this.#addRequest(event, source);
    else if (type === "tool-approval-response") this.#addDecision(event, source);
    else if (type === "start-step") this.#startStep();
    else if (type === "reset-step") this.#resetStep();
    else if (type === "model-call") this.#addCall(event, source);
    else if (/^(?:start|finish|message-metadata)$/.test(type)) this.#addFacts(event, source);
    else if (type === "abort") this.end(stopped, source);
    else if (type === "error") this.#addError(event, source);
    else this.#addPart(type, event, source);
  }

  #addText(kind: "text" | "reasoning", phase: string | undefined, event: JsonObject, source: Source): void {
    const name = `${kind} ${firstText(event["id"]) ?? ""}`;
    if (phase !== "delta") this.#texts.delete(name);
    if (phase === "end") return;
    const placed = this.#texts.get(name) ?? {
      ...this.#place({ type: isCompaction(event) ? "reasoning" : kind }),
      isOpen: phase === "start",
    };
    this.#texts.set(name, placed);
    const delta = firstText(event["delta"]);
    if (delta === undefined) return;
    const [earlier] = placed.piece.content?.parts ?? [];
    const shownAs = placed.piece.type === "reasoning" ? "reasoning" : "text";
    const text = (earlier?.kind === shownAs ? earlier.text : "") + delta;
    this.#change(placed, { content: stageOf(prose(shownAs, text), source) }, source);
  }

  #addTool(state: string, event: JsonObject, source: Source): void {
    const name = `call ${firstText(event["toolCallId"]) ?? ""}`;
    const isInput = state.startsWith("input-");
    // Some providers give the calls of each step the same ids.
    if (isInput && this.#named.get(name)?.step !== this.#steps.at(-1)) this.#named.delete(name);
    const placed = this.#pieceNamed(name);
    if (isInput) {
      const { content } = pieceOf({ ...event, type: "dynamic-tool", state }, source);
      this.#change(placed, { content }, source);
    }
    const result = stageOf(outcomeParts(state, event, toolNameOf(placed.piece)), source);
    // The result of an approved call, or of an earlier run's call, is a message of its own.
    const isInStep = placed.piece.content !== undefined && placed.piece.request === undefined;
    this.#change(placed, { result }, isInStep ? source : undefined);
  }

  #addRequest({ approvalId, toolCallId }: JsonObject, source: Source): void {
    const id = firstText(approvalId) ?? "";
    const placed = this.#pieceNamed(`call ${firstText(toolCallId) ?? ""}`);
    this.#named.set(`approval ${id}`, placed);
    const request = approvalRequest(id, toolNameOf(placed.piece), firstText(toolCallId));
    this.#change(placed, { request: stageOf([request], source) });
  }

  #addDecision(event: JsonObject, source: Source): void {
    const id = firstText(event["approvalId"]) ?? "";
    this.#change(this.#pieceNamed(`approval ${id}`), { decision: stageOf(decisionParts(id, event), source) });
  }

  /** Data replaces the data of the same type and id. */
  #addPart(type: string, event: JsonObject, source: Source): void {
    const id = firstText(event["id"]);
    const { content, ...head } = pieceOf(event, source);
    const placed = id === undefined ? this.#place(head) : this.#pieceNamed(`part ${type} ${id}`, head);
    this.#change(placed, { content }, source);
  }

  #startStep(): void {
    const before = this.#steps.at(-1);
    if (this.#place({ type: stepStartType }).step === before) return;
    this.#hasError = false;
    this.#hasEarlierTokens ||= before?.facts.tokens !== undefined;
    for (const [name, { isOpen }] of this.#texts) if (isOpen !== true) this.#texts.delete(name);
  }

  /** The SDK repeats a call that has failed, and takes back its output. */
  #resetStep(): void {
    const { pieces } = lastStepOf(this.#steps);
    for (const piece of pieces.splice(pieces.findLastIndex(({ type }) => type === stepStartType) + 1))
      this.#takenBack.add(piece);
    this.#texts.clear();
  }

  #addCall(call: JsonObject, source: Source): void {
    const step = lastStepOf(this.#steps);
    this.#hasCalls = true;
    step.facts = factsOfCall(call);
    this.#touch(step, source);
  }

  #addFacts({ type, messageId, messageMetadata, finishReason }: JsonObject, source: Source): void {
    this.messageId ??= firstText(messageId);
    this.isFinished ||= type === "finish";
    if (this.#hasCalls) return;
    const step = lastStepOf(this.#steps);
    if (isJsonObject(messageMetadata)) {
      const told = factsOfMetadata(messageMetadata, { withoutTotal: this.#hasEarlierTokens });
      // The end of a stream has its totals, under whatever name.
      const { tokens = told.tokens, cost = told.cost } =
        this.#hasEarlierTokens && type === "finish" ? step.facts : {};
      const costSinceNs = type === "finish" && cost !== undefined ? this.#firstTimeNs : undefined;
      step.facts = { ...step.facts, ...told, ...defined({ tokens, cost, costSinceNs }) };
      this.#touch(step, source);
    }
    const finish = finishNamed(finishReason);
    if (finish === undefined) return;
    step.facts = { ...step.facts, finish };
    // The entry that ends a stream is no part of the message's text.
    if (step.sources.length === 0) this.#touch(step, source);
  }

  #addError({ cause, errorText }: JsonObject, source: Source): void {
    this.#hasError = false;
    this.end(failure(firstText(cause, errorText) ?? stopped.text), source);
    this.#hasError = true;
  }

  #pieceNamed(name: string, fresh: Piece = { type: "dynamic-tool" }): Placed {
    const known = this.#named.get(name);
    const placed = known !== undefined && !this.#takenBack.has(known.piece) ? known : this.#place(fresh);
    this.#named.set(name, placed);
    return placed;
  }

  #place(piece: Piece): Placed {
    this.#keptBytes += bytesOfPiece(piece);
    return { piece, step: addPiece(this.#steps, piece) };
  }

  /** With a source, the change is one of the step's own message. */
  #change({ piece, step }: Placed, stages: Partial<Piece>, source?: Source): void {
    if (!this.#changed.has(piece)) this.#changed.set(piece, bytesOfPiece(piece));
    Object.assign(piece, stages);
    step.hasBegun ||= beginsStep(piece);
    if (source === undefined || piece.type === steeringType) return;
    step.timeNs ??= source.timeNs;
    this.#touch(step, source);
  }

  /** An abridged step forgets the entries between its first and its last. */
  #touch({ sources }: Step, source: Source): void {
    if (sources.at(-1) === source) return;
    if (this.#abridger !== undefined && sources.length > 1) sources.pop();
    else this.#keptBytes += sourceBytes;
    sources.push(source);
  }
}
