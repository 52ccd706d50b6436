/**
 * Reads conversations for one call of a server. The call has a place among the scans, and shares their time and memory.
 *
 * @module
 */

import { RelatedRows } from "../indexes/catalog/related-rows.ts";
import type { Row } from "../readers/rows/row.ts";
import { silentNodesGap } from "../core/parsed-sentences.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { withFeedback } from "../readers/feedback/read.ts";
import type { ScanSlot } from "./scan/scan-pool.ts";
import type { ConversationCall } from "./conversation-call.ts";
import type { Conversation } from "../readers/conversation.ts";
import { LedgerPort, type ReadingCall } from "../readers/ledger-port.ts";
import { conversationIdOf, noConversation } from "../readers/members.ts";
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

export function unansweredGaps({ unanswered }: ScanReader): string[] {
  return [...unanswered].map((node) => silentNodesGap([node], "contexts stored only there are lacking"));
}
