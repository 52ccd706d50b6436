/**
 * The lines of Gemini CLI's transcripts. Each version of a message has its words, and search shows one of them.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { type Content, contentsOf, type FrameworkEntry, objectsIn } from "../words.ts";
import { contentParts, isSynthetic, messagesOf } from "./messages.ts";

export const geminiKey = /^gemini-line:/;

export function geminiEntry({ key }: Entry, json: unknown): FrameworkEntry | undefined {
  if (!geminiKey.test(key)) return undefined;
  const line = asObject(json);
  const changes = asObject(line["$patch"] ?? line["$set"]);
  const records = [line, ...objectsIn(changes["updates"] ?? changes["messages"])];
  const title = { value: changes["summary"] ?? line["summary"], messageId: "" };
  return { contents: [...records.flatMap(recordContents), title], header: [], isVerbatim: true };
}

/** Patches, and results in the user's role, are copies. The reader skips them, but the search for a secret must find them. */
function recordContents(record: JsonObject): Content[] {
  const { id, type, content, toolCalls } = record;
  const hasResults = objectsIn(content).some((block) => "functionResponse" in block);
  const isCopy = type === undefined || hasResults || isSynthetic(record);
  const parts = isCopy
    ? [content, ...objectsIn(toolCalls).map(({ result }) => result)].flatMap(contentParts)
    : messagesOf(record).flatMap((message) => message.parts);
  return contentsOf([{ parts }], hasResults ? "" : (firstText(id) ?? ""));
}
