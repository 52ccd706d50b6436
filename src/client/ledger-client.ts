/**
 * The client of a ledger for browsers, Bun, Node, Deno and edge workers: anything with fetch.
 *
 *     const ledger = createLedgerClient({ url: "http://127.0.0.1:8080" });
 *     await ledger.append("demo", "facts", { any: "json" });
 *     for (const entry of await ledger.last("demo")) console.log(entry.time, entry.key, entry.json());
 *     for await (const entry of ledger.entries("demo")) { ... }
 *
 * Calls that can be repeated without harm are repeated while the server is unavailable.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type CallOptions as ConnectOptions, createClient, type Interceptor } from "@connectrpc/connect";
import type { Backoff } from "../core/backoff.ts";
import type { Counts } from "../core/counts.ts";
import { defined } from "../core/defined.ts";
import { quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import {
  type AppendResponse,
  ContextService,
  EntrySchema,
  type LoadResponse,
  type SnapshotResponse,
} from "../gen/converge/context/v1/context_pb.ts";
import { AttributeService } from "../gen/converge/ledger/v1/attributes_pb.ts";
import { ClusterService } from "../gen/converge/ledger/v1/cluster_pb.ts";
import { ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.ts";
import { ConversationService } from "../gen/converge/ledger/v1/conversations_pb.ts";
import { DiscoveryService } from "../gen/converge/ledger/v1/discovery_pb.ts";
import { ErasureService } from "../gen/converge/ledger/v1/erasure_pb.ts";
import { FeedbackService } from "../gen/converge/ledger/v1/feedback_pb.ts";
import { IntegrityService } from "../gen/converge/ledger/v1/integrity_pb.ts";
import {
  type AppendBatchResponse,
  type ContextInfo,
  LedgerService,
  type ListContextsResponse,
  type SnapshotStreamResponse,
} from "../gen/converge/ledger/v1/ledger_pb.ts";
import { MembershipService } from "../gen/converge/ledger/v1/membership_pb.ts";
import { PriceService } from "../gen/converge/ledger/v1/prices_pb.ts";
import { UsageService } from "../gen/converge/ledger/v1/usage_pb.ts";
import { AcknowledgedSequences } from "./acknowledged-sequences.ts";
import { AddressRotation, readAddresses } from "./addresses.ts";
import { type AttributeCalls, attributeCalls } from "./attribute-calls.ts";
import { defaultBackoff } from "./backoff.ts";
import type { EntryReference } from "./causes.ts";
import { checkedClient } from "./checked-client.ts";
import { clusterCalls, type ClusterCalls } from "./cluster-calls.ts";
import { consume, type ConsumeCalls, type ConsumeHandler, type ConsumeOptions } from "./consume.ts";
import { consumerCalls, type ConsumerCalls } from "./consumer-calls.ts";
import { conversationCalls, type ConversationCalls } from "./conversations.ts";
import { count, type CountOptions } from "./count.ts";
import { contextProperty, ledgerEntry, type LedgerEntry, type Payload, payloadOf } from "./entry.ts";
import { conversationErasureCalls, type ConversationErasureCalls } from "./erase-conversations.ts";
import { erasureCalls, type ErasureCalls } from "./erasure-calls.ts";
import { exportCalls, type ExportCalls } from "./export-user.ts";
import { Nodes } from "./failover.ts";
import { type Failure, readFailure } from "./failure.ts";
import { feedbackCalls, type FeedbackCalls } from "./feedback.ts";
import type { Fetch } from "./foreign-answer.ts";
import { groupCalls, type GroupCalls } from "./group-calls.ts";
import { inputCalls, type InputCalls } from "./inputs.ts";
import { integrityCalls, type IntegrityCalls } from "./integrity-calls.ts";
import { latest, type LatestOptions, type LatestPage } from "./latest.ts";
import { listRecent, type ListRecentOptions, type RecentContexts } from "./list-recent.ts";
import { membershipCalls, type MembershipCalls } from "./membership-calls.ts";
import { entryMessage, type NewEntry } from "./new-entry.ts";
import { clientRules } from "./option-rules.ts";
import { checkOptions } from "./options.ts";
import { priceCalls, type PriceCalls } from "./price-calls.ts";
import { readNewest } from "./read-newest.ts";
import { type PageRange, readPages } from "./read-pages.ts";
import { type RetryPolicy, withRetries } from "./retry.ts";
import { search, type SearchOptions, type SearchResult } from "./search.ts";
import { scan, type ScannedEntry, type ScanOptions } from "./scan.ts";
import { tellWaits } from "./tell-waits.ts";
import type { Token } from "./token.ts";
import { ledgerTransport } from "./transport.ts";
import { usageCalls, type UsageCalls } from "./usage.ts";
import { type Receipt, valueCalls, type ValueCalls } from "./value-calls.ts";
import { watchAll, type WatchAllItem, type WatchAllOptions } from "./watch-all.ts";
import { type OpenWatch, watch, type WatchHistory, type WatchItem, type WatchOptions } from "./watch.ts";
import { why, type WhyOptions, type WhyResult } from "./why.ts";
import { AccessService } from "../gen/converge/ledger/v1/access_pb.ts";
import { accessCalls, type AccessCalls } from "./access-calls.ts";
import type { CallOptions, SendCall } from "./call.ts";

export interface LedgerClientOptions {
  /** The server's HTTP address, such as http://127.0.0.1:8080, or those of several nodes of one cluster. */
  readonly url: string | readonly string[];
  /**
   * Sent with every call. A function is asked before each attempt, so it can renew the token; a watch whose token has expired
   * continues with the new one.
   */
  readonly token?: Token;
  /** Takes the place of the global fetch. */
  readonly fetch?: Fetch;
  /** Run around every call, for tracing and the like. */
  readonly interceptors?: readonly Interceptor[];
  /**
   * How long one call is repeated while the server is unavailable: 30,000 unless this or `attemptsMax` is given. A watch that was
   * connected once never gives up.
   */
  readonly retryMs?: number;
  /** Attempts of one call while the server is unavailable; no bound unless given. */
  readonly attemptsMax?: number;
  /**
   * A write that meets a rate limit is always repeated after the wait that the server names. If this is true, it is repeated until it
   * passes: `retryMs`, `attemptsMax` and `timeoutMs` begin again after each such wait.
   */
  readonly waitForRateLimits?: boolean;
  readonly backoff?: Backoff;
  /** How long a call with a single answer may take, with all its attempts; no bound unless given. Streams have no end. */
  readonly timeoutMs?: number;
  /**
   * Reads wait until the context has what was acknowledged to this client last, whichever node answers. On unless it is
   * false. The last acknowledgements of 10,000 contexts are remembered.
   */
  readonly readYourWrites?: boolean;
  /** Called before each wait for the next attempt. Unless given, the console gets a warning once if no ledger answers for 2 s. */
  readonly onRetry?: (failure: Failure, delayMs: number) => void;
}

