/**
 * The conversations and steps of Pydantic AI. A history that changes is stored again from the changed message.
 *
 * @module
 */

import { userMetadataName } from "../../../adapters/user.ts";
import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import {
  type Content,
  contentsOf,
  type FrameworkEntry,
  hasMembers,
  hasOnlyMetadata,
  metadataValue,
  objectsIn,
} from "../words.ts";
import { mediaKind, messagesOf } from "./messages.ts";

const ownKey = /^(?:(message|effect):|(save|record|run|event|snapshot|head)$)/;
const uuid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;

export function pydanticAiEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const match = ownKey.exec(entry.key);
  if (match === null) return undefined;
  const kind = match[1] ?? match[2] ?? "";
  const isOwnJson = isJsonObject(json) && hasOnlyMetadata(entry, "run", userMetadataName);
  const contents = isOwnJson ? entryContents(entry, kind, json) : isOfIndex(entry, kind) ? [] : undefined;
  return contents && { contents, header: [], isVerbatim: true };
}

function isOfIndex(entry: Entry, kind: string): boolean {
  const id = kind === "save" ? metadataValue(entry, "revision") : entry.key.replace(/^message:/, "");
  return (
    entry.payload.length === 0 &&
    uuid.test(id ?? "") &&
    metadataValue(entry, "conversation") !== undefined &&
    hasOnlyMetadata(entry, "conversation", "revision")
  );
}

function entryContents(entry: Entry, kind: string, json: JsonObject): Content[] | undefined {
  // Every version of a record, and every event of a run, has these again.
  const repeated = (name: string): Content => ({ value: json[name], messageId: "" });
  const ofTool = (name: string): Content => ({
    value: typeof json[name] === "string" ? [json["tool_name"], json[name]] : null,
    messageId: scalarText(json["tool_call_id"]) ?? "",
  });
  if (kind === "message") return messageContents(json);
  if (kind === "head") return isHead(entry, json) ? [] : undefined;
  if (kind === "record" && hasMembers(json, "conversation_id head_id revision forked_from format_version"))
    return [repeated("title"), repeated("metadata")];
  if (kind === "effect" && hasMembers(json, "run_id tool_call_id tool_name idempotency_key effect_summary"))
    return [ofTool("effect_summary")];
  if (!hasMembers(json, "run_id conversation_id parent_run_id agent_name")) return undefined;
  if (kind === "run" && hasMembers(json, "started_at registration_id")) return [repeated("metadata")];
  if (!hasMembers(json, "step_index idempotency_key")) return undefined;
  if (kind === "event") return [ofTool("error"), repeated("metadata")];
  return kind === "snapshot" ? [] : undefined;
}

function isHead(entry: Entry, json: JsonObject): boolean {
  return (
    metadataValue(entry, "run") !== undefined &&
    Object.keys(json).length === 1 &&
    /^(?:[\da-f]{64}|null)$/.test(scalarText(json["message"]) ?? "")
  );
}

function messageContents(json: JsonObject): Content[] | undefined {
  const message = objectAt(json, "message");
  const parts = objectsIn(message["parts"]);
  const isMessage = /^re(?:quest|sponse)$/.test(scalarText(message["kind"]) ?? "") && "parts" in message;
  if (!isMessage || !("parent" in json) || Object.keys(json).length !== 2) return undefined;
  if (!parts.every((part) => "part_kind" in part)) return undefined;
  return [
    { value: message["instructions"], messageId: "", isInstruction: true },
    // Parts have no ids, but their copies keep the time.
    ...messagesOf(message)
      .flatMap((each) => contentsOf([each], String(each.timeNs ?? "")))
      .map((content) => ({ ...content, value: withoutMedia(content.value) })),
  ];
}

/** Media may be anywhere in the result of a tool. Only its address stays. */
function withoutMedia(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutMedia);
  if (!isJsonObject(value)) return value;
  const kind = scalarText(value["kind"]) ?? "";
  if (kind === "cache-point" || (mediaKind.test(kind) && "vendor_metadata" in value)) return value["url"];
  if (kind === "text-content") return value["content"];
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, withoutMedia(member)]));
}
