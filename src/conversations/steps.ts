/**
 * The steps of a conversation: each user message, model call and tool call once. A tool call and its result are one step,
 * so that no count has it twice.
 *
 * @module
 */

import type { Conversation, PlacedMessage } from "./conversation.ts";
import { frameworkFormatOf } from "./formats/formats.ts";
import type { Part, Tokens, ToolCall, ToolResult } from "./message.ts";
import { pairsOf } from "./pairs.ts";

export interface Step {
  /** `run` is a failure that belongs to no call of a model or tool. */
  readonly kind: "user" | "model" | "tool" | "run";
  /** `pending`: a tool call without a result. */
  readonly status: "ok" | "error" | "pending";
  /** Its `contextId`, `sequence` and `timeNs` are the step's. Of a tool call: the result's message, if there is one. */
  readonly message: PlacedMessage;
  /** Of a tool call: the model's message that asked for it. */
  readonly request?: PlacedMessage | undefined;
  readonly tool?: string | undefined;
  /** The id of the tool call, or the provider's id of the answer. */
  readonly id?: string | undefined;
  readonly model?: string | undefined;
  readonly tokens?: Tokens | undefined;
  readonly cost?: number | undefined;
  /** The beginning of a failure's text. */
  readonly error?: string | undefined;
}

const errorBytesMax = 1000;
const decoder = new TextDecoder();

/** Steps are in the order in which they began. Dropped messages have steps too: their tokens were spent. */
export function stepsOf({ source, messages }: Pick<Conversation, "source" | "messages">): Step[] {
  const steps: Step[] = [];
  const splitsAnswers = frameworkFormatOf(source)?.splitsAnswers === true;
  const pairs = pairsOf(messages);
  /** The position of each call in `steps`. */
  const positions = new Map<ToolCall | undefined, number>();
  const answers = new Map<string, number>();
  let previousAnswer: number | undefined;
  for (const message of messages) {
    const own = ownStepOf(message);
    if (own?.kind === "model") {
      const key = own.id === undefined ? undefined : `${message.agent} ${own.id}`;
      const begun = key === undefined ? (splitsAnswers ? previousAnswer : undefined) : answers.get(key);
      const whole = begun === undefined ? undefined : joined(steps[begun], own);
      previousAnswer = whole === undefined || begun === undefined ? steps.length : begun;
      steps[previousAnswer] = whole ?? own;
      if (key !== undefined) answers.set(key, previousAnswer);
    } else {
      previousAnswer = undefined;
      if (own !== undefined) steps.push(own);
    }
    for (const part of message.parts) {
      if (part.kind === "call") {
        const call = { tool: part.name, id: part.id || undefined, message, request: message };
        positions.set(part, steps.push({ kind: "tool", status: "pending", ...call }) - 1);
      } else if (part.kind === "result") {
        const position = positions.get(pairs.get(part)) ?? steps.length;
        steps[position] = resultStep(part, message, steps[position]);
      }
    }
  }
  return steps;
}

function ownStepOf(message: PlacedMessage): Step | undefined {
  const { role, parts, model, tokens, cost, responseId: id } = message;
  const error = parts.map(failureOf).find((text) => text !== undefined);
  const status = error === undefined ? "ok" : "error";
  const hasContent = parts.some(({ kind }) => kind !== "result" && kind !== "notice");
  if (
    tokens !== undefined ||
    cost !== undefined ||
    (role === "assistant" && (hasContent || model !== undefined))
  )
    return { kind: "model", status, message, id, model, tokens, cost, error };
  if (error !== undefined) return { kind: "run", status, message, error };
  return role === "user" && hasContent ? { kind: "user", status, message } : undefined;
}

function failureOf(part: Part): string | undefined {
  return part.kind === "notice" && part.isError === true ? part.text.slice(0, errorBytesMax) : undefined;
}

/** Joins two messages of one answer. If both have tokens, they are two calls: some providers repeat an id. */
function joined(first: Step | undefined, next: Step): Step | undefined {
  if (first === undefined || (first.tokens !== undefined && next.tokens !== undefined)) return undefined;
  const error = first.error ?? next.error;
  return {
    ...first,
    status: error === undefined ? "ok" : "error",
    model: first.model ?? next.model,
    tokens: first.tokens ?? next.tokens,
    cost: first.cost ?? next.cost,
    error,
  };
}

function resultStep(result: ToolResult, message: PlacedMessage, called: Step | undefined): Step {
  return {
    ...called,
    kind: "tool",
    status: result.isError ? "error" : "ok",
    message,
    tool: called?.tool ?? result.name,
    id: result.callId || called?.id,
    error: result.isError ? errorTextOf(result) : undefined,
  };
}

/** Returns a string without its quotes and escapes, and any other value as JSON. */
function errorTextOf({ value }: ToolResult): string {
  const text = decoder.decode(value.subarray(0, errorBytesMax));
  const inner = /^"((?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*)/.exec(text)?.[1];
  return inner === undefined ? text : (JSON.parse(`"${inner}"`) as string);
}
