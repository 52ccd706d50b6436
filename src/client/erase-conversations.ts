/**
 * Erases a conversation, or those of a user.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import { LedgerError } from "../core/errors.ts";
import type {
  EraseConversationsRequestSchema,
  ErasureService,
} from "../gen/converge/ledger/v1/erasure_pb.ts";
import {
  type ErasureEvent,
  type ErasureReport,
  ErasureReportBuilder,
  incompleteText,
} from "./erasure-report.ts";
import { streamErasure } from "./erasure-stream.ts";
import type { RetryPolicy } from "./retry.ts";
import {
  type Applications,
  checkedNamespaces,
  requireApplications,
  withApplications,
} from "./applications.ts";

type ErasureRequest = MessageInitShape<typeof EraseConversationsRequestSchema>;

export interface EraseConversationOptions {
  /** Plan and check the scopes, but erase nothing. */
  readonly dryRun?: boolean;
  /** At most 256 bytes. Every reader sees it, and it cannot be erased. */
  readonly reason?: string | undefined;
  /** Also erase the records of other conversations in shared traces, and other people's turns with the same conversation id. */
  readonly wholeTraces?: boolean | undefined;
  /** Erase only spans and log records. Stored chats stay. */
  readonly onlyTraces?: boolean;
  /** With `false`, the user's items in stores and the forks of conversations stay. */
  readonly related?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export type EraseUserOptions = EraseConversationOptions &
  Applications & {
    /** The namespaces of the user's items, such as `users/{user}`. They replace the guess from a store's words. */
    readonly namespaces?: readonly string[];
  };

export interface ConversationErasureCalls {
  /**
   * Erases a conversation, stored and traced, with its subagents. If unrelated users have its id, `user` says whose turns go. Throws
   * IncompleteErasureError if something may be left.
   */
  eraseConversation(
    id: string,
    options?: EraseConversationOptions & { readonly user?: string },
  ): Promise<ErasureReport>;
  /** Like `eraseConversation`, for all that `conversations({ user, prefix })` lists. */
  eraseUser(user: string, options: EraseUserOptions): Promise<ErasureReport>;
  /** Yields the events of one EraseConversations, which is not repeated after the first. Ending the loop stops the erasure. */
  erasureEvents(
    request: ErasureRequest,
    options?: Pick<EraseConversationOptions, "signal">,
  ): AsyncGenerator<ErasureEvent, void>;
}

/** An erasure has ended with gaps or pending nodes. */
export class IncompleteErasureError extends LedgerError {
  readonly report: ErasureReport;

  constructor(report: ErasureReport) {
    const remedy = "see gaps and pending in the report";
    super("UNAVAILABLE", incompleteText(report), { reason: "ERASURE_UNFINISHED", remedy });
    this.report = report;
  }
}

export function conversationErasureCalls(
  service: Client<typeof ErasureService>,
  policy: RetryPolicy,
): ConversationErasureCalls {
  function eventsOf(
    request: ErasureRequest,
    signal: AbortSignal | undefined,
    restarts: boolean,
  ): AsyncGenerator<ErasureEvent, void> {
    // A server of 0.7.0 leaves the user's items unless it is told to take them.
    const isDefault =
      request.related === undefined && request.conversationId === undefined && request.onlyTraces !== true;
    const sent = isDefault ? { ...request, related: true } : request;
    return streamErasure(
      { open: (cut) => service.eraseConversations(sent, { signal: cut }), policy, restarts },
      signal,
    );
  }

  async function erase(request: ErasureRequest, signal: AbortSignal | undefined): Promise<ErasureReport> {
    const builder = new ErasureReportBuilder(request.dryRun === true);
    for await (const event of eventsOf(request, signal, true)) builder.add(event);
    const report = builder.build();
    if (report.complete || report.dryRun) return report;
    throw new IncompleteErasureError(report);
  }

  return {
    async eraseConversation(conversationId, options = {}) {
      const { related, dryRun, reason, wholeTraces, onlyTraces, signal } = options;
      return await erase(
        {
          conversationId,
          ...defined({ user: options.user }),
          ...defined({ related, dryRun, reason, wholeTraces, onlyTraces }),
        },
        signal,
      );
    },
    async eraseUser(user, options) {
      requireApplications("eraseUser", options);
      const { prefix, related, dryRun, reason, wholeTraces, onlyTraces, signal } = options;
      const namespaces = checkedNamespaces(options.namespaces);
      const given = defined({ prefix, related, namespaces, dryRun, reason, wholeTraces, onlyTraces });
      return await withApplications(options, (field) => erase({ user, ...given, ...field }, signal));
    },
    erasureEvents(request, options = {}) {
      return eventsOf(request, options.signal, false);
    },
  };
}
