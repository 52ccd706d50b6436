/**
 * Feedback in evidence. If a file has contexts of feedback, they are members, and each item is a message after the one that it is
 * about. So it is cited, selected and compared like any message.
 *
 * @module
 */

import { feedbackContextsOf, feedbackOwnerOf } from "../../readers/feedback/contexts.ts";
import { readAllFeedback } from "../../readers/feedback/read.ts";
import type { StoredFeedback } from "../../readers/feedback/record.ts";
import { Targets } from "../../readers/feedback/targets.ts";
import { ratingText } from "../../readers/feedback/text.ts";
import type {
  Conversation,
  ConversationPort,
  PlacedMessage,
  ReadMember,
} from "../../readers/conversation.ts";
import { unlessDenied } from "../../readers/members.ts";
import type { Part } from "../../readers/message.ts";
import { ContextReads } from "../../readers/read-context.ts";

/** Reads each context of feedback to its end. Replaced items are shown too, so that each depends on its own entry alone. */
export async function withFeedbackMessages(
  port: ConversationPort,
  chat: Conversation,
): Promise<Conversation> {
  const targets = new Targets(chat);
  const members: ReadMember[] = [];
  const items: StoredFeedback[] = [];
  for (const contextId of candidatesOf(chat)) {
    const all = (await unlessDenied(readAllFeedback(port, contextId))) ?? [];
    const owner = chat.members.find((member) => member.contextId === feedbackOwnerOf(contextId));
    const isShared = (owner?.sharedWith.length ?? 0) > 0;
    const own = isShared ? all.filter((item) => targets.of(item) !== undefined) : all;
    if (own.length === 0) continue;
    members.push(await memberOf(port, contextId, own));
    items.push(...own);
  }
  const byMessage = Map.groupBy(items, (item) => targets.of(item)?.message);
  const feedbackOn = (message?: PlacedMessage): PlacedMessage[] =>
    byMessage.get(message)?.map(messageOf) ?? [];
  // At the end, feedback on the whole chat would seem to be about its last message.
  const messages = [
    ...feedbackOn(),
    ...chat.messages.flatMap((message) => [message, ...feedbackOn(message)]),
  ];
  return { ...chat, members: [...chat.members, ...members], messages };
}

/** An extract withholds the markers of traces, so each trace is a candidate. */
function candidatesOf({ source, members }: Conversation): Set<string> {
  const owners = members.filter(({ role }) => ["main", "traced", "service", "trace"].includes(role));
  return new Set(
    owners.flatMap(({ contextId, role }) =>
      feedbackContextsOf(contextId, source === "otel" || role === "traced", []),
    ),
  );
}

/** Entries that the page does not show are foreign, so that a file names them and an extract leaves them out. */
async function memberOf(
  port: ConversationPort,
  contextId: string,
  shown: readonly StoredFeedback[],
): Promise<ReadMember> {
  const { contents } = await new ContextReads(port, contextId).context(contextId, "otel", {});
  const { size, updatedAtNs, erased, gaps, unreadable } = contents;
  const sequences = new Set(shown.map(({ sequence }) => sequence));
  const foreign = contents.foreign.filter((sequence) => !sequences.has(sequence));
  return {
    contextId,
    role: "feedback",
    sharedWith: [],
    size,
    updatedAtNs,
    erased,
    gaps,
    unreadable,
    foreign,
  };
}

function messageOf(item: StoredFeedback): PlacedMessage {
  const { contextId, sequence, timeNs, title, note = title } = item;
  const parts: Part[] = [
    { kind: "notice", text: title === undefined ? ratingText(item) : titleNoticeOf(item) },
  ];
  if (note) parts.push({ kind: "text", text: note });
  return { role: "feedback", contextId, sequence, timeNs, parts };
}

function titleNoticeOf({ title, author }: StoredFeedback): string {
  return (title === "" ? "title taken back" : "title") + (author && `, by ${author}`);
}
