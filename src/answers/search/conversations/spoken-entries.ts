/**
 * Tells the entries in which a user, an assistant or a note says a word of the query. An entry alone does not tell who speaks, or whether it
 * only repeats a message, so its conversation is read.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { entryTextOf } from "../../../indexes/search/documents/passages.ts";
import type { QueryText } from "../../../indexes/search/text/query-text.ts";
import { feedbackKey } from "../../../readers/feedback/contexts.ts";
import { isOfTranscript, isPreferred } from "../../../readers/hit-roles.ts";
import type { NamedEntry } from "./hit-folding.ts";
import { matchedWords } from "./originals.ts";
import { type SearchCall, TextReader } from "./text-reader.ts";

/** The sequences of the matching messages, by their contexts. */
type Places = ReadonlyMap<string, ReadonlySet<number>>;

const conversationBytesMax = 4 * 2 ** 20;
const conversationsMax = 300;

export class SpokenEntries {
  readonly #call: SearchCall;
  readonly #texts: TextReader;
  readonly #query: QueryText;
  /** By main context. Undefined if the conversation was not read. */
  readonly #places = new Map<string, Places | undefined>();

  constructor(call: SearchCall, query: QueryText) {
    this.#call = call;
    this.#texts = new TextReader(call, limits.searchReadBytesMax / 2);
    this.#query = query;
  }

  /** Of a conversation that it cannot read, it takes all stored entries, and no span. */
  async has({ contextId, entry, name }: NamedEntry): Promise<boolean> {
    if (name === undefined || entryTextOf(entry).source?.isToolCall === true) return false;
    if (entry.key === feedbackKey) return true;
    const line = { context: contextId, entry };
    if (isOfTranscript(line)) return isPreferred(line);
    if (!this.#places.has(name.half) && this.#places.size < conversationsMax)
      this.#places.set(name.half, await this.#read(name.half));
    const places = this.#places.get(name.half);
    if (places === undefined) return entry.key !== "span";
    // A logged message has the place of its span.
    if (entry.key === "log") return places.has(contextId);
    return places.get(contextId)?.has(entry.sequence) === true;
  }

  async #read(half: string): Promise<Places | undefined> {
    const messages = await this.#texts.messagesOf(half, conversationBytesMax);
    if (messages === undefined) return undefined;
    const places = new Map<string, Set<number>>();
    for (const message of messages) {
      if ((await matchedWords(message.spoken, this.#query, this.#call.pause)) === undefined) continue;
      const sequences = places.getOrInsertComputed(message.contextId, () => new Set());
      for (const sequence of [message.sequence, ...message.alsoIn]) sequences.add(sequence);
    }
    return places;
  }
}
