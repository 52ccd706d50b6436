/**
 * A transcript of Gemini CLI. A message is written again whenever it gains tokens, calls or their results.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { type Message, noticeOf, type Part, type StoredMessage, storedMessage } from "../../message.ts";
import { claude } from "../claude/reader.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { contentKeyOf, marked } from "../history-order.ts";
import { tokensOf } from "../message-of.ts";
import { callOf, partsOf, prose } from "../parts.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";
import { geminiEntry, geminiKey, withoutContext } from "./words.ts";
import { codingAgentGuide } from "../sender-guide.ts";

class GeminiReader implements FormatReader {
  /** By id. */
  readonly #messages = new Map<unknown, StoredMessage[]>();
  /** The ids that no rewind has undone, in their order. */
  readonly #live: unknown[] = [];
  readonly #removed = new Set<unknown>();
  /** The messages since the last `$set`. Before a `$patch` they are copies: a compaction stores those that it keeps again. */
  #latest: unknown[] = [];
  #agent: string | undefined;

  add(value: StoredValue): Outcome {
    if (!geminiKey.test(value.key)) return "foreign";
    const line = parseJson(value.payload);
    if (!isJsonObject(line)) return "unreadable";
    const { id, kind, $set, $patch, $rewindTo } = line;
    if (kind === "subagent") this.#agent = kind;
    while (this.#messages.has($rewindTo) && !this.#removed.has($rewindTo))
      this.#removed.add(this.#live.pop());
    for (const [at, copy] of ("removeIds" in asObject($patch) ? this.#latest : []).entries())
      this.#messages.set(
        copy,
        at === 0 ? [storedMessage(noticeOf("The history was compacted."), value)] : [],
      );
    if ($set !== undefined || $patch !== undefined) this.#latest = [];
    if (typeof id !== "string") return "read";
    if (!this.#messages.has(id)) {
      this.#live.push(id);
      this.#latest.push(id);
    }
    const facts = { agent: this.#agent, timeNs: timeNsOf(line["timestamp"]) };
    const messages = messagesOf(line)
      .filter(({ parts, tokens }) => parts.length > 0 || tokens !== undefined)
      .map((message) => storedMessage({ ...facts, ...message }, value));
    this.#messages.set(id, withEarlier(messages, this.#messages.get(id) ?? []));
    return "read";
  }

  history(): History {
    const messages = [...this.#messages].flatMap(([id, own]) =>
      own.map((message) => marked(message, this.#removed.has(id) ? "removed" : undefined)),
    );
    return { messages };
  }
}

export const gemini: FrameworkFormat = {
  ...claude,
  recognises: ({ key }) => geminiKey.test(key),
  Reader: GeminiReader,
  wordsOf: geminiEntry,
  senderGuide: codingAgentGuide,
};

/** Gemini CLI stores a message again whenever it grows. Only a part that is gone was rewritten. */
function withEarlier(messages: StoredMessage[], before: readonly StoredMessage[]): StoredMessage[] {
  const [first, ...others] = messages;
  if (first === undefined || before.length === 0) return messages;
  const parts = messages.flatMap((message) => message.parts);
  const keyOf = (part: Part): string => contentKeyOf({ role: "", parts: [part] });
  const keys = new Set(parts.map(keyOf));
  const text = parts.map((part) => (part.kind === "text" ? part.text : "")).join("");
  const isKept = (part: Part): boolean =>
    keys.has(keyOf(part)) || (part.kind === "text" && text.startsWith(part.text));
  const earlier = [...(before[0]?.earlier ?? []), ...before.filter((old) => !old.parts.every(isKept))];
  return earlier.length === 0 ? messages : [{ ...first, earlier }, ...others];
}

/** The results that follow in the user's role repeat those of `toolCalls`. */
function messagesOf({ type, content, thoughts, toolCalls, tokens, model }: JsonObject): Message[] {
  const said = partsOf(withoutContext(content));
  if (type === "user")
    return said.some(({ kind }) => kind === "result") ? [] : [{ role: "user", parts: said }];
  if (type !== "gemini") return typeof content === "string" ? [noticeOf(content, type === "error")] : [];
  const reasoning = objectsIn(thoughts).flatMap(({ subject, description }) =>
    prose("reasoning", [subject, description].filter((text) => firstText(text)).join(": ")),
  );
  const calls = objectsIn(toolCalls);
  const counts = asObject(tokens);
  const usage = tokensOf({
    prompt_token_count: counts["input"],
    tool_use_prompt_token_count: counts["tool"],
    cached_content_token_count: counts["cached"],
    candidates_token_count: counts["output"],
    thoughts_token_count: counts["thoughts"],
  });
  const parts = [...reasoning, ...said, ...calls.map(callOf)];
  return [
    { role: "assistant", parts, tokens: usage, model: firstText(model) },
    ...calls.map((call) => ({
      role: "tool",
      parts: partsOf(call["result"]),
      timeNs: timeNsOf(call["timestamp"]),
    })),
  ];
}
