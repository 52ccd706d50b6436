/**
 * The catalog as one caller may use it. Methods reject with LedgerError.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import type {
  RowGroup,
  RowPosition,
  RowQuery,
  RowTimes,
  TallyQuery,
  TimeRange,
} from "../../record/store/catalog-store.ts";
import type { StoredAdditions } from "../../readers/overlaps/stored-additions.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { Behind } from "./rows-behind.ts";

export interface TraceNarrowing {
  /** The conversations that are brought up to date in any case. */
  readonly ids: readonly string[];
  /** Returns the traces that cannot change the answer. Each must be a part of a conversation with an id. */
  readonly unrelatedAmong: (traceIds: readonly string[]) => Promise<ReadonlySet<string>>;
}

export interface ChatCount {
  readonly count: number;
  /** False if it comes from the stored rows of chats that have changed since. */
  readonly isExact: boolean;
}

export interface ViewRequest {
  readonly prefix: string;
  /** `main`: the conversations whose ids have the prefix, with their twins. `member`: those of which any context has it. */
  readonly by: "main" | "member";
  /** Only the chats of these users are brought up to date, so the question must use no others. */
  readonly users?: readonly string[] | undefined;
  /** Only the other traces with the prefix, and their conversations, are brought up to date. */
  readonly traces?: TraceNarrowing | undefined;
  /** The longest wait for stale rows. */
  readonly waitMs: number;
  /** True to use the stored rows after a brief wait, unless the backlog is large or there are none. Only with `acceptsOutdated`. */
  readonly allowsStale?: boolean | undefined;
  /** Of the `Backlog` that the same question got before. Changes that came after its first call are not waited for. */
  readonly waitToken?: string | undefined;
  /** True if the answer tells of `CatalogView.behind`. Otherwise the view waits for the end of an upgrade. */
  readonly acceptsOutdated?: boolean | undefined;
}

/** Stale rows are left. The work that was done is stored, so the question gets further when it is asked again. */
export interface Backlog {
  readonly kind: "backlog";
  /** Lower-case letters and digits. */
  readonly waitToken: string;
  /** The contexts that were read during the wait. */
  readonly examined: number;
  /** True while the catalog is being built, or after a large import. Otherwise waiting costs less than reading the entries. */
  readonly isLarge: boolean;
}

/**
 * Narrows the rows by the values of the whole chat, with its twins and the members that the caller may not read. Other rows may
 * come too, such as those with gaps: the caller tests each.
 */
export interface ViewQuery extends Pick<
  RowQuery,
  "flags" | "updatedSinceNs" | "during" | "order" | "after" | "limit"
> {
  /** Any of them. */
  readonly users?: readonly string[] | undefined;
  /** Any of these ids, or last parts of ids. Ignored with `users`. */
  readonly conversations?: readonly string[] | undefined;
}

export interface ViewPage<Found> {
  readonly rows: readonly { readonly row: Found; readonly rank: bigint }[];
  /** As in `RowPage`. */
  readonly next: RowPosition | undefined;
}

export interface TimedPage {
  readonly rows: readonly Row[];
  /** The columns of the stored rows, also of those that have given no row. */
  readonly times: ReadonlyMap<string, RowTimes>;
  /** The stored rows that could not answer for their conversations, or are outdated. */
  readonly unsettledIds: ReadonlySet<string>;
  readonly next: RowPosition | undefined;
}

export interface StretchStates {
  /** Of the catalog. */
  readonly version: number;
  /** For each stretch: a text that is the same only while its rows are. */
  readonly states: readonly string[];
}

/** The rows by their stretches of time, as `stretches.ts` describes them. */
export interface StretchedRows {
  /** Equal for views in which the same stored rows look the same. */
  readonly key: string;
  statesOf(stretches: readonly TimeRange[]): Promise<StretchStates>;
  /**
   * Returns the ids of the conversations whose `lastMs` lies in the range, also of those that the view lacks. Returns undefined if they
   * are more than `limit`, or too many have the same time.
   */
  idsEnding(range: TimeRange, firstMsMax: number, limit: number): Promise<string[] | undefined>;
  /** In the order of ids. With `ids` it has no other rows. */
  page(query: Omit<ViewQuery, "order">, ids?: readonly string[]): Promise<TimedPage>;
}

