/**
 * SetTitle. A title is stored as an item of feedback, so every erasure that takes a conversation's feedback takes it too, also that of
 * an earlier version, and no adapter meets it.
 *
 * @module
 */

import type { Message } from "@bufbuild/protobuf";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { checkContextId, checkIdempotencyKey } from "../../core/validate.ts";
import type { SetTitleRequest, SetTitleResponse } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { feedbackContextOf } from "../../readers/feedback/contexts.ts";
import { runTask } from "../../readers/threads/reading-task.ts";
import { ScanReader } from "../scan-reader.ts";
import { titlePlaceTask } from "./feedback-tasks.ts";
import { checkLength, demandScope, type FeedbackCall, writeFeedback } from "./service.ts";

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
  return { conversationId: found.ownerId, title: title || found.derivedTitle };
}

function checkedTitle(given: string): string {
  const title = given.toWellFormed().replaceAll(/\s+/g, " ").trim();
  checkLength("title", title, limits.titleLengthMax);
  if (/\p{Cc}/u.test(title))
    throw refused("PARAMETER_INVALID", `title ${quote(title)} has a control character`, {
      field: "title",
      value: title.slice(0, 64),
      remedy: "give one line of text",
    });
  return title;
}
