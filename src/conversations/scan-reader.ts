/**
 * Reads conversations for one call of a server. The call has a place among the scans, and shares their time and memory.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { shares } from "../core/memory-shares.ts";
import { refused } from "../core/reasons.ts";
import { checkContextId } from "../core/validate.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ReadConversationResponse } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { ScanSlot } from "../search/scan/scan-pool.ts";
import type { ScanCall } from "../search/scan/scan.ts";
import type { ConversationPort } from "./conversation.ts";
import { sizeOf } from "./entry-size.ts";
import { readLimits } from "./formats/conversation-reader.ts";
import { ledgerPort } from "./ledger-port.ts";
import { conversationIdOf } from "./members.ts";
import { readResponses } from "./transcript.ts";

export interface ConversationCall extends ScanCall {
  /** Restricted to the rights of the caller. */
  readonly ledger: LedgerApi;
}

interface OpenContext {
  readonly entries: Entry[];
  readonly rest: AsyncIterator<Entry>;
  /** The read that is running. It stays once it has found the end, or has failed. */
  next?: Promise<boolean> | undefined;
}

const holdStepBytes = 256 * 1024;

export class ScanReader implements Disposable {
  readonly slot: ScanSlot;
  /** The nodes that have not answered a list. */
  readonly unanswered = new Set<string>();
  /** A server with little memory takes less than `readLimits`. */
  readonly options = {
    entries: readLimits.entries,
    bytes: Math.min(readLimits.bytes, shares.scansBytes / 2),
    marksWithheld: true,
    pause: () => (this.slot.mustPause ? this.slot.pause() : undefined),
  };
  readonly #port: ConversationPort;
  readonly #contexts = new Map<string, OpenContext>();
  #bytes = 0;
  #heldBytes = 0;

  /** Throws UNAVAILABLE if the caller has no room. */
  constructor({ pool, ledger, holder, signal }: ConversationCall) {
    this.slot = pool.open(holder, signal);
    const onUnanswered = (nodes: readonly string[]): void =>
      nodes.forEach((node) => this.unanswered.add(node));
    this.#port = ledgerPort(ledger, { signal, holder, onUnanswered });
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#port.contexts(prefix);
  }

  /** Each entry is read once, and held until `release`. */
  async *entries(contextId: string, after: bigint): AsyncGenerator<Entry, void> {
    const context = this.#contexts.get(contextId) ?? {
      entries: [],
      rest: this.#port.entries(contextId, 0n)[Symbol.asyncIterator](),
    };
    this.#contexts.set(contextId, context);
    for (
      let at = 0;
      at < context.entries.length || (await (context.next ??= this.#readNext(context)));
      at++
    ) {
      if (this.slot.mustPause) await this.slot.pause();
      const entry = context.entries[at];
      if (entry !== undefined && entry.sequence > after) yield entry;
    }
  }

  async #readNext(context: OpenContext): Promise<boolean> {
    const next = await context.rest.next();
    if (next.done === true) return false;
    this.#bytes += sizeOf(next.value);
    if (this.#bytes > this.#heldBytes)
      this.slot.hold("value", (this.#heldBytes = this.#bytes + holdStepBytes));
    context.entries.push(next.value);
    context.next = undefined;
    return true;
  }

  release(): void {
    this.#contexts.clear();
    this.#bytes = this.#heldBytes = 0;
    this.slot.hold("value", 0);
  }

  [Symbol.dispose](): void {
    this.#contexts.clear();
    this.slot[Symbol.dispose]();
  }
}

/** Yields the responses of ReadConversation at the pace of the client. Throws LedgerError. */
export async function* streamConversation(
  call: ConversationCall,
  contextId: string,
): AsyncGenerator<ReadConversationResponse, void> {
  checkContextId(contextId);
  using reader = new ScanReader(call);
  const id = await conversationIdOf(reader, contextId);
  const responses = id === undefined ? undefined : await readResponses(reader, id, reader.options);
  if (responses === undefined) {
    const message = `no conversation has the context ${quote(contextId)}, or it is erased`;
    throw refused("CONVERSATION_NOT_FOUND", message, { field: "context_id" });
  }
  reader.slot.onEndWhileWaiting(() => {
    responses.return();
    reader[Symbol.dispose]();
  });
  for (const response of responses) {
    if (response.summary?.problem === "") response.summary.problem = unansweredGaps(reader).join("; ");
    reader.slot.waitForClient();
    yield response;
    await reader.slot.pause();
  }
}

export function unansweredGaps({ unanswered }: ScanReader): string[] {
  return [...unanswered].map(
    (node) => `node ${node} did not answer, so contexts stored only there are lacking`,
  );
}
