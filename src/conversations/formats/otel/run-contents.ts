/**
 * LangSmith and Langfuse record the arguments and the result of a call as they are, in the form of the framework or provider.
 *
 * @module
 */

import { asList, asObject, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { spanKindOf } from "./span-fields.ts";
import { jsonOf, type Message, type Part } from "../../message.ts";
import * as stored from "../message-of.ts";
import { parseJson } from "../values.ts";
import { decoded, messageOf, partsOf } from "./span-messages.ts";

const langSmithNames = { input: "gen_ai.prompt", output: "gen_ai.completion" };

/** Returns undefined for a span of another tracer, or one without this side. */
export function runValue(attributes: JsonObject, side: "input" | "output"): unknown {
  const name = "langsmith.span.kind" in attributes ? langSmithNames[side] : `langfuse.observation.${side}`;
  const value = decoded(attributes[name]);
  const { output, args, kwargs, ...rest } = asObject(value);
  if (Object.keys(rest).length > 0) return value;
  // LangSmith wraps a result, and Langfuse the arguments of a Python function.
  if (args === undefined && kwargs === undefined) return output === undefined ? value : output;
  return asList(args).length === 0 ? kwargs : value;
}

/** Returns the messages of a model's request or response, or of a graph's state. */
export function runMessages(attributes: JsonObject, side: "input" | "output"): Message[] {
  const value = runValue(attributes, side) ?? [];
  const body = asObject(value);
  const kind = spanKindOf(attributes);
  if (kind === "tool" || (kind !== "llm" && body["messages"] === undefined)) return [];
  const listed = body["messages"] ?? body["generations"] ?? body["choices"] ?? body["prompts"] ?? body[side];
  const messages = [listed ?? value]
    .flat()
    .flatMap(itemsOf)
    .map(withoutGeneration)
    .filter((item) => !isToolDefinition(item))
    .map((item) => stored.messageOf(item) ?? messageOf(item, side === "input" ? "user" : "assistant"))
    .map(({ role, parts }) => ({ role, parts: parts.map(withDecodedArguments) }));
  const instructions = side === "input" ? partsOf(body["system"] ?? body["instructions"]) : [];
  return instructions.length === 0 ? messages : [{ role: "system", parts: instructions }, ...messages];
}

/** LangChain has a list for each prompt of a batch, and takes a pair of role and text as a message. */
function itemsOf(item: unknown): readonly unknown[] {
  if (!Array.isArray(item)) return [item];
  const [role, content] = asList(item);
  return typeof role === "string" ? [{ role, content }] : asList(item);
}

function withoutGeneration(item: unknown): unknown {
  const { type, message, text } = asObject(item);
  return message ?? (type === "Generation" || type === "GenerationChunk" ? text : item);
}

/** A model writes arguments as a string, and the span of the tool has them as an object. */
function withDecodedArguments(part: Part): Part {
  return part.kind === "call" ? { ...part, arguments: jsonOf(decoded(parseJson(part.arguments))) } : part;
}

/** Langfuse appends the tools that a model may call to its messages. */
function isToolDefinition(item: unknown): boolean {
  const { role, content, ...rest } = asObject(item);
  return role === "tool" && Object.keys(rest).length === 0 && isJsonObject(content);
}
