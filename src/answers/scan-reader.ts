/**
 * Reads conversations for one call of a server. The call has a place among the scans, and shares their time and memory.
 *
 * @module
 */

import { RelatedRows } from "../indexes/catalog/related-rows.ts";
import type { Row } from "../readers/rows/row.ts";
import { silentNodesGap } from "../core/parsed-sentences.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { checkContextId } from "../core/validate.ts";
import { withFeedback } from "../readers/feedback/read.ts";
import type { ReadConversationResponse } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { Pricer } from "../readers/prices/pricer.ts";
import type { ScanSlot } from "./scan/scan-pool.ts";
import type { ConversationCall } from "./conversation-call.ts";
import type { Conversation } from "../readers/conversation.ts";
import { LedgerPort, type ReadingCall } from "../readers/ledger-port.ts";
import { conversationIdOf, noConversation } from "../readers/members.ts";
import { responsesOf } from "../readers/transcript.ts";
import { readWhole } from "../readers/shared-reading.ts";
import { orderedHalves } from "../readers/twins/step-pairs.ts";

export class ScanReader extends LedgerPort {
  readonly slot: ScanSlot;
  readonly reading: ReadingCall;
  /** The nodes that have not answered a list. */
  readonly unanswered = new Set<string>();
  readonly #related: RelatedRows;

  /** Throws UNAVAILABLE if the caller has no room. */
  constructor({ pool, ledger, catalog, readers, holder, signal }: ConversationCall) {
    const slot = pool.open(holder, signal);
    const onUnanswered = (nodes: readonly string[]): void =>
      nodes.forEach((node) => this.unanswered.add(node));
    const reading = { ...slot.reading, ledger, readers, onUnanswered };
    super(reading);
    this.#related = new RelatedRows(reading, catalog);
    this.slot = slot;
    this.reading = reading;
  }

  /** Returns the main context of a member, and the ordered halves of its chat if that has several. Rejects with LedgerError. */
  async chatOf(contextId: string): Promise<{ readonly id: string; readonly halves: readonly Row[] }> {
    const id = await conversationIdOf(this.outlines(), contextId);
    if (id === undefined) throw noConversation(contextId);
    // The search for relatives may need the turn of large reads itself.
    if (this.hasTurn) this.release();
    const rows = await this.#related.of(tracePrefixOf(id) === undefined ? [id] : []);
    const halves = [id, ...(rows.get(id)?.twins ?? [])].flatMap((each) => rows.get(each) ?? []);
    return { id, halves: halves.length > 1 ? orderedHalves(halves) : [] };
  }

  /** Reads each half of the chat of a member, with its feedback. Rejects with LedgerError. */
  async readChat(
    contextId: string,
  ): Promise<{ readonly halves: Conversation[]; readonly keptBytes: number }> {
    const { id, halves: rows } = await this.chatOf(contextId);
    const ids = rows.length === 0 ? [id] : rows.map((row) => row.id);
    const readings = await readWhole(this, ids, { isShown: true });
    const read = readings.flatMap(({ conversation }) => conversation ?? []);
    const halves = await Array.fromAsync(read, (half) => withFeedback(this, half, { acceptsGaps: true }));
    return { halves, keptBytes: readings.reduce((sum, { kept }) => sum + kept.bytes, 0) };
  }

  override [Symbol.dispose](): void {
    this.slot[Symbol.dispose]();
    this.release();
  }
}

/** Yields the responses of ReadConversation at the pace of the client. Throws LedgerError. */
export async function* streamConversation(
  call: ConversationCall,
  contextId: string,
): AsyncGenerator<ReadConversationResponse, void> {
  checkContextId(contextId);
  using reader = new ScanReader(call);
  const responses = await responsesFrom(reader, contextId, await call.prices.load());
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

async function responsesFrom(
  reader: ScanReader,
  contextId: string,
  pricer: Pricer,
): Promise<Generator<ReadConversationResponse, void>> {
  const { halves, keptBytes } = await reader.readChat(contextId);
  const responses = responsesOf(halves, pricer);
  if (responses === undefined) throw noConversation(contextId);
  // A slow client must not keep the turn from other large reads.
  reader.release();
  reader.slot.hold("value", keptBytes);
  return responses;
}

export function unansweredGaps({ unanswered }: ScanReader): string[] {
  return [...unanswered].map((node) => silentNodesGap([node], "contexts stored only there are lacking"));
}
