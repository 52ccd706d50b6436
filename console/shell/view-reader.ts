/**
 * Asks the server for the view of a conversation. Only the console makes this call, so the client has no method for it.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { viewVersion } from "../../src/answers/transcript/view-items.ts";
import { defaultBackoff } from "../../src/client/backoff.ts";
import { type RetryPolicy, withRetries } from "../../src/client/retry.ts";
import { ledgerTransport } from "../../src/client/transport.ts";
import {
  ConversationService,
  type ConversationSummary,
  type ViewChanges,
  type ViewRequestSchema,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";

export type ViewQuestion = Omit<MessageInitShape<typeof ViewRequestSchema>, "$typeName" | "version">;

export interface ViewAnswer extends ViewChanges {
  readonly summary: ConversationSummary | undefined;
}

export type ReadView = (
  contextId: string,
  question: ViewQuestion,
  signal: AbortSignal,
) => Promise<ViewAnswer>;

/** A call is repeated until it is aborted. */
export function viewReader(
  connection: Parameters<typeof ledgerTransport>[0] & Pick<RetryPolicy, "onRetry">,
): ReadView {
  const service = createClient(ConversationService, ledgerTransport(connection));
  const policy = {
    attemptsMax: Infinity,
    backoff: defaultBackoff,
    random: Math.random,
    onRetry: connection.onRetry,
  };
  return (contextId, question, signal) =>
    withRetries(policy, signal, async () => {
      const view = { ...question, version: viewVersion };
      const responses = await Array.fromAsync(service.readConversation({ contextId, view }, { signal }));
      const last = responses.at(-1)?.view;
      if (last === undefined)
        throw new Error("A server of an older version has answered. Try again when all are upgraded.");
      return {
        ...last,
        pieces: responses.flatMap((each) => each.view?.pieces ?? []),
        summary: responses[0]?.summary,
      };
    });
}
