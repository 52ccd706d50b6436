/**
 * Lists and reads conversations.
 *
 * @module
 */

import { type Client, Code, ConnectError } from "@connectrpc/connect";
import { limits } from "../core/limits.ts";
import type {
  ConversationMessage as WireMessage,
  ConversationService,
  ConversationSummary as WireSummary,
  ReadConversationResponse,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import { withJsonNumbers } from "./entry.ts";
import type { SendCall } from "./integrity-calls.ts";
import { boundOf, type PointInTime } from "./selection.ts";

export interface ConversationsOptions {
  readonly prefix?: string | undefined;
  readonly user?: string | undefined;
  /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `plain` or `otel`. */
  readonly source?: string | undefined;
  /** Bounds of `updated`: inclusive and exclusive. */
  readonly since?: PointInTime | undefined;
  readonly until?: PointInTime | undefined;
  /** Only conversations with a failure. */
  readonly failed?: boolean | undefined;
  /** Lists in the order of ids, which misses no conversation that grows meanwhile. */
  readonly byId?: boolean | undefined;
  /** At most this many: 20 unless given. `Infinity` lists all. */
  readonly limit?: number | undefined;
  /** `nextPageToken` of the previous page. */
  readonly pageToken?: string | undefined;
  /** Returns after this many of the server's pages, even if the page is not full. */
  readonly pagesMax?: number | undefined;
  /** Called with each of the server's pages, which may be short or empty. */
  readonly onPage?: ((page: ConversationPage) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ConversationPage {
  readonly conversations: ConversationSummary[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
  /** Why conversations may be lacking. Empty if none is. */
  readonly gaps: string[];
}

/** See docs/conversations.md. A text that the source does not have is empty. */
export interface ConversationSummary {
  readonly id: string;
  readonly source: string;
  readonly user: string;
  readonly firstQuestion: string;
  readonly turns: number;
  readonly toolCalls: number;
  readonly failures: number;
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly cost: number | undefined;
  readonly started: Date | undefined;
  readonly updated: Date | undefined;
  readonly erasedEntries: number;
  /** Why the other fields may be incomplete. */
  readonly problem: string;
}

export interface Transcript extends ConversationSummary {
  /** The contexts that belong to the conversation, the main one first. */
  readonly members: { context: string; role: string; size: bigint; sharedWith: string[] }[];
  readonly messages: TranscriptMessage[];
}

export interface TranscriptMessage {
  readonly context: string;
  readonly sequence: bigint;
  readonly role: string;
  readonly time: Date | undefined;
  readonly model: string;
  /** The subgraph or subagent. */
  readonly agent: string;
  /** `removed` or `branch`, if the framework's history no longer has the message. */
  readonly dropped: string;
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly parts: TranscriptPart[];
}

export interface TranscriptPart {
  /** `text`, `reasoning`, `call`, `result` (one without a call), `file`, `data`, `notice` or `gap`. */
  readonly kind: string;
  /** Of a call its arguments, and of a file its address. */
  readonly text: string;
  readonly name: string;
  readonly callId: string;
  readonly failed: boolean;
  readonly result: { context: string; sequence: bigint; text: string } | undefined;
}

export interface ConversationCalls {
  /** Returns a page of conversations, the newest first. It is full unless it is the last. */
  conversations(options?: ConversationsOptions): Promise<ConversationPage>;
  /** Reads the conversation that a context belongs to; throws NOT_FOUND if there is none. */
  conversation(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<Transcript>;
}

export function conversationCalls(
  service: Client<typeof ConversationService>,
  call: SendCall,
): ConversationCalls {
  return {
    async conversations({ limit = limits.conversationsDefault, pageToken = "", ...options } = {}) {
      if (!(limit >= 1 && Math.floor(limit) === limit))
        throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
      const { prefix = "", user = "", source = "", failed = false, byId = false } = options;
      if (options.user === "") throw new RangeError("user is empty: give a user's id, or leave it out");
      const [sinceNs, untilNs] = [boundOf("since", options.since), boundOf("until", options.until)];
      const filters = { prefix, user, source, failed, byId, sinceNs, untilNs };
      const conversations: ConversationSummary[] = [];
      const gaps = new Set<string>();
      let { pagesMax: pagesLeft = Infinity } = options;
      do {
        const size = Math.min(limit - conversations.length, limits.conversationsMax);
        const request = { ...filters, limit: size, pageToken };
        const page = await call(options.signal, (how) => service.listConversations(request, how)).catch(
          explain,
        );
        const found = page.conversations.map(readableSummary);
        pageToken = page.nextPageToken;
        options.onPage?.({ conversations: found, nextPageToken: pageToken, gaps: page.gaps });
        conversations.push(...found);
        for (const gap of page.gaps) gaps.add(gap);
      } while (pageToken !== "" && conversations.length < limit && (pagesLeft -= 1) > 0);
      return { conversations, nextPageToken: pageToken, gaps: [...gaps] };
    },
    conversation: (contextId, { signal } = {}) =>
      call(signal, async (how) => {
        const responses: ReadConversationResponse[] = [];
        for await (const response of service.readConversation({ contextId }, how)) responses.push(response);
        return readableTranscript(responses);
      }).catch(explain),
  };
}

export function readableSummary(summary: WireSummary): ConversationSummary {
  const { id, source, user, firstQuestion, turns, toolCalls, failures, cost, erasedEntries, problem } =
    summary;
  return {
    id,
    source,
    user,
    firstQuestion,
    turns,
    toolCalls,
    failures,
    ...tokensOf(summary),
    cost,
    started: dateOf(summary.startedAtNs),
    updated: dateOf(summary.updatedAtNs),
    erasedEntries,
    problem,
  };
}

export function readableTranscript(responses: readonly ReadConversationResponse[]): Transcript {
  const [first] = responses;
  if (first?.summary === undefined) throw new Error("the answer does not describe a conversation");
  return {
    ...readableSummary(first.summary),
    members: first.members.map(({ contextId, role, size, sharedWith }) =>
      withJsonNumbers({ context: contextId, role, size, sharedWith }),
    ),
    messages: responses.flatMap(({ messages }) => messages.map(readableMessage)),
  };
}

export function readableMessage(message: WireMessage): TranscriptMessage {
  const { contextId, sequence, role, timeNs, model, agent, dropped } = message;
  const parts = message.parts.map(({ kind, text, name, callId, failed, result }) => ({
    kind,
    text,
    name,
    callId,
    failed,
    result:
      result && withJsonNumbers({ context: result.contextId, sequence: result.sequence, text: result.text }),
  }));
  const time = dateOf(timeNs);
  return withJsonNumbers({
    context: contextId,
    sequence,
    role,
    time,
    model,
    agent,
    dropped,
    ...tokensOf(message),
    parts,
  });
}

function tokensOf(counted: WireSummary | WireMessage): { inputTokens: number; outputTokens: number } {
  return { inputTokens: Number(counted.inputTokens), outputTokens: Number(counted.outputTokens) };
}

function dateOf(ns: bigint): Date | undefined {
  return ns === 0n ? undefined : new Date(Number(ns / 1_000_000n));
}

function explain(error: unknown): never {
  if (!(error instanceof ConnectError) || error.code !== Code.Unimplemented) throw error;
  throw new ConnectError(
    "the server cannot list or read conversations: it is of version 0.3.0 or older, or no ledger; update it, or check the address",
    Code.Unimplemented,
  );
}
