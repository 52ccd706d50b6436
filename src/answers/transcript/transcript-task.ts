/**
 * Reads a conversation, and makes the responses of ReadConversation.
 *
 * @module
 */

import type { ViewRequest } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { noConversation } from "../../readers/members.ts";
import type { RecordedPrices } from "../../readers/prices/own-price.ts";
import { withoutEstimates } from "../../readers/prices/pricer.ts";
import { pricerOf } from "../../readers/prices/pricer-of.ts";
import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { responsesOf } from "../../readers/transcript.ts";
import { type ChatHost, ChatReader } from "../chat-reader.ts";
import { readShownChat, type ViewCall } from "./read-view.ts";
import { type Formed, type ResponseForm, responseForms } from "./response-forms.ts";
import { stepRecordResponses } from "./step-record.ts";
import { viewResponses } from "./view-responses.ts";

interface TranscriptInput {
  readonly contextId: string;
  readonly view: ViewRequest | undefined;
  readonly stepRecord?: boolean;
  readonly form: ResponseForm;
  /** As `Pricer.own`. */
  readonly prices: RecordedPrices | undefined;
  /** Set if the host is to be told which chat it gives out. */
  readonly isLogged?: boolean;
}

interface TranscriptHost extends ChatHost, Pick<ViewCall, "latestOf" | "additionsOf"> {
  /** Names the nodes that have not answered so far. */
  gaps(): Promise<string[]>;
  /** Takes the ids of the chat's halves, and its user. */
  gives(ids: string[], user: string): Promise<void>;
}

export const transcriptTask: ReadingTask<
  TranscriptInput,
  AsyncGenerator<Formed<ResponseForm>, void>,
  TranscriptHost
> = {
  name: "transcript",
  async *run(call, { contextId, view, stepRecord, form, prices, isLogged }, host) {
    using reader = new ChatReader(call, host);
    const pricer = prices === undefined ? withoutEstimates : await pricerOf(prices);
    const viewCall = { reader, latestOf: host.latestOf, additionsOf: host.additionsOf, pricer };
    const { responses, keptBytes } = await (stepRecord === true
      ? stepRecordResponses(reader, contextId)
      : view === undefined
        ? transcriptResponses(viewCall, contextId)
        : viewResponses(viewCall, contextId, view));
    // A slow client must not keep the turn from other large reads.
    reader.release();
    call.hold(keptBytes);
    let isFirst = true;
    for (const response of responses) {
      if (response.summary?.problem === "") response.summary.problem = (await host.gaps()).join("; ");
      const { summary } = response;
      if (isLogged && summary?.id) await host.gives([summary.id, ...summary.twins], summary.user);
      yield responseForms[form](response, isFirst);
      isFirst = false;
    }
  },
};

async function transcriptResponses(call: ViewCall, contextId: string): ReturnType<typeof viewResponses> {
  const { halves, additions, keptBytes } = await readShownChat(call, contextId);
  const responses = responsesOf(halves, call.pricer, additions);
  if (responses === undefined) throw noConversation(contextId);
  return { responses, keptBytes };
}
