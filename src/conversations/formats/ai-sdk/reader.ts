/**
 * The resumable streams of the AI SDK. They have only the answers: the application stores the user's messages. Each step of an
 * answer becomes a message, whose sequence is that of the last entry that added to it.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Message, type Part, type StoredMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { costOf, tokensOf, userIn } from "../message-of.ts";
import { callOf, outcomeParts, partsOf } from "../parts.ts";
import { parseJson } from "../values.ts";
import { aiSdkEntry } from "./words.ts";
import { aiSdkGuide } from "./sender-guide.ts";

interface Step {
  /** By the kind and id of the part. */
  readonly parts: Map<string, readonly Part[]>;
  readonly timeNs: bigint;
  sequence: bigint;
  readonly alsoIn: Set<bigint>;
  facts: Pick<Message, "tokens" | "cost" | "model" | "responseId">;
  /** True if an earlier step of its stream has tokens, so that the total of the stream would count them again. */
  readonly followsTokens: boolean;
  /** Undefined after a change. */
  message: StoredMessage | undefined;
}

/** Events that say nothing new. The whole input of a tool follows its deltas. */
const framing = /^(?:(?:text|reasoning|tool-input)-(?:start|end)|tool-input-delta|finish-step)$/;

class AiSdkReader implements FormatReader {
  readonly #steps: Step[] = [];
  /** The step that each producer writes. */
  readonly #open = new Map<string, Step>();
  /** The latest step with each call, by the call's id. */
  readonly #calls = new Map<string, Step>();
  readonly #messageIds = new Set<string>();
  readonly #users = new Set<string | undefined>();

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (key === "start" || /^state:\d+$/.test(key)) return "read";
    const producer = metadata["producer"];
    if (key !== "message" && (key !== "chunks" || producer === undefined)) return "foreign";
    const json = parseJson(value.payload);
    if (key === "message" && isJsonObject(json)) this.#addContinued(json, value);
    else if (!Array.isArray(json)) return "unreadable";
    for (const chunk of asList(json)) this.#addChunk(producer ?? "", chunk, value);
    return "read";
  }

  history(): History {
    const messages = this.#steps.map((step) => {
      const { parts, sequence, alsoIn, timeNs, facts } = step;
      step.message ??= {
        role: "assistant",
        parts: [...parts.values()].flat(),
        sequence,
        alsoIn: [...alsoIn],
        timeNs,
        ...facts,
      };
      return step.message;
    });
    const told = messages.filter(({ parts, tokens }) => parts.length > 0 || tokens !== undefined);
    return { messages: told, users: this.#users };
  }

  /** The page's copy of a message adds the results of the tools that ran in the page. */
  #addContinued({ id, parts }: JsonObject, value: StoredValue): void {
    const messageId = firstText(id) ?? "";
    const stored = partsOf(parts);
    const isKnown =
      this.#messageIds.has(messageId) ||
      stored.some((part) => part.kind === "call" && this.#calls.has(part.id));
    this.#messageIds.add(messageId);
    const fresh = isKnown ? undefined : this.#newStep(value);
    for (const [at, part] of stored.entries()) {
      if (part.kind === "call" && fresh !== undefined) this.#calls.set(part.id, fresh);
      const name = part.kind === "result" ? `result ${part.callId}` : String(at);
      const step = fresh ?? (part.kind === "result" ? this.#calls.get(part.callId) : undefined);
      if (step !== undefined && !step.parts.get(name)?.length) change(step, value).parts.set(name, [part]);
    }
  }

  #addChunk(producer: string, chunk: unknown, value: StoredValue): void {
    const open = this.#open.get(producer);
    // A stream of plain text has strings, and its text has no id. The strings of server-sent events are their end, and comments.
    const isText =
      typeof chunk === "string" && (open?.parts.has("text ") || !/^(?:data)?:.*\n+$/.test(chunk));
    const event = isText ? { type: "text-delta", delta: chunk } : asObject(chunk);
    const type = firstText(event["type"]);
    if (type === undefined || framing.test(type)) return;
    const step =
      open === undefined || (type === "start-step" && open.parts.size > 0)
        ? this.#newStep(value, open)
        : open;
    this.#open.set(producer, step);
    const callId = firstText(event["toolCallId"]) ?? "";
    const put = (target: Step, name: string, parts: readonly Part[]): void => {
      change(target, value).parts.set(name, parts);
    };
    const outcome = outcomeParts(type.replace(/^tool-/, ""), event);

    if (type === "text-delta" || type === "reasoning-delta") {
      const kind = type === "text-delta" ? "text" : "reasoning";
      const name = `${kind} ${firstText(event["id"]) ?? ""}`;
      const [earlier] = step.parts.get(name) ?? [];
      put(step, name, [
        { kind, text: (earlier?.kind === kind ? earlier.text : "") + (firstText(event["delta"]) ?? "") },
      ]);
    } else if (type === "tool-input-available" || type === "tool-input-error") {
      this.#calls.set(callId, step);
      put(step, `call ${callId}`, [callOf(event)]);
      // Keeps the place after the call for its result.
      put(step, `result ${callId}`, outcome);
    } else if (outcome.length > 0) put(this.#calls.get(callId) ?? step, `result ${callId}`, outcome);
    else if (/^(?:start|start-step|finish|message-metadata)$/.test(type)) this.#addFacts(step, event, value);
    else if (type === "error" || type === "abort") {
      const text = firstText(event["errorText"]) ?? "The answer was stopped.";
      put(step, type, [{ kind: "notice", text, isError: type === "error" }]);
    } else if (event["transient"] !== true) {
      // A data part replaces the earlier one with its id.
      const name = `${type} ${firstText(event["id"]) ?? step.parts.size}`;
      put(step, name, type === "file" ? partsOf(event) : [dataPart(type, event["data"] ?? event)]);
    }
  }

  /** The SDK sends tokens and the model only if the application puts them into the metadata of the message. */
  #addFacts(step: Step, { messageId, messageMetadata }: JsonObject, value: StoredValue): void {
    if (typeof messageId === "string") this.#messageIds.add(messageId);
    if (!isJsonObject(messageMetadata)) return;
    const { totalUsage, usage, model, modelId, responseId } = messageMetadata;
    this.#users.add(userIn(messageMetadata));
    change(step, value).facts = {
      tokens:
        tokensOf((step.followsTokens ? undefined : totalUsage) ?? usage ?? messageMetadata) ??
        step.facts.tokens,
      cost: costOf(messageMetadata) ?? step.facts.cost,
      responseId: firstText(responseId) ?? step.facts.responseId,
      model: firstText(model, modelId) ?? step.facts.model,
    };
  }

  #newStep({ sequence, timeNs }: StoredValue, previous?: Step): Step {
    const step: Step = {
      followsTokens: previous?.followsTokens === true || previous?.facts.tokens !== undefined,
      parts: new Map(),
      sequence,
      alsoIn: new Set(),
      timeNs,
      facts: {},
      message: undefined,
    };
    this.#steps.push(step);
    return step;
  }
}

export const aiSdk: FrameworkFormat = {
  recognises: ({ key, metadata }) => key === "chunks" && "producer" in metadata && "batch" in metadata,
  Reader: AiSdkReader,
  wordsOf: aiSdkEntry,
  senderGuide: aiSdkGuide,
};

function change(step: Step, { sequence, alsoIn = [] }: StoredValue): Step {
  if (sequence !== step.sequence) step.alsoIn.add(step.sequence);
  for (const part of alsoIn) step.alsoIn.add(part);
  step.sequence = sequence;
  step.message = undefined;
  return step;
}
