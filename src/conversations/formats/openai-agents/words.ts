/**
 * The items and markers of sessions of the OpenAI Agents SDK, in the spellings of both languages.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import {
  type Content,
  type FrameworkEntry,
  hasMembers,
  hasOnlyMetadata,
  isToolValue,
  metadataValue,
} from "../words.ts";

const itemType =
  /^(?:message|reasoning|compaction|item_reference|tool_search_output|mcp_\w+|\w+_call(?:_output|_result)?)$/;
const bookkeeping: ReadonlySet<string> = new Set(
  `id type role status phase created_by encrypted_content encryptedContent providerData provider_data tools logprobs
  index start_index end_index detail format mediaType data file_data`.split(/\s+/),
);
const idName = /(?:_id|[a-z]Id)$/;

export function openAiAgentsEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const contents = isJsonObject(json) ? contentsOf(entry, json) : undefined;
  return contents && { contents, header: [], isVerbatim: true };
}

function contentsOf(entry: Entry, json: JsonObject): Content[] | undefined {
  if (entry.key === "marker")
    return hasMembers(json, "kind start through removes adds id") && hasOnlyMetadata(entry) ? [] : undefined;
  if (!entry.key.startsWith("item:") || !isItem(entry, json)) return undefined;
  const { name, ...members } = json;
  // The JavaScript SDK has the query or code of a hosted tool only in `providerData`.
  const value = valuesOf([name, members, json["type"] === "hosted_tool_call" ? json["providerData"] : null]);
  // A compaction stages copies of the messages that it keeps.
  const messageId = metadataValue(entry, "staged") === undefined ? String(entry.sequence) : "";
  return [{ value, messageId }];
}

function isItem(entry: Entry, json: JsonObject): boolean {
  const type = json["type"] ?? "message";
  return (
    /^(?:python|javascript)$/.test(metadataValue(entry, "sdk") ?? "") &&
    hasOnlyMetadata(entry, "sdk", "staged") &&
    typeof type === "string" &&
    entry.key === `item:${type}` &&
    itemType.test(type) &&
    (type !== "message" || hasMembers(json, "role content"))
  );
}

/** Leaves out the names of members, which are the SDK's. The arguments and results of tools keep theirs. */
export function valuesOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(valuesOf);
  if (!isJsonObject(value)) return value;
  return Object.entries(value).flatMap(([name, member]) =>
    bookkeeping.has(name) || idName.test(name) ? [] : [isToolValue(value, name) ? member : valuesOf(member)],
  );
}
