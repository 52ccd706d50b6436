/**
 * Finds the note of feedback that has the words of a query.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type ConversationMatch,
  ConversationMatchSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { placedFeedback } from "../../readers/feedback/targets.ts";
import type { AllWords } from "./all-words.ts";

/** The match has the place of the message that the note is about. With a user, only notes on that user's turns count. */
export async function matchingNote(
  chat: Conversation,
  user: string | undefined,
  words: AllWords,
  pause: () => Promise<void> | undefined,
): Promise<ConversationMatch | undefined> {
  for (const { feedback, message } of placedFeedback(chat)) {
    if (feedback.note === undefined || (user !== undefined && message?.user !== user)) continue;
    const excerpt = await words.sentenceIn(feedback.note, pause);
    const { contextId = chat.id, sequence = 0n } = feedback.message ?? {};
    if (excerpt !== undefined)
      return create(ConversationMatchSchema, { contextId, sequence, role: "note", excerpt });
  }
  return undefined;
}