export type { NewEntry };

export interface AppendOptions extends CallOptions {
  /** Up to 64 entries that led to this one. In a batch, every entry gets them after its own. */
  readonly causes?: readonly EntryReference[] | undefined;
  /** Asks for an inclusion proof in the answer, or in each receipt. */
  readonly proof?: boolean;
  /** With `proof`: lets the server add salt to the metadata of an entry that has an `idempotencyKey`, as it does without. */
  readonly salt?: boolean;
  /** Wait until at least this many nodes have stored it; the number that the cluster requires unless given. */
  readonly minCopies?: number;
}

/** What an entry has beside its key and its payload. */
export interface EntryOptions extends AppendOptions {
  readonly metadata?: Readonly<Record<string, string>>;
  /** A second append with the same one adds nothing. Made for each call unless given. */
  readonly idempotencyKey?: string;
}

/** The answer to an append, whose entry is always there. */
export type Appended = AppendResponse & { readonly entry: LedgerEntry };

export type AppendedBatch = Omit<AppendBatchResponse, "receipts"> & { receipts: Receipt[] };

export type GetOptions = CallOptions & PageRange;

export interface ListOptions extends CallOptions {
  readonly prefix?: string;
  /** Exclusive: the last id the caller has. */
  readonly startAfter?: string;
  /** At most this many contexts; all unless given. */
  readonly limit?: number;
  /** Also contexts that were erased as a whole. */
  readonly withErased?: boolean;
  /** Takes the nodes that did not answer, at most once for each page; their contexts may be missing. Without it, the list fails. */
  readonly onUnanswered?: (nodes: readonly string[]) => void;
}

