/**
 * With `label`, `during` or `user`, the filter `feedback` applies to the selected steps, as the thumbs of a usage report do.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type FeedbackSummary, FeedbackSummarySchema } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { joinedStepFeedback } from "../../readers/feedback/of-steps.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./chat.ts";

/** Takes the feedback of the whole chat. Steps have no scores, so those stay. */
export function feedbackOfSelected(
  chat: Chat<Row>,
  whole: FeedbackSummary | undefined,
  question: Question,
): FeedbackSummary | undefined {
  if (whole === undefined || question.selection.stepsOf(chat).hasAll) return whole;
  const { up, down, notes } = question.selection
    .stepsOf(chat)
    .steps.flatMap(({ feedback }) => feedback ?? [])
    .reduce(joinedStepFeedback, { up: 0, down: 0, notes: 0 });
  if (up + down + notes + whole.scores === 0) return undefined;
  return create(FeedbackSummarySchema, { ...whole, thumbsUp: up, thumbsDown: down, notes });
}
