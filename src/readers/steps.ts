/**
 * The steps of a conversation: each user message, model call, retrieval and tool call once. A tool call and its result are one step,
 * so that no count has it twice.
 *
 * @module
 */

import type { Labels } from "../core/labels.ts";
import type { Conversation, PlacedMessage } from "./conversation.ts";
import { isRoutineError } from "./formats/coding-agents.ts";
import { frameworkFormatOf } from "./formats/formats.ts";
import {
  type Finish,
  type Part,
  type Tokens,
  type ToolCall,
  toolDurationOf,
  type ToolResult,
} from "./message.ts";
import { pairsOf } from "./pairs.ts";
import { stoppedPositions, tellsStop } from "./stops.ts";

export interface Step {
  /** `run` is a failure that belongs to no call of a model or tool. */
  readonly kind: "user" | "model" | "tool" | "retrieval" | "run";
  /** `pending`: a tool call without a result, as while it waits for approval. `rejected`: it was refused, and did not run. */
  readonly status: "ok" | "error" | "pending" | "rejected";
  /** Its `contextId`, `sequence` and `timeNs` are the step's. Of a tool call: the result's message, if there is one. */
  readonly message: PlacedMessage;
  /** The further messages of an answer that is stored in several. */
  readonly continuation?: PlacedMessage[] | undefined;
  /** Of a tool call: its parts in `request` and in `message`. */
  readonly call?: ToolCall | undefined;
  readonly result?: ToolResult | undefined;
  /** Of a tool call: the model's message that asked for it. */
  readonly request?: PlacedMessage | undefined;
  readonly tool?: string | undefined;
  /** The id of the tool call, or the provider's id of the answer. */
  readonly id?: string | undefined;
  readonly model?: string | undefined;
  /** As in `Message`. */
  readonly modelAlias?: string | undefined;
  readonly tokens?: Tokens | undefined;
  readonly cost?: number | undefined;
  /** Set for a call without a `cost` if a later step reports a total that includes it. */
  readonly isCostInTotal?: true | undefined;
  /** A model's call was stopped before it reported its usage. After a step of another kind, an answer was stopped that has no step. */
  readonly isStopped?: true | undefined;
  readonly durationMs?: number | undefined;
  /** Of a model's call, or of a run whose error reports how an answer has ended. */
  readonly finish?: Finish | undefined;
  /** Those of its whole turn. */
  readonly labels?: Labels | undefined;
  /** As in `ToolResult`. */
  readonly isRoutine?: boolean | undefined;
  /** The beginning of a failure's text. */
  readonly error?: string | undefined;
}

export const errorBytesMax = 1000;

/** Steps are in the order in which they began. Dropped messages have steps too: their tokens were spent. */
export function stepsOf({ source, messages }: Pick<Conversation, "source" | "messages">): Step[] {
  const steps: Step[] = [];
  const splitsAnswers = frameworkFormatOf(source)?.splitsAnswers === true;
  const pairs = pairsOf(messages);
  /** The position of each call in `steps`. */
  const positions = new Map<ToolCall | undefined, number>();
  const answers = new Map<string, number>();
  let previousAnswer: number | undefined;
  const firstTurnAt = firstTurnIn(messages);
  for (const [at, message] of messages.entries()) {
    const own = at < firstTurnAt && message.role === "user" ? undefined : ownStepOf(message);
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
    if (tellsStop(message))
      for (const position of stoppedPositions(steps, message))
        steps[position] = { ...(steps[position] as Step), isStopped: true };
    for (const part of message.parts) {
      if (part.kind === "call") {
        const call = { tool: part.name, id: part.id || undefined, message, request: message, call: part };
        positions.set(
          part,
          steps.push({ kind: "tool", status: "pending", labels: message.labels, ...call }) - 1,
        );
      } else if (part.kind === "result") {
        const position = positions.get(pairs.get(part)) ?? steps.length;
        steps[position] = resultStep(source, part, message, steps[position]);
      }
    }
  }
  return messages.some(({ costSinceNs }) => costSinceNs !== undefined) ? withCostsInTotals(steps) : steps;
}

/** An answer may be stored in several messages. */
export function messagesOfStep({ message, continuation = [] }: Step): PlacedMessage[] {
  return [message, ...continuation];
}

