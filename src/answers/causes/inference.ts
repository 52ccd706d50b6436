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
import { referenceText } from "../../core/causes.ts";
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
    const all = await this.#linksIn(contextId);
    // A span of a shared trace is a message in one of its conversations at most.
    const nodes = all.map((links) => links.nodeAt(contextId, sequence, this.#effects));
    const node = nodes.find((each) => each?.role !== "span") ?? nodes[0];
    const mayRepeat = !this.#effects && /^(?:value|checkpoint):/.test(entry.key);
    if (!isFrameworks || (node !== undefined && !mayRepeat)) return node;
    return all[0]?.stateAt(contextId, sequence, new Set(passages.map(({ text }) => text)));
  }

  /** Returns the results of `recall` in the conversations of a context that list an entry. */
  async recallsOf(contextId: string, reference: string, time: string): Promise<LinkNode[]> {
    return (await this.#linksIn(contextId))
      .flatMap(({ messages }) => messages)
      .filter(({ recalled }) =>
        recalled.some((each) => each.time === time && referenceText(each) === reference),
      );
  }

  #linksIn(contextId: string): Promise<ConversationLinks[]> {
    const linksOf = (read: LinkedConversation): ConversationLinks =>
      this.#links.getOrInsertComputed(read, () => new ConversationLinks(read));
    const links = this.#reading.then(() => Array.fromAsync(this.#conversations.in(contextId), linksOf));
    this.#reading = links;
    return links;
  }
}
