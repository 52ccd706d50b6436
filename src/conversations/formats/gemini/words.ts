/**
 * The lines of Gemini CLI's transcripts. Each version of a message has its words, and search shows one of them.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { valuesOf } from "../openai-agents/words.ts";
import { asObject, firstText } from "../../../core/json-values.ts";
import { type FrameworkEntry, objectsIn } from "../words.ts";

export const geminiKey = /^gemini-line:/;

/** Leaves out the texts that Gemini CLI and its hooks put before a prompt. */
export function withoutContext(content: unknown): unknown {
  if (!Array.isArray(content)) return content;
  return objectsIn(content).map((part) => {
    const text = firstText(part["text"])?.replace(/^<(session_context|hook_context)>.*?<\/\1>\s*/s, "");
    return text === undefined ? part : { ...part, text };
  });
}

export function geminiEntry({ key }: Entry, json: unknown): FrameworkEntry | undefined {
  if (!geminiKey.test(key)) return undefined;
  const line = asObject(json);
  const changes = asObject(line["$patch"] ?? line["$set"]);
  const records = [line, ...objectsIn(changes["updates"] ?? changes["messages"])];
  const contents = records.map(({ id, type, content, thoughts, toolCalls }) => ({
    value: valuesOf([
      withoutContext(content),
      objectsIn(thoughts).map(({ subject, description }) => [subject, description]),
      objectsIn(toolCalls).map(({ name, args, result }) => ({ name, args, result })),
    ]),
    // A result is also in the next message.
    messageId:
      type === "user" && "functionResponse" in asObject(objectsIn(content)[0]) ? "" : (firstText(id) ?? ""),
  }));
  return { contents, header: [], isVerbatim: true };
}
