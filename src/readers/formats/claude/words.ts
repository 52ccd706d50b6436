/**
 * The lines of Claude's transcripts, and the summaries of both session stores. Lines about the queue quote the user's
 * prompts. A summary only repeats lines, so it has no contents of its own.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, objectAt } from "../../../core/json-values.ts";
import { type Content, contentsOf, type FrameworkEntry, hasOnlyMetadata } from "../words.ts";
import { messagesOf } from "./messages.ts";
import { isOutputPiece, toolOutputKey } from "./tool-output.ts";

export const summaryKey = /^summary(?::python)?$/;
const bookkeeping: ReadonlySet<string> = new Set(
  `type subtype operation timestamp createdAt cwd version gitBranch userType entrypoint slug permissionMode level
  isSidechain isMeta`.split(/\s+/),
);
/** Other attachments, and the copies of requests, have the instructions and settings that every conversation has. */
const usersAttachment = /^(?:queued_command|file|edited_text_file|selected_lines_in_ide|mcp_resource)$/;

export function claudeEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const { key } = entry;
  if (key === toolOutputKey && isOutputPiece(json))
    return { contents: [{ value: json.text, messageId: json.toolUseId }], header: [], isVerbatim: true };
  if (!isJsonObject(json)) return undefined;
  const isSummary = summaryKey.test(key) && typeof json["through"] === "number" && isJsonObject(json["data"]);
  const isLine = typeof json["sessionId"] === "string" && (key.startsWith("line:") || "parentUuid" in json);
  if (isSummary && hasOnlyMetadata(entry)) return { contents: [], header: [] };
  if (!isLine) return undefined;
  const attached = objectAt(json, "attachment")["type"];
  const isSetting = typeof attached === "string" && !usersAttachment.test(attached);
  if (isSetting || key.startsWith("line:api-request")) return { contents: [] };
  const messageId = typeof json["uuid"] === "string" ? json["uuid"] : "";
  const messages = "message" in json ? messagesOf(json) : [];
  if (messages.length > 0 || "content" in objectAt(json, "message"))
    return { contents: contentsOf(messages, messageId), copies: "unnamed", isVerbatim: true };
  const contents = Object.entries(json).flatMap(([name, value]): Content[] =>
    bookkeeping.has(name) || /(?:Id|[Uu]uid)$/.test(name) || typeof value === "boolean"
      ? []
      : [{ value, messageId }],
  );
  return { contents, copies: "unnamed" };
}
