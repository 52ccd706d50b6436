/**
 * The ledger as an erasure of conversations uses it, within the rights of one caller.
 *
 * @module
 */

import type { NameTable } from "../../../core/attribute-names.ts";
import type { Scope, Scopes } from "../../../record/access/scopes.ts";
import type { ErasureSeries } from "../../../record/erasure/series.ts";
import type { EntryReference } from "../../../core/causes.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { ContextErasure, EraseResponse } from "../../../gen/converge/ledger/v1/erasure_pb.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import type { EntrySelection } from "../../../readers/formats/format.ts";
import type { ChatCount } from "../../../indexes/catalog/catalog-port.ts";
import type { Row } from "../../../readers/rows/row.ts";
import type { ErasureMarker, Lead } from "../late/marker.ts";
import type { ChatLink, StoredLink } from "./chat-link.ts";
import type { Chat, Plan } from "./chat.ts";
import type { ContextState, KnownCopy } from "./parts.ts";
import type { Range } from "./ranges.ts";
import type { ErasureRequest } from "./request.ts";

export interface FoundEntry {
  readonly contextId: string;
  readonly entry: Entry;
}

export interface ListedChat {
  readonly id: string;
  readonly twins: readonly string[];
}

export interface ListedPage {
  readonly chats: readonly ListedChat[];
  readonly examined: number;
  /** Empty for the last page. */
  readonly nextPageToken: string;
}

export interface Matches {
  readonly contextIds: readonly string[];
  readonly isComplete: boolean;
}

export interface ReadOptions {
  /** As in `ContextReadOptions`. */
  readonly apart?: string;
  /** Gets the state that each context had before its entries were read, unless it has one. */
  readonly states?: Map<string, ContextState | undefined>;
}

export interface UnconfirmedRecord extends EntryReference {
  /** That of the request, or empty. A chat's traces lie outside it. */
  readonly prefix: string;
}

/** The parts of an erasure that were pending, by its subject: a user, a conversation or an entry. Failures become gaps. */
export interface UnconfirmedErasures {
  add(subject: string, record: UnconfirmedRecord): Promise<void>;
  /** Asks again about those that the prefix may cover and the caller may erase, and adds a gap for a node that has still not finished. */
  confirm(subject: string, prefix: string): Promise<void>;
}

export interface RememberedCopy extends KnownCopy {
  /** That of the user's application, or empty. */
  readonly prefix: string;
}

/** The entries that moves of chats have erased, by the chats' first users. */
export interface MovedChats {
  /** Passes the results of an erasure on, and remembers them if it is a move. */
  noting(
    erasure: Erasure,
    chats: readonly Chat[],
    results: AsyncGenerator<ContextErasure, void>,
  ): AsyncGenerator<ContextErasure, void>;
  /** Gives those of the request's user a record of its own. A failure becomes a gap. */
  eraseAgain(erasure: Erasure): Promise<void>;
}

/** The known copies that erasures have left, by their subject. Failures become gaps. */
export interface StayingCopies {
  /** Returns those that are not erased, whatever the caller's scopes. */
  recall(subject: string): Promise<RememberedCopy[]>;
  /** Forgets those that are erased, and returns the given ones with the other ones that are left. */
  remember(subject: string, copies: readonly RememberedCopy[]): Promise<RememberedCopy[]>;
}

/** The markers by which one erasure keeps out what is still on its way. */
export interface ErasureMarkers {
  /** Before the erasure of the chats. Returns what to call after it. A failure becomes a notice. */
  begin(erasure: Erasure, chats: readonly Chat[]): Promise<() => Promise<void>>;
  /** Takes the hash of a user. A failure becomes a gap. */
  leadsOf(user: string, gaps: Set<string>): Promise<Lead[]>;
  /** Takes the hash of a user. Returns the user's recent erasures. */
  erasuresOf(user: string): Promise<ErasureMarker[]>;
}

/** The links between stored chats and their traces, as far as one caller may read them. */
export interface ChatLinks {
  readonly markers: ErasureMarkers;
  /** Returns the conversations that have the name of `id`. Its own row may be lacking unless there are others. */
  namesakesOf(id: string): Promise<readonly Row[]>;
  /** Returns the links of all chats that have the name of `id`. */
  linksNamed(id: string): Promise<StoredLink[]>;
  linksOfUser(user: string): Promise<StoredLink[]>;
  /** Returns the user's traced conversations that have no stored chat. Returns undefined if the catalog does not answer. */
  tracedAloneOf(user: string): Promise<string[] | undefined>;
  /** Records the link of a main context if it has relatives, also such as the caller may not read. */
  linkChat(id: string): Promise<StoredLink | undefined>;
  /** Tells if the link has a further conversation that the caller may not read, and that is not erased. */
  hasHiddenConversation(link: StoredLink): Promise<boolean>;
  add(link: ChatLink): Promise<StoredLink>;
  /** Erases those of the links that lead to nothing any more. Nothing of their chats is left in the conversations `settled`. Those that are also `shared` have other users' chats. */
  release(
    links: readonly StoredLink[],
    settled: ReadonlySet<string>,
    shared?: readonly string[],
  ): Promise<void>;
}

