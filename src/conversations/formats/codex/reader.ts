/**
 * A transcript of Codex: items of OpenAI's Responses API, among events that repeat them for the screen.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { type Message, noticeOf, type StoredMessage, storedMessage } from "../../message.ts";
import { claude } from "../claude/reader.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { messageOf, tokensOf } from "../message-of.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { codexEntry, codexKey, isInstruction } from "./words.ts";
import { codingAgentGuide } from "../sender-guide.ts";

const failedExit = /^(?:Chunk ID: .*\n.*\nProcess exited with code|Exit code:) [1-9]/;

class CodexReader implements FormatReader {
  readonly #messages: StoredMessage[] = [];
  readonly #failedCalls = new Set<unknown>();
  #session: JsonObject | undefined;
  /** A fork may begin with copies of its parent's turns. Ids begin with a time, so theirs are below its own. */
  #isCopy = false;
  #model: string | undefined;
  /** The place of the model's latest message, until it has its tokens. */
  #uncounted: number | undefined;
  #totalTokens: unknown;

  add(value: StoredValue): Outcome {
    if (!codexKey.test(value.key)) return "foreign";
    const line = parseJson(value.payload);
    if (!isJsonObject(line)) return "unreadable";
    const payload = asObject(line["payload"]);
    if (line["type"] === "session_meta") this.#session ??= payload;
    const { id, forked_from_id, source, agent_role } = this.#session ?? {};
    if (payload["type"] === "task_started" && forked_from_id !== undefined)
      this.#isCopy = (firstText(payload["turn_id"]) ?? "z") < (firstText(id) ?? "");
    const message = this.#read(line["type"], payload);
    if (message === undefined || this.#isCopy) return "read";
    const agent = "subagent" in asObject(source) ? firstText(agent_role, "subagent") : undefined;
    const model = message.role === "assistant" ? this.#model : undefined;
    if (message.role === "assistant" && message.parts.length > 0) this.#uncounted = this.#messages.length;
    const timeNs = timeNsOf(line["timestamp"]);
    this.#messages.push(storedMessage({ ...message, agent, model, timeNs }, value));
    return "read";
  }

  history(): History {
    return { messages: [...this.#messages] };
  }

  #read(type: unknown, payload: JsonObject): Message | undefined {
    const { status, id } = asObject(payload["item"]);
    if (status === "failed" || status === "declined") this.#failedCalls.add(id);
    if (type === "turn_context") this.#model = firstText(payload["model"]);
    if (type === "compacted") return noticeOf("The history was compacted.");
    if (payload["type"] === "token_count") return this.#count(asObject(payload["info"]));
    const failure = firstText(asObject(payload["error"])["message"]);
    if (payload["type"] === "task_complete" && failure !== undefined) return noticeOf(failure, true);
    const message = type === "response_item" && !isInstruction(payload) ? messageOf(payload) : undefined;
    const hasFailed =
      this.#failedCalls.has(payload["call_id"]) || failedExit.test(firstText(payload["output"]) ?? "");
    if (message === undefined || !hasFailed) return message;
    return { ...message, parts: message.parts.map((part) => ({ ...part, isError: true })) };
  }

  /** Codex repeats a count whenever the rate limits change. Returns a message for the tokens if the answer has none. */
  #count({ total_token_usage, last_token_usage }: JsonObject): Message | undefined {
    const total = asObject(total_token_usage)["total_tokens"];
    const tokens = tokensOf(last_token_usage);
    if (tokens === undefined || total === this.#totalTokens) return undefined;
    const at = this.#uncounted ?? -1;
    const answer = this.#messages[at];
    [this.#totalTokens, this.#uncounted] = [total, undefined];
    if (answer === undefined) return { role: "assistant", parts: [], tokens };
    this.#messages[at] = { ...answer, tokens };
    return undefined;
  }
}

export const codex: FrameworkFormat = {
  ...claude,
  recognises: ({ key }) => codexKey.test(key),
  Reader: CodexReader,
  wordsOf: codexEntry,
  senderGuide: codingAgentGuide,
  splitsAnswers: true,
};
