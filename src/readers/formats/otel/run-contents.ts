/**
 * Tracers record the arguments and the result of any function, each in a wrapper of its own. This finds the values in them, and the
 * question and the answer if there are any.
 *
 * @module
 */

import { asList, asObject, isJsonObject, type JsonObject, objectAt } from "../../../core/json-values.ts";
import { asWritten } from "../../../core/written-numbers.ts";
import type { Message } from "../../message.ts";
import { unwrapped } from "./attributes.ts";
import { isCutJson } from "./cut-json.ts";
import { idOfItem, withLastId } from "./message-ids.ts";
import { itemsIn, listOf } from "./message-lists.ts";
import type { Direction } from "./span-events.ts";
import { isMessage, withoutTextBlocks } from "./span-messages.ts";
import { isPrintedObject, isRedaction } from "./stock-texts.ts";

/** The usual names of the member that has the question or the answer, the most telling first. `turns/` weighs them against contents. */
const spokenMembers: Readonly<Record<Direction, readonly string[]>> = {
  input:
    `question user_message userMessage user_msg user_input userInput user_query new_message message messages input
    inputs query query_str query_bundle prompt task text`.split(/\s+/),
  output:
    `answer final_answer final_output reply response output result content text raw message messages`.split(
      " ",
    ),
};
const spokenDepthMax = 3;
/** A value with only these members is a wrapper: of a Python call, or of OpenLLMetry for LangChain. */
const argumentWrapper = /^(?:args|kwargs|sanitize_inputs_outputs|inputs|input_str|tags|metadata)$/;

export function argumentsIn(value: unknown): unknown {
  if (!isJsonObject(value) || !Object.keys(value).every((name) => argumentWrapper.test(name))) return value;
  const { args, kwargs, inputs, input_str } = value;
  if (kwargs === undefined || asList(args).length > 0) return value;
  return inputs ?? input_str ?? kwargs;
}

/** LangSmith, OpenLLMetry and Genkit's newer tools wrap a result, and LangChain.js wraps a serialized message. */
export function resultIn(value: unknown, attributes: JsonObject): unknown {
  const { output, outputs, kwargs, ...rest } = asWritten(asObject(value));
  const mayWrap =
    kwargs !== undefined ||
    "langsmith.span.kind" in attributes ||
    attributes["genkit:metadata:subtype"] === "tool.v2" ||
    "lc" in asObject(output);
  if (!mayWrap || Object.keys(rest).length > 0) return value;
  return output ?? outputs ?? (output === null ? undefined : value);
}

/** Removes the message that LangChain, ADK, LlamaIndex and MCP put around a tool's result. */
export function toolResultIn(output: unknown): { value: unknown; isError: boolean } {
  const outer = asWritten(asObject(asObject(output)["tool_output"] ?? output));
  const message = asObject(outer["data"] ?? outer["kwargs"] ?? outer);
  if (message["tool_call_id"] !== undefined && "content" in message)
    return {
      value: unwrapped(message["content"], withoutTextBlocks),
      isError: message["status"] === "error",
    };
  if ("raw_output" in outer && "tool_name" in outer)
    return { value: outer["raw_output"], isError: outer["is_error"] === true };
  if ("id" in outer && "name" in outer && "response" in outer)
    return { value: outer["response"], isError: false };
  return { value: withoutTextBlocks(output), isError: outer["isError"] === true };
}

/** For viewers that show only messages, a tracer may record a tool's arguments and its result each as a list of one. */
export function withoutToolMessage(value: unknown): unknown {
  const items = asList(value);
  const { role, content, ...rest } = asObject(items[0]);
  const isWrapper =
    items.length === 1 && role === "tool" && content !== undefined && Object.keys(rest).length === 0;
  return isWrapper ? content : value;
}

/** Returns no messages for a program's state, or for an object that was printed. */
export function spokenIn(value: unknown, direction: Direction, depth = 0): readonly Message[] {
  const role = direction === "input" ? "user" : "assistant";
  if (typeof value === "string") return isPlainText(value) ? listOf(value, role).messages : [];
  const items = itemsIn(value);
  if (isMessage(items[0])) return withLastId(listOf(items, role).messages, idOfItem(items.at(-1)));
  if (!isJsonObject(value) || depth === spokenDepthMax) return [];
  // A step of Mastra or the AI SDK has an answer without a role.
  if (direction === "output" && asList(value["toolCalls"]).length > 0) return listOf(value, role).messages;
  const named = { ...objectAt(value, "kwargs"), ...value };
  for (const name of spokenMembers[direction]) {
    const messages = name in named ? spokenIn(named[name], direction, depth + 1) : [];
    if (messages.length > 0) return messages;
  }
  // Among several texts without names, nothing tells the question from an id.
  const positional = asList(value["args"]).map((item) => spokenIn(item, direction, depth + 1));
  const [only = [], ...others] = positional.filter(({ length }) => length > 0);
  return others.length === 0 ? only : [];
}

export function isPlainText(text: string): boolean {
  return text.trim() !== "" && !isPrintedObject(text) && !isRedaction(text) && !isCutJson(text);
}
