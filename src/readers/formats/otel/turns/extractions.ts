/**
 * Finds the tool calls that are a model's answer: nothing runs them, and the function around them returns their arguments, or the
 * tool is a library's form for results.
 *
 * @module
 */

import { textOf as textOfJson } from "../../../../core/json-view.ts";
import type { PlacedMessage } from "../../../conversation.ts";
import type { Message, Part, ToolCall } from "../../../message.ts";
import { Values } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";
import { type ModelCall, neighboursMax } from "./model-calls.ts";
import type { Request } from "./open-calls.ts";
import type { SpanTree } from "./operations.ts";
import type { Purpose } from "./outline.ts";
import type { ToolFits } from "./tool-fits.ts";

export class Extractions {
  readonly #fits: ToolFits;
  readonly #waitingTraces: ReadonlySet<string>;

  constructor({ spans }: SpanTree, fits: ToolFits) {
    this.#fits = fits;
    this.#waitingTraces = new Set(
      spans.flatMap(({ isInterrupted, traceId }) => (isInterrupted ? traceId : [])),
    );
  }

  /** Returns the answer with a text in place of each call, if it is an extraction. */
  answerOf({ call, exchange }: Purpose): Message | undefined {
    const { answer, span, error } = call;
    const calls = answer?.parts.filter((part) => part.kind === "call") ?? [];
    if (answer === undefined || calls.length === 0 || call !== exchange.last) return undefined;
    if (error !== undefined || this.#waitingTraces.has(span.traceId)) return undefined;
    const around = ancestorsOf(call);
    const isDemanded =
      call.layers.some(({ contents }) => contents.output.isDemanded) &&
      !around.some(({ isError }) => isError);
    if (!(isDemanded || areReturned(calls, around)) || this.#fits.runsAny(call, calls)) return undefined;
    return { ...answer, parts: answer.parts.map(asText) };
  }
}

/** A library that rejects an extraction sends its reason as the result, and asks again. */
export function markFailedAttempts(
  messages: PlacedMessage[],
  answer: Message,
  earlier: readonly Request[],
): void {
  const names = new Set(answer.parts.flatMap((part) => (part.kind === "call" ? part.name : [])));
  for (const { call, hasSpan, resultAt = -1 } of earlier) {
    const message = messages[resultAt];
    if (message === undefined || hasSpan === true || !names.has(call.name)) continue;
    const parts = message.parts.map((part) => (part.kind === "result" ? { ...part, isError: true } : part));
    messages[resultAt] = { ...message, parts };
  }
}

function ancestorsOf({ layers }: ModelCall): Span[] {
  return layers.slice(0, neighboursMax).flatMap(({ parent }) => {
    const spans: Span[] = [];
    for (let span = parent; span !== undefined && spans.length < neighboursMax; span = span.parent)
      spans.push(span);
    return spans;
  });
}

/** Several calls are returned as a list. */
function areReturned(calls: readonly ToolCall[], around: readonly Span[]): boolean {
  const digest = calls.reduce((sum, call) => sum + new Values(call.arguments).digest, 0);
  return around.some(({ isError, contents }) => !isError && contents.output.digests?.includes(digest));
}

function asText(part: Part): Part {
  return part.kind === "call" ? { kind: "text", text: textOfJson(part.arguments) } : part;
}