export interface LoadOptions extends CallOptions {
  readonly failIfExists?: boolean;
  /** `<entries>:<root in hexadecimal>`: refuse any other snapshot. */
  readonly expectedRoot?: string;
  /** Accept a version 1 snapshot of the first implementation, which carries no root. */
  readonly allowUnverified?: boolean;
}

export interface LedgerClient
  extends
    ConversationCalls,
    ConversationErasureCalls,
    ErasureCalls,
    ExportCalls,
    FeedbackCalls,
    InputCalls,
    UsageCalls,
    ValueCalls {
  /** Adds one entry; the answer means that it is on disk. The payload is text, bytes, or any value that JSON has. */
  append(contextId: string, key: string, payload: Payload, options?: EntryOptions): Promise<Appended>;
  append(contextId: string, entry: NewEntry, options?: AppendOptions): Promise<Appended>;
  /** Adds up to 1,000 entries or 8 MiB, all or none. */
  appendBatch(
    contextId: string,
    entries: readonly NewEntry[],
    options?: AppendOptions,
  ): Promise<AppendedBatch>;
  /** Reads entries in order, or the newest first, one page of a few megabytes at a time. */
  get(contextId: string, options?: GetOptions): AsyncGenerator<LedgerEntry, void>;
  /** Returns the last entries of a context, or of one key in it, in order: 10 unless `limit` says how many. */
  last(contextId: string, options?: GetOptions): Promise<LedgerEntry[]>;
  /** Follows a context across broken connections: every entry once, in order, until aborted. */
  watch(contextId: string, options?: WatchOptions): AsyncGenerator<WatchItem, never>;
  /** Like `watch`, but yields nothing else than entries. */
  entries(contextId: string, options?: WatchOptions): AsyncGenerator<LedgerEntry, never>;
  /**
   * Follows every context below a prefix, also those that begin later, across broken connections: every entry once unless a
   * `replay` item says otherwise, in order within its context, until aborted. The `cursor` of an item is where a later call continues.
   */
  watchAll(options?: WatchAllOptions): AsyncGenerator<WatchAllItem, never>;
  /**
   * Like `watchAll`, but the ledger keeps the position under `name`, so a later call continues there. Calls `handler` for one entry of
   * a context at a time; after a crash some come again. Resolves once it is aborted and the position is saved. Rejects with the handler's error.
   */
  consume(name: string, options: ConsumeOptions, handler: ConsumeHandler): Promise<void>;
  /** Lists contexts in the byte order of their ids. */
  list(options?: ListOptions): AsyncGenerator<ContextInfo, void>;
  /** Returns a page of the contexts by their last change, the newest first. */
  listRecent(options?: ListRecentOptions): Promise<RecentContexts>;
  /** Finds entries by words, fields and time: the best first, or without text the newest first. */
  search(text: string, options?: SearchOptions): Promise<SearchResult>;
  search(options?: SearchOptions): Promise<SearchResult>;
  /** Reads all selected entries that exist now, oldest first across contexts: each once, also across broken connections. */
  scan(options?: ScanOptions): AsyncGenerator<ScannedEntry, void>;
  /** Counts the selected entries and adds up their fields, in groups. */
  count(options?: CountOptions): Promise<Counts>;
  /** Returns the newest entry of each key, if it is selected. */
  latest(options?: LatestOptions): Promise<LatestPage>;
  /** Returns the entries that led to an entry, or with `effects` those that were built on it. */
  why(entry: EntryReference, options?: WhyOptions): Promise<WhyResult>;
  /** Describes one context; throws NOT_FOUND if it has no entries. */
  describe(contextId: string, options?: CallOptions): Promise<ContextInfo>;
  /** Copies a context of up to 64 MiB. */
  snapshot(contextId: string, options?: CallOptions): Promise<SnapshotResponse>;
  /** Copies a context of any size, in chunks and then a summary. Not repeated by itself. */
  snapshotStream(contextId: string, options?: CallOptions): AsyncIterable<SnapshotStreamResponse>;
  /** Restores a snapshot of up to 64 MiB; larger ones need LoadStream, which fetch cannot send everywhere. */
  load(contextId: string, snapshot: Uint8Array, options?: LoadOptions): Promise<LoadResponse>;
  /** What shows that nothing was changed. */
  readonly integrity: IntegrityCalls;
  /** Which nodes there are. */
  readonly membership: MembershipCalls;
  /** Where copies are. */
  readonly cluster: ClusterCalls;
  /** The positions that `consume` keeps, and their lags. */
  readonly consumers: ConsumerCalls;
  /** The operator's own prices of models. */
  readonly prices: PriceCalls;
  /** The operator's own names for the attributes of spans. */
  readonly attributes: AttributeCalls;
  /** Tokens and tickets. */
  readonly access: AccessCalls;
  /** Processes that belong to a context. */
  readonly groups: GroupCalls;
}

