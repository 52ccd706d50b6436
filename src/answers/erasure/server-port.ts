/**
 * The port of an erasure that a server carries out. It has a place among the scans only during each read.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type NameTable, noNames } from "../../core/attribute-names.ts";
import type { NameRecords } from "../../readers/attribute-names/name-records.ts";
import type { Pass } from "../../record/access/pass.ts";
import { covers, onContext, type Scope, type Scopes } from "../../record/access/scopes.ts";
import type { Catalog } from "../../indexes/catalog/catalog.ts";
import type { ChatCount } from "../../indexes/catalog/catalog-port.ts";
import { limits } from "../../core/limits.ts";
import type { EraseInput } from "../../record/erasure/erasures.ts";
import type { ErasureSeries } from "../../record/erasure/series.ts";
import { feedbackSequences } from "../../readers/feedback/stored-entries.ts";
import { ListConversationsRequestSchema } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { EraseResponse } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { ContextSet } from "../../record/ledger/context-set.ts";
import { getDefaults } from "../../record/ledger/ledger-api.ts";
import { noPrices } from "../../readers/prices/pricer.ts";
import { countEntries } from "../scan/count.ts";
import type { ScanPool } from "../scan/scan-pool.ts";
import { type ScanCall, scanEntries } from "../scan/scan.ts";
import type { Searcher } from "../search/searcher.ts";
import type { CallerIndex } from "../../indexes/search/index-port.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import { attributeNamesOf, type ConversationPort } from "../../readers/conversation.ts";
import type { EntrySelection } from "../../readers/formats/format.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { entryMessageOf } from "../../readers/ledger-port.ts";
import { listConversations } from "../list.ts";
import { outlinePort } from "../../readers/read-context.ts";
import { type ConversationCall, conversationCall } from "../conversation-call.ts";
import { ScanReader } from "../scan-reader.ts";
import { stateIn } from "./model/reads.ts";
import { indexOfChatLogs, segmentNamedBy } from "./look-ups/chat-logs.ts";
import { duplicatesOf } from "./look-ups/duplicates.ts";
import type { LinkParts } from "./links/link-recorder.ts";
import { ServerChatLinks } from "./links/server-links.ts";
import { NewEntries, recordKeys } from "./look-ups/new-entries.ts";
import { testOfFilters } from "./look-ups/raw-words.ts";
import type { Plan } from "./model/chat.ts";
import {
  type ErasurePort,
  type FoundEntry,
  type ListedPage,
  type Matches,
  type ReadOptions,
  unansweredGap,
} from "./model/port.ts";
import type { ContextState } from "./model/parts.ts";
import type { Range } from "./model/ranges.ts";
import { ServerMovedChats } from "./removal/moved-chats.ts";
import { ServerStayingCopies } from "./removal/staying-copies.ts";
import { ServerUnconfirmedErasures } from "./removal/unconfirmed.ts";
import { quotersOf } from "./look-ups/phrases.ts";
import { straysOf } from "./look-ups/stray-traces.ts";

/** Erases entries in the name of a caller whose scope has been checked. Rejects with LedgerError. */
export type EraseEntries = (
  pass: Pass,
  input: Omit<EraseInput, "by">,
  signal: AbortSignal,
  how?: { readonly series?: ErasureSeries | undefined; readonly onlyRecords?: boolean | undefined },
) => Promise<EraseResponse>;

export interface ServerPortParts {
  readonly scans: ScanPool;
  readonly searcher: Searcher;
  readonly catalog: Catalog | undefined;
  readonly attributeNames?: Pick<NameRecords, "load" | "failure"> | undefined;
  readonly eraseEntries: EraseEntries;
  readonly notes: LinkParts;
}

const pageBytes = 256 * 1024;

