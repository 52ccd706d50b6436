/**
 * The history that a model gets. A provider that refuses a stored message refuses every later request of the chat. So there is one
 * rule: a step goes back as the provider gave it only if it is whole, and otherwise as its plain words, calls and results. A note
 * stands for each part that is refused all the same.
 *
 * @module
 */

import { isToolPart, type UiMessage, type UiPart } from "../../../core/ui-message/message.ts";
import { approvalOf } from "../../../core/ui-message/tool-part.ts";
import { isObject } from "../../json.ts";
import { isFilePart, isUsableFile } from "./file-address.ts";
import { isSigned, refersToItem, withoutItems } from "./provider-items.ts";
import { settledCall } from "./tool-calls.ts";
import type { ChatNode, ChatTree } from "./tree.ts";
import { partKey, withheldParts } from "./withheld-parts.ts";

/** OpenAI keeps the items of a response for 30 days. */
const itemsKeptMs = 29 * 24 * 60 * 60 * 1000;
/** Anthropic limits the characters of a call's id, and OpenAI its length. */
const portableId = /^[\w-]{1,64}$/;
const stepStart: UiPart = { type: "step-start" };
const notes = {
  file: "[A file is left out here, because it could not be given to you.]",
  question: "[A part of this message is left out, because the request with it was refused.]",
  result: "The call has ended, but its result is left out, because the request with it was refused.",
};

/** The parts of one call of the model, with their indexes in the message. */
type Step = readonly (readonly [at: number, part: UiPart])[];

/** Returns the current branch. `continued` is its last node, if the request continues that answer. */
export function historyForModel(tree: ChatTree, continued: ChatNode | undefined, nowMs: number): UiMessage[] {
  const [path, withheld] = [tree.pathTo(tree.head), withheldParts(tree, tree.head)];
  const writer = new HistoryWriter(nowMs);
  return path.flatMap((node, at) => {
    const message = writer.withoutRefused(node, withheld);
    const parts =
      message.role === "assistant"
        ? writer.partsOf({ ...node, message }, node === continued)
        : message.parts.filter((part) => !isBlank(part));
    const isEmpty = parts.every(isStepStart);
    if (at < path.length - 1) return isEmpty ? [] : [{ ...message, parts }];
    // The SDK changes the message that it continues.
    return [structuredClone(isEmpty && message.role === "user" ? message : { ...message, parts })];
  });
}

/** Takes the messages of a branch in their order. */
class HistoryWriter {
  readonly #nowMs: number;
  readonly #callIds = new Set<string>();
  /** Signed reasoning is valid only after the very messages that the model had then. */
  #isAsModelSaw = true;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  /** Each part keeps its index. */
  withoutRefused({ node, message }: ChatNode, withheld: ReadonlySet<string>): UiMessage {
    const parts = message.parts.map((part, at) => {
      const isRefused = withheld.has(partKey(node, at)) || (isFilePart(part) && !isUsableFile(part));
      return isRefused ? noteFor(part, message.role) : wellFormed(part);
    });
    if (parts.every((part, at) => part === message.parts[at])) return message;
    this.#isAsModelSaw = false;
    return { ...message, parts };
  }

  partsOf(answer: ChatNode, isContinued: boolean): UiPart[] {
    // This answer began from the history as it is written here.
    if (isContinued) this.#isAsModelSaw = true;
    const steps = stepsOf(answer.message);
    const parts: UiPart[] = [];
    let isOpen = false;
    for (const step of steps) {
      const accepted = this.#accepted(step, answer, isContinued, isContinued && step === steps.at(-1));
      // Gemini takes a call only after a question or a result, so a step without calls is joined to the next.
      const kept = isOpen ? accepted.filter((part) => !isStepStart(part)) : accepted;
      for (const part of kept) parts.push(part);
      if (accepted.some(isContent)) isOpen = !accepted.some(isToolPart);
    }
    return parts;
  }

