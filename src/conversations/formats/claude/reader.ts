/**
 * A transcript of the Claude Agent SDK or of Claude Code. A subagent has a transcript of its own, in another context.
 *
 * @module
 */

import { encodeName } from "../../../adapters/names.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { type Message, noticeOf, type StoredMessage, storedMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { marked } from "../history-order.ts";
import { costOf, messageOf } from "../message-of.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { claudeEntry, summaryKey } from "./words.ts";
import { codingAgentGuide } from "../sender-guide.ts";

interface Line {
  readonly parent: Line | undefined;
  /** The nearest prompt among its ancestors. Parallel tool calls fork the chain too, so only prompts tell branches apart. */
  readonly turn: Line | undefined;
  readonly isPrompt: boolean;
  message: StoredMessage | undefined;
}

/** Stands between the context of a session and the rest of a subagent's name. */
const subagents = `/${encodeName("subagents/")}`;

class ClaudeReader implements FormatReader {
  /** By uuid. */
  readonly #lines = new Map<string, Line>();
  /** The line that has the tokens of a response. Each block of a response is a line, and each repeats the usage. */
  readonly #counted = new Map<string, Line>();
  #lastPrompt: Line | undefined;
  /** From the first line of a subagent's transcript. */
  #agentType: string | undefined;
  #lastAnswer: Line | undefined;
  /** The latest total that a line has reported. */
  #cost = 0;

  add(value: StoredValue): Outcome {
    if (summaryKey.test(value.key)) return "read";
    if (!value.key.startsWith("line:")) return "foreign";
    const json = parseJson(value.payload);
    if (!isJsonObject(json)) return "unreadable";
    if (json["type"] === "agent_metadata") this.#agentType = firstText(json["agentType"]);
    if (json["type"] === "cost-state") this.#addCost(costOf({ cost: json["totalCostUSD"] }));
    const uuid = firstText(json["uuid"]) ?? String(value.sequence);
    if (this.#lines.has(uuid)) return "read";
    const parent = this.#lines.get(firstText(json["parentUuid"], json["logicalParentUuid"]) ?? "");
    const message = lineMessage(json);
    const agent =
      json["isSidechain"] === true
        ? firstText(this.#agentType, json["attributionAgent"], json["agentId"], "subagent")
        : undefined;
    const line: Line = {
      parent,
      turn: parent?.isPrompt ? parent : parent?.turn,
      isPrompt: json["type"] === "user" && message?.role === "user" && agent === undefined,
      message:
        message &&
        storedMessage({ ...message, agent, cost: costOf(json), timeNs: timeNsOf(json["timestamp"]) }, value),
    };
    this.#lines.set(uuid, line);
    if (line.isPrompt) this.#lastPrompt = line;
    const responseId = message?.responseId;
    if (responseId === undefined || message?.tokens === undefined) return "read";
    const earlier = this.#counted.get(responseId);
    if (earlier?.message !== undefined)
      earlier.message = { ...earlier.message, tokens: undefined, cost: undefined };
    this.#counted.set(responseId, line);
    this.#lastAnswer = line;
    return "read";
  }

  /** Claude reports the cost of the session so far, with its subagents. The latest answer gets the increase. */
  #addCost(total = 0): void {
    const answer = this.#lastAnswer;
    if (total <= this.#cost || answer?.message === undefined) return;
    answer.message = { ...answer.message, cost: (answer.message.cost ?? 0) + total - this.#cost };
    this.#cost = total;
  }

  history(): History {
    const chain = new Set<Line>();
    for (let line = this.#lastPrompt; line !== undefined; line = line.parent) chain.add(line);
    /** A line that does not descend from the chain may be cut off from it by an erased line. */
    const forked = new Set<Line>();
    const messages: StoredMessage[] = [];
    for (const line of this.#lines.values()) {
      const { parent, turn, isPrompt, message } = line;
      const isFork =
        isPrompt && parent !== undefined && (chain.has(parent) || (turn !== undefined && chain.has(turn)));
      if (!chain.has(line) && (isFork || (parent !== undefined && forked.has(parent)))) forked.add(line);
      if (message !== undefined && (message.parts.length > 0 || message.tokens !== undefined))
        messages.push(marked(message, forked.has(line) ? "branch" : undefined));
    }
    return { messages };
  }
}

export const claude: FrameworkFormat = {
  recognises: ({ key }) => /^line:(?:user|assistant|attachment|queue-operation)$/.test(key),
  Reader: ClaudeReader,
  wordsOf: claudeEntry,
  senderGuide: codingAgentGuide,
  layout: {
    ownerOf(contextId) {
      const end = contextId.lastIndexOf("/");
      return end > 0 && contextId.startsWith(subagents, end)
        ? { prefix: contextId.slice(0, end) }
        : undefined;
    },
    candidatesOf: (contextId) => [{ contextId: contextId + subagents, role: "subagent", isPrefix: true }],
    // A list leaves out the transcripts that the caller may not read.
    pointerIn(contextId, { key, payload }) {
      const { toolUseResult } = asObject(key === "line:user" ? parseJson(payload) : undefined);
      const id = firstText(asObject(toolUseResult)["agentId"]) ?? "";
      if (!/^[\w-]{1,64}$/.test(id) || contextId.includes(subagents)) return undefined;
      return { contextId: `${contextId}${subagents}agent-${id}`, role: "subagent" };
    },
  },
};

function lineMessage(line: JsonObject): Message | undefined {
  const { type, subtype, isMeta, isCompactSummary } = line;
  const attachment = asObject(line["attachment"]);
  // A prompt that was typed while the agent worked.
  if (attachment["type"] === "queued_command" && attachment["commandMode"] !== "task-notification")
    return messageOf({ role: "user", content: attachment["prompt"] });
  if (subtype === "compact_boundary") return noticeOf("The history was compacted.");
  if ((type !== "user" && type !== "assistant") || isMeta === true) return undefined;
  const read = messageOf(line["message"]);
  const message = read && { ...read, responseId: firstText(asObject(line["message"])["id"]) };
  const [part] = message?.parts ?? [];
  if (line["isApiErrorMessage"] === true && part?.kind === "text") return noticeOf(part.text, true);
  return message && isCompactSummary === true ? { ...message, role: "system" } : message;
}