/** Returns a client; connections are made as needed, there is nothing to close. Its calls refuse options that they do not have. */
export function createLedgerClient(options: LedgerClientOptions): LedgerClient {
  checkOptions("createLedgerClient", options, clientRules);
  return checkedClient(uncheckedClient(options));
}

/**
 * Returns a client for the commands, the tools and the console, which check their own input and pass undefined or "" for no filter.
 * Its `list` passes over a silent node. Clients of the same rotation share their current node.
 */
export function uncheckedClient(
  options: LedgerClientOptions,
  rotation = new AddressRotation(readAddresses(options?.url)),
): LedgerClient {
  if (typeof Uint8Array.fromBase64 !== "function")
    throw new Error(
      "converge-ledger needs Node 26 or later, or another runtime that has Uint8Array.fromBase64",
    );
  const { addresses } = rotation;
  const transport = ledgerTransport(options, rotation);
  const contexts = createClient(ContextService, transport);
  const consumers = createClient(ConsumerService, transport);
  const ledger = createClient(LedgerService, transport);
  const policy: RetryPolicy = {
    attemptsMax: options.attemptsMax ?? Infinity,
    retryMs: options.retryMs ?? (options.attemptsMax === undefined ? 30_000 : undefined),
    backoff: options.backoff ?? defaultBackoff,
    random: Math.random,
    // oxlint-disable-next-line no-console -- a program that shows nothing looks broken while it waits
    onRetry: options.onRetry ?? tellWaits((message) => console.warn(message)),
    timeoutMs: options.timeoutMs,
    waitForRateLimits: options.waitForRateLimits,
    renewsToken: typeof options.token === "function",
    nodes: addresses.length > 1 ? new Nodes(rotation, options.fetch) : undefined,
  };
  const once: RetryPolicy = { ...policy, attemptsMax: 1, waitForRateLimits: false };
  const call = <T>(
    signal: AbortSignal | undefined,
    send: (how: ConnectOptions) => Promise<T>,
    bounds = policy,
  ): Promise<T> =>
    withRetries(bounds, signal, signal === undefined ? send : (limit) => send({ signal, ...limit }));
  // A frozen node makes the call when it wakes up, so a second node would make it too.
  const callOneNode: SendCall = (signal, send) => call(signal, send, { ...policy, nodes: undefined });
  const acknowledged = new AcknowledgedSequences();
  const acknowledgedIn = (contextId: string): bigint =>
    options.readYourWrites === false ? 0n : acknowledged.of(contextId);
  const get = (
    contextId: string,
    { minSequence = acknowledgedIn(contextId), newestFirst = false, ...range }: GetOptions,
  ): AsyncGenerator<LedgerEntry, void> =>
    (newestFirst ? readNewest : readPages)(contextId, { ...range, minSequence }, async (page) => {
      try {
        return await call(range.signal, (how) => contexts.get({ ...page, contextId }, how));
      } catch (error) {
        // The caller is told once; later reads go on with what there is.
        const { code, reason, sequence = "0" } = readFailure(error);
        if (reason === "MIN_SEQUENCE_NOT_REACHED" || code === "DEADLINE_EXCEEDED")
          acknowledged.lost(contextId, BigInt(sequence));
        throw error;
      }
    });
  const follow = (contextId: string, range: WatchOptions): AsyncGenerator<WatchItem, never> => {
    const history: WatchHistory = {
      async tokenAt(sequence, signal) {
        const page = { contextId, afterSequence: sequence - 1n, limit: 1, maxBytes: 1 };
        const { entries, resumeToken } = await contexts.get(page, defined({ signal }));
        return entries[0]?.sequence === sequence ? resumeToken : undefined;
      },
      onReset: (sequence) => acknowledged.lost(contextId, sequence),
    };
    const open: OpenWatch = (request, signal) => contexts.watch(request, { signal });
    return watch(open, contextId, range, policy, history);
  };
  const calls: Omit<LedgerClient, keyof ValueCalls> = {
    append: async (contextId: string, ...given: AppendArguments) => {
      const [added, appending] = readAppend(given);
      const { signal, proof = false, minCopies = 0, salt = false, causes } = appending;
      const request = { ...entryMessage(added, causes), contextId, proof, minCopies, salt };
      const answer = await call(signal, (how) => contexts.append(request, how));
      const entry = ledgerEntry(answer.entry ?? create(EntrySchema), contextId);
      acknowledged.note(contextId, entry.sequence);
      return { ...answer, entry };
    },
    appendBatch: async (contextId, entries, appending = {}) => {
      const { signal, proof = false, minCopies = 0, salt = false, causes } = appending;
      const sent = entries.map((entry) => entryMessage(entry, causes));
      const request = { contextId, entries: sent, proof, minCopies, salt };
      const answer = await call(signal, (how) => ledger.appendBatch(request, how));
      const context = contextProperty(contextId);
      for (const receipt of answer.receipts) {
        acknowledged.note(contextId, receipt.sequence);
        Object.defineProperty(receipt, "context", context);
      }
      return answer as AppendedBatch;
    },
    get: (contextId, range = {}) => get(contextId, range),
    last: async (contextId, { limit = 10, newestFirst = false, ...range } = {}) => {
      const newest = await Array.fromAsync(get(contextId, { ...range, limit, newestFirst: true }));
      return newestFirst ? newest : newest.toReversed();
    },
    watch: (contextId, range = {}) => follow(contextId, range),
    entries: (contextId, range = {}) => entriesOf(follow(contextId, range)),
    watchAll: (range = {}) => watchAll(ledger, range, policy),
    consume: (name, range, handler) => consume(workerCalls, name, range, handler),
    list: (range = {}) =>
      listPages(range, (page) => call(range.signal, (how) => ledger.listContexts(page, how))),
    listRecent: (range = {}) =>
      listRecent(range, (page) => call(range.signal, (how) => ledger.listRecentContexts(page, how))),
    search: (first?: string | SearchOptions, second?: SearchOptions) => {
      const asked = typeof first === "string" ? { ...second, text: first } : (first ?? {});
      return search(asked, (request) => call(asked.signal, (how) => ledger.search(request, how)));
    },
    scan: (selected = {}) => scan(ledger, selected, policy),
    count: (selected = {}) =>
      count(selected, (page) => call(selected.signal, (how) => ledger.countEntries(page, how))),
    latest: (selected = {}) =>
      latest(selected, (page) => call(selected.signal, (how) => ledger.getLatest(page, how))),
    why: (entry, asked = {}) =>
      why(entry, asked, (request) => call(asked.signal, (how) => ledger.walkCauses(request, how))),
    describe: async (contextId, { signal } = {}) => {
      const { context } = await call(signal, (how) => ledger.getContext({ contextId }, how));
      if (context === undefined) throw new Error(`the answer does not describe context ${quote(contextId)}`);
      return context;
    },
    snapshot: (contextId, { signal } = {}) => call(signal, (how) => contexts.snapshot({ contextId }, how)),
    snapshotStream: (contextId, { signal } = {}) => ledger.snapshotStream({ contextId }, defined({ signal })),
    load: async (contextId, snapshot, { signal, ...rules } = {}) => {
      const request = { contextId, snapshot, ...rules };
      // A load that happened is a no-op when it is repeated, unless the caller wants to hear that it exists.
      const answer = await call(
        signal,
        (how) => contexts.load(request, how),
        rules.failIfExists ? once : policy,
      );
      acknowledged.note(contextId, answer.latestSequence);
      return answer;
    },
    ...usageCalls(createClient(UsageService, transport), call),
    ...conversationCalls(createClient(ConversationService, transport), call),
    ...inputCalls(createClient(ConversationService, transport), call, addresses[0] ?? ""),
    ...erasureCalls(createClient(ErasureService, transport), call, callOneNode),
    ...conversationErasureCalls(createClient(ErasureService, transport), policy),
    ...exportCalls(createClient(ErasureService, transport), policy),
    ...feedbackCalls(createClient(FeedbackService, transport), call),
    integrity: integrityCalls(createClient(IntegrityService, transport), call),
    membership: membershipCalls(createClient(MembershipService, transport), call, callOneNode, policy),
    access: accessCalls(createClient(AccessService, transport), call),
    attributes: attributeCalls(createClient(AttributeService, transport), call),
    prices: priceCalls(createClient(PriceService, transport), call),
    consumers: consumerCalls(consumers, call),
    cluster: clusterCalls(createClient(ClusterService, transport), call),
    groups: groupCalls(createClient(DiscoveryService, transport), call, policy),
  };
  const workerCalls: ConsumeCalls = {
    ...calls,
    saveProgress: (progress, signal) => call(signal, (how) => consumers.saveConsumer(progress, how)),
  };
  return { ...calls, ...valueCalls(calls) };
}

