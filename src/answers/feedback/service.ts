/**
 * AddFeedback and ListFeedback. Both read the conversation, and reject with LedgerError.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { noConversation } from "../../readers/members.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader } from "../scan-reader.ts";
import { joinedChat } from "../../readers/twins/chat.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { checkContextId, checkIdempotencyKey } from "../../core/validate.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import type { AddFeedbackRequest, Feedback, MessagePlace } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { feedbackContextOf, feedbackOwnerOf } from "../../readers/feedback/contexts.ts";
import { type FeedbackRecord, isEmpty, recordOf, thumbs } from "../../readers/feedback/record.ts";
import { placedFeedback, type Target, Targets, wireFeedback } from "../../readers/feedback/targets.ts";
import { FeedbackWriter } from "./writer.ts";

export interface FeedbackRequest extends Omit<AddFeedbackRequest, keyof Message | "message"> {
  readonly message?: Omit<MessagePlace, keyof Message> | undefined;
}

export interface FeedbackCall extends ConversationCall {
  readonly pass: Pass;
  readonly unguarded: LateRecordParts;
}

export async function listFeedback(call: ConversationCall, conversationId: string): Promise<Feedback[]> {
  using reader = new ScanReader(call);
  return placedFeedback(await readChat(reader, conversationId)).map(({ feedback }) => feedback);
}

export async function addFeedback(call: FeedbackCall, request: FeedbackRequest): Promise<Feedback> {
  const { pass, unguarded, signal } = call;
  const record = checkedRecord(request);
  using reader = new ScanReader(call);
  const chat = await readChat(reader, request.conversationId);
  const targets = new Targets(chat);
  const target = targetOf(targets, request);
  // A thumb replaces only one with the same context and anchor, and the message may have moved since.
  const earlier = chat.feedback?.find((item) => item.anchor !== undefined && targets.of(item) === target);
  const contextId = earlier?.contextId ?? feedbackContextOf(chat.id);
  pass.demand(onContext("append", contextId));
  const ownerId = feedbackOwnerOf(contextId) ?? chat.id;
  const sizeRead = chat.members.find((member) => member.contextId === ownerId)?.size ?? 0n;
  const writer = new FeedbackWriter(pass, unguarded, signal);
  const stored = await writer.write({
    contextId,
    record: { ...record, anchor: earlier?.anchor ?? target.anchor },
    idempotencyKey: request.idempotencyKey,
    async findErasure() {
      const { records } = await writer.erasuresOf(ownerId);
      return records.find(
        ({ from, to, isWhole, sequence }) => from === 1 && (isWhole ? sequence : to) >= sizeRead,
      );
    },
  });
  if (stored === undefined) throw noConversation(request.conversationId);
  return wireFeedback(stored, target);
}

async function readChat(reader: ScanReader, contextId: string): Promise<Conversation> {
  checkContextId(contextId);
  const chat = joinedChat((await reader.readChat(contextId)).halves);
  if (chat === undefined) throw noConversation(contextId);
  return chat;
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

function targetOf(targets: Targets, { conversationId, message, responseId }: FeedbackRequest): Target {
  if (message !== undefined) {
    const { sequence, index } = message;
    const contextId = message.contextId || conversationId;
    const place = `${contextId}@${sequence}${index === undefined ? "" : `, index ${index}`}`;
    return targets.at(contextId, sequence, index) ?? refuseTarget("message", place);
  }
  if (responseId !== "") return targets.ofResponse(responseId) ?? refuseTarget("response_id", responseId);
  return targets.lastAnswer ?? refuseTarget("conversation_id", conversationId);
}

function refuseTarget(field: string, value: string): never {
  throw refused("MESSAGE_NOT_FOUND", `the conversation has no message for ${quote(value)}`, {
    field,
    value: value.slice(0, 64),
  });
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
