/**
 * A span may have only the text of a model's answer, without the tools that it asks for. Their spans tell the request.
 *
 * @module
 */

import type { ToolCall } from "../../../message.ts";
import type { Span } from "../trace.ts";
import type { ModelCall } from "./model-calls.ts";
import { byStart, type Operation, type SpanTree } from "./operations.ts";
import { toolRunOf } from "./outcomes.ts";
import { hasPart } from "./wording.ts";

/** Returns, for calls whose answer may lack them, the tools with recorded arguments that have run before the next call. */
export function askedToolsOf(tree: SpanTree, calls: readonly ModelCall[]): Map<ModelCall, Operation[]> {
  const asked = new Map<ModelCall, Operation[]>();
  if (!calls.some(mayHaveAsked)) return asked;
  const bySpan = new Map<Span, ModelCall>(calls.map((call) => [call.span, call]));
  const latest = new Map<string, ModelCall>();
  for (const operation of tree.operations.toSorted(byStart)) {
    const { span } = operation;
    const place = `${span.traceId} ${tree.aroundOperation(operation).tool?.span.id}`;
    const call = bySpan.get(span);
    if (call !== undefined) latest.set(place, call);
    const caller = span.kind === "tool" ? latest.get(place) : undefined;
    if (caller === undefined || !mayHaveAsked(caller) || span.contents.input.value === undefined) continue;
    asked.getOrInsert(caller, []).push(operation);
  }
  return asked;
}

export function completeFromTools(call: ModelCall, tools: readonly Operation[] | undefined): void {
  if (tools === undefined || !mayHaveAsked(call)) return;
  const requests = tools.map((tool): ToolCall => toolRunOf(tool).call);
  call.answer = { ...call.answer, role: "assistant", parts: [...(call.answer?.parts ?? []), ...requests] };
  call.answerIn = [...call.answerIn, ...tools.map(({ span }) => span)];
}

function mayHaveAsked({ answer, error, finish }: ModelCall): boolean {
  if (error !== undefined || hasPart(answer, "call")) return false;
  return finish === "tool_calls" || (finish === undefined && answer === undefined);
}
