import { create } from "@bufbuild/protobuf";
import { refused } from "../../core/reasons.ts";
import { checkContextId } from "../../core/validate.ts";
import {
  type ListConversationsRequest,
  type ReadInputsRequest,
  type ReadInputsResponse,
  ReadInputsResponseSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { InputChangesSchema } from "../../gen/converge/ledger/v1/inputs_pb.ts";
import { streamTask } from "../../readers/threads/reading-task.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { questionOf } from "../list/question.ts";
import { ScanReader, unansweredGaps } from "../scan-reader.ts";
import type { Address } from "./chat-answers.ts";
import type { AnswerFilters } from "./flagged.ts";
import { inputsTask } from "./inputs-task.ts";
import { changesSinceReleaseBefore } from "./release-before.ts";

export interface InputsRequest extends Pick<ReadInputsRequest, "contextId" | "flaggedIn"> {
  readonly message?: Address | undefined;
}

/** Yields at the pace of the client. Throws LedgerError. */
export async function* streamInputs(
  call: ConversationCall,
  { contextId, message, flaggedIn }: InputsRequest,
): AsyncGenerator<ReadInputsResponse, void> {
  checkContextId(contextId);
  if (message !== undefined && flaggedIn !== undefined)
    throw refused("PARAMETER_INVALID", "message and flagged_in are both given", {
      field: "flagged_in",
      remedy: "give only one of them",
    });
  const address = message && {
    contextId: message.contextId || contextId,
    sequence: message.sequence,
    index: message.index,
  };
  const filters = flaggedIn && filtersOf(flaggedIn);
  using reader = new ScanReader(call);
  const question = { contextId, address, filters, prices: (await call.prices.load()).own };
  const inputs = streamTask(
    inputsTask,
    reader.reading,
    await reader.routeOf(contextId),
    question,
    reader.chatHost,
  );
  reader.slot.onEndWhileWaiting(() => {
    inputs.return().catch(reportError);
    reader[Symbol.dispose]();
  });
  for await (const { input, releaseCall } of inputs) {
    input.caveats.push(...unansweredGaps(reader));
    const changes = releaseCall && (await changesSinceReleaseBefore(reader, call.catalog, releaseCall));
    if (changes !== undefined) input.changes = create(InputChangesSchema, changes);
    call.reads?.of("ReadInputs")?.gives([{ conversation: input.conversationId }]);
    reader.slot.waitForClient();
    yield create(ReadInputsResponseSchema, { input });
    await reader.slot.pause();
  }
}

function filtersOf(list: ListConversationsRequest): AnswerFilters {
  const { feedback, failed, tool, model, error, stepKind, finish, labels, user, during } = questionOf(list);
  return { feedback, failed, tool, model, error, stepKind, finish, labels, user, during };
}
