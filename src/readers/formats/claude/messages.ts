/**
 * The messages of one line of Claude's transcripts, each with its true speaker.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { type Message, noticeOf, type Part, type ToolResult } from "../../message.ts";
import {
  compaction,
  joinedByRole,
  sectionsOf,
  textMessage,
  type ToolStatus,
  unknownMessage,
  withStatus,
} from "../coding-agents.ts";
import { answerFactsOf } from "../message-of.ts";
import { partsOf } from "../parts.ts";

const programTags =
  /^(?:(?:local-)?command-.+|bash-.+|ide_.+|.+-(?:notification|hook)|system-reminder|teammate-message|user-memory-input|tick)$/;
/** These repeat a command's name, or have the same sentence before each command. */
const needlessTags = /^(?:command-message|local-command-caveat)$/;
const programText =
  /^(?:\[Request interrupted by user[^\]]*\]$|[\w:]+ hook (?:feedback|blocking error):|Caveat: The messages below|Unknown (?:skill|slash command): \S+$|Tool loaded\.$)/;
const summaryStart = "This session is being continued from a previous conversation";
/** Older versions mark a refusal only by its words. */
const refusals = [
  /The user doesn't want to /,
  /\[Request interrupted by user for tool use/,
  /Claude requested permissions to /,
  /Permission (?:to use|for this) .*(?:denied|$)/,
  /This (?:Bash )?command .*requires? approval/,
  /(?:Hook )?PreToolUse:\S+ (?:hook|denied)/,
];
const refusal = new RegExp(`^"(?:<tool_use_error>)?(?:${refusals.map(({ source }) => source).join("|")})`);
const refusalBytesMax = 200;
const decoder = new TextDecoder();

export function messagesOf(line: JsonObject): Message[] {
  const { type, message } = line;
  if (type === "system") return systemMessages(line);
  if (type === "attachment") {
    const attachment = asObject(line["attachment"]);
    return attachment["type"] === "queued_command" ? inputMessages(attachment["prompt"], attachment) : [];
  }
  if (message === undefined) return [];
  const fields = asObject(message);
  if (type === "user" && "content" in fields) return inputMessages(fields["content"], line);
  if (type === "assistant" && "content" in fields) return [answerOf(fields, line)];
  return type === "user" || type === "assistant" || "role" in fields ? [unknownMessage(message)] : [];
}

/** Tells apart what the model gets in the user's role. `marks` is the line or the attachment that has the content. */
export function inputMessages(content: unknown, marks: JsonObject): Message[] {
  const author = authorOf(marks);
  const piecesOf = (part: Part): Message[] => {
    if (part.kind === "result") return [{ role: "tool", parts: [withStatus(part, statusOf(part, marks))] }];
    return part.kind === "text" ? textPieces(part.text, author) : [{ role: author, parts: [part] }];
  };
  const blocks: unknown[] = Array.isArray(content) ? content : [content];
  return joinedByRole(
    blocks.flatMap((block) => {
      const pieces = partsOf(block).flatMap(piecesOf);
      // The images of a result follow it as parts of their own.
      return pieces[0]?.role === "tool" ? pieces.map(({ parts }) => ({ role: "tool", parts })) : pieces;
    }),
  );
}

/** Tells if a fork has marked the line of an answer as another conversation's. Older versions do not. */
export function isCopy({ sessionId, requestSessionId = sessionId, forkedFrom }: JsonObject): boolean {
  return requestSessionId !== sessionId || forkedFrom !== undefined;
}

function authorOf({
  isCompactSummary,
  isMeta,
  origin,
  promptSource,
  commandMode,
  planContent,
}: JsonObject): string {
  if (isCompactSummary === true) return "summary";
  // Claude Code begins a new conversation with the plan that the model has written.
  if (planContent !== undefined) return "prompt";
  const { kind = "human" } = asObject(origin);
  const isOfProgram = isMeta === true || promptSource === "system" || commandMode === "task-notification";
  return isOfProgram || (kind !== "human" && kind !== "channel") ? "notice" : "user";
}

function textPieces(text: string, author: string): Message[] {
  if (author === "summary" || text.startsWith(summaryStart)) return [textMessage("summary", text)];
  if (programText.test(text)) return [textMessage("notice", text)];
  // A command that asks the model begins with its message. One that the program runs by itself begins with its name.
  const commandRole = text.startsWith("<command-message>") ? author : "notice";
  const sections = sectionsOf(text, programTags);
  // A line that says where a task's output is may follow its report.
  const restRole = sections[0]?.tag?.endsWith("-notification") === true ? "notice" : author;
  return sections.flatMap((section) => {
    if (section.tag === undefined) return textMessage(restRole, section.text);
    if (needlessTags.test(section.tag)) return [];
    return textMessage(section.tag.startsWith("command-") ? commandRole : "notice", section.text);
  });
}

function statusOf(
  { isError, value }: ToolResult,
  { toolDenialKind, permissionDecision }: JsonObject,
): ToolStatus {
  if (!isError) return "ok";
  const isMarked =
    typeof toolDenialKind === "string" || asObject(permissionDecision)["decision"] === "reject";
  return isMarked || refusal.test(decoder.decode(value.subarray(0, refusalBytesMax))) ? "rejected" : "error";
}

function answerOf(fields: JsonObject, line: JsonObject): Message {
  const parts = partsOf(fields["content"]);
  if (line["isApiErrorMessage"] === true && parts[0]?.kind === "text") return noticeOf(parts[0].text, true);
  if (fields["model"] === "<synthetic>") return { role: "notice", parts };
  const facts = answerFactsOf(fields);
  // A fork sets the usage of the answers that a compaction has kept to zero.
  const hasNoCall = (facts.tokens === undefined && isCopy(line)) || undefined;
  return { role: "assistant", parts, ...facts, hasNoCall, responseId: firstText(fields["id"]) };
}

function systemMessages({ subtype, content }: JsonObject): Message[] {
  if (subtype === "compact_boundary") return [compaction];
  if (subtype === "api_error") return [noticeOf("A request to the model failed, and was sent again.")];
  return typeof content === "string" ? joinedByRole(textPieces(content, "notice")) : [];
}
