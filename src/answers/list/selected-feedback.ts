/**
 * With the filter `label`, the filter `feedback` applies to the turns that have the labels.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type FeedbackSummary, FeedbackSummarySchema } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { joinedStepFeedback } from "../../readers/feedback/of-steps.ts";
import type { Row } from "../../readers/rows/row.ts";
import { selectedSteps } from "./chat-steps.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./chat.ts";

/** Takes the feedback of the whole chat. Steps have no scores, so those stay. */
export function feedbackOfSelected(
  chat: Chat<Row>,
  whole: FeedbackSummary | undefined,
  question: Question,
): FeedbackSummary | undefined {
  if (whole === undefined || question.labels.length === 0) return whole;
  const { up, down, notes } = selectedSteps(chat, question)
    .flatMap(({ feedback }) => feedback ?? [])
    .reduce(joinedStepFeedback, { up: 0, down: 0, notes: 0 });
  if (up + down + notes + whole.scores === 0) return undefined;
  return create(FeedbackSummarySchema, { ...whole, thumbsUp: up, thumbsDown: down, notes });
}
