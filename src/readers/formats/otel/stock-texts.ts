/**
 * Texts that libraries write themselves. A span has only what the model was sent, so no mark but the wording tells them apart.
 *
 * @module
 */

import { asObject } from "../../../core/json-values.ts";

/** Of OpenInference and Strands. */
const redactions: readonly unknown[] = ["__REDACTED__", "[REDACTED]"];

/** As Python, JSON and JavaScript print them. */
const missingValues: readonly unknown[] = ["None", "null", "undefined"];

const summaryStarts = [
  // LangChain, Deep Agents, LangMem and Strands
  "Here is a summary of the conversation to date:",
  "You are in the middle of a conversation that has been summarized.",
  "Summary of the conversation so far:",
  "## Conversation Summary",
];

const refusalStarts = [
  // LangChain, OpenAI Agents, Pydantic AI, Microsoft Agent Framework, ADK, Agno and the AI SDK
  "User rejected the tool call",
  "Tool execution was not approved.",
  "The tool call was denied.",
  "Error: Tool call invocation was rejected by user.",
  "This tool call is rejected.",
  "Function call was rejected by the user",
  "Tool execution denied.",
  "Tool call execution denied.",
];

/** Of ADK. */
const waitStarts = ["This tool call requires confirmation"];

/** As Python, Java and JavaScript print an object: `Name(field=`, `<Name object`, `{'key':`, `field='…' field=` and the like. */
const printedObject =
  /^\[?(?:[A-Z][\w.]*[([](?:\s*\w+=|\)|<)|<[\w.]+ object\b|<(?:async_)?generator|\{'|\w+=(?:'|None|\[|\w+\())|^(?:None|null|\[object \w+])$/;

/** ADK passes on the messages of other agents in the role of the user. */
const relayStart = /^For context:(?:$| \[[^\]]+] (?:said|thought|called tool|`)| below is a transcript)/;
/** Mastra writes these in place of the reasoning, the calls and the results of a history. */
const placeholder = /\[tool(?:-result)?: [\w.-]{1,200}]|^\[reasoning]/;
/** Mastra ends a shortened text or list with these. */
const cutMark = /…\[truncated]$|^\[…\d+ more items]$/;

export function isRelayed(text: string): boolean {
  return relayStart.test(text);
}

/** Returns the pieces of a text around its placeholders. */
export function withoutPlaceholders(text: string): string[] {
  return text.split(placeholder);
}

export function hasCutMark(text: string): boolean {
  return text.endsWith("]") && cutMark.test(text);
}

export function isRedaction(value: unknown): boolean {
  return redactions.includes(value);
}

export function isMissingValue(value: unknown): boolean {
  return missingValues.includes(value);
}

/** Langfuse's SDKs leave this where they take a file out of a span. */
export function isMediaReference(text = ""): boolean {
  return text.startsWith("@@@langfuseMedia:");
}

export function isSummary(text: string): boolean {
  return startsWithOne(text, summaryStarts);
}

export function isRefusal(result: unknown): boolean {
  return startsWithOne(asObject(result)["error"] ?? result, refusalStarts);
}

export function asksForApproval(result: unknown): boolean {
  return startsWithOne(asObject(result)["error"] ?? result, waitStarts);
}

export function isPrintedObject(text: string): boolean {
  return printedObject.test(text);
}

function startsWithOne(text: unknown, starts: readonly string[]): boolean {
  return typeof text === "string" && starts.some((start) => text.startsWith(start));
}
