import { conversationSegmentOf } from "../conversations/formats/otel/pointers.ts";
import { LedgerPort, type ReadingCall } from "../conversations/ledger-port.ts";
import { readTrace } from "../conversations/members.ts";
import type { Entry } from "../core/entry.ts";
import { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { fieldValues } from "./documents/matcher.ts";

const traceBytesMax = 8 * 2 ** 20;

/** The conversations of the spans that one search meets. A span may inherit its conversation, so only its whole trace tells. */
export class TraceConversations {
  readonly #port: LedgerPort;
  /** By trace, and then by sequence. */
  readonly #ids = new Map<string, Map<number, string | undefined>>();
  #room: number = limits.searchReadBytesMax;

  constructor(call: ReadingCall) {
    const onRead = (bytes: number): void => {
      if ((this.#room -= bytes) < 0 || this.#port.heldBytes > traceBytesMax)
        throw refused("CONVERSATION_TOO_LARGE", "the search has read as much of traces as it may");
    };
    this.#port = new LedgerPort({ ...call, onRead });
  }

  /** Returns a name that no entry of another conversation has. A trace that is too large or damaged stands alone. */
  async of(contextId: string, entry: Entry): Promise<string> {
    if (tracePrefixOf(contextId) === undefined) return contextId;
    if (!this.#ids.has(contextId)) await this.#read(contextId, this.#ids.getOrInsert(contextId, new Map()));
    const id = this.#ids.get(contextId)?.get(entry.sequence);
    return id ?? [contextId, ...fieldValues(entry, "span.conversation")].join("\0");
  }

  async #read(contextId: string, ids: Map<number, string | undefined>): Promise<void> {
    if (this.#room < 0) return;
    try {
      const { spans, conversations } = await readTrace(this.#port, contextId);
      const named = Map.groupBy(conversations, conversationSegmentOf);
      for (const span of spans)
        for (const { sequence } of [span, ...span.logs])
          ids.set(Number(sequence), named.get(span.conversation ?? "")?.[0]);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
    } finally {
      this.#port.release();
    }
  }
}
