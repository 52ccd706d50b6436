/**
 * The contexts of the AI SDK's adapter: a chat of the chat store, or resumable streams. Streams have only the answers, and the
 * application may save messages of any shape beside them.
 *
 * @module
 */

import { userMetadataName } from "../../../adapters/user.ts";
import { asObject } from "../../../core/json-values.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import type { StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { EntryUsers } from "../entry-users.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { PlainReader } from "../plain/reader.ts";
import { parseJson } from "../values.ts";
import { withStreams } from "./beside-streams.ts";
import { ChatTree, isTreeEntry } from "./chat-tree.ts";
import { RecordedStreams } from "./recorded-streams.ts";
import { savedAnswerOf } from "./saved-answer.ts";
import { aiSdkGuide } from "./sender-guide.ts";
import { aiSdkEntry } from "./words.ts";

export class AiSdkReader implements FormatReader {
  readonly #labels = new StoredLabels();
  readonly #tree: ChatTree;
  readonly #streams: RecordedStreams;
  readonly #saved: PlainReader;
  readonly #isPlain: boolean;

  /** `isPlain`: the first entries of the context are the application's own, and the adapter may never write to it. */
  constructor(abridger?: Abridger, { isPlain = false } = {}) {
    this.#isPlain = isPlain;
    this.#tree = new ChatTree(this.#labels, abridger);
    this.#streams = new RecordedStreams(this.#labels, abridger);
    this.#saved = new PlainReader(abridger, { hasSdkIds: !isPlain });
  }

  get keptBytes(): number {
    return this.#tree.keptBytes + this.#streams.keptBytes + this.#saved.keptBytes + this.#labels.keptBytes;
  }

  get keptMessages(): number | undefined {
    return this.#saved.keptMessages;
  }

  get hasUntrustedValues(): boolean {
    return !this.#isPlain;
  }

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (!this.#isPlain && isTreeEntry(value)) return this.#tree.add(value);
    if (key === "chunks" && (this.#isPlain ? isBatch(value) : "producer" in metadata))
      return this.#addBatch(value);
    // Only the answer tells if a request to stop it has come in time.
    if (key === "stop" && "start" in metadata && !this.#isPlain) return "read";
    const json = parseJson(value.payload);
    const fields = asObject(json);
    const [, start] = /^state:(\d+)$/.exec(key) ?? [];
    if (key === "start" && (this.#isPlain ? "silenceMs" in fields : !("role" in fields))) {
      this.#streams.addStart(fields, value);
      // Only the metadata of an adapter's context is searched for users.
      if (this.#isPlain) this.#streams.users.add(metadata[userMetadataName], value);
    } else if (start !== undefined && (!this.#isPlain || this.#streams.has(start)))
      this.#streams.addState(fields["state"], value);
    else return this.#addSaved(json, value);
    return "read";
  }

  addErased(): void {
    this.#tree.addErased();
  }

  history(): History {
    const saved = this.#saved.history();
    const [own, recorded] = [saved.entryUsers ?? new EntryUsers(), this.#streams.users];
    const others = withStreams(saved.messages, this.#streams.answers());
    return {
      ...saved,
      messages: interleaved(this.#tree.messages(), others),
      users: new Set([...recorded, ...own]),
      entryUsers: recorded.size > own.size ? recorded : own,
      isLinear: this.#tree.isLinear && others.length === 0,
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
    const mayBeCopy = value.key === "message" && (!this.#isPlain || !this.#streams.isEmpty);
    const isCopy = mayBeCopy && asObject(json)["role"] === "assistant" && "parts" in asObject(json);
    if (isCopy) this.#streams.addCopy(savedAnswerOf(json), value);
    const outcome = this.#saved.addParsed(json, value, { namesUser: this.#isPlain || !isCopy });
    if (this.#isPlain || !mayBeCopy) return outcome;
    return isCopy ? "read" : json === undefined ? "unreadable" : outcome;
  }
}

export const aiSdk: FrameworkFormat = {
  recognises: (entry) => isTreeEntry(entry) || isBatch(entry),
  Reader: AiSdkReader,
  wordsOf: aiSdkEntry,
  senderGuide: aiSdkGuide,
  copiesOf: () => [],
  disclosure: {
    subjectOf: () => undefined,
    // The chat store's messages repeat their batches.
    rankOf: (entry) => (isTreeEntry(entry) ? 0 : 1),
    bookkeeping:
      /^(?:keeps|isSaved|timeMs|copyOf|moved\.(?:timeMs|startMs)|run\.(?:ending|firstPart|status|withheld.*)|entry\.(?:node|parent|claim|start))$/,
  },
};

function isBatch({ key, metadata }: Sample): boolean {
  return key === "chunks" && "producer" in metadata && "batch" in metadata;
}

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
