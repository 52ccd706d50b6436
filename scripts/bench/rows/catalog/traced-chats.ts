/**
 * The spans of a chat by OpenTelemetry's conventions for generative AI. Each turn is a trace, and each model call repeats the
 * history. Only the root names the conversation and the user, and it arrives last.
 *
 * @module
 */

import type { JsonObject } from "../../../../src/core/json-values.ts";
import type { Chat, ModelStep, Step, ToolStep } from "./month.ts";

const instructions = "Answer questions about plans and invoices, and use a tool for every fact. ".repeat(8);
const spanMs = 500;

/** Returns them as they are stored; none for a chat that is not traced. */
export function spansOf(chat: Chat): JsonObject[] {
  if (chat.source !== "traced" && chat.source !== "both") return [];
  const tracer = new Tracer(chat);
  return chat.turns.flatMap((steps) => steps.flatMap((step) => tracer.add(step, step === steps.at(-1))));
}

export class Tracer {
  readonly #history: object[] = [{ role: "system", parts: [{ type: "text", content: instructions }] }];
  readonly #rootAttributes: JsonObject;
  readonly #resource: JsonObject;
  #question: Step | undefined;

  constructor({ name, user, labels }: Pick<Chat, "name" | "user" | "labels">) {
    const deployment = labels && {
      "deployment.environment.name": labels.environment,
      "service.version": labels.release,
    };
    this.#resource = { attributes: { "service.name": "desk", ...deployment } };
    this.#rootAttributes = { "session.id": name, "user.id": user };
  }

  /** Returns the spans that end with the next step. */
  add(step: Step, endsTurn: boolean): JsonObject[] {
    const question = this.#question ?? step;
    this.#question = endsTurn ? undefined : question;
    const traceId = question.id.replaceAll("-", "");
    const root = { resource: this.#resource, traceId, ...spanOver(question, step) };
    const child = { resource: this.#resource, traceId, parentSpanId: root.spanId, ...spanOver(step) };
    const spans: JsonObject[] = [];
    if (step.kind === "model") spans.push({ ...child, ...modelCall(step, this.#history) });
    if (step.kind === "tool") spans.push({ ...child, ...toolCall(step) });
    if (endsTurn) spans.push({ ...root, name: "turn", attributes: { ...this.#rootAttributes } });
    this.#history.push(messageOf(step));
    return spans;
  }
}

function spanOver(first: Step, last: Step = first): JsonObject & { spanId: string } {
  return {
    spanId: first.id.replaceAll("-", "").slice(16),
    startTimeUnixNano: `${first.timeMs}000000`,
    endTimeUnixNano: `${last.timeMs + spanMs}000000`,
  };
}

function modelCall(step: ModelStep, history: readonly object[]): JsonObject {
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.provider.name": "openai",
    "gen_ai.request.model": step.model,
    "gen_ai.response.model": step.model,
    "gen_ai.response.id": `chatcmpl-${step.id}`,
    "gen_ai.usage.input_tokens": step.inputTokens,
    "gen_ai.usage.output_tokens": step.outputTokens,
    "gen_ai.input.messages": JSON.stringify(history),
    "gen_ai.output.messages": JSON.stringify([{ ...messageOf(step), finish_reason: "stop" }]),
  };
  return { name: `chat ${step.model}`, attributes };
}

function toolCall({ call, hasFailed, text }: ToolStep): JsonObject {
  return {
    name: `execute_tool ${call.tool}`,
    attributes: {
      "gen_ai.operation.name": "execute_tool",
      "gen_ai.tool.name": call.tool,
      "gen_ai.tool.call.id": call.id,
    },
    status: hasFailed ? { code: 2, message: text } : {},
  };
}

function messageOf(step: Step): object {
  const text = { type: "text", content: step.text };
  if (step.kind === "user") return { role: "user", parts: [text] };
  if (step.kind === "tool")
    return { role: "tool", parts: [{ type: "tool_call_response", id: step.call.id, response: step.text }] };
  const { call } = step;
  return {
    role: "assistant",
    parts: [
      call === undefined ? text : { type: "tool_call", id: call.id, name: call.tool, arguments: call.input },
    ],
  };
}
