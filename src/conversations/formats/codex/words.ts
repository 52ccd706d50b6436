/**
 * The lines of Codex's transcripts. The instructions and settings that every conversation begins with have no words.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { valuesOf } from "../openai-agents/words.ts";
import { type FrameworkEntry, objectsIn } from "../words.ts";

export const codexKey = /^codex-line:/;
const addedText =
  /^(?:# AGENTS\.md instructions|<(?:environment_context|user_instructions|turn_aborted|subagent_notification)>)/;
const contentNames =
  `name content summary arguments input output action message text last_agent_message summary_text
  command aggregated_output stdout stderr changes result prompt error`.split(/\s+/);
/** Stands before the output of a command, which its event has without it. */
const outputHeader = /^(?:Chunk ID|Exit code): .{0,200}?\nOutput:\n/s;

/** Codex also writes in the user's role. Only its newer versions label a message's contents. */
export function isInstruction(item: JsonObject): boolean {
  if (item["role"] !== "user") return item["role"] === "developer";
  const kinds = asList(asObject(item["internal_chat_message_metadata_passthrough"])["content_item_kinds"]);
  if (kinds.length > 0) return !kinds.some((kind) => /^(?:user\.|unknown)/.test(firstText(kind) ?? ""));
  return addedText.test(firstText(asObject(asList(item["content"])[0])["text"]) ?? "");
}

export function codexEntry({ key, sequence }: Entry, json: unknown): FrameworkEntry | undefined {
  if (!codexKey.test(key)) return undefined;
  const payload = asObject(asObject(json)["payload"]);
  // Events and compactions have copies, which the search for a secret must find too.
  const items = [payload, asObject(payload["item"]), ...objectsIn(payload["replacement_history"])];
  const value = items
    .filter((item) => !isInstruction(item))
    .flatMap((item) => contentNames.map((name) => item[name]))
    .map((member) => (typeof member === "string" ? member.replace(outputHeader, "") : valuesOf(member)));
  const messageId = key.endsWith(":response_item") ? String(sequence) : "";
  return { contents: [{ value, messageId }], header: [], isVerbatim: true };
}
