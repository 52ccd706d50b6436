/**
 * Tells whether a hit of a search is in the transcript of a coding agent, and who speaks in it.
 *
 * @module
 */

import type { SearchHit } from "../client/index.ts";
import { asObject, type JsonObject } from "../core/json-values.ts";
import { messagesOf as claudeMessages } from "./formats/claude/messages.ts";
import { toolOutputKey } from "./formats/claude/tool-output.ts";
import { messagesOf as codexMessages } from "./formats/codex/messages.ts";
import { messagesOf as geminiMessages } from "./formats/gemini/messages.ts";
import { parseJson } from "./formats/values.ts";
import type { Message } from "./message.ts";

/** A hit, or an entry that may become one. */
interface Found {
  readonly context: string;
  readonly entry: Pick<SearchHit["entry"], "key" | "payload">;
}

const transcriptKey = /^(?:(?:codex|gemini)-line:|line:[a-z_-]+$)/;
const subagentSuffix = /\/subagents%2F[^/]*$/;
/** Codex's events repeat its messages, and either may be the hit. */
const rolesOfEvents: ReadonlyMap<unknown, string> = new Map([
  ["user_message", "user"],
  ["UserMessage", "user"],
  ["agent_message", "assistant"],
  ["AgentMessage", "assistant"],
  ["task_complete", "assistant"],
]);
const talkRoles: ReadonlySet<unknown> = new Set(["user", "assistant", "prompt"]);

export function isOfTranscript({ entry }: Found): boolean {
  return transcriptKey.test(entry.key) || entry.key === toolOutputKey;
}

/** True for what the person or the agent has said, and for an entry outside transcripts. */
export function isPreferred(hit: Found): boolean {
  return !isOfTranscript(hit) || talkRoles.has(roleOf(hit));
}

/** A hit outside the listed conversations names none. */
export function conversationOf({ conversation, context }: SearchHit): string {
  return conversation ?? context.replace(subagentSuffix, "");
}

/** Returns the role of the line's text, or else `reasoning` or `tool`. Undefined for bookkeeping, and for a very large line. */
export function roleOf({ entry: { key, payload }, context }: Found): string | undefined {
  if (subagentSuffix.test(context)) return "subagent";
  if (key === toolOutputKey) return "tool";
  const line = asObject(parseJson(payload));
  if (key === "codex-line:event_msg") {
    const event = asObject(line["payload"]);
    return rolesOfEvents.get(asObject(event["item"] ?? event)["type"]);
  }
  const messages = messagesOfLine(key, line);
  const having = (wanted: string): Message[] =>
    messages.filter(({ parts }) => parts.some(({ kind }) => kind === wanted));
  const roles = having("text").map(({ role }) => role);
  if (roles.length > 0) return roles.includes("user") ? "user" : roles[0];
  if (having("call").length + having("result").length > 0) return "tool";
  return having("reasoning").length > 0 ? "reasoning" : undefined;
}

function messagesOfLine(key: string, line: JsonObject): Message[] {
  if (key.startsWith("line:")) return claudeMessages(line);
  if (key.startsWith("gemini-line:")) return geminiMessages(line);
  return key === "codex-line:response_item" ? codexMessages(asObject(line["payload"])) : [];
}
