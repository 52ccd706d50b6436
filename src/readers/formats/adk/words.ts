/**
 * The sessions and memories of Google's ADK. The entries of app and user state have only the user's values, and are plain.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, type JsonObject, objectAt } from "../../../core/json-values.ts";
import {
  type Content,
  contentsOf,
  type FrameworkEntry,
  hasMembers,
  hasOnlyMetadata,
  metadataValue,
  objectsIn,
} from "../words.ts";
import { eventMessage } from "./events.ts";

export const memoryKey = /^[\da-f]{32}$/;
/** The keys of the entries beside memories, which have only hashes. */
export const memoryMarkers: ReadonlySet<string> = new Set(["memory-order", "memory-deleted"]);

export function adkEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  if (memoryMarkers.has(entry.key) && hasOnlyMetadata(entry, "session")) return { contents: [], header: [] };
  const contents = memoryKey.test(entry.key) ? memoryContents(entry, json) : sessionContents(entry, json);
  return contents && { contents, header: [], isVerbatim: true };
}

/** A memory is two entries: its JSON and its text. The memory service searches the texts, so no two memories may fold. */
function memoryContents(entry: Entry, json: unknown): Content[] | undefined {
  if (!hasOnlyMetadata(entry, "session", "invocation", "text")) return undefined;
  const messageId = entry.key + (metadataValue(entry, "session") ?? "");
  if (metadataValue(entry, "text") === "+") return [{ value: json, messageId }];
  if (!isJsonObject(json) || !hasMembers(json, "id custom_metadata")) return undefined;
  const { parts } = objectAt(json, "content");
  if (!Array.isArray(parts)) return undefined;
  const texts = objectsIn(parts).flatMap(({ text }) => (typeof text === "string" ? [text] : []));
  return [{ value: [texts.join("\n"), json["custom_metadata"]], messageId }];
}

function sessionContents(entry: Entry, json: unknown): Content[] | undefined {
  const { key } = entry;
  const link = key === "snapshot" ? "through" : "follows";
  if (metadataValue(entry, link) === undefined || !hasOnlyMetadata(entry, link)) return undefined;
  if (key === "event" || key === "events") {
    const events: unknown[] = Array.isArray(json) ? json : [json];
    return events.length > 0 && events.every(isEvent) ? events.map(eventContent) : undefined;
  }
  if (!isJsonObject(json)) return undefined;
  if (key === "created" && hasMembers(json, "app_name user_id state attempt"))
    return [{ value: json["state"], messageId: "", isUnique: true }];
  // A snapshot only repeats values of events.
  const isSnapshot = key === "snapshot" && Object.keys(json).join() === "hash,timestamp,state";
  return isSnapshot ? [] : undefined;
}

function isEvent(value: unknown): value is JsonObject {
  return isJsonObject(value) && hasMembers(value, "id invocation_id author actions timestamp");
}

function eventContent(event: JsonObject): Content {
  const actions = objectAt(event, "actions");
  const message = eventMessage(event);
  const showsOutput = event["content"] === undefined && message.parts[0]?.kind === "data";
  const value = [
    ...contentsOf([message], "").map((content) => content.value),
    showsOutput ? null : event["output"],
    event["error_message"] === undefined ? null : event["error_code"],
    event["custom_metadata"],
    actions["state_delta"],
    Object.keys(objectAt(actions, "artifact_delta")),
  ];
  return { value, messageId: "", isUnique: true };
}
