/**
 * Gives one search the texts of conversations, within a budget of bytes. Kept texts cost as much of it as their reading did, so that
 * hits and pages do not depend on earlier searches.
 *
 * @module
 */

import { LedgerPort, type ReadingCall } from "../../../readers/ledger-port.ts";
import { readConversation } from "../../../readers/read-conversation.ts";
import { type ReadingTask, runTask } from "../../../readers/threads/reading-task.ts";
import { boundedCall, unlessUnreadable } from "./bounded-reads.ts";
import { Footprint } from "./footprint.ts";
import type { KeptTexts, TextReading } from "./kept-texts.ts";
import { type MessageTexts, messageTextsOf } from "./message-texts.ts";

export interface SearchCall extends ReadingCall {
  readonly keptTexts?: KeptTexts | undefined;
}

/** What the readers hold of one conversation. */
const heldBytesMax = 4 * 2 ** 20;

export const messageTextsTask: ReadingTask<string, Promise<MessageTexts[] | undefined>> = {
  name: "message texts",
  run: (call, id) => readMessages({ ...call, readsAhead: false, threadReaders: undefined }, id),
};

export class TextReader {
  readonly #call: SearchCall;
  #room: number;

  constructor(call: SearchCall, bytesMax: number) {
    this.#call = call;
    this.#room = bytesMax;
  }

  /** Returns undefined for a conversation that is too large or unreadable. Rejects only if the search has ended. */
  async messagesOf(id: string, bytesMax: number): Promise<readonly MessageTexts[] | undefined> {
    const bound = Math.min(bytesMax, this.#room);
    if (bound < 0) return undefined;
    const reading = await unlessUnreadable(this.#call, this.#keptOrRead(id, bound));
    let bytes = 0;
    for (const pageBytes of reading?.footprint.pageBytes ?? []) {
      if (bytes > bound) return undefined;
      bytes += pageBytes;
      this.#room -= pageBytes;
    }
    return reading?.messages;
  }

  async #keptOrRead(id: string, bound: number): Promise<TextReading> {
    const call = this.#call;
    const names = await call.attributeNames?.load();
    const kept = call.keptTexts?.get(id);
    const fits = kept !== undefined && Bun.deepEquals(kept.names, names) && decides(kept, bound);
    if (fits && (await kept.footprint.holdsFor(call))) return kept;
    const keep = call.keptTexts?.keeperOf(id);
    const footprint = new Footprint();
    const recorded = boundedCall({ ...call, ledger: footprint.recording(call.ledger) }, bound);
    const reading = { footprint, names, messages: await runTask(messageTextsTask, recorded, id, id) };
    if (decides(reading, bound)) keep?.(reading);
    return reading;
  }
}

/** True if it has the messages, or shows that they are beyond the bound. */
function decides({ messages, footprint }: TextReading, bound: number): boolean {
  return messages !== undefined || footprint.pageBytes.reduce((sum, bytes) => sum + bytes, 0) > bound;
}

async function readMessages(call: ReadingCall, id: string): Promise<MessageTexts[] | undefined> {
  using port = new LedgerPort(call);
  const read = readConversation(port.reads(id, { bytes: heldBytesMax }), id, port.options);
  const conversation = await unlessUnreadable(call, read);
  if (conversation === undefined) return undefined;
  const messages: MessageTexts[] = [];
  for (const message of conversation.messages) {
    messages.push(messageTextsOf(message));
    await call.pause();
  }
  return messages;
}