/**
 * Has every erasure that was acknowledged before it was asked for, and every such append unless `behind` says otherwise. A row has only
 * what the caller may read, and names only relatives whose main context the caller may read.
 */
export interface CatalogView {
  readonly kind: "view";
  /** True if the caller may read all contexts. Otherwise a rank may come from contexts that the row lacks. */
  readonly readsAll: boolean;
  /** Read it after the rows. */
  readonly behind: Behind;
  readonly stretched?: StretchedRows;
  rows(query: ViewQuery): Promise<ViewPage<Row>>;
  /** Yields all rows from `query.after` on, in pages that may be empty. The call pauses after each. */
  pages(query: ViewQuery): AsyncGenerator<Row[], void>;
  listedRows(query: ViewQuery): Promise<ViewPage<ListedRow>>;
  /** For relatives, which may lie outside the prefix. */
  rowsOf(ids: readonly string[]): Promise<Row[]>;
  listedRowsOf(ids: readonly string[]): Promise<ListedRow[]>;
  /** Returns the rows that have one of the contexts as a member, whatever the prefix is. */
  listedRowsWith(contextIds: readonly string[]): Promise<ListedRow[]>;
  /** Returns the rows of the ids, and those on the other side of their overlaps in either direction, whatever the prefix is. */
  rowsAround(ids: readonly string[]): Promise<Row[]>;
  /** Yields the rows that may have a call with one of the origins, whatever the prefix is. */
  pagesWithOrigins(origins: readonly number[], exceptIds: readonly string[]): AsyncGenerator<Row[], void>;
  /** Finds nothing unless the view has all rows of the ledger. */
  tally(query: TallyQuery): Promise<RowGroup[]>;
}

/** Undefined means that the call must read the conversations itself, as on a full disk. */
export interface CallerCatalog {
  /** Questions use `openRows`, which decides what follows a backlog. */
  view(call: ReadingCall, request: ViewRequest): Promise<CatalogView | Backlog | undefined>;
  /**
   * Returns the rows of those of the main contexts that have relatives, and the rows of these. It reads no conversation of another
   * name, and none whose name is its own alone.
   */
  relatives(call: ReadingCall, ids: readonly string[]): Promise<ListedRow[] | undefined>;
  /**
   * Returns what other conversations add to the steps of those with the ids. It has every erasure, but reads no conversation, and so
   * may lack the newest entries.
   */
  additions(call: ReadingCall, ids: readonly string[]): Promise<StoredAdditions[]>;
  /** Returns the rows that may have the name of `id`. If the name is its own alone, its row may be stale or lacking. */
  namesakes(call: ReadingCall, id: string): Promise<Row[] | undefined>;
  /** As `namesakes`, for several conversations. Also returns undefined if the rows are too large together. */
  namesakesOfAll(call: ReadingCall, ids: readonly string[]): Promise<Row[] | undefined>;
  /**
   * Returns the rows that have each context as a member, without reading entries. A context is left out unless the answer for it is
   * fresh and whole.
   */
  rowsWith(call: ReadingCall, contextIds: readonly string[]): Promise<Map<string, ListedRow[]> | undefined>;
  /**
   * Returns pages of ids: all conversations whose name is one of the encoded labels, all stores that have one in a label, and others.
   * They may repeat, or be erased.
   */
  labelled(
    call: ReadingCall,
    labels: readonly string[],
  ): Promise<AsyncIterable<readonly string[]> | undefined>;
  /** Counts the chats of the list with this prefix that name no user. */
  countWithoutUser(call: ReadingCall, prefix: string): Promise<number | undefined>;
  /** Like `countWithoutUser`, but it waits only for a few short chats. */
  recentCountWithoutUser(call: ReadingCall, prefix: string): Promise<ChatCount | undefined>;
}
