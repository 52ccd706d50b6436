/**
 * Tells apart the messages that one `UIMessage` is read as, in each of its versions.
 *
 * @module
 */

import type { Message } from "../../message.ts";

/** True for a call of the model that has said anything. */
export function isStep({ role, parts }: Message): boolean {
  return role === "assistant" && parts.some(({ kind }) => kind !== "notice");
}

/** Returns an id for each message of an answer, which it keeps while the answer grows. The first has that of the answer. */
export function idsWithin(id: string, messages: readonly Message[]): string[] {
  let number = 0;
  return messages.map((message, at) => {
    if (message.role === "assistant") number += 1;
    if (at === 0) return id;
    return message.role === "assistant" ? `${id} ${number}` : `${id} ${number} ${keyOf(message)}`;
  });
}

/** Names a message among those between two steps. Its first word is the kind. */
export function keyOf({ role, parts: [first], messageId }: Message): string {
  if (first?.kind === "result") return `result ${first.callId}`;
  if (first?.kind === "notice" && first.pause !== undefined)
    return `${first.pause.isAnswer ? "decision" : "request"} ${first.pause.question}`;
  return role === "user" ? `steering ${messageId}` : "rest";
}
