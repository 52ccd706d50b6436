/**
 * The lines by which Claude Code, Codex and Gemini CLI repeat earlier ones. Their members differ, so no rule needs the agent's name.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";

/** The beginnings of the summaries of Claude Code and Codex. */
const summaryText =
  /^(?:This session is being continued from a previous conversation|Another language model started to solve this problem)/;
const geminiSummaryText = /^\s*<(?:state_snapshot|scratchpad)>/;

/** Returns the ids that the copies of a line keep, its own first. */
export function idsOf({ uuid, id, payload, forkedFrom }: JsonObject): string[] {
  const { id: itemId, item, type } = asObject(payload);
  // Without a type, the payload's id is that of a thread.
  const ids = [uuid, id, type && itemId, asObject(item)["id"], asObject(forkedFrom)["messageUuid"]];
  return ids.flatMap((each) => firstText(each) ?? []);
}

/** Returns the first text of a message. */
export function textOf(line: JsonObject): string {
  const { content, message } = asObject(line["payload"] ?? line["message"] ?? line);
  return firstText(content, message, Array.isArray(content) && asObject(content[0])["text"]) ?? "";
}

export function isSummaryText(text: string, isGemini: boolean): boolean {
  return (isGemini ? geminiSummaryText : summaryText).test(text);
}

/** Tells if a line has a model's summary of the history. */
export function isCompaction(line: JsonObject): boolean {
  const { type, isCompactSummary, $set } = line;
  if (type === "compacted" || isCompactSummary === true || "messages" in asObject($set)) return true;
  return type === "user" && isSummaryText(textOf(line), "id" in line);
}

/** Returns the sessions that a line names as its own or as its origin: by their ids, or by the names of their files. */
export function sessionsIn(line: JsonObject): string[] {
  const { type, sessionId, requestSessionId, forkedFrom, payload } = line;
  const thread = type === "session_meta" ? asObject(payload) : {};
  const namesFile = isCompaction(line) || textOf(line).startsWith("Imported session from ");
  return [
    sessionId,
    requestSessionId,
    asObject(forkedFrom)["sessionId"],
    thread["id"],
    thread["forked_from_id"],
    thread["parent_thread_id"],
    asObject(thread["history_base"])["thread_id"],
    namesFile && /(?:transcript at:|session from) .*?([\w-]+)\.jsonl/.exec(textOf(line))?.[1],
  ].flatMap((each) => firstText(each) ?? []);
}

/** Returns NaN for a line without a time. */
export function timeMsOf({ timestamp }: JsonObject): number {
  return Date.parse(firstText(timestamp) ?? "");
}
