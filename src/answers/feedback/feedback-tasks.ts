/**
 * The readings of a chat for AddFeedback and ListFeedback.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { Feedback, MessagePlace } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { feedbackContextOf, feedbackOwnerOf } from "../../readers/feedback/contexts.ts";
import type { Anchor } from "../../readers/feedback/record.ts";
import { placedFeedback, type Target, Targets } from "../../readers/feedback/targets.ts";
import { noConversation } from "../../readers/members.ts";
import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { joinedChat } from "../../readers/twins/chat.ts";
import { type ChatHost, ChatReader } from "../chat-reader.ts";

export interface TargetRequest {
  readonly conversationId: string;
  readonly message?: Omit<MessagePlace, keyof Message> | undefined;
  readonly responseId: string;
}

/** Where new feedback is stored. */
interface FeedbackPlace {
  readonly contextId: string;
  readonly anchor: Anchor;
  /** The message as it stands now. */
  readonly target: Pick<Target, "anchor">;
  /** The context whose erasure takes the feedback, and its size at the reading. */
  readonly ownerId: string;
  readonly sizeRead: bigint;
}

export const feedbackListTask: ReadingTask<string, Promise<Feedback[]>, ChatHost> = {
  name: "feedback list",
  async run(call, conversationId, host) {
    using reader = new ChatReader(call, host);
    return placedFeedback(await readChat(reader, conversationId)).map(({ feedback }) => feedback);
  },
};

export const feedbackPlaceTask: ReadingTask<TargetRequest, Promise<FeedbackPlace>, ChatHost> = {
  name: "feedback place",
  async run(call, request, host) {
    using reader = new ChatReader(call, host);
    const chat = await readChat(reader, request.conversationId);
    const targets = new Targets(chat);
    const target = targetOf(targets, request);
    const { anchor } = target;
    // A thumb replaces only one with the same context and anchor, and the message may have moved since.
    const earlier = chat.feedback?.find((item) => item.anchor !== undefined && targets.of(item) === target);
    const contextId = earlier?.contextId ?? feedbackContextOf(chat.id);
    const ownerId = feedbackOwnerOf(contextId) ?? chat.id;
    const sizeRead = chat.members.find((member) => member.contextId === ownerId)?.size ?? 0n;
    return { contextId, anchor: earlier?.anchor ?? anchor, target: { anchor }, ownerId, sizeRead };
  },
};

async function readChat(reader: ChatReader, contextId: string): Promise<Conversation> {
  const chat = joinedChat((await reader.readChat(contextId)).halves);
  if (chat === undefined) throw noConversation(contextId);
  return chat;
}

function targetOf(targets: Targets, { conversationId, message, responseId }: TargetRequest): Target {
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
