/**
 * Applies the filters of a list to one chat.
 *
 * @module
 */

import { summaryOfRows } from "../../catalog/line.ts";
import { quote } from "../../core/errors.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { ownTimesOf } from "../summary.ts";
import { joinedSteps } from "../twins/step-pairs.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./source.ts";

/** Without a summary or a gap, the chat is not listed. */
interface Verdict {
  readonly summary?: ConversationSummary;
  readonly gap?: string;
}

export function verdictOf(chat: Chat, question: Question): Verdict {
  const { listed, halves } = chat;
  const { source, user, failed, waiting, during, sinceNs, untilNs } = question;
  if (source !== "" && !halves.some((half) => (half.source ?? source) === source)) return {};
  const summary = summaryOfChat(chat);
  if (summary.updatedAtNs < sinceNs || (untilNs > 0n && summary.updatedAtNs >= untilNs)) return {};
  const gap = halves.find((half) => half.gap !== undefined)?.gap?.text;
  const undecided = (problem: string | undefined): Verdict =>
    problem === undefined ? {} : { gap: undecidedText(listed.id, problem) };
  if (listed.source === undefined || (during !== undefined && !hasTimeIn(chat, during)))
    return undecided(gap);
  const matches =
    (user === "" || halves.some(({ users }) => users.includes(user))) &&
    (!failed || summary.failed) &&
    (!waiting || summary.waitsFor !== "");
  // A caveat is about what was read, and leaves no filter undecided.
  if (!matches) return undecided(gap ?? halves.map(({ line }) => line.unread).find(Boolean));
  // An erasure by user must also find the traces and threads that have no messages.
  return halves.some(({ line }) => line.hasTalk) || summary.problem !== "" || user !== "" ? { summary } : {};
}

export function undecidedText(id: string, problem: string): string {
  return `${quote(id)} may be a conversation that belongs in the list: ${problem}`;
}

function summaryOfChat({ listed, halves }: Chat): ConversationSummary {
  const summary = summaryOfRows(halves);
  if (summary.id === listed.id) return summary;
  const twins = halves.filter((half) => half !== listed).map(({ id }) => id);
  return { ...summary, id: listed.id, source: listed.line.summary.source, twins };
}

function hasTimeIn({ listed, halves }: Chat, { firstMs, lastMs }: NonNullable<Question["during"]>): boolean {
  const lines = halves.map(({ line }) => line);
  const steps = halves.length > 1 ? joinedSteps(halves) : listed.steps;
  return ownTimesOf(lines, steps).some((timeMs) => timeMs >= firstMs && timeMs <= lastMs);
}
