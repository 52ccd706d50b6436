/**
 * A row has the numbers and times of the steps that the filters select. In a list by user, a chat that unrelated users share has only
 * that user's words too.
 *
 * @module
 */

import type { Line, ListedRow } from "../../readers/rows/row.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation, PlacedMessage } from "../../readers/conversation.ts";
import { excerptsOfUser, summaryOfSteps } from "../../readers/summary.ts";
import { hasSeveralUsers, isShared } from "../steps/chat-selection.ts";
import type { Chat } from "./chat.ts";
import type { Question } from "./question.ts";

export function messagesOfUser(halves: readonly Conversation[], user: string): PlacedMessage[] {
  return halves
    .filter(({ users }) => users.includes(user))
    .flatMap(({ messages }) => messages.filter((message) => (message.user ?? user) === user));
}

/** Takes the summary of the whole chat. */
export function summaryOfSelected(
  whole: ConversationSummary,
  chat: Chat,
  { selection, user }: Question,
): ConversationSummary {
  const { halves } = chat;
  const isDivided = user !== "" && hasSeveralUsers(halves);
  if (!isDivided && selection.isPlainlyWhole(chat)) return whole;
  const selected = selection.stepsOf(chat);
  if (selected.isWhole && !isDivided) return whole;
  const words = isDivided && isShared(halves) && { user, ...excerptsOfUser(linesOfUser(halves, user), user) };
  return summaryOfSteps({ ...whole, ...words }, { ...selected, timesMs: selection.timesOf(chat) });
}

/** A half without users has the words of all. */
export function linesOfUser(halves: readonly ListedRow[], user: string): Line[] {
  return halves.filter(({ users }) => users.includes(user)).map(({ line }) => line);
}
