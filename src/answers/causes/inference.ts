/**
 * The inferred links of the conversations that one walk has met. Each is read once, with the caller's rights.
 *
 * @module
 */

import { formatOf } from "../../readers/formats/recognise.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { KeptConversations } from "../../readers/kept-conversations.ts";
import type { LinkNode } from "./link-node.ts";
import { ConversationLinks } from "./links.ts";
import { type EntryReference, referenceText } from "../../core/causes.ts";
import type { Entry } from "../../core/entry.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { entryTextOf } from "../../indexes/search/documents/passages.ts";
import { isPart } from "../../core/split-values.ts";
import type { WalkGraph } from "./walk-graph.ts";
import { type LinkedConversation, linksDerivation } from "./linked-conversation.ts";

export class Inference {
  readonly #conversations: KeptConversations<LinkedConversation>;
  readonly #links = new Map<LinkedConversation, ConversationLinks>();
  readonly #effects: boolean;
  /** Conversations are read one at a time, which bounds the memory and reads none twice. */
  #reading: Promise<unknown> = Promise.resolve();

  constructor(call: ReadingCall, graph: WalkGraph, effects: boolean) {
    this.#effects = effects;
    this.#conversations = new KeptConversations({
      ...call,
      // The walk tells messages apart by their nodes, so all stay.
      bytesMax: Infinity,
      onKept(bytes) {
        if (graph.hasReadEnough)
          throw refused("CONVERSATION_TOO_LARGE", "the walk has read as much as it may");
        graph.countRead(bytes);
      },
      derivation: linksDerivation,
      // The walk goes on along named links.
      onFailure(contextId, error) {
        if (call.signal?.aborted === true || error.code === "UNAUTHENTICATED") throw error;
        graph.addGap(`no links were inferred in ${quote(contextId)}: ${error.message}`);
      },
    });
  }

  /** Returns undefined for an entry that is no part of a conversation. */
  async nodeOf(contextId: string, sequence: number, entry: Entry): Promise<LinkNode | undefined> {
    const { source, passages } = entryTextOf(entry);
    const isFrameworks = source !== undefined || isPart(entry);
    if (!isFrameworks && !formatOf([{ ...entry, metadata: Object.fromEntries(entry.metadata) }]))
      return undefined;
    const links = await this.#linksAt({ contextId, sequence });
    const node = links?.nodeAt(contextId, sequence, this.#effects);
    const mayRepeat = !this.#effects && /^(?:value|checkpoint):/.test(entry.key);
    if (!isFrameworks || (node !== undefined && !mayRepeat)) return node;
    return links?.stateAt(contextId, sequence, new Set(passages.map(({ text }) => text)));
  }

  /** Returns a search for the results of `recall` that list an entry. It looks into the conversation of each candidate once. */
  recallFinder(reference: string, time: string): (candidate: EntryReference) => Promise<LinkNode[]> {
    const searched = new Set<ConversationLinks>();
    return async (candidate) => {
      const links = await this.#linksAt(candidate);
      if (links === undefined || searched.has(links)) return [];
      searched.add(links);
      return links.messages.filter(({ recalled }) =>
        recalled.some((each) => each.time === time && referenceText(each) === reference),
      );
    };
  }

  /** The first conversation of a shared trace tells whose an entry is, and stands in for one that cannot be read. */
  async #linksAt({ contextId, sequence }: EntryReference): Promise<ConversationLinks | undefined> {
    const first = await this.#linksOf(contextId);
    const otherChat = first?.otherChatAt(contextId, sequence);
    return otherChat === undefined ? first : ((await this.#linksOf(otherChat)) ?? first);
  }

  #linksOf(contextId: string): Promise<ConversationLinks | undefined> {
    const links = this.#reading.then(async () => {
      const read = await this.#conversations.ownOf(contextId);
      return read && this.#links.getOrInsertComputed(read, () => new ConversationLinks(read));
    });
    this.#reading = links;
    return links;
  }
}
