/**
 * The lines of Codex's transcripts. The instructions and settings that every conversation begins with have no words.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { asObject, type JsonObject } from "../../../core/json-values.ts";
import { partsOf } from "../parts.ts";
import { type Content, contentsOf, type FrameworkEntry, objectsIn } from "../words.ts";
import { messagesOf } from "./messages.ts";

export const codexKey = /^codex-line:/;
const eventMembers =
  `arguments output action message text last_agent_message summary_text command aggregated_output stdout stderr changes
  result prompt user_facing_hint thread_name`.split(/\s+/);
/** Stands before the output of a command, which its event has without it. */
const outputHeader = /^(?:Chunk ID|Exit code): .{0,200}?\nOutput:\n/s;

export function codexEntry({ key, sequence }: Entry, json: unknown): FrameworkEntry | undefined {
  if (!codexKey.test(key)) return undefined;
  const payload = asObject(asObject(json)["payload"]);
  const contents = key.endsWith(":response_item")
    ? itemContents(payload, String(sequence))
    : copiedContents(payload);
  return { contents, header: [], isVerbatim: true };
}

function itemContents(item: JsonObject, messageId: string): Content[] {
  const { output } = item;
  if (typeof output === "string" && outputHeader.test(output))
    return [{ value: output.replace(outputHeader, ""), messageId }];
  return contentsOf(messagesOf(item), messageId);
}

/** Events and compactions have copies, which the search for a secret must find too. */
function copiedContents(payload: JsonObject): Content[] {
  const event = asObject(payload["item"] ?? payload);
  const blocks = objectsIn(event["content"]).map((block) => block["text"] ?? block);
  const error = asObject(event["error"])["message"] ?? event["error"];
  return [
    { value: [...eventMembers.map((name) => event[name]), error], messageId: "" },
    ...contentsOf([{ parts: partsOf(blocks) }], ""),
    ...objectsIn(payload["replacement_history"]).flatMap((item) => itemContents(item, "")),
  ];
}
