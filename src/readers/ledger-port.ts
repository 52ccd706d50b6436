/**
 * The entries that a call of a server reads for one conversation at a time, and the memory for that until `release`.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type NameTable, noNames } from "../core/attribute-names.ts";
import { encodeResumeToken } from "../core/cursor.ts";
import type { Entry as LedgerEntry } from "../core/entry.ts";
import { entryOf } from "../core/erasure.ts";
import { limits } from "../core/limits.ts";
import { shares } from "../core/memory-shares.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { type Entry, EntrySchema } from "../gen/converge/context/v1/context_pb.ts";
import { decodeStored } from "../record/ledger/data-loss.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../record/ledger/ledger-api.ts";
import type { NameSource } from "../record/own-contexts/name-source.ts";
import { type ConversationPort, type PortOptions, sampleEntries } from "./conversation.ts";
import { readLimits } from "./formats/conversation-reader.ts";
import { type Detail, type KeptReaders, type Loan, noLoan, sharedIdOf } from "./kept-readers.ts";
import { type ContextReadOptions, ContextReads } from "./read-context.ts";
import { type HoldingCall, ReadMemory } from "./read-memory.ts";
import type { KeptTrace, LastEntry, ReadTrace, SharedTrace } from "./read-progress.ts";
import { type ContextEnds, endsOf, unchangedAmong } from "./context-ends.ts";
import { keptOutlineOf } from "./kept-outlines.ts";
import type { ReadingThreads } from "./threads/reading-threads.ts";
import type { GetResult } from "../record/ledger/reader.ts";
import { bytesOfPage, ReadAhead } from "./read-ahead.ts";

export interface ReadingCall extends HoldingCall, Pick<PortOptions, "onUnanswered"> {
  /** Restricted to the rights of the caller. */
  readonly ledger: Pick<LedgerApi, "get" | "list">;
  /** Awaited before the work on each entry. */
  readonly pause: () => Promise<void> | undefined;
  readonly attributeNames?: NameSource | undefined;
  /** Without them, each conversation is read from its start. */
  readonly readers?: KeptReaders | undefined;
  /** On a reading thread: its readers, in which even a call without `readers` keeps the traces of many conversations. */
  readonly threadReaders?: KeptReaders | undefined;
  /** Without them, its tasks run on its own thread. */
  readonly threads?: ReadingThreads | undefined;
  /** True to run its tasks at a low priority. A caller who waits for one must do so through `ReadingThreads.awaited`. */
  readonly isBackground?: boolean;
  /** On a reading thread: has `unchangedAmong` run beside the ledger, which saves a message for each context. */
  readonly unchangedAmong?: (ends: ContextEnds) => Promise<boolean[]>;
  /** True if each read waits for another thread. */
  readonly readsAhead?: boolean;
  /** True if the store answers the reads of one moment with shared statements. */
  readonly fetchesTogether?: boolean;
  /** True if its result goes to another thread, which gets copies of all texts. */
  readonly copiesResult?: boolean;
  /** Is told the processor time of its tasks on reading threads. */
  readonly onThreadTime?: (ms: number) => void;
  /** Is told the size of each entry. */
  readonly onRead?: (bytes: number) => void;
  /** Is told how much of each entry the readers keep. */
  readonly onKept?: (bytes: number) => void;
}

export interface Page {
  readonly entries: readonly Entry[];
  readonly bytes: number;
  /** The start of the next page; undefined on the last. */
  readonly next: Partial<Pick<GetRequest, "resumeToken" | "afterSequence">> | undefined;
}

export type PageRange = Pick<GetRequest, "contextId" | "limit"> &
  Partial<GetRequest> & { readonly isFirst?: true };

const pageBytes = 256 * 1024;

export class LedgerPort implements ConversationPort, Disposable {
  /** For `readConversation`. A server with little memory takes less than `readLimits`. */
  readonly options = {
    entries: readLimits.entries,
    bytes: Math.min(readLimits.bytes, shares.conversationBytes),
    wholeBytes: shares.wholeValuesBytes,
    marksWithheld: true,
    pause: () => this.#call.pause(),
    hold: (bytes: number) => this.#hold(bytes),
  };
  readonly splitSamples = new Map<string, Entry[]>();
  readonly #call: ReadingCall;
  readonly #memory: ReadMemory;
  /** The beginning of a context tells its format and its owner, and is then read again. */
  readonly #firstPages = new Map<string, Page>();
  readonly #ahead: ReadAhead;
  #firstPagesBytes = 0;
  #attributeNames: Promise<NameTable> | undefined;
  /** As `KeptReaders.erasures`, before the first pages were read. */
  #erasures: number | undefined;

