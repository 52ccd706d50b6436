/**
 * SetTitle. A title is stored as an item of feedback, so every erasure that takes a conversation's feedback takes it too, also that of
 * an earlier version, and no adapter meets it.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { faultOfTitle, normalizedTitle } from "../../core/title.ts";
import { checkContextId, checkIdempotencyKey } from "../../core/validate.ts";
import type { SetTitleRequest, SetTitleResponse } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { feedbackContextOf } from "../../readers/feedback/contexts.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import { ScanReader } from "../scan-reader.ts";
import { titlePlaceTask } from "./feedback-tasks.ts";
import { demandScope, type FeedbackCall, writeFeedback } from "./service.ts";

/** Rejects with LedgerError. */
export async function setTitle(
  call: FeedbackCall,
  { conversationId, title: given, idempotencyKey }: Omit<SetTitleRequest, keyof Message>,
): Promise<Omit<SetTitleResponse, keyof Message>> {
  const title = checkedTitle(given);
  checkIdempotencyKey(idempotencyKey);
  checkContextId(conversationId);
  using reader = new ScanReader(call);
  const route = await reader.routeOf(conversationId);
  const found = await runTask(titlePlaceTask, reader.reading, route, conversationId, reader.chatHost);
  const place = { ...found, contextId: feedbackContextOf(found.ownerId) };
  // An application that sets the same title after each turn must not fill the context.
  if (found.setTitle === title) demandScope(call, place);
  else await writeFeedback(call, { conversationId, place, record: { source: "api", title }, idempotencyKey });
  if (title === "") call.reads?.write({ conversation: found.ownerId });
  return { conversationId: found.ownerId, title: title || found.derivedTitle };
}

function checkedTitle(given: string): string {
  const title = normalizedTitle(given);
  const fault = faultOfTitle(title);
  if (fault === undefined) return title;
  throw refused("PARAMETER_INVALID", fault, {
    field: "title",
    value: title.slice(0, 64),
    limit: limits.titleLengthMax,
    remedy: "give one short line",
  });
}
