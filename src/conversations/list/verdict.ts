/**
 * Applies the filters of a list to one chat.
 *
 * @module
 */

import { summaryOfRows } from "../../catalog/line.ts";
import { quote } from "../../core/errors.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { ReadingCall } from "../ledger-port.ts";
import { ownTimesOf } from "../summary.ts";
import { joinedSteps } from "../twins/step-pairs.ts";
import { mayHideUser } from "./hidden-user.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./source.ts";

/** Without a summary or a gap, the chat is not listed. */
interface Verdict {
  readonly summary?: ConversationSummary;
  readonly gap?: string;
}

export async function verdictOf(call: ReadingCall, chat: Chat, question: Question): Promise<Verdict> {
  const { listed, halves } = chat;
  const { source, user, failed, waiting, during, sinceNs, untilNs } = question;
  if (source !== "" && !halves.some((half) => (half.source ?? source) === source)) return {};
  const summary = summaryOfChat(chat);
  if (summary.updatedAtNs < sinceNs || (untilNs > 0n && summary.updatedAtNs >= untilNs)) return {};

  const undecided = (problem: string | undefined): Verdict =>
    problem === undefined ? {} : { gap: undecidedText(listed.id, problem) };
  const gaps = halves.flatMap(({ gap }) => gap ?? []);
  // All users of a conversation that is merely too large are known.
  const fault = gaps.find(({ cause }) => cause !== "too-large")?.text;
  const unread = halves.map(({ line }) => line.unread).find(Boolean);
  const isInPeriod = during === undefined || hasTimeIn(chat, during);
  if (listed.source === undefined || (!isInPeriod && gaps.length === 0)) return undecided(gaps[0]?.text);
  if (user !== "" && !halves.some(({ users }) => users.includes(user)))
    return undecided(fault ?? (unread && (await mayHideUser(call, halves, user)) ? unread : undefined));
  if (!isInPeriod || (failed && !summary.failed) || (waiting && summary.waitsFor === ""))
    return undecided(gaps[0]?.text ?? unread);

  if (fault !== undefined) return { summary, gap: `${quote(listed.id)} could not be read whole: ${fault}` };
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
