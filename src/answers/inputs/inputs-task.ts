/**
 * Reads a chat once, and then the record of each call that is asked for.
 *
 * @module
 */

import type { ModelInput } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { noConversation } from "../../readers/members.ts";
import type { RecordedPrices } from "../../readers/prices/own-price.ts";
import { pricerOf } from "../../readers/prices/pricer-of.ts";
import { withoutEstimates } from "../../readers/prices/pricer.ts";
import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { joinedChat } from "../../readers/twins/chat.ts";
import { type ChatHost, ChatReader } from "../chat-reader.ts";
import type { Address } from "./chat-answers.ts";
import type { AnswerFilters } from "./flagged.ts";
import { ChatInputs } from "./model-input.ts";
import { hasChanges } from "./previous-call.ts";
import type { ReleaseCall } from "./release-call.ts";

interface InputsQuestion {
  readonly contextId: string;
  readonly address: Address | undefined;
  readonly filters: AnswerFilters | undefined;
  /** As `Pricer.own`. */
  readonly prices: RecordedPrices | undefined;
}

interface ReadInput {
  readonly input: ModelInput;
  /** Only for a single answer whose own chat shows no changes. */
  readonly releaseCall?: ReleaseCall | undefined;
}

export const inputsTask: ReadingTask<InputsQuestion, AsyncGenerator<ReadInput, void>, ChatHost> = {
  name: "inputs",
  async *run(call, { contextId, address, filters, prices }, host) {
    using reader = new ChatReader(call, host);
    const { halves, keptBytes } = await reader.readChat(contextId);
    const chat = joinedChat(halves);
    if (chat === undefined) throw noConversation(contextId);
    const inputs = new ChatInputs(
      reader,
      chat,
      prices === undefined ? withoutEstimates : await pricerOf(prices),
    );
    const single = filters === undefined ? await inputs.inputAt(address) : undefined;
    const releaseCall =
      single && !hasChanges(single.changes) ? await inputs.releaseCallAt(address) : undefined;
    // A slow client must not keep the turn from other large reads.
    reader.release();
    call.hold(keptBytes);
    if (single !== undefined) yield { input: single, releaseCall };
    if (filters === undefined) return;
    for await (const input of inputs.flaggedInputs(filters)) {
      reader.release();
      yield { input };
    }
  },
};
