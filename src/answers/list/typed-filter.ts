/**
 * The filter `text` with `as_typed`. It reads the chats of the list in their order, so its work depends on those alone.
 *
 * @module
 */

import { create, toBinary } from "@bufbuild/protobuf";
import {
  type ConversationMatch,
  ConversationMatchSchema,
  type ConversationSummary,
  ConversationSummarySchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import { LedgerPort } from "../../readers/ledger-port.ts";
import type { Part } from "../../readers/message.ts";
import { joinedChat, readHalves } from "../../readers/twins/chat.ts";
import { PageStates } from "../page-states.ts";
import { sentenceAt } from "./all-words.ts";
import { gapTextOf, undecidedText } from "./gaps.ts";
import { textOfPart } from "./matching-message.ts";
import { messagesOfUser } from "./own-part.ts";
import type { ListCall } from "./source.ts";
import { hasWord, type TypedWord, Vocabulary, type WordLookup } from "./typed-words.ts";
import { WordSieve } from "./word-sieve.ts";

type Source = Pick<ConversationMatch, "contextId" | "sequence" | "role">;

/** They spare the next keystroke most readings. A chat that one lets pass is read again, so no erased word is found. */
const keptSieves = new PageStates<WordSieve>({
  bytesMax: 16 * 2 ** 20,
  expiry: { clock: { monotonicMs: () => performance.now() }, afterMs: 600_000 },
});
/** A chat that has just changed may get another entry with the same time. */
const settledMs = 2000;
const searchedRoles: ReadonlySet<string> = new Set(["user", "assistant", "tool"]);

export class TypedFilter {
  readonly #call: ListCall;
  readonly #words: readonly TypedWord[];

  constructor(call: ListCall, words: readonly TypedWord[]) {
    this.#call = call;
    this.#words = words;
  }

  /** As in `TextFilter`. The match is the first place of the first word. */
  async matchIn(summary: ConversationSummary, user: string): Promise<ConversationMatch | undefined> {
    const { id, title, updatedAtNs } = summary;
    const state = Bun.hash(toBinary(ConversationSummarySchema, summary));
    const key = JSON.stringify([this.#call.holder?.id, user, id, String(state)]);
    const sieve = keptSieves.get(key);
    if (sieve !== undefined) {
      // Its time begins anew.
      keptSieves.keep(key, sieve);
      if (!this.#areAllIn(sieve)) return undefined;
    }
    const pause = (): Promise<void> | undefined => this.#call.pause();
    const vocabulary = new Vocabulary<Source>();
    await vocabulary.add({ contextId: id, sequence: 0n, role: "title" }, title, pause);
    if (!this.#areAllIn(vocabulary)) {
      const isSettled = Date.now() - Number(updatedAtNs / 1_000_000n) >= settledMs;
      const isRead = await this.#addMessages(vocabulary, summary, user);
      if (isRead && isSettled && sieve === undefined)
        keptSieves.keep(key, await WordSieve.of(vocabulary, pause));
      if (!this.#areAllIn(vocabulary)) return undefined;
    }
    const [place] = this.#words.flatMap((word) => vocabulary.placeOf(word) ?? []);
    if (place === undefined) return undefined;
    const { contextId, sequence, role } = place.source;
    const excerpt = sentenceAt(place.text, place.start, place.start);
    return create(ConversationMatchSchema, { contextId, sequence, role, excerpt });
  }

  #areAllIn(lookup: WordLookup): boolean {
    return this.#words.every((word) => hasWord(lookup, word));
  }

  /** Returns false if the chat could not be read. The traces of a stored chat only add what its user has not seen. */
  async #addMessages(
    vocabulary: Vocabulary<Source>,
    { id, source, twins }: ConversationSummary,
    user: string,
  ): Promise<boolean> {
    using port = new LedgerPort(this.#call);
    try {
      const halves = await readHalves(
        port.reads(id),
        source === "otel" ? [id, ...twins] : [id],
        port.options,
      );
      const chat = joinedChat(halves);
      if (chat === undefined) return false;
      const isShared = user !== "" && chat.caveats.some(({ kind }) => kind === "shared");
      for (const message of (isShared ? messagesOfUser(halves, user) : chat.messages).filter(isSearched))
        for (const part of message.parts.filter(isShownToUser))
          await vocabulary.add(message, textOfPart(part), port.options.pause);
      return true;
    } catch (error) {
      this.#call.gaps.add(undecidedText(id, gapTextOf(this.#call, error)));
      return false;
    }
  }
}

/** Instructions would make every chat a match. */
function isSearched({ role, isSideCall }: PlacedMessage): boolean {
  return searchedRoles.has(role) && isSideCall !== true;
}

/** The cause of a failure is for the operator, and beginnings would spell it out. */
function isShownToUser(part: Part): boolean {
  return part.kind !== "notice" && !(part.kind === "result" && part.isError);
}
