/**
 * Reads conversations for one call of a server. The call has a place among the scans, and shares their time and memory.
 *
 * @module
 */

import { RelatedRows } from "../indexes/catalog/related-rows.ts";
import type { Row } from "../readers/rows/row.ts";
import { silentNodesGap } from "../core/parsed-sentences.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import type { ScanCall } from "./scan/scan.ts";
import type { ScanSlot } from "./scan/scan-slot.ts";
import type { ConversationCall } from "./conversation-call.ts";
import { LedgerPort, type ReadingCall } from "../readers/ledger-port.ts";
import { runTask } from "../readers/threads/reading-task.ts";
import { type ChatHost, mainContextOf, ownerTask } from "./chat-reader.ts";
import { orderedHalves } from "../readers/twins/step-pairs.ts";

export class ScanReader extends LedgerPort {
  readonly slot: ScanSlot;
  readonly reading: ReadingCall;
  /** The nodes that have not answered a list. */
  readonly unanswered = new Set<string>();
  readonly chatHost: ChatHost = {
    halfIdsOf: async (id) => {
      const halves = await this.#halvesOf(id);
      return halves.length === 0 ? [id] : halves.map((half) => half.id);
    },
  };
  readonly #related: RelatedRows;

  /** Throws UNAVAILABLE if the caller has no room. */
  constructor({
    pool,
    ledger,
    catalog,
    readers,
    holder,
    signal,
  }: ScanCall & Pick<ConversationCall, "readers">) {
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
    const id = await mainContextOf(this, contextId);
    return { id, halves: await this.#halvesOf(id) };
  }

  /** Returns the id that sends a task about a member to the thread of its chat. */
  async routeOf(contextId: string): Promise<string> {
    if ((this.reading.threads?.all.length ?? 1) === 1) return contextId;
    // The task meets a failure too, and may get past it.
    return (await runTask(ownerTask, this.reading, contextId, contextId).catch(() => undefined)) ?? contextId;
  }

  async #halvesOf(id: string): Promise<Row[]> {
    const rows = await this.#related.of(tracePrefixOf(id) === undefined ? [id] : []);
    return halvesIn((each) => rows.get(each), id);
  }

  override [Symbol.dispose](): void {
    this.slot[Symbol.dispose]();
    this.release();
  }
}

/** Returns the halves of a chat in their order, or none if the conversation has no twin. */
export function halvesIn(rowOf: (id: string) => Row | undefined, id: string): Row[] {
  const halves = [id, ...(rowOf(id)?.twins ?? [])].flatMap((each) => rowOf(each) ?? []);
  return halves.length > 1 ? orderedHalves(halves) : [];
}

export function unansweredGaps({ unanswered }: ScanReader): string[] {
  return [...unanswered].map((node) => silentNodesGap([node], "contexts stored only there are lacking"));
}
