/**
 * The two parts of a list with the filter `text`: the chats in which somebody said the words, then those that have them only in instructions.
 *
 * @module
 */

import type {
  ConversationMatch,
  ConversationSummary,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { AllWords } from "./all-words.ts";
import type { Chat } from "./chat.ts";
import { isInstruction } from "./matching-message.ts";
import type { ListToken } from "./page-token.ts";
import type { ChatSource, ListCall } from "./source.ts";
import { TextFilter } from "./text-filter.ts";

export class TextParts {
  /** As in the token. It says which part the methods are about. */
  instructions: ListToken["instructions"];
  readonly #all: TextFilter;
  readonly #said: TextFilter;
  /** The chats that the index keeps out of the first part. They belong to the second, whatever a reading says. */
  readonly #unsaid = new Set<string>();

  static async open(call: ListCall, words: AllWords, token: ListToken): Promise<TextParts> {
    const all = await TextFilter.open(call, words);
    return new TextParts(all, await all.outsideInstructions(), token);
  }

  private constructor(all: TextFilter, said: TextFilter, { instructions }: ListToken) {
    this.#all = all;
    this.#said = said;
    this.instructions = instructions ?? (said === all ? undefined : "due");
  }

  /** Returns a source without the chats that the index keeps out of the part. */
  narrowed(source: ChatSource): ChatSource {
    if (this.instructions !== "begun") return this.#said.narrowed(source);
    const all = this.#all.narrowed(source);
    return {
      ...all,
      chatsOf: async (ids) => this.#noted(await all.chatsOf(ids)),
      read: async (cursor, wanted) => {
        const batch = await all.read(cursor, wanted);
        return { ...batch, chats: this.#noted(batch.chats) };
      },
    };
  }

  /** Returns undefined if the chat lacks the words, or has its place in the other part. */
  async matchIn(summary: ConversationSummary, user: string): Promise<ConversationMatch | undefined> {
    const match = await this.#all.matchIn(summary, user);
    if (match === undefined) return undefined;
    const isOfSecond = isInstruction(match) || this.#unsaid.has(summary.id);
    if (isOfSecond) this.instructions ??= "due";
    return isOfSecond === (this.instructions === "begun") ? match : undefined;
  }

  #noted<Chats extends readonly Chat[]>(chats: Chats): Chats {
    for (const chat of chats) if (!this.#said.mayMatch(chat)) this.#unsaid.add(chat.listed.id);
    return chats;
  }
}
