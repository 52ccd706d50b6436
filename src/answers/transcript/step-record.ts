/**
 * Answers a ReadConversation that asks for the record of a thread's steps, which a prune stores.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type ReadConversationResponse,
  ReadConversationResponseSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { firstLineOf, stepLineOf } from "../../readers/formats/langgraph/step-record.ts";
import type { LedgerPort } from "../../readers/ledger-port.ts";
import { readLean } from "../../readers/shared-reading.ts";
import { responseLength } from "../../readers/transcript.ts";

/** Reads the context as the catalog does, so the record has all steps that sums have. */
export async function stepRecordResponses(
  port: LedgerPort,
  contextId: string,
): Promise<{ responses: Generator<ReadConversationResponse, void>; keptBytes: number }> {
  const { conversation, kept } = await readLean(port, contextId, { cutsAtLimit: true });
  return { responses: responsesOf(conversation), keptBytes: kept.bytes };
}

function* responsesOf(conversation: Conversation | undefined): Generator<ReadConversationResponse, void> {
  if (conversation?.source !== "langgraph" || conversation.messages.length === 0) return;
  const user = conversation.users.length === 1 ? conversation.user : undefined;
  let stepRecord = firstLineOf(conversation.members[0]?.updatedAtNs ?? 0n);
  for (const message of conversation.messages) {
    stepRecord += stepLineOf(message, user);
    if (stepRecord.length < responseLength) continue;
    yield create(ReadConversationResponseSchema, { stepRecord });
    stepRecord = "";
  }
  yield create(ReadConversationResponseSchema, { stepRecord });
}