  /** `goesOn` is true for the step whose approved calls the request is about to run. */
  #accepted(step: Step, answer: ChatNode, isContinued: boolean, goesOn: boolean): UiPart[] {
    const stored = step.map(([, part]) => part).filter((part) => !isStepStart(part));
    const settled = step.flatMap(([at, part]) => {
      if (isStepStart(part) || isBlank(part)) return [];
      if (!isToolPart(part)) return [part];
      const mayGoOn = part["providerExecuted"] === true ? isContinued : goesOn;
      return settledCall(part, mayGoOn && !answer.abandonedCalls.has(at));
    });
    const complete = withoutLooseEnd(settled);
    const hasItems = goesOn || this.#nowMs - (answer.producedAtMs ?? -Infinity) < itemsKeptMs;
    const isWhole =
      hasItems && complete.length === stored.length && !step.some(([at]) => answer.cutParts.has(at));
    const plain = isWhole || !stored.some(refersToItem) ? complete : complete.flatMap(withoutItems);
    const parts = plain
      .filter((part) => this.#isAsModelSaw || !isSigned(part))
      .map((part) => (isToolPart(part) ? this.#portable(part, isContinued) : part));
    const isChanged = parts.length < stored.length || parts.some((part, at) => part !== stored[at]);
    if (isChanged || parts.some(hasFailed) || mayHaveOtherOrder(parts)) this.#isAsModelSaw = false;
    return parts.length > 0 && step.some(([, part]) => isStepStart(part)) ? [stepStart, ...parts] : parts;
  }

  /** Returns a call in a form that other providers take too. The events that continue an answer need its ids. */
  #portable(call: UiPart, keepsId: boolean): UiPart {
    if (call["providerExecuted"] === true) return call;
    const storedId = String(call["toolCallId"]);
    let toolCallId = storedId;
    for (let n = this.#callIds.size; !keepsId && !this.#isFree(toolCallId); n += 1) toolCallId = `call_${n}`;
    this.#callIds.add(toolCallId);
    const named = toolCallId === storedId ? call : { ...call, toolCallId };
    const input = call["input"] ?? call["rawInput"];
    const isInvalid = input === undefined || (call["state"] === "output-error" && !isObject(input));
    return isInvalid ? { ...named, input: input === undefined ? {} : { rawInvalidInput: input } } : named;
  }

  #isFree(callId: string): boolean {
    return portableId.test(callId) && !this.#callIds.has(callId);
  }
}

/** A blank text is left out later. */
function noteFor(part: UiPart, role: string): UiPart {
  if (isToolPart(part) && part["providerExecuted"] !== true) {
    const { output: _output, preliminary: _preliminary, ...call } = part;
    return { ...call, state: "output-error", errorText: notes.result };
  }
  if (part.type === "file") return { type: "text", text: notes.file };
  return { type: "text", text: role === "user" ? notes.question : "" };
}

/** A page or a stop may have cut a text within a character, and providers refuse half of one. */
function wellFormed(part: UiPart): UiPart {
  const { type, text } = part;
  return type === "text" && typeof text === "string" && !text.isWellFormed()
    ? { ...part, text: text.toWellFormed() }
    : part;
}

function stepsOf({ parts }: UiMessage): Step[] {
  const steps: [number, UiPart][][] = [];
  for (const [at, part] of parts.entries()) {
    if (at === 0 || isStepStart(part)) steps.push([]);
    steps.at(-1)?.push([at, part]);
  }
  return steps;
}

/** Reasoning must lead to something, and a provider's notes alone make an empty message. */
function withoutLooseEnd(parts: readonly UiPart[]): UiPart[] {
  const end = parts.findLastIndex(isContent);
  return parts.filter(
    ({ type }, at) => at <= end || !(type.startsWith("reasoning") || (type === "custom" && end === -1)),
  );
}

function isContent(part: UiPart): boolean {
  return part.type === "text" || part.type === "file" || isToolPart(part);
}

function isBlank({ type, text }: UiPart): boolean {
  return type === "text" && (typeof text !== "string" || text.trim() === "");
}

function isStepStart({ type }: UiPart): boolean {
  return type === stepStart.type;
}

/** Within its answer the model got the results of calls that the user approved last, as they ended. A history has the calls' order. */
function mayHaveOtherOrder(parts: readonly UiPart[]): boolean {
  const calls = parts.filter((part) => isToolPart(part) && part["providerExecuted"] !== true);
  return calls
    .slice(0, -1)
    .map(approvalOf)
    .some(({ approved, isAutomatic }) => approved === true && isAutomatic !== true);
}

/** Within its answer the model got an error without its mask, and a denial in other words. */
function hasFailed({ state }: UiPart): boolean {
  return state === "output-error" || state === "output-denied";
}
