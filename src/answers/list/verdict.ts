/**
 * Applies the filters of a list to one chat.
 *
 * @module
 */

import { isListedElsewhere, isWorthListing, summaryOfRows } from "../../indexes/catalog/line.ts";
import { quote } from "../../core/errors.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { isCodingAgent } from "../../readers/formats/coding-agents.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { hasWantedSteps } from "./chat-steps.ts";
import { unknownFilesOf } from "./file-filter.ts";
import { undecidedText } from "./gaps.ts";
import { mayHideUser } from "./hidden-user.ts";
import { summaryOfSelected } from "./own-part.ts";
import type { Question } from "./question.ts";
import { feedbackOfSelected } from "./selected-feedback.ts";
import type { Chat } from "./chat.ts";

/** Without a summary or a gap, the chat is not listed. */
interface Verdict {
  readonly summary?: ConversationSummary;
  readonly gap?: string;
}

export async function verdictOf(call: ReadingCall, chat: Chat, question: Question): Promise<Verdict> {
  const { listed, halves } = chat;
  const { source, user, failed, waiting, selection, sinceNs, untilNs, files } = question;
  if (!selection.hasId(listed.id)) return {};
  if (files !== undefined && !halves.some((half) => half.source === undefined || isCodingAgent(half.source)))
    return {};
  if (source !== "" && !halves.some((half) => (half.source ?? source) === source)) return {};
  // An erasure or an export of a user is planned from the list by id. A download of answers adds a filter.
  const selectsAnswers = failed || question.error !== "" || question.finish !== "";
  const needsAll = user !== "" && question.order === "id" && !selectsAnswers;
  if (!needsAll && isListedElsewhere(halves, selection.overlapScope)) return {};
  const changedFile = files?.matchIn(chat);
  const whole = changedFile === undefined ? summaryOfChat(chat) : { ...summaryOfChat(chat), changedFile };
  const summary = summaryOfSelected(whole, chat, question);
  if (summary.updatedAtNs < sinceNs || (untilNs > 0n && summary.updatedAtNs >= untilNs)) return {};

  const undecided = (problem: string | undefined): Verdict =>
    problem === undefined ? {} : { gap: undecidedText(listed.id, problem) };
  const gaps = halves.flatMap(({ gap }) => gap ?? []);
  // All users of a conversation that is merely too large are known.
  const fault = gaps.find(({ cause }) => cause !== "too-large")?.text;
  const unread = halves.map(({ line }) => line.unread).find(Boolean);
  const isInPeriod = selection.isInPeriod(chat);
  if (listed.source === undefined || (!isInPeriod && gaps.length === 0)) return undecided(gaps[0]?.text);
  if (!selection.hasUser(halves))
    return undecided(fault ?? (unread && (await mayHideUser(call, halves, user)) ? unread : undefined));
  if (
    !isInPeriod ||
    (failed && !summary.failed) ||
    (waiting && summary.waitsFor === "") ||
    !hasWantedSteps(chat, question)
  )
    return undecided(gaps[0]?.text ?? unread);
  if (files !== undefined && changedFile === undefined)
    return undecided(gaps[0]?.text ?? unread ?? unknownFilesOf(chat));
  if (question.feedbackTest?.(feedbackOfSelected(chat, summary.feedback, question)) === false)
    return undecided(gaps[0]?.text);

  if (fault !== undefined) return { summary, gap: `${quote(listed.id)} could not be read whole: ${fault}` };
  // An erasure by user must also find the traces and threads that have no messages.
  return isWorthListing(halves) || user !== "" ? { summary } : {};
}

function summaryOfChat({ listed, halves }: Chat): ConversationSummary {
  const summary = summaryOfRows(halves);
  if (summary.id === listed.id) return summary;
  const twins = halves.filter((half) => half !== listed).map(({ id }) => id);
  return { ...summary, id: listed.id, source: listed.line.summary.source, twins };
}
