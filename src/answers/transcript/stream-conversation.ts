import { checkContextId } from "../../core/validate.ts";
import type { ReadConversationResponse, ViewRequest } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { streamTask } from "../../readers/threads/reading-task.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader, unansweredGaps } from "../scan-reader.ts";
import { latestOf } from "./read-view.ts";
import { type Formed, type ResponseForm, responseForms, undecodedResponse } from "./response-forms.ts";
import { transcriptTask } from "./transcript-task.ts";
import { checkViewRequest, isUnchanged, unchangedResponse } from "./view-responses.ts";

/** Yields the responses of ReadConversation. With `isBinary`, they are only fit for the binary encoding. */
export async function* streamConversation(
  call: ConversationCall,
  contextId: string,
  view?: ViewRequest,
  { isBinary = false, stepRecord = false } = {},
): AsyncGenerator<ReadConversationResponse, void> {
  if (!isBinary) return yield* streamInForm("message", call, contextId, view, stepRecord);
  for await (const bytes of streamInForm("protobuf", call, contextId, view, stepRecord))
    yield undecodedResponse(bytes);
}

/** Yields at the pace of the client. Throws LedgerError. */
export async function* streamInForm<Form extends ResponseForm>(
  form: Form,
  call: ConversationCall,
  contextId: string,
  view?: ViewRequest,
  stepRecord = false,
): AsyncGenerator<Formed<Form>, void> {
  checkContextId(contextId);
  if (view !== undefined) checkViewRequest(view);
  if (view !== undefined && (await isUnchanged(call.ledger, view)))
    return yield responseForms[form](unchangedResponse(), true) as Formed<Form>;
  using reader = new ScanReader(call);
  const reads = call.reads?.of("ReadConversation");
  const input = {
    contextId,
    view,
    stepRecord,
    form,
    prices: (await call.prices.load()).own,
    isLogged: reads !== undefined,
  };
  const responses = streamTask(transcriptTask, reader.reading, await reader.routeOf(contextId), input, {
    ...reader.chatHost,
    latestOf: (id) => latestOf(call.ledger, id),
    additionsOf: async (ids) => (await call.catalog?.additions(reader.reading, ids)) ?? [],
    gaps: async () => unansweredGaps(reader),
    gives: async (ids, user) => reads?.gives(ids.map((conversation) => ({ conversation, user }))),
  });
  reader.slot.onEndWhileWaiting(() => {
    responses.return().catch(reportError);
    reader[Symbol.dispose]();
  });
  for await (const response of responses) {
    reader.slot.waitForClient();
    yield response as Formed<Form>;
    await reader.slot.pause();
  }
}
