/**
 * The items and markers of sessions of the OpenAI Agents SDK, in the spellings of both languages.
 *
 * @module
 */

import { labelsMetadataName } from "../../../adapters/labels.ts";
import { userMetadataName } from "../../../adapters/user.ts";
import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import {
  type Content,
  contentsOf,
  type FrameworkEntry,
  hasMembers,
  hasOnlyMetadata,
  metadataValue,
  objectsIn,
} from "../words.ts";
import { itemMessage } from "./items.ts";

const itemType =
  /^(?:message|reasoning|compaction|item_reference|tool_search_output|mcp_\w+|\w+_call(?:_output|_result)?)$/;

export function openAiAgentsEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const contents = isJsonObject(json) ? entryContents(entry, json) : undefined;
  return contents && { contents, header: [], isVerbatim: true };
}

function entryContents(entry: Entry, json: JsonObject): Content[] | undefined {
  if (entry.key === "marker")
    return hasMembers(json, "kind start through removes adds id") && hasOnlyMetadata(entry) ? [] : undefined;
  if (!entry.key.startsWith("item:") || !isItem(entry, json)) return undefined;
  // The status stands in for the result of a hosted tool, and is no word of the conversation.
  const message = itemMessage({ ...json, status: undefined });
  // A compaction stages copies of the messages that it keeps.
  const messageId = metadataValue(entry, "staged") === undefined ? String(entry.sequence) : "";
  return [...contentsOf(message === undefined ? [] : [message], messageId), ...citedSources(json, messageId)];
}

/** The pages and files that an answer cites. */
function citedSources(item: JsonObject, messageId: string): Content[] {
  return objectsIn(item["content"])
    .flatMap(({ annotations }) => objectsIn(annotations))
    .map(({ title, url, filename }) => ({ value: [title, url, filename], messageId }));
}

function isItem(entry: Entry, json: JsonObject): boolean {
  const type = json["type"] ?? "message";
  return (
    /^(?:python|javascript)$/.test(metadataValue(entry, "sdk") ?? "") &&
    hasOnlyMetadata(entry, "sdk", "staged", "moved", "time", userMetadataName, labelsMetadataName) &&
    typeof type === "string" &&
    entry.key === `item:${type}` &&
    itemType.test(type) &&
    (type !== "message" || hasMembers(json, "role content"))
  );
}
