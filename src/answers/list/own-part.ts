/**
 * In a list by user, a chat of several users has the numbers of that user's turns. If the others are unrelated, it has only that
 * user's words too.
 *
 * @module
 */

import type { Line, ListedRow } from "../../readers/rows/row.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { keptText, type StepRow } from "../../readers/rows/step-rows.ts";
import type { Conversation, PlacedMessage } from "../../readers/conversation.ts";
import { excerptsOfUser, summaryOfSteps } from "../../readers/summary.ts";

export function hasSeveralUsers(halves: readonly ListedRow[]): boolean {
  return (
    halves.some((half) => half.users.length > 1 && half.steps[0]?.user !== undefined) || isShared(halves)
  );
}

export function isShared(halves: readonly ListedRow[]): boolean {
  return halves.some(({ line }) => line.byUser !== undefined);
}

/** Takes the steps of a whole chat. The empty `user` has all. */
export function stepsOfUser(steps: readonly StepRow[], user: string): readonly StepRow[] {
  if (user === "" || steps[0]?.user === undefined) return steps;
  const value = keptText(user);
  return steps.filter((step) => step.user === value);
}

export function messagesOfUser(halves: readonly Conversation[], user: string): PlacedMessage[] {
  return halves
    .filter(({ users }) => users.includes(user))
    .flatMap(({ messages }) => messages.filter((message) => (message.user ?? user) === user));
}

/** Takes the summary of the whole chat, its ordered halves and the user's steps. */
export function summaryOfUser(
  whole: ConversationSummary,
  halves: readonly ListedRow[],
  user: string,
  steps: readonly StepRow[],
): ConversationSummary {
  const words = isShared(halves) && { user, ...excerptsOfUser(linesOfUser(halves, user), user) };
  return summaryOfSteps({ ...whole, ...words }, steps);
}

/** A half without users has the words of all. */
export function linesOfUser(halves: readonly ListedRow[], user: string): Line[] {
  return halves.filter(({ users }) => users.includes(user)).map(({ line }) => line);
}
