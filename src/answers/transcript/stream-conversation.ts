import { checkContextId } from "../../core/validate.ts";
import type { ReadConversationResponse, ViewRequest } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { noConversation } from "../../readers/members.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { responsesOf } from "../../readers/transcript.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader, unansweredGaps } from "../scan-reader.ts";
import { checkViewRequest, isUnchanged, unchangedResponse, viewResponses } from "./view-responses.ts";

/** Yields the responses of ReadConversation at the pace of the client. Throws LedgerError. */
export async function* streamConversation(
  call: ConversationCall,
  contextId: string,
  view?: ViewRequest,
): AsyncGenerator<ReadConversationResponse, void> {
  checkContextId(contextId);
  if (view !== undefined) checkViewRequest(view);
  if (view !== undefined && (await isUnchanged(call.ledger, view))) return yield unchangedResponse();
  using reader = new ScanReader(call);
  const pricer = await call.prices.load();
  const { responses, keptBytes } = await (view === undefined
    ? transcriptResponses(reader, contextId, pricer)
    : viewResponses({ reader, ledger: call.ledger, pricer }, contextId, view));
  // A slow client must not keep the turn from other large reads.
  reader.release();
  reader.slot.hold("value", keptBytes);
  reader.slot.onEndWhileWaiting(() => {
    responses.return();
    reader[Symbol.dispose]();
  });
  for (const response of responses) {
    if (response.summary?.problem === "") response.summary.problem = unansweredGaps(reader).join("; ");
    reader.slot.waitForClient();
    yield response;
    await reader.slot.pause();
  }
}

async function transcriptResponses(
  reader: ScanReader,
  contextId: string,
  pricer: Pricer,
): ReturnType<typeof viewResponses> {
  const { halves, keptBytes } = await reader.readChat(contextId);
  const responses = responsesOf(halves, pricer);
  if (responses === undefined) throw noConversation(contextId);
  return { responses, keptBytes };
}
