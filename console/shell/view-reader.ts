/**
 * Asks the server for the view of a conversation. Only the console makes this call, so the client has no method for it.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { ConnectError, createClient } from "@connectrpc/connect";
import { viewVersion } from "../../src/answers/transcript/view-items.ts";
import { type Backoff, defaultBackoff } from "../../src/client/backoff.ts";
import { readFailure } from "../../src/client/failure.ts";
import { pause } from "../../src/client/pause.ts";
import { type RetryPolicy, waitBefore } from "../../src/client/retry.ts";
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
  /** The time of the attempt that succeeded. */
  readonly tookMs: number;
}

export type ReadView = (
  contextId: string,
  question: ViewQuestion,
  signal: AbortSignal,
) => Promise<ViewAnswer>;

interface ViewConnection extends Pick<RetryPolicy, "onRetry"> {
  readonly isHidden?: () => boolean;
}

/** A reading may have done much work before the server runs out of room for it. */
const overloadBackoff: Backoff = { firstMs: 1000, maxMs: 10_000 };
const hiddenCheckMs = 200;

/** A call is repeated until it is aborted, but not while the page is hidden. */
export function viewReader(connection: Parameters<typeof ledgerTransport>[0] & ViewConnection): ReadView {
  const service = createClient(ConversationService, ledgerTransport(connection));
  const policy = { attemptsMax: Infinity, random: Math.random, onRetry: connection.onRetry };
  const readOnce: ReadView = async (contextId, question, signal) => {
    const beganMs = performance.now();
    const view = { ...question, version: viewVersion };
    const responses = await Array.fromAsync(service.readConversation({ contextId, view }, { signal }));
    const last = responses.at(-1)?.view;
    if (last === undefined) throw new Error("The answer has no view of the conversation.");
    return {
      ...last,
      pieces: responses.flatMap((each) => each.view?.pieces ?? []),
      summary: responses[0]?.summary,
      tookMs: performance.now() - beganMs,
    };
  };
  return async (contextId, question, signal) => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await readOnce(contextId, question, signal);
      } catch (error) {
        signal.throwIfAborted();
        const failure = readFailure(error);
        if (!(error instanceof ConnectError && failure.transient)) throw error;
        const backoff = failure.reason === "OVERLOADED" ? overloadBackoff : defaultBackoff;
        await waitBefore({ ...policy, backoff }, signal, failure, attempt);
        while (connection.isHidden?.() === true) await pause(hiddenCheckMs, signal);
      }
    }
  };
}