  constructor(call: ReadingCall) {
    this.#call = call;
    this.#erasures = this.traceReaders?.erasures;
    this.#memory = new ReadMemory(call);
    this.#ahead = new ReadAhead((contextId, isExpected) => {
      const isWantedWhole = isExpected && tracePrefixOf(contextId) !== undefined;
      return this.#get({ contextId, limit: isWantedWhole ? limits.readPageEntries : sampleEntries });
    }, call.fetchesTogether);
  }

  /** True if other large reads wait until `release`. */
  get hasTurn(): boolean {
    return this.#memory.hasTurn;
  }

  get hasEnded(): boolean {
    return this.#call.signal?.aborted === true;
  }

  /** True if it has passed over entries, so that no other call may go on with its readers. */
  get hasSkippedEntries(): boolean {
    return false;
  }

  /** False if its reads of a trace are no reason for the ledger to cache that. */
  protected get cachesTraces(): boolean {
    return true;
  }

  /** Those in which it finds and keeps the traces of many conversations. */
  get traceReaders(): KeptReaders | undefined {
    return this.#call.readers ?? this.#call.threadReaders;
  }

  /** A port that has the turn of large reads does not wait for a loan, because the borrower may be waiting for that turn. */
  get #mayWait(): boolean {
    return !this.hasTurn && this.#call.isAlwaysSmall !== true;
  }

  async borrow(id: string, readers: KeptReaders | undefined = this.#call.readers): Promise<Loan> {
    const { signal } = this.#call;
    if (readers === undefined) return noLoan;
    const loan = await readers.borrow(id, { signal, mayWait: this.#mayWait });
    // The loan knows only of later erasures.
    if (this.#erasures !== readers.erasures) {
      this.#ahead.expect([]);
      this.#dropFirstPages();
    }
    this.#erasures = readers.erasures;
    return loan;
  }

  /** Begins the reads for a conversation, within the limits of the server. */
  reads(id: string, options: ContextReadOptions = {}): ContextReads {
    return new ContextReads(this, id, { ...this.options, ...options });
  }

  /** Begins the reads for members and users, which no size refuses. They take the traces that `known` has read. */
  outlines(known?: ContextReads): ContextReads {
    const outlineBytes = this.options.bytes / 2;
    const keptTrace = (contextId: string): Promise<KeptTrace | undefined> => this.keptTrace(contextId);
    const knownTrace = async (contextId: string): Promise<ReadTrace | undefined> =>
      ((await this.sharedTrace(contextId, "whole")) ?? (await this.sharedTrace(contextId, "lossless")))
        ?.trace;
    const unlimited = { entries: Infinity, bytes: Infinity };
    return this.reads("", { isOutline: true, outlineBytes, known, knownTrace, keptTrace, ...unlimited });
  }

  /** Returns a trace of kept readers if the caller may read it, and it has not changed since. */
  async keptTrace(contextId: string): Promise<KeptTrace | undefined> {
    const trace = this.#call.readers?.traceOf(contextId) ?? (await keptOutlineOf(this.#call, contextId));
    if (trace === undefined) return undefined;
    this.noteProbe(contextId);
    return (await this.unchangedAmong(new Map([[contextId, trace.last]]))).size > 0 ? trace : undefined;
  }

  /** Like `keptTrace`, for a trace of many conversations. It takes no loan, but waits for a borrower that is reading new entries. */
  async sharedTrace(contextId: string, detail: Detail): Promise<SharedTrace | undefined> {
    const [readers, { signal }] = [this.traceReaders, this.#call];
    const id = sharedIdOf(contextId, detail);
    if (readers?.has(id) !== true) return undefined;
    const names = await this.attributeNames();
    while (this.#mayWait && readers.has(id) && readers.peek(id) === undefined)
      await readers.returnOf(id, signal);
    const shared = readers.peek(id)?.progress.asSharedTrace(contextId);
    if (shared?.namesVersion !== names.version) return undefined;
    this.noteProbe(contextId);
    return (await this.unchangedAmong(new Map([[contextId, shared.last]]))).size > 0 ? shared : undefined;
  }

  /** Returns those of the contexts that the caller may read, and that still end with the given entry. */
  async unchangedAmong(lastEntries: ReadonlyMap<string, LastEntry>): Promise<Set<string>> {
    if (lastEntries.size === 0) return new Set();
    const ends = endsOf(lastEntries);
    const answers = await unchangedAmong(this.#call, ends);
    return new Set(ends.contextIds.filter((_, at) => answers[at]));
  }

  /** Is told of a context that the result depends on, even if none of its entries is read. */
  noteProbe(_contextId: string): void {}

  /** Returns the same names until `release`, so that all traces of a reading have them. */
  attributeNames(): Promise<NameTable> {
    return (this.#attributeNames ??= this.#call.attributeNames?.load() ?? Promise.resolve(noNames));
  }

  expect(contextIds: readonly string[]): void {
    if (this.#call.readsAhead === true || this.#call.fetchesTogether === true)
      this.#ahead.expect(contextIds.filter((id) => !this.#firstPages.has(id)));
  }

  async *entries(contextId: string, after: bigint): AsyncGenerator<Entry, void> {
    await this.#call.pause();
    let page =
      after === 0n
        ? await this.#firstPage(contextId)
        : await this.page({ contextId, afterSequence: after, limit: sampleEntries });
    for (;;) {
      try {
        this.#memory.add(page.bytes);
        for (const entry of page.entries) {
          yield entry;
          const paused = this.#call.pause();
          if (paused !== undefined) await paused;
        }
      } finally {
        this.#memory.add(-page.bytes);
      }
      if (page.next === undefined) return;
      page = await this.page({ contextId, ...page.next, limit: limits.readPageEntries });
    }
  }

  /** Yields none that is erased. */
  async *entriesWithKey(contextId: string, key: string, after = 0n): AsyncGenerator<Entry, void> {
    for (let next: Page["next"] = { afterSequence: after }; next !== undefined;) {
      await this.#call.pause();
      const page: Page = await this.page({ contextId, key, limit: limits.readPageEntries, ...next });
      yield* page.entries.filter((entry) => entry.key === key);
      next = page.next;
    }
  }

  async *contexts(prefix: string): AsyncGenerator<string, void> {
    for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
      await this.#call.pause();
      const page = await this.#call.ledger.list({ prefix, startAfter, limit: limits.listContextsMax });
      if (page.unanswered?.length) this.#call.onUnanswered?.(page.unanswered);
      for (const { contextId } of page.contexts) yield contextId;
      startAfter = page.more ? page.contexts.at(-1)?.contextId : undefined;
    }
  }

  release(): void {
    this.#attributeNames = undefined;
    this.splitSamples.clear();
    this.#ahead.expect([]);
    this.#dropFirstPages();
    this.#memory.release();
  }

  [Symbol.dispose](): void {
    this.release();
  }

  #hold(bytes: number): Promise<void> | undefined {
    if (bytes > 0) this.#call.onKept?.(bytes);
    if (this.#memory.needsTurn(bytes)) return this.#memory.takeTurn();
    this.#memory.add(bytes);
    return undefined;
  }

  async #firstPage(contextId: string): Promise<Page> {
    const known = this.#firstPages.get(contextId);
    if (known !== undefined) return known;
    const page = await this.page({ contextId, limit: sampleEntries, isFirst: true });
    if (this.#firstPagesBytes + page.bytes > shares.smallReadBytes / 4) this.#dropFirstPages();
    this.#firstPages.set(contextId, page);
    this.#firstPagesBytes += page.bytes;
    this.#memory.add(page.bytes);
    return page;
  }

  #dropFirstPages(): void {
    this.#firstPages.clear();
    this.#memory.add(-this.#firstPagesBytes);
    this.#firstPagesBytes = 0;
  }

  /** A large page is not held while the read waits for its turn. */
  protected async page(range: PageRange): Promise<Page> {
    for (;;) {
      const page = await this.#pageIfRoom(range);
      if (page !== undefined) return page;
      this.#dropFirstPages();
      await this.#memory.takeTurn();
    }
  }

  async #get(range: PageRange): Promise<GetResult> {
    const { ledger, holder, signal } = this.#call;
    const request = { ...getDefaults, ...range, maxBytes: pageBytes, holder };
    const isForward = request.key === "" && range.newestFirst !== true;
    if (this.cachesTraces || !isForward || tracePrefixOf(range.contextId) === undefined)
      return await ledger.get(request, signal);
    const page = await ledger.get({ ...request, isCheck: true }, signal);
    const last = page.entries.at(-1);
    return last ? { ...page, resumeToken: encodeResumeToken(last.sequence, last.contentHash) } : page;
  }

  async #pageIfRoom(range: PageRange): Promise<Page | undefined> {
    const { onRead } = this.#call;
    const page = await (range.isFirst ? this.#ahead.take(range.contextId) : this.#get(range));
    const bytes = bytesOfPage(page);
    if (this.#memory.needsTurn(bytes)) return undefined;
    const entries: Entry[] = [];
    for (const stored of page.entries) {
      onRead?.(stored.wire.length);
      // A page ends before a damaged entry, and the next one fails.
      const entry = entries.length === 0 ? decodeStored(stored) : entryOf(stored);
      if (entry === undefined)
        return { entries, bytes, next: { afterSequence: BigInt(stored.sequence - 1) } };
      entries.push(entryMessageOf(entry, stored.contentHash));
    }
    const isLast =
      page.entries.at(-1)?.sequence === page.latestSequence || (!page.more && entries.length < range.limit);
    return { entries, bytes, next: isLast ? undefined : { resumeToken: page.resumeToken } };
  }
}

export function entryMessageOf(entry: LedgerEntry, contentHash: Uint8Array = new Uint8Array(0)): Entry {
  const { id, key, payload, appendedAtNs, lamport, erased } = entry;
  const [sequence, metadata] = [BigInt(entry.sequence), Object.fromEntries(entry.metadata)];
  if (erased !== undefined) return create(EntrySchema, { ...entry, sequence, metadata, contentHash });
  const $typeName = "converge.context.v1.Entry";
  return { $typeName, id, key, payload, sequence, appendedAtNs, metadata, lamport, contentHash };
}
