/**
 * A session of Google's ADK. Events that only change the state are bookkeeping.
 *
 * @module
 */

import { idOf } from "../../../adapters/names.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Part, type StoredMessage, storedMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { marked } from "../history-order.ts";
import { tokensOf, userIn } from "../message-of.ts";
import { partsOf, prose } from "../parts.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { adkEntry, memoryKey } from "./words.ts";
import { adkGuide } from "./sender-guide.ts";

class AdkReader implements FormatReader {
  readonly #messages: StoredMessage[] = [];
  /** The places in `#messages` that no rewind has undone, ascending. */
  readonly #live: number[] = [];
  /** The place of each invocation's first message. */
  readonly #invocations = new Map<string, number>();
  /** Payloads of more than 4 MiB, by sequence, until an entry points to them. */
  readonly #large = new Map<string, StoredValue>();
  /** The first agent that has spoken. */
  #mainAgent: string | undefined;
  #user: string | undefined;

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (key === "large")
      this.#large.set(String(value.sequence), { ...value, payload: value.payload.slice() });
    const large = metadata["large"];
    const holder = large === undefined ? value : this.#large.get(large);
    this.#large.delete(large ?? "");
    if (key === "large" || (key === "snapshot" && "through" in metadata)) return "read";
    if (!isOfSession(value)) return "foreign";
    const json = holder && parseJson(holder.payload);
    if (key === "created") {
      this.#user = userIn(json);
      return "read";
    }
    const events: unknown[] = Array.isArray(json) ? json : [json];
    if (!events.every(isJsonObject)) return "unreadable";
    const alsoIn = holder && holder !== value ? [...(holder.alsoIn ?? []), holder.sequence] : value.alsoIn;
    for (const event of events) this.#addEvent(event, { ...value, alsoIn });
    return "read";
  }

  history(): History {
    const live = new Set(this.#live);
    return {
      messages: this.#messages.map((message, at) => marked(message, live.has(at) ? undefined : "removed")),
      users: [this.#user],
    };
  }

  #addEvent(event: JsonObject, value: StoredValue): void {
    const actions = asObject(event["actions"]);
    const rewound =
      this.#invocations.get(firstText(actions["rewind_before_invocation_id"]) ?? "") ?? Infinity;
    while ((this.#live.at(-1) ?? -1) >= rewound) this.#live.pop();
    const invocation = firstText(event["invocation_id"]);
    if (invocation !== undefined && !this.#invocations.has(invocation))
      this.#invocations.set(invocation, this.#messages.length);

    const summary = partsOf(asObject(asObject(actions["compaction"])["compacted_content"])["parts"]);
    const parts = [...eventParts(event), ...summary];
    const tokens = tokensOf(event["usage_metadata"]);
    if ((parts.length === 0 && tokens === undefined) || event["partial"] === true) return;
    const author = firstText(event["author"]) ?? "user";
    const isUser = author === "user" || event["input_transcription"] !== undefined;
    if (!isUser) this.#mainAgent ??= author;
    const speaker = parts[0]?.kind === "result" ? "tool" : isUser ? "user" : "assistant";
    const message = {
      role: summary.length > 0 ? "system" : speaker,
      parts,
      timeNs: timeNsOf(event["timestamp"]),
      tokens,
      model: firstText(event["model_version"]),
      agent: isUser || author === this.#mainAgent ? undefined : author,
    };
    this.#live.push(this.#messages.push(storedMessage(message, value)) - 1);
  }
}

export const adk: FrameworkFormat = {
  recognises: isOfSession,
  isShared: ({ key, metadata }) =>
    /^change:[\da-f]{32,64}$/.test(key) || (memoryKey.test(key) && "text" in metadata),
  Reader: AdkReader,
  wordsOf: adkEntry,
  senderGuide: adkGuide,
  userOf: (contextId) => idOf(/\/sessions\/([^/]+)\/[^/]+$/.exec(contextId)?.[1] ?? "") || undefined,
};

function isOfSession({ key, metadata }: Sample): boolean {
  return /^(?:events?|created)$/.test(key) && "follows" in metadata;
}

function eventParts({
  content,
  input_transcription,
  output_transcription,
  output,
  error_code,
  error_message,
}: JsonObject): Part[] {
  const said = [
    ...partsOf(asObject(content)["parts"]),
    ...[input_transcription, output_transcription].flatMap((spoken) =>
      prose("text", asObject(spoken)["text"]),
    ),
  ];
  const error = firstText(error_message, error_code);
  if (error !== undefined) return [...said, { kind: "notice", text: error, isError: true }];
  return said.length > 0 || output === undefined || output === null ? said : [dataPart("output", output)];
}
