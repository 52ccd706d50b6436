/**
 * The contexts of the AI SDK's adapter: a chat of the chat store, or resumable streams. Streams have only the answers, and the
 * application may save messages of any shape beside them.
 *
 * @module
 */

import { asObject, isJsonObject } from "../../../core/json-values.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import type { StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { PlainReader } from "../plain/reader.ts";
import { parseJson } from "../values.ts";
import { withStreams } from "./beside-streams.ts";
import { ChatTree, isTreeEntry } from "./chat-tree.ts";
import { RecordedStreams } from "./recorded-streams.ts";
import { savedAnswerOf } from "./saved-answer.ts";
import { aiSdkGuide } from "./sender-guide.ts";
import { aiSdkEntry } from "./words.ts";

class AiSdkReader implements FormatReader {
  readonly #labels = new StoredLabels();
  readonly #tree: ChatTree;
  readonly #streams: RecordedStreams;
  readonly #saved: PlainReader;

  constructor(abridger?: Abridger) {
    this.#tree = new ChatTree(this.#labels, abridger);
    this.#streams = new RecordedStreams(this.#labels, abridger);
    this.#saved = new PlainReader(abridger);
  }

  get keptBytes(): number {
    return this.#tree.keptBytes + this.#streams.keptBytes + this.#saved.keptBytes + this.#labels.keptBytes;
  }

  get keptMessages(): number | undefined {
    return this.#saved.keptMessages;
  }

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (isTreeEntry(value)) return this.#tree.add(value);
    if (key === "chunks" && metadata["producer"] !== undefined) return this.#addBatch(value);
    // Only the answer tells if a request to stop it has come in time.
    if (key === "stop" && "start" in metadata) return "read";
    const json = parseJson(value.payload);
    if (key === "start" && !("role" in asObject(json))) this.#streams.addStart(asObject(json), value);
    else if (/^state:\d+$/.test(key)) this.#streams.addState(asObject(json)["state"], value);
    else if (key === "message" && !isJsonObject(json) && !Array.isArray(json)) return "unreadable";
    else return this.#addSaved(json, value);
    return "read";
  }

  history(): History {
    const saved = this.#saved.history();
    const users = this.#streams.users.size > 0 ? this.#streams.users : saved.entryUsers;
    const others = withStreams(saved.messages, this.#streams.answers());
    return {
      ...saved,
      messages: interleaved(this.#tree.messages(), others),
      ...(users && { users, entryUsers: users }),
    };
  }

  #addBatch(value: StoredValue): Outcome {
    const { node, producer = "" } = value.metadata;
    if (node !== undefined || (!this.#tree.isEmpty && !this.#streams.has(producer))) {
      this.#tree.addBatch(value);
      return "read";
    }
    const chunks = parseJson(value.payload);
    if (!Array.isArray(chunks)) return "unreadable";
    this.#streams.addBatch(chunks, value);
    return "read";
  }

  /** The adapter stores the message that a stream continues as the page has sent it, so it may name anyone as its user. */
  #addSaved(json: unknown, value: StoredValue): Outcome {
    const isFromPage = value.key === "message" && asObject(json)["role"] === "assistant";
    if (isFromPage) this.#streams.addCopy(savedAnswerOf(json), value);
    const outcome = this.#saved.addParsed(json, value, { namesUser: !isFromPage });
    return isFromPage ? "read" : outcome;
  }
}

export const aiSdk: FrameworkFormat = {
  recognises: (entry) =>
    isTreeEntry(entry) ||
    (entry.key === "chunks" && "producer" in entry.metadata && "batch" in entry.metadata),
  Reader: AiSdkReader,
  wordsOf: aiSdkEntry,
  senderGuide: aiSdkGuide,
  copiesOf: () => [],
  disclosure: {
    subjectOf: () => undefined,
    // The chat store's messages repeat their batches.
    rankOf: (entry) => (isTreeEntry(entry) ? 0 : 1),
    bookkeeping: /^(?:keeps|run\.(?:ending|firstPart)|entry\.(?:node|parent|claim|start))$/,
  },
};

/** Keeps the order of each list. */
function interleaved(one: StoredMessage[], other: StoredMessage[]): StoredMessage[] {
  if (one.length === 0 || other.length === 0) return one.length === 0 ? other : one;
  const all: StoredMessage[] = [];
  let at = 0;
  for (const message of one) {
    for (
      let next = other[at];
      next !== undefined && next.sequence < message.sequence;
      next = other[(at += 1)]
    )
      all.push(next);
    all.push(message);
  }
  return all.concat(other.slice(at));
}
