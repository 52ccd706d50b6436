/**
 * The conversations that one walk has met, with their inferred links. Each is read once, with the caller's rights.
 *
 * @module
 */

import type { Pass } from "../access/pass.ts";
import type { ConversationPort } from "../conversations/conversation.ts";
import { sizeOf } from "../conversations/entry-size.ts";
import type { Span } from "../conversations/formats/otel/trace.ts";
import { formatOf } from "../conversations/formats/recognise.ts";
import { ledgerPort } from "../conversations/ledger-port.ts";
import { ConversationLinks, type LinkNode } from "../conversations/links.ts";
import { conversationIdOf, readTrace } from "../conversations/members.ts";
import { readConversation } from "../conversations/read-conversation.ts";
import { referenceText } from "../core/causes.ts";
import type { Entry } from "../core/entry.ts";
import { LedgerError, quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import type { Entry as EntryMessage } from "../gen/converge/context/v1/context_pb.ts";
import { entryTextOf } from "../search/documents/passages.ts";
import { partsKeyOf } from "../search/documents/split-values.ts";
import type { WalkGraph } from "./walk-graph.ts";

export interface InferenceParts {
  readonly pass: Pass;
  readonly graph: Pick<WalkGraph, "addGap" | "countRead" | "hasReadEnough">;
  readonly hold: (bytes: number) => void;
  readonly effects: boolean;
  readonly signal: AbortSignal;
}

export class Inference {
  readonly #parts: InferenceParts;
  readonly #byContext = new Map<string, ConversationLinks | undefined>();
  readonly #byId = new Map<string, ConversationLinks | undefined>();
  /** Conversations are read one at a time, which bounds the memory and reads none twice. */
  #reading: Promise<unknown> = Promise.resolve();

  constructor(parts: InferenceParts) {
    this.#parts = parts;
  }

  /** Returns undefined for an entry that is no part of a conversation. */
  async nodeOf(contextId: string, sequence: number, entry: Entry): Promise<LinkNode | undefined> {
    const { source, passages } = entryTextOf(entry);
    const isFrameworks = source !== undefined || partsKeyOf(entry) !== undefined;
    if (!isFrameworks && !formatOf([{ ...entry, metadata: Object.fromEntries(entry.metadata) }]))
      return undefined;
    const links = await this.#linksOf(contextId);
    const node = links?.nodeAt(contextId, sequence, this.#parts.effects);
    const mayRepeat = !this.#parts.effects && /^(?:value|checkpoint):/.test(entry.key);
    if (!isFrameworks || (node !== undefined && !mayRepeat)) return node;
    return links?.stateAt(contextId, sequence, new Set(passages.map(({ text }) => text)));
  }

  /** Returns the results of `recall` in the conversation of a context that list an entry. */
  async recallsOf(contextId: string, reference: string, time: string): Promise<LinkNode[]> {
    const { messages = [] } = (await this.#linksOf(contextId)) ?? {};
    return messages.filter(({ recalled }) =>
      recalled.some((each) => each.time === time && referenceText(each) === reference),
    );
  }

  #linksOf(contextId: string): Promise<ConversationLinks | undefined> {
    const links = this.#reading.then(async () => {
      if (!this.#byContext.has(contextId)) this.#byContext.set(contextId, await this.#read(contextId));
      return this.#byContext.get(contextId);
    });
    this.#reading = links;
    return links;
  }

  /** A conversation that cannot be read is a gap, and the walk goes on along named links. */
  async #read(contextId: string): Promise<ConversationLinks | undefined> {
    const { pass, graph, hold, signal } = this.#parts;
    const source = ledgerPort(pass.ledger, { signal, holder: pass.caller });
    const contexts = new Map<string, EntryMessage[]>();
    const pause = async (): Promise<void> => await pass.ledger.turns.share(pass.caller);
    let heldBytes = 0;
    const port: ConversationPort = {
      contexts: (prefix) => source.contexts(prefix),
      async *entries(id, after, isProbe) {
        const entries: EntryMessage[] = [];
        for await (const entry of source.entries(id, after, isProbe)) {
          if (graph.hasReadEnough)
            throw refused("CONVERSATION_TOO_LARGE", "the walk has read as much as it may");
          const bytes = sizeOf(entry);
          graph.countRead(bytes);
          hold(bytes);
          heldBytes += bytes;
          entries.push(entry);
          yield entry;
        }
        contexts.set(id, entries);
      },
    };
    try {
      const id = await conversationIdOf(port, contextId);
      if (id === undefined || this.#byId.has(id)) return this.#byId.get(id ?? "");
      this.#byId.set(id, undefined);
      const conversation = await readConversation(port, id, { marksWithheld: true, pause });
      if (conversation === undefined) return undefined;
      const spans: (readonly Span[])[] = [];
      for (const member of conversation.source === "otel" ? conversation.members : []) {
        await pause();
        if (contexts.has(member.contextId)) spans.push((await readTrace(source, member.contextId)).spans);
      }
      const links = new ConversationLinks(conversation, spans.flat());
      this.#byId.set(id, links);
      for (const member of conversation.members)
        if (member.sharedWith.length === 0) this.#byContext.set(member.contextId, links);
      heldBytes = 0;
      return links;
    } catch (error) {
      if (!(error instanceof LedgerError) || signal.aborted || error.code === "UNAUTHENTICATED") throw error;
      graph.addGap(`no links were inferred in ${quote(contextId)}: ${error.message}`);
      return undefined;
    } finally {
      hold(-heldBytes);
    }
  }
}
