/**
 * AddFeedback and ListFeedback. Both read the conversation, and reject with LedgerError.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import type { Pass } from "../../record/access/pass.ts";
import { onContext, type Scope } from "../../record/access/scopes.ts";
import { noConversation } from "../../readers/members.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader } from "../scan-reader.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { userVoteName, voterOf } from "../../core/user-vote.ts";
import { checkContextId, checkIdempotencyKey } from "../../core/validate.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import type { AddFeedbackRequest, Feedback } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import {
  type FeedbackRecord,
  isEmpty,
  recordOf,
  type StoredFeedback,
  thumbs,
} from "../../readers/feedback/record.ts";
import { wireFeedback } from "../../readers/feedback/targets.ts";
import { FeedbackWriter } from "./writer.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import {
  feedbackListTask,
  type FeedbackPlace,
  feedbackPlaceTask,
  type TargetRequest,
} from "./feedback-tasks.ts";

export interface FeedbackRequest extends Omit<AddFeedbackRequest, keyof Message | "message"> {
  readonly message?: TargetRequest["message"];
}

export interface FeedbackCall extends ConversationCall {
  readonly pass: Pass;
  readonly unguarded: LateRecordParts;
}

interface NewFeedback {
  readonly conversationId: string;
  readonly place: FeedbackPlace;
  readonly record: FeedbackRecord;
  readonly idempotencyKey: string;
}

export async function listFeedback(call: ConversationCall, conversationId: string): Promise<Feedback[]> {
  checkContextId(conversationId);
  using reader = new ScanReader(call);
  const route = await reader.routeOf(conversationId);
  return await runTask(feedbackListTask, reader.reading, route, conversationId, reader.chatHost);
}

export async function addFeedback(call: FeedbackCall, request: FeedbackRequest): Promise<Feedback> {
  const contents = checkedRecord(request);
  const { conversationId, message, responseId, idempotencyKey } = request;
  checkContextId(conversationId);
  using reader = new ScanReader(call);
  const route = await reader.routeOf(conversationId);
  const voter = voterOf({ author: call.pass.caller.author, name: contents.name });
  const wanted = { conversationId, message, responseId, voter };
  const place = await runTask(feedbackPlaceTask, reader.reading, route, wanted, reader.chatHost);
  // A reviewer must not be able to replace the vote of the chat's user.
  if (voter === userVoteName && contents.thumb !== undefined)
    call.pass.demand(onContext("append", place.contextId));
  const record = { ...contents, anchor: place.anchor, messageId: message?.messageId };
  const stored = await writeFeedback(call, { conversationId, place, record, idempotencyKey });
  return wireFeedback(stored, place.target);
}

export async function writeFeedback(
  call: FeedbackCall,
  { conversationId, place, record, idempotencyKey }: NewFeedback,
): Promise<StoredFeedback> {
  const { contextId, ownerId, sizeRead } = place;
  const writer = new FeedbackWriter(call.pass, call.unguarded, call.signal);
  const stored = await writer.write({
    contextId,
    record,
    idempotencyKey,
    scope: demandScope(call, place),
    async findErasure() {
      const { records } = await writer.erasuresOf(ownerId);
      return records.find(
        ({ from, to, isWhole, sequence }) => from === 1 && (isWhole ? sequence : to) >= sizeRead,
      );
    },
  });
  if (stored === undefined) throw noConversation(conversationId);
  return stored;
}

/** Returns the scope that allows the feedback, or undefined if the caller may append to its context. */
export function demandScope(
  { pass }: FeedbackCall,
  { contextId, ownerId }: FeedbackPlace,
): Scope | undefined {
  if (pass.may(onContext("append", contextId))) return undefined;
  const scope = onContext("feedback", ownerId);
  for (const needed of [onContext("read", ownerId), scope]) pass.demand(needed);
  return scope;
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
  if (message?.messageId !== undefined) checkMessageId(message, message.messageId);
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

function checkMessageId(
  { contextId, sequence, index }: NonNullable<FeedbackRequest["message"]>,
  id: string,
): void {
  if (id === "") throw invalid("message_id", id, "is empty", "give the id of a message, or leave it out");
  if (contextId !== "" || sequence !== 0n || index !== undefined)
    throw invalid("message_id", id, "is given with the entry of a message", "give only one of them");
  checkLength("message_id", id, limits.feedbackMessageIdLengthMax);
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