async function* entriesOf(items: AsyncIterable<WatchItem>): AsyncGenerator<LedgerEntry, never> {
  for await (const item of items) if (item.kind === "entry") yield item.entry;
  throw new Error("a watch does not end by itself");
}

type AppendArguments =
  | readonly [key: string, payload: Payload, options?: EntryOptions | undefined]
  | readonly [entry: NewEntry, options?: AppendOptions | undefined];

/** Returns the entry of either form of append, and how to append it. */
function readAppend(given: AppendArguments): [NewEntry, AppendOptions] {
  if (typeof given[0] !== "string") return [given[0], (given[1] as AppendOptions | undefined) ?? {}];
  const [key, value, { metadata = {}, idempotencyKey = "", ...options } = {}] = given as Extract<
    AppendArguments,
    readonly [string, ...unknown[]]
  >;
  const { payload, metadata: type } = payloadOf(value);
  return [{ key, payload, metadata: { ...type, ...metadata }, idempotencyKey }, options];
}

async function* listPages(
  { prefix = "", startAfter = "", limit = Infinity, withErased = false, onUnanswered }: ListOptions,
  list: (request: Required<Omit<ListOptions, "signal" | "onUnanswered">>) => Promise<ListContextsResponse>,
): AsyncGenerator<ContextInfo, void> {
  let left = limit;
  while (left > 0) {
    const page = await list({
      prefix,
      startAfter,
      limit: Math.min(left, limits.listContextsMax),
      withErased,
    });
    if (page.unanswered.length > 0) onUnanswered?.(page.unanswered);
    yield* page.contexts;
    const last = page.contexts.at(-1);
    if (!page.more || last === undefined) return;
    left -= page.contexts.length;
    startAfter = last.contextId;
  }
}
