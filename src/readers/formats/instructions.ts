/**
 * Tells the instructions of a model within any JSON, without reading its conversation.
 *
 * @module
 */

import type { JsonObject } from "../../core/json-values.ts";

const instructionRoles: ReadonlySet<unknown> = new Set(["system", "developer", "SYSTEM"]);
const instructionNames: ReadonlySet<string> = new Set([
  "instruction_parts",
  "system_instruction",
  "system_instructions",
  "systemInstruction",
  "system_prompt",
  "systemPrompt",
]);
/** Beside one of these, `system` and `instructions` are of a model's request or answer. */
const callMembers = ["messages", "model", "prompt"];

/** As Python prints a system message of Haystack, LlamaIndex or LangChain, up to the end of its text. */
const printedInstruction = /(?:SYSTEM: 'system'>.{0,80}?\btext=|SystemMessage\(content=)(?:'[^']*'|"[^"]*")/g;

export function withoutPrintedInstructions(text: string): string {
  return text.includes("SYSTEM: ") || text.includes("SystemMessage(")
    ? text.replaceAll(printedInstruction, " ")
    : text;
}

export function isInstructionMessage(object: JsonObject): boolean {
  const { role, type, id } = object;
  if (instructionRoles.has(role)) return true;
  // LangChain's messages have a type, or the path of their class.
  if (type === "system") return "content" in object || "data" in object;
  return type === "constructor" && Array.isArray(id) && id.at(-1) === "SystemMessage";
}

export function isInstructionMember(holder: JsonObject, member: string): boolean {
  if (member === "system" || member === "instructions") return callMembers.some((name) => name in holder);
  // An agent of CrewAI.
  if (member === "backstory" || member === "goal")
    return "backstory" in holder && "goal" in holder && "role" in holder;
  return instructionNames.has(member);
}
