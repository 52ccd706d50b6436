/**
 * One request or response of Pydantic AI as messages. A request has parts of several roles.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { asWritten } from "../../../core/written-numbers.ts";
import { dataPart, isWorthKeeping, type Message, noticeOf, type Part } from "../../message.ts";
import { withSummaryRole } from "../history/summaries.ts";
import { asRejected, callOf, fileOf, prose, resultParts } from "../parts.ts";
import { callFactsOf } from "../response/response.ts";
import { unknownItem } from "../unknown-items.ts";
import { timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";

export const mediaKind = /^(?:binary|uploaded-file|(?:image|audio|video|document)-url)$/;

const requestRoles: ReadonlyMap<string, string> = new Map([
  ["user-prompt", "user"],
  ["speech", "user"],
  ["system-prompt", "system"],
  ["retry-prompt", "notice"],
  ["retry-feedback", "notice"],
  ["capability", "notice"],
  ["compaction", "summary"],
]);
/** Changes of the instructions, tools and settings. */
const setting = /^instruction|-delta$/;

/** The instructions are not among them. */
export function messagesOf(fields: JsonObject): Message[] {
  const parts = objectsIn(fields["parts"]);
  const messages =
    fields["kind"] === "response"
      ? responseMessages(fields, parts)
      : parts.map((part) => ({
          ...requestMessage(part),
          timeNs: timeNsOf(part["timestamp"] ?? fields["timestamp"]),
        }));
  // A message has no id of its own. The adapters for chat pages keep that of the page's message.
  const messageId = firstText(asObject(asObject(fields["metadata"])["__pydantic_ai__"])["ui_message_id"]);
  const kept = messages.filter(isWorthKeeping);
  if (messageId === undefined) return kept;
  return kept.map((message) => (message.role === "system" ? message : { ...message, messageId }));
}

function responseMessages(response: JsonObject, parts: readonly JsonObject[]): Message[] {
  const facts = factsOf(response);
  const attempts = objectsIn(response["failed_attempts"]).map(attemptMessage);
  const summary = parts.filter(isCompaction).flatMap(partsOf);
  const answer = parts.filter((part) => !isCompaction(part)).flatMap(partsOf);
  if (summary.length > 0 && answer.length === 0)
    return [...attempts, { role: "summary", parts: summary, ...facts }];
  return [
    ...attempts,
    { role: "summary", parts: summary, timeNs: facts.timeNs },
    { role: "assistant", parts: answer, ...facts },
  ];
}

function isCompaction({ part_kind }: JsonObject): boolean {
  return part_kind === "compaction";
}

/** A call of a model before a retry or a fallback. */
function attemptMessage(attempt: JsonObject): Message {
  const error = firstText(attempt["error"]);
  const notice = noticeOf(error ?? "The application has discarded this answer.", error !== undefined);
  return { ...notice, role: "assistant", ...factsOf(attempt) };
}

function factsOf(call: JsonObject): Omit<Message, "role" | "parts"> {
  const { timestamp, model_name, provider_response_id, duration } = call;
  const model = firstText(model_name);
  const name = firstText(call["pricing_provider"], call["provider_name"]);
  return {
    timeNs: timeNsOf(timestamp),
    ...callFactsOf(call, { name, address: call["provider_url"], model }),
    model,
    responseId: firstText(provider_response_id),
    durationMs: millisecondsOf(duration),
  };
}

/** Takes a duration of ISO 8601, such as `PT1M2.5S`. */
function millisecondsOf(duration: unknown): number | undefined {
  const match = /^PT(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9}(?:\.\d+)?)S)?$/.exec(firstText(duration) ?? "");
  if (match === null) return undefined;
  const [, hours = "0", minutes = "0", seconds = "0"] = match;
  return Math.round(((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000);
}

function requestMessage(part: JsonObject): Message {
  const kind = firstText(part["part_kind"]) ?? "part";
  if (part["tool_name"]) return { role: "tool", parts: partsOf(part) };
  const role = setting.test(kind) ? "system" : requestRoles.get(kind);
  return role === undefined ? unknownItem(kind, part) : withSummaryRole({ role, parts: partsOf(part) });
}

function partsOf(part: JsonObject): Part[] {
  const { content, tool_name, transcript, audio } = part;
  const kind = firstText(part["part_kind"]) ?? "part";
  if (kind === "thinking") return prose("reasoning", content);
  if (kind.endsWith("tool-call")) return [callOf({ ...part, name: tool_name })];
  if (tool_name) return outcomeParts(asWritten(part));
  if (kind === "speech") return [transcript, audio].filter(Boolean).flatMap(contentParts);
  if (kind === "compaction" && !content) return [{ kind: "notice", text: "The history was compacted." }];
  const hasContent = content !== undefined && (kind === "text" || kind === "file" || requestRoles.has(kind));
  if (!hasContent) return [dataPart(kind, part)];
  return Array.isArray(content) ? content.flatMap(contentParts) : contentParts(content);
}

function outcomeParts({
  part_kind,
  tool_call_id,
  tool_name,
  content,
  outcome = "success",
}: JsonObject): Part[] {
  const isError = part_kind === "retry-prompt" || outcome !== "success";
  const parts = resultParts(firstText(tool_call_id) ?? "", firstText(tool_name), content, isError);
  return outcome === "denied" || outcome === "skipped" ? parts.map(asRejected) : parts;
}

function contentParts(content: unknown): Part[] {
  if (typeof content === "string") return prose("text", content);
  const fields = asObject(content);
  const kind = firstText(fields["kind"]) ?? "content";
  if (kind === "cache-point") return [];
  if (kind === "text-content") return prose("text", fields["content"]);
  return [mediaKind.test(kind) ? fileOf(fields) : dataPart(kind, content)];
}
