/**
 * Reads a whole chat within a task, which has no catalog of its own.
 *
 * @module
 */

import type { Conversation } from "../readers/conversation.ts";
import { withFeedback } from "../readers/feedback/read.ts";
import { LedgerPort, type ReadingCall } from "../readers/ledger-port.ts";
import { conversationIdOf, noConversation } from "../readers/members.ts";
import { readWhole } from "../readers/shared-reading.ts";
import type { ReadingTask } from "../readers/threads/reading-task.ts";

export interface ChatHost {
  /** Takes a main context. Returns the ordered halves of its chat, or only that context. */
  halfIdsOf(id: string): Promise<string[]>;
}

/** Finds the main context of a member. */
export const ownerTask: ReadingTask<string, Promise<string | undefined>> = {
  name: "owner",
  async run(call, contextId) {
    using port = new LedgerPort(call);
    return await conversationIdOf(port.outlines(), contextId);
  },
};

export class ChatReader extends LedgerPort {
  readonly reading: ReadingCall;
  readonly #host: ChatHost;

  constructor(reading: ReadingCall, host: ChatHost) {
    super(reading);
    this.reading = reading;
    this.#host = host;
  }

  /** Reads each half of the chat of a member, with its feedback. Rejects with LedgerError. */
  async readChat(
    contextId: string,
  ): Promise<{ readonly halves: Conversation[]; readonly keptBytes: number }> {
    const ids = await this.#host.halfIdsOf(await mainContextOf(this, contextId));
    const readings = await readWhole(this, ids, { isShown: true });
    const read = readings.flatMap(({ conversation }) => conversation ?? []);
    const halves = await Array.fromAsync(read, (half) => withFeedback(this, half, { acceptsGaps: true }));
    return { halves, keptBytes: readings.reduce((sum, { kept }) => sum + kept.bytes, 0) };
  }
}

/** Gives up the turn of large reads, which the search for relatives may need next. Rejects with LedgerError. */
export async function mainContextOf(port: LedgerPort, contextId: string): Promise<string> {
  const id = await conversationIdOf(port.outlines(), contextId);
  if (id === undefined) throw noConversation(contextId);
  if (port.hasTurn) port.release();
  return id;
}
