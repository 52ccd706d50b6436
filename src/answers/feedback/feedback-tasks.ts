/**
 * The readings of a chat for AddFeedback, ListFeedback and SetTitle.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { voterOf } from "../../core/user-vote.ts";
import type { Feedback, MessagePlace } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { feedbackContextOf, feedbackOwnerOf } from "../../readers/feedback/contexts.ts";
import { withFeedback } from "../../readers/feedback/read.ts";
import type { Anchor, StoredFeedback } from "../../readers/feedback/record.ts";
import { placedFeedback, type Target, Targets } from "../../readers/feedback/targets.ts";
import { LedgerPort } from "../../readers/ledger-port.ts";
import { noConversation } from "../../readers/members.ts";
import { readLean } from "../../readers/shared-reading.ts";
import { titleExcerptOf } from "../../readers/summary.ts";
import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { joinedChat } from "../../readers/twins/chat.ts";
import { type ChatHost, ChatReader, mainContextOf } from "../chat-reader.ts";

export interface TargetRequest {
  readonly conversationId: string;
  readonly message?: Omit<MessagePlace, keyof Message> | undefined;
  readonly responseId: string;
  /** As `voterOf` gives it. */
  readonly voter: string;
}

/** Where new feedback is stored. */
export interface FeedbackPlace {
  readonly contextId: string;
  /** The context whose erasure takes the feedback, and its size at the reading. */
  readonly ownerId: string;
  readonly sizeRead: bigint;
}

interface AnchoredPlace extends FeedbackPlace {
  readonly anchor: Anchor;
  /** The message as it stands now. */
  readonly target: Pick<Target, "anchor" | "messageId">;
}

interface TitlePlace extends Omit<FeedbackPlace, "contextId"> {
  /** Empty if none is set. */
  readonly setTitle: string;
  readonly derivedTitle: string;
}

export const feedbackListTask: ReadingTask<string, Promise<Feedback[]>, ChatHost> = {
  name: "feedback list",
  async run(call, conversationId, host) {
    using reader = new ChatReader(call, host);
    return placedFeedback(await readChat(reader, conversationId)).map(({ feedback }) => feedback);
  },
};

export const feedbackPlaceTask: ReadingTask<TargetRequest, Promise<AnchoredPlace>, ChatHost> = {
  name: "feedback place",
  async run(call, request, host) {
    using reader = new ChatReader(call, host);
    const chat = await readChat(reader, request.conversationId);
    const targets = new Targets(chat);
    const target = targetOf(targets, request);
    const { anchor, messageId } = target;
    // A thumb replaces only one with the same context and anchor, and the message may have moved since.
    const anchored = chat.feedback?.filter((item) => item.anchor !== undefined) ?? [];
    const isById = request.message?.messageId !== undefined;
    const isOwnThumb = (item: StoredFeedback): boolean =>
      item.thumb !== undefined && voterOf(item) === request.voter;
    const earlier =
      anchored.findLast(
        (item) => isById && isOwnThumb(item) && targets.lastStepOf(targets.of(item)) === target,
      ) ?? anchored.find((item) => targets.of(item) === target);
    const contextId = earlier?.contextId ?? feedbackContextOf(chat.id);
    const ownerId = feedbackOwnerOf(contextId) ?? chat.id;
    const sizeRead = chat.members.find((member) => member.contextId === ownerId)?.size ?? 0n;
    return { contextId, anchor: earlier?.anchor ?? anchor, target: { anchor, messageId }, ownerId, sizeRead };
  },
};

/** A conversation of any size takes a title, so the texts of its messages are not read whole. */
export const titlePlaceTask: ReadingTask<string, Promise<TitlePlace>, ChatHost> = {
  name: "title place",
  async run(call, conversationId, host) {
    using port = new LedgerPort(call);
    const halves: Conversation[] = [];
    for (const id of await host.halfIdsOf(await mainContextOf(port, conversationId))) {
      const { conversation } = await readLean(port, id, { cutsAtLimit: true });
      if (conversation !== undefined)
        halves.push(await withFeedback(port, { ...conversation, messages: [] }, { acceptsGaps: false }));
      port.release();
    }
    const chat = joinedChat(halves);
    if (chat === undefined) throw noConversation(conversationId);
    return {
      ownerId: chat.id,
      sizeRead: chat.members[0]?.size ?? 0n,
      setTitle: chat.setTitle?.text ?? "",
      derivedTitle: titleExcerptOf(chat.title),
    };
  },
};

async function readChat(reader: ChatReader, contextId: string): Promise<Conversation> {
  const chat = joinedChat((await reader.readChat(contextId)).halves);
  if (chat === undefined) throw noConversation(contextId);
  return chat;
}

function targetOf(targets: Targets, { conversationId, message, responseId }: TargetRequest): Target {
  if (message?.messageId !== undefined)
    return targets.ofMessageId(message.messageId) ?? refuseTarget("message_id", message.messageId);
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
