/**
 * AddFeedback and ListFeedback. Both read the conversation, and reject with LedgerError.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import { noConversation } from "../../readers/members.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader } from "../scan-reader.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { checkContextId, checkIdempotencyKey } from "../../core/validate.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import type { AddFeedbackRequest, Feedback } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { type FeedbackRecord, isEmpty, recordOf, thumbs } from "../../readers/feedback/record.ts";
import { wireFeedback } from "../../readers/feedback/targets.ts";
import { FeedbackWriter } from "./writer.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import { feedbackListTask, feedbackPlaceTask, type TargetRequest } from "./feedback-tasks.ts";

export interface FeedbackRequest extends Omit<AddFeedbackRequest, keyof Message | "message"> {
  readonly message?: TargetRequest["message"];
}

export interface FeedbackCall extends ConversationCall {
  readonly pass: Pass;
  readonly unguarded: LateRecordParts;
}

export async function listFeedback(call: ConversationCall, conversationId: string): Promise<Feedback[]> {
  checkContextId(conversationId);
  using reader = new ScanReader(call);
  const route = await reader.routeOf(conversationId);
  return await runTask(feedbackListTask, reader.reading, route, conversationId, reader.chatHost);
}

export async function addFeedback(call: FeedbackCall, request: FeedbackRequest): Promise<Feedback> {
  const { pass, unguarded, signal } = call;
  const record = checkedRecord(request);
  const { conversationId, message, responseId } = request;
  checkContextId(conversationId);
  using reader = new ScanReader(call);
  const route = await reader.routeOf(conversationId);
  const wanted = { conversationId, message, responseId };
  const place = await runTask(feedbackPlaceTask, reader.reading, route, wanted, reader.chatHost);
  const { contextId, anchor, target, ownerId, sizeRead } = place;
  const scope = pass.may(onContext("append", contextId)) ? undefined : onContext("feedback", ownerId);
  if (scope !== undefined) for (const needed of [onContext("read", ownerId), scope]) pass.demand(needed);
  const writer = new FeedbackWriter(pass, unguarded, signal);
  const stored = await writer.write({
    contextId,
    record: { ...record, anchor },
    idempotencyKey: request.idempotencyKey,
    scope,
    async findErasure() {
      const { records } = await writer.erasuresOf(ownerId);
      return records.find(
        ({ from, to, isWhole, sequence }) => from === 1 && (isWhole ? sequence : to) >= sizeRead,
      );
    },
  });
  if (stored === undefined) throw noConversation(conversationId);
  return wireFeedback(stored, target);
}

function checkedRecord(request: FeedbackRequest): FeedbackRecord {
  const { thumb, score, name, label, note, message, responseId } = request;
  checkIdempotencyKey(request.idempotencyKey);
  if (thumb !== "" && !thumbs.some((each) => each === thumb))
    throw invalid("thumb", thumb, "is not known", "give up, down, or none to take a thumb back");
  if (score !== undefined && !Number.isFinite(score))
    throw invalid("score", String(score), "is not finite", "give a number such as 0.8");
  if (message !== undefined && responseId !== "")
    throw invalid("response_id", responseId, "is given with a message", "give only one of them");
  checkLength("name", name, limits.feedbackNameLengthMax);
  checkLength("label", label, limits.feedbackNameLengthMax);
  checkLength("note", note, limits.feedbackNoteLengthMax);
  const record = recordOf({ thumb, score, name, label, note: note.trim() });
  if (isEmpty(record))
    throw refused("PARAMETER_INVALID", "the feedback is empty", {
      field: "thumb",
      remedy: "give a thumb, a score, a label or a note",
    });
  return record;
}

function checkLength(field: string, { length: value }: string, limit: number): void {
  if (value <= limit) return;
  const facts = { field, value, limit, remedy: "shorten it" };
  throw refused("PARAMETER_INVALID", `${field} has ${value} characters, more than ${limit}`, facts);
}

function invalid(field: string, value: string, why: string, remedy: string): LedgerError {
  return refused("PARAMETER_INVALID", `${field} ${quote(value)} ${why}`, {
    field,
    value: value.slice(0, 64),
    remedy,
  });
}
