/**
 * The filter `text`. The index names the contexts that may have the words, and a reading of the chat decides.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { LedgerError } from "../../core/errors.ts";
import { coversContext, coversPrefix } from "../../core/index-patterns.ts";
import {
  type ConversationMatch,
  ConversationMatchSchema,
  type ConversationSummary,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { withFeedbackOwners } from "../../indexes/catalog/keys.ts";
import { feedbackContextsOf, isSessionFeedbackContext } from "../../readers/feedback/contexts.ts";
import { withFeedback } from "../../readers/feedback/read.ts";
import { isInstruction, matchingMessage } from "./matching-message.ts";
import { matchingNote } from "./matching-note.ts";
import { matchingOutput } from "./matching-output.ts";
import type { Located } from "../../indexes/search/index-port.ts";
import type { AllWords } from "./all-words.ts";
import { LedgerPort } from "../../readers/ledger-port.ts";
import { joinedChat, readHalves } from "../../readers/twins/chat.ts";
import { gapTextOf, undecidedText } from "./gaps.ts";
import { messagesOfUser } from "./own-part.ts";
import type { ChatSource, ListCall } from "./source.ts";
import type { Chat } from "./chat.ts";

/** The chats of so many contexts are looked up. With more, matches are frequent enough for a walk through the list. */
const lookedUpMax = 500;

/** By the id of a chat. */
type Matches = Map<string, Promise<ConversationMatch | undefined>>;

export class TextFilter {
  readonly words: AllWords;
  /** Undefined if the words are in too many entries, or the index cannot tell. */
  readonly located: Located | undefined;
  readonly #call: ListCall;
  readonly #contextIds: ReadonlySet<string>;
  readonly #matches: Matches;

  static async open(call: ListCall, words: AllWords): Promise<TextFilter> {
    return new TextFilter(call, words, await locate(call, words, false), new Map());
  }

  private constructor(call: ListCall, words: AllWords, located: Located | undefined, matches: Matches) {
    this.#matches = matches;
    this.words = words;
    this.located = located;
    this.#call = call;
    // Notes, and a title that was set, are stored among the feedback.
    this.#contextIds = new Set(withFeedbackOwners(located?.ranges.map(({ contextId }) => contextId) ?? []));
  }

  /** Returns a filter that also rules out the chats whose words the index has only in instructions; this one if there are none. */
  async outsideInstructions(): Promise<TextFilter> {
    const located = await locate(this.#call, this.words, true);
    const said = new TextFilter(this.#call, this.words, located, this.#matches);
    const isNarrower = this.located === undefined || !this.#contextIds.isSubsetOf(said.#contextIds);
    return located !== undefined && isNarrower ? said : this;
  }

  /** True if no entry outside `located` has the words. */
  get hasLocatedAll(): boolean {
    return this.located !== undefined && coversPrefix(this.located.patterns, "");
  }

  /** Returns a source without the chats that the index rules out. */
  narrowed(source: ChatSource): ChatSource {
    const possible = (chats: readonly Chat[]): Chat[] => chats.filter((chat) => this.mayMatch(chat));
    const contextIds = [...this.#contextIds];
    // The feedback on a session does not name the context of its chat.
    const areFew =
      this.hasLocatedAll && contextIds.length <= lookedUpMax && !contextIds.some(isSessionFeedbackContext);
    return {
      ...source,
      chatsOf: async (ids) => possible(await source.chatsOf(ids)),
      async read(cursor, wanted) {
        if (areFew && cursor === undefined)
          return { chats: await source.chatsAround(contextIds), examined: contextIds.length, cursor };
        const batch = await source.read(cursor, wanted);
        return { ...batch, chats: possible(batch.chats) };
      },
      cursors: areFew ? "unordered" : source.cursors,
    };
  }

  /** A chat that cannot be read becomes a gap. With a user, the words of unrelated users do not count. */
  matchIn(summary: ConversationSummary, user: string): Promise<ConversationMatch | undefined> {
    return this.#matches.getOrInsertComputed(summary.id, () => this.#read(summary, user));
  }

  async #read(
    { id, twins, title, feedback }: ConversationSummary,
    user: string,
  ): Promise<ConversationMatch | undefined> {
    using port = new LedgerPort(this.#call);
    try {
      const read = await readHalves(port.reads(id), [id, ...twins], port.options);
      const halves =
        feedback === undefined
          ? read
          : await Array.fromAsync(read, (half) => withFeedback(port, half, { acceptsGaps: true }));
      const chat = joinedChat(halves);
      if (chat === undefined) return undefined;
      const isShared = user !== "" && chat.caveats.some(({ kind }) => kind === "shared");
      const messages = isShared ? messagesOfUser(halves, user) : chat.messages;
      const match = await matchingMessage(messages, this.words, port.options.pause);
      if (match !== undefined && !isInstruction(match)) return match;
      return (
        (await matchingOutput(port, chat, this.words)) ??
        (await matchingNote(chat, isShared ? user : undefined, this.words, port.options.pause)) ??
        (await this.#matchInTitle(id, title)) ??
        match
      );
    } catch (error) {
      this.#call.gaps.add(undecidedText(id, gapTextOf(this.#call, error)));
      return undefined;
    }
  }

  async #matchInTitle(contextId: string, title: string): Promise<ConversationMatch | undefined> {
    if ((await this.words.sentenceIn(title, () => undefined)) === undefined) return undefined;
    return create(ConversationMatchSchema, { contextId, role: "title", excerpt: title });
  }

  /** False if the index rules the chat out. */
  mayMatch({ halves }: Chat): boolean {
    const { patterns = [] } = this.located ?? {};
    const mayHaveWords = (id: string): boolean => this.#contextIds.has(id) || !coversContext(patterns, id);
    return halves.some(({ id, source, members, line }) => {
      const isRated = (line.titleSetAtNs ?? line.summary.feedback) !== undefined;
      return (
        members.some(mayHaveWords) ||
        (isRated && feedbackContextsOf(id, source === "otel", members).some(mayHaveWords))
      );
    });
  }
}

/** The members of a chat may lie outside the list's prefix. A failure of the index is none of the list. */
async function locate(
  { index, signal }: ListCall,
  { required }: AllWords,
  outsideInstructions: boolean,
): Promise<Located | undefined> {
  if (required.length === 0) return { ranges: [], patterns: ["*"] };
  try {
    const conditions = { required, outsideInstructions, fromMs: undefined, throughMs: undefined };
    return await index?.locate({ id: "", isPrefix: true }, conditions, signal);
  } catch (error) {
    if (signal.aborted || !(error instanceof LedgerError)) throw error;
    return undefined;
  }
}