/** The questions with which a history begins may be examples, so they are no turns. If only a history has questions, the last counts. */
function firstTurnIn(messages: readonly PlacedMessage[]): number {
  const at = messages.findIndex(({ role, fromHistory }) => role === "user" && fromHistory === undefined);
  return at < 0 ? messages.findLastIndex(({ role }) => role === "user") : at;
}

/** Times decide which calls a total includes, because those of subagents are in other contexts. */
function withCostsInTotals(steps: readonly Step[]): Step[] {
  const totalOf = (step: Step): PlacedMessage | undefined =>
    messagesOfStep(step).find(({ cost, costSinceNs }) => cost !== undefined && costSinceNs !== undefined);
  const calls = steps
    .filter(({ kind }) => kind === "model")
    .map((step) => {
      const { timeNs = 0n, costSinceNs } = totalOf(step) ?? step.message;
      return { step, timeNs, costSinceNs };
    })
    .sort((one, other) => Number(one.timeNs - other.timeNs));
  const included = new Set<Step>();
  let sinceNs: bigint | undefined;
  for (const { step, timeNs, costSinceNs } of calls.toReversed())
    if (step.cost !== undefined) sinceNs = costSinceNs ?? sinceNs;
    else if (sinceNs !== undefined && timeNs >= sinceNs) included.add(step);
  return steps.map((step) => (included.has(step) ? { ...step, isCostInTotal: true } : step));
}

function ownStepOf(message: PlacedMessage): Step | undefined {
  const {
    role,
    parts,
    model,
    modelAlias,
    tokens,
    cost,
    durationMs,
    finish,
    labels,
    responseId: id,
  } = message;
  const error = parts.map(failureOf).find((text) => text !== undefined);
  const status = error === undefined ? "ok" : "error";
  if (role === "retrieval")
    return { kind: "retrieval", status, message, labels, tokens, cost, durationMs, error };
  const hasContent = parts.some(({ kind }) => kind !== "result" && kind !== "notice");
  if (
    tokens !== undefined ||
    cost !== undefined ||
    (role === "assistant" &&
      message.hasNoCall !== true &&
      (hasContent || (model ?? durationMs ?? finish) !== undefined))
  )
    return {
      kind: "model",
      status,
      message,
      labels,
      id,
      model,
      modelAlias,
      tokens,
      cost,
      durationMs,
      finish,
      error,
    };
  if (error !== undefined) return { kind: "run", status, message, labels, finish, error };
  return role === "user" && hasContent ? { kind: "user", status, message, labels } : undefined;
}

function failureOf(part: Part): string | undefined {
  return part.kind === "notice" && part.isError === true ? part.text.slice(0, errorBytesMax) : undefined;
}

/** Joins two messages of one answer. If both have tokens or an error, they are two calls: providers and gateways may repeat an id. */
function joined(first: Step | undefined, next: Step): Step | undefined {
  if (first === undefined || (first.tokens !== undefined && next.tokens !== undefined)) return undefined;
  if (first.error !== undefined && next.error !== undefined && next.id !== undefined) return undefined;
  const continuation = first.continuation ?? [];
  continuation.push(next.message);
  const error = first.error ?? next.error;
  return {
    ...first,
    continuation,
    status: error === undefined ? "ok" : "error",
    model: first.model ?? next.model,
    modelAlias: first.modelAlias ?? next.modelAlias,
    tokens: first.tokens ?? next.tokens,
    cost: first.cost ?? next.cost,
    durationMs: first.durationMs ?? next.durationMs,
    finish: next.finish ?? first.finish,
    error,
  };
}

function resultStep(
  source: string,
  result: ToolResult,
  message: PlacedMessage,
  called: Step | undefined,
): Step {
  return {
    ...called,
    kind: "tool",
    status: result.isError ? "error" : result.isRejected === true ? "rejected" : "ok",
    durationMs: toolDurationOf(message, result),
    isRoutine: isRoutineError(source, result, called?.tool),
    message,
    result,
    labels: (called ?? message).labels,
    tool: called?.tool ?? result.name,
    id: result.callId || called?.id,
    error: result.isError ? errorTextOf(result) : undefined,
  };
}

/** Returns a string without its quotes and escapes, and any other value as JSON. */
function errorTextOf({ value }: ToolResult): string {
  // As a stream, so that a character which the cut divides is left out.
  const text = new TextDecoder().decode(value.subarray(0, errorBytesMax), { stream: true });
  const inner = /^"((?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*)/.exec(text)?.[1];
  return inner === undefined ? text : (JSON.parse(`"${inner}"`) as string);
}
