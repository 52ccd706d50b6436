/**
 * Reads conversations for one call of a server. The call has a place among the scans, and shares their time and memory.
 *
 * @module
 */

import { checkContextId } from "../core/validate.ts";
import type { ReadConversationResponse } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { ScanSlot } from "../search/scan/scan-pool.ts";
import type { ScanCall } from "../search/scan/scan.ts";
import { LedgerPort } from "./ledger-port.ts";
import { conversationIdOf, noConversation } from "./members.ts";
import { readResponses } from "./transcript.ts";

export interface ConversationCall extends ScanCall {
  /** Restricted to the rights of the caller. */
  readonly ledger: LedgerApi;
}

export class ScanReader extends LedgerPort {
  readonly slot: ScanSlot;
  /** The nodes that have not answered a list. */
  readonly unanswered = new Set<string>();

  /** Throws UNAVAILABLE if the caller has no room. */
  constructor({ pool, ledger, holder, signal }: ConversationCall) {
    const slot = pool.open(holder, signal);
    const onUnanswered = (nodes: readonly string[]): void =>
      nodes.forEach((node) => this.unanswered.add(node));
    super({ ...slot.reading, ledger, onUnanswered });
    this.slot = slot;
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
  const responses = await responsesFrom(reader, contextId);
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
): Promise<Generator<ReadConversationResponse, void>> {
  const reads = reader.reads(contextId);
  const id = await conversationIdOf(reads, contextId);
  const responses = id === undefined ? undefined : await readResponses(reads, id, reader.options);
  if (responses === undefined) throw noConversation(contextId);
  // A slow client must not keep the turn from other large reads.
  reader.release();
  reader.slot.hold("value", reads.keptBytes);
  return responses;
}

export function unansweredGaps({ unanswered }: ScanReader): string[] {
  return [...unanswered].map(
    (node) => `node ${node} did not answer, so contexts stored only there are lacking`,
  );
}
