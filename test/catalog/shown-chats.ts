/**
 * Shows chats with and without the kept readers, and counts the entries that are decoded.
 *
 * @module
 */

import { spyOn } from "bun:test";
import type { ConversationCall } from "../../src/answers/conversation-call.ts";
import { ScanReader } from "../../src/answers/scan-reader.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { ConversationReader } from "../../src/readers/formats/conversation-reader.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { ChatReader } from "../../src/answers/chat-reader.ts";
import { streamConversation } from "../../src/answers/transcript/stream-conversation.ts";

export async function halvesOf(call: ConversationCall, id: string): Promise<Conversation[]> {
  using scan = new ScanReader(call);
  using reader = new ChatReader(scan.reading, scan.chatHost);
  return (await reader.readChat(id)).halves;
}

/** Leaves out the functions of spans. */
export function plain(halves: readonly Conversation[]): unknown {
  return structuredClone(
    halves.map(({ spans, ...half }) => ({
      ...half,
      spans: spans?.map(({ contextId, sequence }) => [contextId, sequence]),
    })),
  );
}

/** Returns the halves, or the reason of the refusal. */
export function shown(call: ConversationCall, id: string): Promise<unknown> {
  return orReason(halvesOf(call, id).then(plain));
}

export function shownAfresh(call: ConversationCall, id: string): Promise<unknown> {
  return shown({ ...call, readers: undefined }, id);
}

export async function decodedBy(work: () => Promise<unknown>): Promise<number> {
  using add = spyOn(ConversationReader.prototype, "add");
  await work();
  return add.mock.calls.length;
}

/** Returns the responses of ReadConversation, or the reason of the refusal. Unlike `shown`, it uses the reading threads of the call. */
export function transcriptOf(call: ConversationCall, id: string): Promise<unknown> {
  return orReason(Array.fromAsync(streamConversation(call, id)));
}

async function orReason(answer: Promise<unknown>): Promise<unknown> {
  try {
    return await answer;
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    return error.facts.reason;
  }
}