/** One running erasure. */
export interface Erasure {
  readonly port: ErasurePort;
  readonly request: ErasureRequest;
  /** Its limits. Unlike gaps, a repetition does not remove them. */
  readonly notices: Set<string>;
  /** True if the plan is for a copy that the person gets, so that a chance likeness must add nobody's turn. */
  readonly discloses?: boolean;
  /** The plan adds the user's traced conversations and lone traces that lack the prefix, and belong to no stored chat. */
  readonly tracedOutside?: Set<string>;
  /** Notes a record that a node has not confirmed, for the repetition of the erasure. */
  readonly notePending?: (record: EntryReference) => Promise<void>;
}

/** Methods reject with the failure of the ledger. */
export interface ErasurePort {
  readonly signal: AbortSignal;
  /** The reasons why something was not read or not erased. The port and its user add to them. */
  readonly gaps: Set<string>;
  readonly links: ChatLinks;
  readonly unconfirmed: UnconfirmedErasures;
  readonly copies: StayingCopies;
  readonly moves: MovedChats;
  /** `erase` leaves indexes and files to its clean-up. */
  readonly series: ErasureSeries;
  readonly scopes: Scopes;
  may(scope: Scope): boolean;
  /** Tells if the caller may read any context with the prefix. */
  mayReadWithin(prefix: string): boolean;
  /** Gives `work` fresh outlines of contexts. It may hold the turn of large reads, so it must not list or read conversations. */
  read<Result>(work: (outlines: ConversationPort) => Promise<Result>, options?: ReadOptions): Promise<Result>;
  /** It may be called during a scan. */
  attributeNames(): Promise<NameTable>;
  /** Returns undefined if the context has no entries. */
  stateOf(contextId: string): Promise<ContextState | undefined>;
  /** Yields a split value as it is stored, part by part. */
  scan(selection: EntrySelection): AsyncIterable<FoundEntry>;
  contextsWith(selection: EntrySelection): Promise<string[]>;
  /** Returns the sequences of the entries with a key. Unlike a scan, it may be called during one. */
  sequencesOf(contextId: string, key: string, before: bigint): Promise<bigint[]>;
  /** Yields the contexts that have one of the encoded labels in their ids, as `CallerCatalog.labelled` does. It is a scan. */
  labelled(labels: readonly string[]): AsyncIterable<string>;
  /** Yields the spans and log records with the prefix that name the user, among others. It may leave out spans with very many attributes. */
  recordsOf(user: string, prefix?: string): AsyncIterable<FoundEntry>;
  /** Yields the first parts of split values, at least those whose place is wanted. `isWanted` must hold for earlier sequences too. It is a scan. */
  firstParts(isWanted: (contextId: string, sequence: number) => boolean): AsyncIterable<FoundEntry>;
  /** Yields the log records in a service's context that name the chat. It is a scan. */
  logsNaming(chatId: string, serviceId: string): AsyncIterable<FoundEntry>;
  /** Counts the listed chats that name no user; undefined if that is not known. `recent` does not wait for other people's running chats. */
  countWithoutUser(prefix: string, how: "exact" | "recent"): Promise<ChatCount | undefined>;
  /** Returns the other contexts that quote entries of these. */
  quotersOf(contextIds: ReadonlySet<string>): Promise<Matches>;
  /** Returns the traces without a conversation or a user that repeat a question of the traced conversations. */
  straysOf(plans: readonly Plan[]): Promise<string[]>;
  /** Returns the other conversations with text that have a record of a model call of these. */
  duplicatesOf(plans: readonly Plan[], isOfUser: boolean): Promise<Set<string>>;
  /** Answers for any context, whatever the caller's scopes. */
  hasFeedback(contextId: string): Promise<boolean>;
  /** Returns a port that reads everything, erases nothing, and has gaps of its own. The caller must learn only that something of its own stays. */
  unrestricted(): ErasurePort;
  /** Returns the nodes of a cluster that do not answer, dead ones too. */
  silentNodes(): Promise<readonly string[]>;
  chatsOf(query: { user: string; prefix: string; pageToken: string }): Promise<ListedPage>;
  /** With `onlyRecords` it may leave the work to the next erasure in the context, whose answer then stands for both. */
  erase(
    contextId: string,
    range: Range | "all",
    reason: string,
    onlyRecords?: boolean,
  ): Promise<EraseResponse>;
}

export function unansweredGap(node: string): string {
  return `the node ${node} did not answer; repeat the erasure when it is back`;
}
