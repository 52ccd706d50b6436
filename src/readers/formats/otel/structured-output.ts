/**
 * Libraries get a structured answer from a model as the call of a tool that nobody runs. This finds the signs of that in one span.
 *
 * @module
 */

import { isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { printedValueOf } from "./python-repr.ts";
import { isMessage } from "./span-messages.ts";
import { Values } from "./tool-likeness.ts";

/** Of Pydantic AI, the Claude Agent SDK, ADK and LiteLLM. */
const stockTool = /^(?:final_result(?:_\w+)?|StructuredOutput|set_model_response|json_tool_call)$/;
/** A function may return its result beside the raw response, or within its state. */
const resultMembers = [
  "output",
  "outputs",
  "result",
  "parsed",
  "object",
  "structured_response",
  "structuredResponse",
];
const resultDepthMax = 2;

/** True if a library has made the one tool of an answer as the form of that answer. A tool that is only forced may run. */
export function isDemandedOutput(attributes: JsonObject, answers: readonly Message[]): boolean {
  const names = new Set(
    answers.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === "call" ? part.name : []))),
  );
  const [name] = names;
  if (name === undefined || names.size > 1) return false;
  // Instructor describes its tool in the same words each time.
  const description = `Correctly extracted \`${name}\``;
  return (
    stockTool.test(name) ||
    Object.values(attributes).some((value) => typeof value === "string" && value.includes(description))
  );
}

/** Returns the digests of the objects that a function may have as its result. A list of messages is none. */
export function resultDigestsOf(output: unknown, depth = 0): number[] {
  const value = printedValueOf(output);
  const first: unknown = Array.isArray(value) ? value[0] : value;
  if (typeof value !== "object" || value === null || isMessage(first)) return [];
  const own = "messages" in value ? undefined : new Values(value);
  const inner = isJsonObject(value) ? resultMembers.map((name) => value[name]) : [first];
  return [
    ...(own === undefined || own.isEmpty ? [] : [own.digest]),
    ...(depth < resultDepthMax ? inner.flatMap((member) => resultDigestsOf(member, depth + 1)) : []),
  ];
}
