/**
 * The messages of one item of Codex's transcripts, each with its true speaker.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { joinedByRole, sectionsOf, textMessage, type ToolStatus, unknownMessage } from "../coding-agents.ts";
import { messageOf } from "../message-of.ts";
import { partsOf, resultParts } from "../parts.ts";

/** The instructions and settings that every conversation has, the frame of an image, and the copy of an event. */
const needlessText =
  /^(?:# AGENTS\.md instructions|<(?:environment_context|(?:user|skills|apps|plugins)_instructions|recommended_plugins|turn_aborted)>|<\/?image\b[^>]*>$)/;
const programTags =
  /^(?:subagent_notification|user_action|user_shell_command|skill|hook_prompt|goal_context|codex_\w+)$/;
const programText = /^Warning: (?:apply_patch was requested|The maximum number of unified exec)/;
/** An editor puts the open files and the selection before this line. */
const requestHeading = "\n## My request for Codex:";
/** These may have nothing to show. */
const silentType = /^(?:message|reasoning|ghost_snapshot|(?:context_)?compaction\w*)$/;
const refusal =
  /^(?:\w+ failed.*?\bRejected\(|(?:exec command|patch) rejected|user (?:rejected|cancelled) |(?:Command|Tool call) blocked by )/;
const failures = [
  /^(?:(?:Chunk ID: .*\n)?Wall time.*\nProcess exited with code|Exit code:) -?[1-9]/,
  /^(?:Script|\w+_\w+(?: verification)?) failed\b/,
  /^(?:aborted by user|unsupported call|failed to parse function arguments|failed in sandbox|execution error)/,
  /^\{"output":.*"metadata":\{"exit_code":-?[1-9]/,
];

export function messagesOf(item: JsonObject): Message[] {
  const { type, role, content } = item;
  if (role === "developer") return [];
  if (role === "user") return inputMessages(item);
  if (type === "agent_message")
    return [{ role: "notice", parts: partsOf(asList(content).filter((block) => !isEncrypted(block))) }];
  if (type === "tool_search_output")
    return [
      { role: "tool", parts: resultParts(firstText(item["call_id"]) ?? "", undefined, item["tools"], false) },
    ];
  if (type === "web_search_call") return [searchMessage(item)];
  const message = messageOf(item);
  if (message !== undefined) return [message];
  return silentType.test(firstText(type) ?? "") ? [] : [unknownMessage(item)];
}

export function isEncrypted(block: unknown): boolean {
  return firstText(asObject(block)["encrypted_content"]) !== undefined;
}

/** The item of a result has no status, so its first words tell it. */
export function statusOfOutput(output: unknown): ToolStatus {
  const text = firstText(output, asObject(asList(output)[0])["text"]) ?? "";
  if (refusal.test(text)) return "rejected";
  return failures.some((failure) => failure.test(text)) ? "error" : "ok";
}

/** The provider runs a search, and tells only how it has ended. */
function searchMessage(item: JsonObject): Message {
  const { id, status } = item;
  const hasEnded = status === "completed" || status === "failed";
  const result = hasEnded
    ? resultParts(firstText(id) ?? "", "web_search_call", status, status === "failed")
    : [];
  return { role: "assistant", parts: [...partsOf(item).slice(0, 1), ...result] };
}

/** Codex also writes in the user's role. Only its newer versions label a message's contents. */
function inputMessages(item: JsonObject): Message[] {
  const kinds = asList(asObject(item["internal_chat_message_metadata_passthrough"])["content_item_kinds"]);
  const isOfPerson =
    kinds.length === 0 || kinds.some((kind) => /^(?:user\.|unknown)/.test(firstText(kind) ?? ""));
  const author = isOfPerson ? "user" : "notice";
  return joinedByRole(
    partsOf(item["content"]).flatMap((part) =>
      part.kind === "text" ? textPieces(part.text, author) : { role: author, parts: [part] },
    ),
  );
}

function textPieces(text: string, author: string): Message[] {
  if (needlessText.test(text)) return [];
  if (programText.test(text)) return [textMessage("notice", text)];
  const request = text.indexOf(requestHeading);
  if (request >= 0)
    return [
      textMessage("notice", text.slice(0, request).trim()),
      textMessage(author, text.slice(request + requestHeading.length).trim()),
    ];
  return sectionsOf(text, programTags).map((section) =>
    textMessage(section.tag === undefined ? author : "notice", section.text),
  );
}