export class ServerErasurePort implements ErasurePort {
  readonly signal: AbortSignal;
  readonly scopes: Scopes;
  readonly gaps = new Set<string>();
  readonly links: ServerChatLinks;
  readonly unconfirmed: ServerUnconfirmedErasures;
  readonly copies: ServerStayingCopies;
  readonly moves: ServerMovedChats;
  readonly series: ErasureSeries;
  protected readonly call: ConversationCall;
  /** The traces of a running chat are taken from these. */
  protected readonly keptReaders: ConversationCall["readers"];
  readonly #parts: ServerPortParts;
  readonly #pass: Pass;
  readonly #entries: NewEntries;

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal) {
    this.signal = signal;
    this.scopes = pass.caller.scopes;
    this.series = parts.notes.erasures.series();
    this.links = new ServerChatLinks(parts.notes, pass, signal, this.gaps, this.series);
    this.unconfirmed = new ServerUnconfirmedErasures(parts.notes, pass, signal, this.gaps);
    this.moves = new ServerMovedChats(parts.notes);
    this.copies = new ServerStayingCopies(parts.notes, this);
    this.#parts = parts;
    this.#pass = pass;
    const call = conversationCall({ ...parts, prices: noPrices }, pass, signal);
    this.call = { ...call, catalog: parts.catalog?.of(pass) };
    this.keptReaders = call.readers;
    const { searcher, attributeNames } = parts;
    this.#entries = new NewEntries(searcher.indexOf(pass), {
      ledger: pass.ledger,
      holder: pass.caller,
      signal,
      pause: searcher.timeSlicesOf(pass),
      attributeNames: async () => (await attributeNames?.load()) ?? noNames,
      newest: (...question) => searcher.candidates(pass, ...question, signal),
    });
  }

  may(scope: Scope): boolean {
    return this.#pass.may(scope);
  }

  mayReadWithin(prefix: string): boolean {
    const asked: Scope = { verb: "read", id: prefix, isPrefix: true };
    return covers(this.scopes, asked) || this.scopes.some((scope) => covers([asked], scope));
  }

  async read<Result>(
    work: (outlines: ConversationPort) => Promise<Result>,
    { apart, states }: ReadOptions = {},
  ): Promise<Result> {
    const contexts = this.contextsToRead();
    using reader = new ScanReader({ ...this.call, ledger: contexts, readers: this.keptReaders });
    const noteState = async (contextId: string): Promise<void> => {
      if (states?.has(contextId) === false) states.set(contextId, await this.stateIn(contexts, contextId));
    };
    const port: ConversationPort = {
      attributeNames: (contextId) => attributeNamesOf(reader, contextId),
      contexts: (prefix) => reader.contexts(prefix),
      async *entries(contextId, after) {
        await noteState(contextId);
        yield* reader.entries(contextId, after);
      },
    };
    const keptTrace = (id: string) => noteState(id).then(() => reader.keptTrace(id));
    const expect = (contextIds: readonly string[]): void => contexts.expect(contextIds);
    const result = await work(outlinePort(port, apart, { ...reader.options, keptTrace, expect }));
    this.#addGaps(Array.from(reader.unanswered, unansweredGap));
    return result;
  }

  /** Each read begins a set of its own, so that it sees all earlier erasures. */
  protected contextsToRead(...expected: string[]): ContextSet {
    const contexts = new ContextSet(this.#pass.ledger, this.#pass.caller, this.signal);
    contexts.expect(expected);
    return contexts;
  }

  async attributeNames(): Promise<NameTable> {
    const { attributeNames } = this.#parts;
    const table = (await attributeNames?.load()) ?? noNames;
    const failure = attributeNames?.failure;
    if (failure !== undefined)
      this.gaps.add(`the attribute names were not read, so traces may be missed: ${failure.message}`);
    return table;
  }

  stateOf(contextId: string): Promise<ContextState | undefined> {
    return this.stateIn(this.contextsToRead(), contextId);
  }

  protected stateIn(contexts: ContextSet, contextId: string): Promise<ContextState | undefined> {
    return stateIn(contexts, contextId);
  }

  scan(selected: EntrySelection): AsyncGenerator<FoundEntry, void> {
    return this.#scan(this.#callFor(selected), selected);
  }

  async *recordsOf(user: string, prefix = ""): AsyncGenerator<FoundEntry, void> {
    const index = this.#entries.indexOfRecords(user, await this.attributeNames());
    yield* this.#scan({ ...this.call, index }, { prefix, where: { key: recordKeys } });
  }

  firstParts(isWanted: (contextId: string, sequence: number) => boolean): AsyncGenerator<FoundEntry, void> {
    const selected = { where: { "meta.part": "1" } };
    const all = this.#entries.indexFor(testOfFilters(selectionOf(selected).filters));
    // Each has a mebibyte, so the others are not read.
    const locate: CallerIndex["locate"] = async (...query) => {
      const located = await all.locate(...query);
      return (
        located && {
          ...located,
          ranges: located.ranges.filter(({ contextId, from }) => isWanted(contextId, from)),
        }
      );
    };
    return this.#scan({ ...this.call, index: { ...all, locate } }, selected);
  }

  async *logsNaming(chatId: string, serviceId: string): AsyncGenerator<FoundEntry, void> {
    for await (const [segment, found] of this.logsBySegment([chatId], serviceId))
      if (segment === conversationSegmentOf(chatId)) yield found;
  }

  /** Yields the log records of a service that name one of the chats, among others, each with the segment that it names. */
  protected async *logsBySegment(
    chatIds: readonly string[],
    serviceId: string,
  ): AsyncGenerator<[string | undefined, FoundEntry], void> {
    const names = await this.attributeNames();
    const selected = { context: serviceId, key: "log" };
    const call = this.#callFor(selected);
    const index = call.index && indexOfChatLogs(call.index, names, chatIds);
    for await (const found of this.#scan({ ...call, index }, selected))
      yield [await segmentNamedBy(names, found), found];
  }

  async *labelled(labels: readonly string[]): AsyncGenerator<string, void> {
    using reader = new ScanReader(this.call);
    let hasAnswered = false;
    try {
      const pages = await this.call.catalog?.labelled(reader.reading, labels);
      for await (const contextIds of pages ?? []) {
        yield* contextIds;
        await reader.reading.pause();
      }
      hasAnswered = pages !== undefined;
    } catch {
      this.signal.throwIfAborted();
    }
    if (!hasAnswered) yield* reader.contexts("");
    this.#addGaps(Array.from(reader.unanswered, unansweredGap));
  }

  async countWithoutUser(prefix: string, how: "exact" | "recent"): Promise<ChatCount | undefined> {
    using reader = new ScanReader(this.call);
    if (how === "recent") return await this.call.catalog?.recentCountWithoutUser(reader.reading, prefix);
    const count = await this.call.catalog?.countWithoutUser(reader.reading, prefix);
    return count === undefined ? undefined : { count, isExact: true };
  }

  #callFor(selected: EntrySelection): ScanCall {
    const { context } = selected;
    if (context !== undefined) return { ...this.call, ledger: this.contextsToRead(context) };
    const test = testOfFilters(selectionOf(selected).filters);
    return { ...this.call, index: this.#entries.indexFor(test) };
  }

  async *#scan(call: ScanCall, selected: EntrySelection): AsyncGenerator<FoundEntry, void> {
    const request = { selection: selectionOf(selected), keepParts: true, allowGaps: true, resumeToken: "" };
    for await (const { entries, gaps } of scanEntries(call, request)) {
      this.#addGaps(gaps);
      for (const { contextId, entry } of entries) yield { contextId, entry: entryMessageOf(entry) };
    }
  }

  async contextsWith(selected: EntrySelection): Promise<string[]> {
    return [...new Set((await this.groupsOf(selected, ["context"])).flat())];
  }

  /** Returns the values of the fields in the selected entries. A group may come more than once. */
  protected async groupsOf(selected: EntrySelection, groupBy: readonly string[]): Promise<string[][]> {
    const selection = selectionOf(selected);
    const request = { selection, groupBy, sums: [], timeZone: "", allowGaps: true };
    const groups: string[][] = [];
    let pageToken = "";
    do {
      const page = await countEntries(this.#callFor(selected), { ...request, pageToken });
      for (const { values } of page.tally.groups()) groups.push(values.map((value) => value ?? ""));
      this.#addGaps(page.gaps);
      pageToken = page.nextPageToken;
    } while (pageToken !== "");
    return groups;
  }

  async sequencesOf(contextId: string, key: string, before: bigint): Promise<bigint[]> {
    const { ledger, holder, signal } = this.call;
    const request = { ...getDefaults, contextId, key, maxBytes: pageBytes, holder };
    const sequences: bigint[] = [];
    for (;;) {
      const { entries } = await ledger.get({ ...request, afterSequence: sequences.at(-1) ?? 0n }, signal);
      const earlier = entries.filter(({ sequence }) => sequence < before);
      if (earlier.length === 0) return sequences;
      sequences.push(...earlier.map(({ sequence }) => BigInt(sequence)));
    }
  }

  quotersOf(contextIds: ReadonlySet<string>): Promise<Matches> {
    return quotersOf(this.#entries, contextIds);
  }

  straysOf(plans: readonly Plan[]): Promise<string[]> {
    return straysOf(this, this.call, this.#entries, plans);
  }

  duplicatesOf(plans: readonly Plan[], isOfUser: boolean): Promise<Set<string>> {
    return duplicatesOf(this.call, this.#entries, plans, isOfUser);
  }

  async hasFeedback(contextId: string): Promise<boolean> {
    return (await feedbackSequences(this.#parts.notes.ledger, contextId)).length > 0;
  }

  unrestricted(): ErasurePort {
    return new ServerErasurePort(this.#parts, this.#pass.readingAll(), this.signal);
  }

  async silentNodes(): Promise<readonly string[]> {
    const range = { prefix: "", startAfter: "", limit: 1, asksAllNodes: true };
    const { unanswered = [] } = await this.#parts.notes.ledger.list(range);
    return unanswered;
  }

  async chatsOf(query: { user: string; prefix: string; pageToken: string }): Promise<ListedPage> {
    const request = { ...query, byId: true, joinTwins: true, limit: limits.conversationsMax };
    const page = await listConversations(this.call, create(ListConversationsRequestSchema, request));
    this.#addGaps(page.gaps);
    return { chats: page.conversations, examined: page.examined, nextPageToken: page.nextPageToken };
  }

  async erase(
    contextId: string,
    range: Range | "all",
    reason: string,
    onlyRecords?: boolean,
  ): Promise<EraseResponse> {
    this.signal.throwIfAborted();
    this.#pass.demand(onContext("erase", contextId));
    const { from, to } = range === "all" ? {} : range;
    // The key keeps a cluster's own retry from erasing newer entries.
    const input = { contextId, from, to, reason, idempotencyKey: crypto.randomUUID() };
    const { series, signal } = this;
    return await this.#parts.eraseEntries(this.#pass, input, signal, { series, onlyRecords });
  }

  #addGaps(gaps: readonly string[]): void {
    for (const gap of gaps) this.gaps.add(gap);
  }
}

function selectionOf({ context, prefix = "", key, where }: EntrySelection): Selection {
  const fields = Object.entries({ ...(key !== undefined && { key }), ...where });
  return {
    contexts: { id: context ?? prefix, isPrefix: context === undefined },
    text: "",
    filters: fields.map(([field, values]) => ({ field, values: [values].flat() })),
    sinceNs: undefined,
    untilNs: undefined,
    timeField: "",
  };
}
