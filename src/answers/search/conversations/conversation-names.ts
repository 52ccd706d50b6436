/**
 * Tells the conversations of the entries that one search meets: from the catalog's fresh rows, or else from bounded reads.
 *
 * @module
 */

import { type NameTable, noNames } from "../../../core/attribute-names.ts";
import type { CallerCatalog } from "../../../indexes/catalog/catalog-port.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import { chatIdOf } from "../../../indexes/catalog/relatives.ts";
import { feedbackOwnerOf } from "../../../readers/feedback/contexts.ts";
import { ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import type { ListedRow, Row } from "../../../readers/rows/row.ts";
import { userOf } from "../../../readers/formats/otel/span.ts";
import { telemetryRecordOf } from "../../../readers/formats/otel/telemetry-record.ts";
import { LedgerPort, type ReadingCall } from "../../../readers/ledger-port.ts";
import { identify, unlessDenied } from "../../../readers/members.ts";
import type { Entry } from "../../../core/entry.ts";
import { limits } from "../../../core/limits.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { boundedCall, unlessUnreadable } from "./bounded-reads.ts";
import { readTracedRecords, type TracedRecord } from "./traced-records.ts";

export interface ConversationName {
  /** The id that the list shows. */
  readonly id: string;
  /** The main context of the entry's own half. It is `id`, except in the traces of a chat that is stored too. */
  readonly half: string;
}

/** What the catalog says about a context that has one conversation at most. */
interface Listing {
  readonly name: ConversationName | undefined;
  readonly users: readonly string[];
}

const contextBytesMax = 8 * 2 ** 20;
/** Without the catalog, twins are looked for among all ids. */
const listedContextsMax = 5000;
const twinsWaitMs = 3000;

/** One method runs at a time. They reject only if the search has ended. */
export class ConversationNames {
  readonly #call: ReadingCall;
  readonly #contextBytesMax: number;
  /** Undefined once it has had no answer. */
  #catalog: CallerCatalog | undefined;
  /** Has each context that the catalog was asked about. */
  readonly #listings = new Map<string, Listing | undefined>();
  /** By context, except traces. */
  readonly #names = new Map<string, ConversationName | undefined>();
  /** Undefined for a trace that could not be read. */
  readonly #traces = new Map<string, ReadonlyMap<number, TracedRecord> | undefined>();
  readonly #unread = new Set<string>();
  #related: RelatedRows | undefined;
  #expected: readonly string[] = [];

  /** `isNeeded` is true if an entry without a name is no hit. One context may then use up all reads. */
  constructor(call: ReadingCall, catalog: CallerCatalog | undefined, isNeeded: boolean) {
    this.#contextBytesMax = isNeeded ? Infinity : contextBytesMax;
    this.#call = boundedCall(call, limits.searchReadBytesMax, listedContextsMax);
    this.#catalog = catalog;
  }

  /** The next question to the catalog includes these contexts. */
  expect(contextIds: readonly string[]): void {
    this.#expected = contextIds;
  }

  /** Takes a row that the search has read for another purpose. */
  learn(row: Row): void {
    this.#names.set(row.id, nameOfRow(row));
  }

  /** Returns the name of a main context. */
  ofMain(id: string): Promise<ConversationName | undefined> {
    return this.#ofContext(id);
  }

  /** Returns the only conversation of a context, if that is known by now. */
  known(contextId: string): ConversationName | undefined {
    return this.#names.get(contextId) ?? this.#listings.get(contextId)?.name;
  }

  /** True if `of` has failed to read this context. */
  isUnread(contextId: string): boolean {
    return this.#unread.has(contextId);
  }

  async of(contextId: string, entry: Entry): Promise<ConversationName | undefined> {
    const rated = feedbackOwnerOf(contextId);
    if (rated !== undefined) return await this.#ofRated(rated);
    if (tracePrefixOf(contextId) === undefined) return await this.#ofContext(contextId);
    const listing = await this.#listingOf(contextId);
    const names = (await this.#call.attributeNames?.load()) ?? noNames;
    if (listing !== undefined && !namesOtherUser({ contextId, entry }, names, listing.users))
      return listing.name;
    const { owner } = (await this.#recordsOf(contextId))?.get(entry.sequence) ?? {};
    return owner === undefined ? undefined : await this.#ofOwner(owner, contextId);
  }

  /** Feedback on a trace that several conversations share is of none. */
  async #ofRated(contextId: string): Promise<ConversationName | undefined> {
    if (tracePrefixOf(contextId) === undefined) return await this.#ofContext(contextId);
    const listing = await this.#listingOf(contextId);
    if (listing !== undefined) return listing.name;
    const records = (await this.#recordsOf(contextId))?.values() ?? [];
    const [owner, other] = new Set([...records].flatMap((record) => record.owner ?? []));
    return owner === undefined || other !== undefined ? undefined : await this.#ofOwner(owner, contextId);
  }

  async #ofOwner(owner: string, contextId: string): Promise<ConversationName> {
    const name = owner === contextId ? undefined : await this.#ofContext(owner);
    // For a caller who may not read its owner, a trace is a conversation of its own.
    const id = this.isUnread(owner) ? owner : contextId;
    return name ?? { id, half: id };
  }

  /** True for a logged message of an earlier turn. */
  async isHistory(contextId: string, entry: Entry): Promise<boolean> {
    if (entry.key !== "log" || tracePrefixOf(contextId) === undefined) return false;
    return (await this.#recordsOf(contextId))?.get(entry.sequence)?.isHistory === true;
  }

  async #ofContext(contextId: string): Promise<ConversationName | undefined> {
    if (this.#names.has(contextId)) return this.#names.get(contextId);
    const listing = await this.#listingOf(contextId);
    const name = listing === undefined ? await this.#identify(contextId) : listing.name;
    this.#names.set(contextId, name);
    return name;
  }

  async #listingOf(contextId: string): Promise<Listing | undefined> {
    if (this.#catalog === undefined || this.#listings.has(contextId)) return this.#listings.get(contextId);
    const asked = [...new Set([contextId, ...this.#expected])].filter((id) => !this.#listings.has(id));
    const rows = await unlessUnreadable(this.#call, this.#catalog.rowsWith(this.#call, asked));
    if (rows === undefined) this.#catalog = undefined;
    for (const id of asked) this.#listings.set(id, listingOf(rows?.get(id)));
    return this.#listings.get(contextId);
  }

  async #recordsOf(contextId: string): Promise<ReadonlyMap<number, TracedRecord> | undefined> {
    if (!this.#traces.has(contextId)) {
      const read = readTracedRecords(boundedCall(this.#call, this.#contextBytesMax), contextId);
      this.#traces.set(contextId, await this.#unlessUnread(contextId, read));
    }
    return this.#traces.get(contextId);
  }

  async #identify(contextId: string): Promise<ConversationName | undefined> {
    using port = new LedgerPort(boundedCall(this.#call, this.#contextBytesMax));
    const reads = port.reads(contextId, { isOutline: true });
    const identity = await this.#unlessUnread(contextId, unlessDenied(identify(reads, contextId)));
    if (identity === undefined) return undefined;
    const { id, source } = identity;
    return this.#names.get(id) ?? { id: source === "otel" ? await this.#chatIdOf(id) : id, half: id };
  }

  async #unlessUnread<Result>(contextId: string, read: Promise<Result>): Promise<Result | undefined> {
    try {
      return await read;
    } catch {
      this.#call.signal?.throwIfAborted();
      this.#unread.add(contextId);
      return undefined;
    }
  }

  /** If the stored half takes too long to find, the traced one keeps its own id, which leads to the same chat. */
  async #chatIdOf(tracedId: string): Promise<string> {
    this.#related ??= new RelatedRows(withDeadline(this.#call, twinsWaitMs), this.#catalog);
    const row = (await unlessUnreadable(this.#call, this.#related.of([tracedId])))?.get(tracedId);
    return row === undefined ? tracedId : chatIdOf(row);
  }
}

function nameOfRow(row: Row): ConversationName {
  return { id: chatIdOf(row), half: row.id };
}

function listingOf(rows: readonly ListedRow[] | undefined): Listing | undefined {
  if (rows === undefined || rows.length > 1) return undefined;
  const [row] = rows;
  if (row === undefined) return { name: undefined, users: [] };
  const isOtherWork = tracePrefixOf(row.id) !== undefined && !row.line.hasTalk;
  return { name: isOtherWork ? undefined : nameOfRow(row), users: row.users };
}

/** Such a span does not inherit the only conversation of its trace. */
function namesOtherUser(
  { contextId, entry }: { readonly contextId: string; readonly entry: Entry },
  names: NameTable,
  users: readonly string[],
): boolean {
  const record = telemetryRecordOf(entry);
  const user = record && userOf(ownDialectOf(names, contextId)(record));
  return user !== undefined && !users.includes(user);
}

function withDeadline(call: ReadingCall, waitMs: number): ReadingCall {
  const late = AbortSignal.timeout(waitMs);
  return { ...call, signal: call.signal === undefined ? late : AbortSignal.any([call.signal, late]) };
}
