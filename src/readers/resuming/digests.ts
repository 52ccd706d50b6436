/**
 * The digests by which a resume point knows the messages of its closed turns.
 *
 * @module
 */

import { contentKeyOf } from "../formats/history-order.ts";
import type { Message } from "../message.ts";

/** Is equal for a message and its copy in a later state of the conversation. */
export function digestOf({ messageId, parts }: Message): number {
  return hashOf(`message ${messageId} ${contentKeyOf({ role: "", parts })}`);
}

/** Readers and steps join the messages that share one of these ids, however far apart they are. */
export function idDigestsOf({ messageId, responseId, originId, parts }: Message): number[] {
  const callIds = parts.flatMap((part) =>
    part.kind === "call" ? part.id : part.kind === "result" ? part.callId : [],
  );
  return [...new Set([messageId, responseId, originId, ...callIds])].flatMap((id) => (id ? hashOf(id) : []));
}

export function hashOf(text: string): number {
  return Number(Bun.hash.wyhash(text) >> 11n);
}
