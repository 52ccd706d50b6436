/**
 * Recognises the summaries that applications store as messages of the user, the assistant or the system.
 *
 * @module
 */

import type { Message } from "../../message.ts";

/** The words with which frameworks begin their own summaries. */
const frameworkOpening =
  /^(?:Summary of previous conversation:\n|For context, here is the conversation so far[^\n]*:\n|<CONVERSATION HISTORY>)/;
const heading =
  /^\W*(?:(?:here is|this is) (?:a|the) )?(?:(?:previous|earlier|prior|conversation|chat|context)[ _]){0,2}summary(?: ?[:>\]*\n]| so far| of .{0,24}(?:conversation|chat|messages|turns))/i;
const request = /^\W*(?:please )?summari[sz]e .{0,24}(?:conversation|chat)/i;

export function wordingOf({ parts }: Message): string {
  return parts.flatMap((part) => (part.kind === "text" ? part.text : [])).join("\n");
}

/** Gives a framework's own summary its role, wherever it stands. */
export function withSummaryRole(message: Message): Message {
  const [first] = message.parts;
  const isSummary = message.role !== "user" && first?.kind === "text" && frameworkOpening.test(first.text);
  return isSummary ? { ...message, role: "summary" } : message;
}

/** Only for a message that stands in the place of others: anywhere else a person may have written these words. */
export function isHeadedAsSummary(message: Message): boolean {
  return message.role === "summary" || heading.test(wordingOf(message));
}

export function asksForSummary(message: Message): boolean {
  return message.role === "user" && request.test(wordingOf(message));
}

/** Returns the roles of messages that the application has put before known ones: a summary, or its own input to the model. */
export function rolesOfInserted(messages: readonly Message[], replacesOthers: boolean): string[] {
  const isProse = ({ role, parts }: Message): boolean =>
    (role === "user" || role === "assistant") && parts.every(({ kind }) => kind !== "call");
  const hasSummary = replacesOthers || messages.some(asksForSummary);
  const summary =
    messages.findLast(isHeadedAsSummary) ?? (hasSummary ? messages.findLast(isProse) : undefined);
  return messages.map((message) =>
    message === summary ? "summary" : isProse(message) ? "prompt" : message.role,
  );
}
