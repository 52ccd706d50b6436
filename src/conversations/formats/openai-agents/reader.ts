/**
 * A session of the OpenAI Agents SDK, in either language: items, and markers that remove items or add staged ones.
 *
 * @module
 */

import { firstIndexWhere } from "../../../core/bisect.ts";
import { asList, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Message, noticeOf, type StoredMessage, storedMessage } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { contentKeyOf, interleaved, marked } from "../history-order.ts";
import { messageOf } from "../message-of.ts";
import { parseJson } from "../values.ts";
import { openAiAgentsEntry } from "./words.ts";
import { openAiAgentsGuide } from "./sender-guide.ts";

interface Item {
  readonly sequence: number;
  /** That of an earlier item, if this one is its copy. */
  message: StoredMessage;
}

/** The SDK has no flag for a tool that has failed. It gives the model this text, unless the tool has an error function. */
const failure = /^"An error occurred while (?:running the tool|parsing tool arguments)/;
const decoder = new TextDecoder();

class OpenAiAgentsReader implements FormatReader {
  /** The items of the history, among them those that `#removed` has. */
  #items: Item[] = [];
  /** Items that no marker has added yet. */
  readonly #staged: Item[] = [];
  readonly #removed = new Set<unknown>();
  readonly #byAge = new Set<StoredMessage>();
  /** The history before its last replacement. */
  #replaced: Item[] = [];
  #start = 0;

  add(value: StoredValue): Outcome {
    if (!isItem(value) && value.key !== "marker") return "foreign";
    const json = parseJson(value.payload);
    if (!isJsonObject(json)) return "unreadable";
    if (value.key === "marker") return this.#addMarker(json);
    const message = itemMessage(json);
    if (message === undefined) return "read";
    const item = { sequence: Number(value.sequence), message: storedMessage(message, value) };
    if ("staged" in value.metadata) this.#staged.push(item);
    else {
      this.#append([item]);
      // Without `withAtomicCompaction` the SDK clears the session, and then appends the messages that it keeps.
      if (json["type"] === "compaction") this.#mergeCopies();
    }
    return "read";
  }

  history(): History {
    const current = new Set(this.#live().map(({ message }) => message));
    return {
      messages: interleaved(this.#byAge, current).map((message) =>
        marked(message, current.has(message) ? undefined : "removed"),
      ),
    };
  }

  #addMarker({ start, through, removes, adds }: JsonObject): Outcome {
    if (typeof start !== "number" || typeof through !== "number") return "foreign";
    if (start > this.#start) {
      this.#start = start;
      const live = this.#live();
      this.#replaced = live.filter(({ sequence }) => sequence <= start);
      this.#items = live.filter(({ sequence }) => sequence > start);
    }
    for (const sequence of asList(removes)) this.#removed.add(sequence);
    const added = this.#takeStaged(asList(adds));
    if (added.length === 0) return "read";
    // The added items stand before those that other writers have appended since `through`.
    const later = this.#items.splice(this.#items.findLastIndex(({ sequence }) => sequence <= through) + 1);
    this.#append([...added, ...later]);
    this.#mergeCopies();
    return "read";
  }

  #takeStaged(ranges: readonly unknown[]): Item[] {
    const taken: Item[][] = [];
    for (const [from, to] of ranges.map(asList).toReversed()) {
      if (typeof from !== "number" || typeof to !== "number") continue;
      const first = firstIndexWhere(this.#staged.length, (at) => (this.#staged[at]?.sequence ?? 0) >= from);
      const end = firstIndexWhere(this.#staged.length, (at) => (this.#staged[at]?.sequence ?? 0) > to);
      taken.push(this.#staged.splice(first, end - first));
    }
    return taken.toReversed().flat();
  }

  #append(items: readonly Item[]): void {
    for (const item of items) {
      this.#items.push(item);
      this.#byAge.add(item.message);
    }
  }

  /** A compaction stores the messages that it keeps again. */
  #mergeCopies(): void {
    if (this.#replaced.length === 0) return;
    const originals = Map.groupBy(this.#replaced, ({ message }) => contentKeyOf(message));
    this.#replaced = [];
    for (const item of this.#items.toReversed()) {
      const original = originals.get(contentKeyOf(item.message))?.pop();
      if (original === undefined) continue;
      this.#byAge.delete(item.message);
      item.message = original.message;
    }
  }

  #live(): Item[] {
    return this.#items.filter(({ sequence }) => !this.#removed.has(sequence));
  }
}

export const openAiAgents: FrameworkFormat = {
  recognises: isItem,
  Reader: OpenAiAgentsReader,
  wordsOf: openAiAgentsEntry,
  senderGuide: openAiAgentsGuide,
  splitsAnswers: true,
};

function isItem({ key, metadata }: Sample): boolean {
  return key.startsWith("item:") && "sdk" in metadata;
}

function itemMessage(item: JsonObject): Message | undefined {
  const type = firstText(item["type"]) ?? "message";
  if (type === "compaction") return noticeOf("The history was compacted.");
  const message = messageOf(item);
  if (message === undefined)
    return type === "message" || type === "reasoning"
      ? undefined
      : { role: "system", parts: [dataPart(type, item)] };
  const parts = message.parts.map((part) =>
    part.kind === "result" && failure.test(decoder.decode(part.value.subarray(0, 64)))
      ? { ...part, isError: true }
      : part,
  );
  return { ...message, parts };
}
