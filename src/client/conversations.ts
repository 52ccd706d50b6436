/**
 * Lists, reads and names conversations.
 *
 * @module
 */

import type { Message, MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import {
  emptyFilterOf,
  type FilterTable,
  type FilterValues,
  valuesOf,
  type Without,
} from "../core/filters/filter.ts";
import { type FilterRequest, requestOf } from "../core/filters/request.ts";
import { countFilters, listFilters } from "../core/filters/tables.ts";
import { limits } from "../core/limits.ts";
import type * as wire from "../gen/converge/ledger/v1/conversations_pb.ts";
import { withJsonNumbers } from "./entry.ts";
import { readFailure } from "./failure.ts";
import type { SendCall } from "./call.ts";
import { randomKey } from "./random-id.ts";
import { boundOf, type PointInTime } from "./selection.ts";

const renamed = {
  contextId: "context",
  timeNs: "time",
  startedAtNs: "started",
  endedAtNs: "ended",
  updatedAtNs: "updated",
  firstSeenNs: "firstSeen",
  lastSeenNs: "lastSeen",
  sinceNs: "since",
  untilNs: "until",
} as const;

type ReadableName<Name> = Name extends keyof typeof renamed ? (typeof renamed)[Name] : Name;

type ReadableField<Name, Value> = Name extends `${string}Ns`
  ? Date | undefined
  : Name extends `${string}Tokens` | "tokens"
    ? number | Extract<Value, undefined>
    : Readable<Value>;

/** A message of the API as the client, plain HTTP and `--json` give it: times are dates, and tokens are numbers. */
export type Readable<Value> = Value extends readonly (infer Item)[]
  ? Readable<Item>[]
  : Value extends Message
    ? {
        readonly [Name in keyof Value as ReadableName<Exclude<Name, keyof Message>>]: ReadableField<
          Name,
          Value[Name]
        >;
      }
    : Value;

/** The options that a table of filters gives. */
export type FilterOptions<Table extends FilterTable> = FilterValues<
  Without<Table, { field: false }>,
  PointInTime
>;

export interface ConversationsOptions extends FilterOptions<typeof listFilters> {
  /** At most this many: 20 unless given. `Infinity` lists all. */
  readonly limit?: number | undefined;
  /** `nextPageToken` of the previous page. */
  readonly pageToken?: string | undefined;
  /** Returns after this many of the server's pages, even if the page is not full. */
  readonly pagesMax?: number | undefined;
  /** Awaited after each of the server's pages, with the number of contexts that it has looked at so far. */
  readonly onProgress?: ((examined: number) => unknown) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export type ConversationPage = Omit<Readable<wire.ListConversationsResponse>, "examined" | "revision">;
export type ConversationSummary = Readable<wire.ConversationSummary>;
export type Transcript = ConversationSummary &
  Omit<Readable<wire.ReadConversationResponse>, "summary" | "view" | "stepRecord">;
export type TranscriptMessage = Readable<wire.ConversationMessage>;
export type TranscriptPart = Readable<wire.MessagePart>;

export type ConversationCountOptions = FilterOptions<typeof countFilters> &
  Pick<ConversationsOptions, "signal"> & {
    /** Stops early, and gives large numbers as lower bounds. */
    readonly quick?: boolean;
    /** Counts nothing, and takes `agents` and `labels` from all conversations of the period. */
    readonly choicesOnly?: boolean;
  };
export type ConversationCounts = Readable<wire.CountConversationsResponse>;

export interface TitleOptions {
  readonly idempotencyKey?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}
export type TitledConversation = Readable<wire.SetTitleResponse>;

export type HalfList = Readable<wire.ListHalvesResponse>;

export type SendersOptions = Pick<ConversationsOptions, "prefix" | "since" | "signal">;
export type SenderList = Readable<wire.ListSendersResponse>;
export type Sender = Readable<wire.Sender>;
export type SenderLack = Readable<wire.SenderLack>;

export type ExtractRequest = MessageInitShape<typeof wire.SealExtractRequestSchema>;
export type SealedExtract = Pick<
  wire.SealExtractResponse,
  "reading" | "seal" | "verifierKeys" | "withholdsPrivate"
>;

export interface ConversationCalls {
  /** Returns a page of conversations, the newest first. It is full unless it is the last. */
  conversations(options?: ConversationsOptions): Promise<ConversationPage>;
  /** Counts all conversations of a list, and its failed, waiting and flagged ones. */
  countConversations(options?: ConversationCountOptions): Promise<ConversationCounts>;
  /** Reads the conversation that a context belongs to; throws NOT_FOUND if there is none. */
  conversation(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<Transcript>;
  /** Returns the facts of a LangGraph thread's steps, which `LedgerSaver.prune` stores. It is empty if the server has none. */
  stepRecord(contextId: string): Promise<string>;
  /**
   * Sets the title of the conversation that a context belongs to; throws NOT_FOUND if there is none. An empty title returns to that of
   * its source.
   */
  setTitle(contextId: string, title: string, options?: TitleOptions): Promise<TitledConversation>;
  /** Returns the ids of a stored chat and of its traces; none for any other context. */
  halves(contextId: string, options?: Pick<ConversationsOptions, "signal">): Promise<HalfList>;
  /** Lists the sources of data, with what their conversations lack. */
  senders(options?: SendersOptions): Promise<SenderList>;
  /** Has the server seal the reading of an extract, or with `complete` of a complete file, as `prove --conversation` does, without a time limit. */
  sealExtract(
    request: ExtractRequest,
    options?: Pick<ConversationsOptions, "signal">,
  ): Promise<SealedExtract>;
}

export function conversationCalls(
  service: Client<typeof wire.ConversationService>,
  call: SendCall,
): ConversationCalls {
  return {
    async conversations({ limit = limits.conversationsDefault, pageToken = "", ...options } = {}) {
      if (!(limit >= 1 && Math.floor(limit) === limit))
        throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
      const { signal } = options;
      const filters = filterFields(listFilters, options);
      const conversations: ConversationSummary[] = [];
      const gaps = new Set<string>();
      let behind: ConversationPage["behind"];
      let [pagesLeft, examined] = [options.pagesMax ?? Infinity, 0];
      do {
        const size = Math.min(limit - conversations.length, limits.conversationsMax);
        const request = { ...filters, limit: size, pageToken };
        const page = await call(signal, (how) => service.listConversations(request, how));
        conversations.push(...readable(page.conversations));
        for (const gap of page.gaps) gaps.add(gap);
        behind ??= readable(page.behind);
        pageToken = page.nextPageToken;
        examined += page.examined;
        await options.onProgress?.(examined);
      } while (pageToken !== "" && conversations.length < limit && (pagesLeft -= 1) > 0);
      return { conversations, nextPageToken: pageToken, gaps: [...gaps], ...defined({ behind }) };
    },
    async countConversations(options = {}) {
      const { quick = false, choicesOnly = false } = options;
      const request = { list: filterFields(countFilters, options), quick, choicesOnly };
      return readable(await call(options.signal, (how) => service.countConversations(request, how)));
    },
    conversation: (contextId, { signal } = {}) =>
      call(signal, async (how) => {
        const responses: wire.ReadConversationResponse[] = [];
        for await (const response of service.readConversation({ contextId }, how)) responses.push(response);
        return readableTranscript(responses);
      }),
    stepRecord: (contextId) =>
      call(undefined, async (how) => {
        let record = "";
        for await (const response of service.readConversation({ contextId, stepRecord: true }, how))
          record += response.stepRecord;
        return record;
      }),
    async setTitle(conversationId, title, { idempotencyKey = randomKey(), signal } = {}) {
      // A missing title must not pass for an empty one.
      if (typeof title !== "string")
        throw new TypeError(`title is of type ${typeof title}: give text, or "" to take the title back`);
      const request = { conversationId, title, idempotencyKey };
      return readable(await call(signal, (how) => service.setTitle(request, how)));
    },
    halves: (contextId, { signal } = {}) =>
      call(signal, (how) => service.listHalves({ contextId }, how)).then(readable, noHalves),
    async senders({ prefix = "", since, signal } = {}) {
      const request = { prefix, sinceNs: boundOf("since", since) };
      return readable(await call(signal, (how) => service.listSenders(request, how)));
    },
    sealExtract: (request, { signal } = {}) =>
      call(signal, async () => {
        let sealed: SealedExtract = { reading: "", seal: "", verifierKeys: [], withholdsPrivate: false };
        for await (const { reading, seal, verifierKeys, withholdsPrivate } of service.sealExtract(
          request,
          defined({ signal }),
        ))
          sealed = { reading: sealed.reading + reading, seal, verifierKeys, withholdsPrivate };
        return sealed;
      }),
  };
}

/** Returns the fields of a request for the filters among the options. Throws RangeError. */
export function filterFields<Table extends FilterTable>(table: Table, options: object): FilterRequest<Table> {
  const given = options as Readonly<Record<string, unknown>>;
  const empty = emptyFilterOf(table, "javascript", ({ name }) => given[name]);
  if (empty !== undefined) throw new RangeError(`${empty.name} is empty: ${empty.remedy}`);
  const values = valuesOf(table, "javascript", ({ name, kind }) =>
    kind === "time" ? boundOf(name, given[name] as PointInTime | undefined) : given[name],
  );
  return requestOf(table, values);
}

export function readableTranscript(responses: readonly wire.ReadConversationResponse[]): Transcript {
  const [first] = responses;
  if (first?.summary === undefined) throw new Error("the answer does not describe a conversation");
  const messages = responses.flatMap((response) => readable(response.messages));
  const generalFeedback = readable(first.generalFeedback);
  return { ...readable(first.summary), members: readable(first.members), generalFeedback, messages };
}

export function readable<Value>(value: Value): Readable<Value> {
  if (Array.isArray(value)) return value.map(readable) as Readable<Value>;
  if (typeof value !== "object" || value === null) return value as Readable<Value>;
  const fields = Object.entries(value)
    .filter(([name]) => !name.startsWith("$"))
    .map(([name, field]) => [readableName(name), readableField(name, field)]);
  return withJsonNumbers(Object.fromEntries(fields)) as Readable<Value>;
}

export function readableName(name: string): string {
  return name in renamed ? renamed[name as keyof typeof renamed] : name;
}

function readableField(name: string, value: unknown): unknown {
  if (typeof value !== "bigint") return readable(value);
  if (name.endsWith("Ns")) return value === 0n ? undefined : new Date(Number(value / 1_000_000n));
  return name.endsWith("Tokens") || name === "tokens" ? Number(value) : value;
}

function noHalves(error: unknown): HalfList {
  if (readFailure(error).reason === "CONVERSATION_NOT_FOUND") return { halves: [], gaps: [] };
  throw error;
}
