/**
 * What the ledger needs of a store. The engines are in `src/record/store`; `test/store/store-contract.ts` holds for each of them.
 *
 * @module
 */

import type { ConsumerChange } from "../../core/consumer.ts";
import type { RecentPosition } from "../../core/recent-position.ts";
import type { TreeGrowth } from "../../core/merkle/grow-trees.ts";

/** The durable state of one context: its last entry, and what the next append needs. */
export interface Head {
  /** The internal log whose rows are this context's entries. */
  readonly log: number;
  /** Sequence of the last entry, which is also how many there are. At least 1. */
  readonly latest: number;
  /** Lamport clock: at least the largest Lamport time of the entries. */
  readonly lamport: bigint;
  /** appended_at_ns of the last entry. */
  readonly appendedAtNs: bigint;
  /** Payloads, keys, metadata names and values of all entries. */
  readonly bytes: number;
  /** When this store first had an entry of the context. */
  readonly createdAtNs: bigint;
}

/** One entry as the store keeps it. The arrays belong to the receiver. */
export interface StoredEntry {
  readonly sequence: number;
  readonly contentHash: Uint8Array;
  /** Fields 1 to 7 of the entry's protobuf encoding, see `core/entry-wire.ts`. */
  readonly wire: Uint8Array;
  /** Of an entry from the read cache, whose arrays are shared: the whole of it as a field of a GetResponse. */
  readonly field?: Uint8Array;
  /** Only in reads `forErasure`: the last sequence of its long block, which takes the least room if one step erases all of it. */
  readonly blockEnd?: number;
}

/** One entry on its way into the store. */
export interface NewRow extends StoredEntry {
  readonly log: number;
  readonly key: string;
  /** Set if the entry must be found by its id: it had an idempotency key, or was loaded. */
  readonly findableId: string | undefined;
}

/** Moves one context from the head its writer knew to the next one. */
export interface HeadChange {
  readonly contextId: string;
  /** The head the change is based on; undefined if the context did not exist. */
  readonly from: Head | undefined;
  readonly to: Head;
}

/**
 * Takes entries out of a context: the newest ones or all. Subtrees that reach beyond what is left and marks of damage there are
 * forgotten, like rows staged behind them, and the log of logs has no leaf of the context any more. What was signed stays, unless the context goes without an archive.
 */
export interface Removal {
  readonly contextId: string;
  /** The head this is based on. */
  readonly from: Head;
  /** The head after it, with a smaller `latest` and the same log; undefined if nothing is left. */
  readonly to: Head | undefined;
  /** True if `to.bytes` includes no erased entry, so that {@link Erased.bytes} of the log begins again at 0. */
  readonly isRecounted?: boolean;
  /**
   * A new log number that no head may name: the entries keep their bytes and sequences there, until it is among
   * {@link Commit.unneeded}. Takes time for each entry. Without one all must go; their rows are discarded like those of a log
   * that was replaced.
   */
  readonly archive: number | undefined;
}

/**
 * The id of the context that holds the node's log of logs: rows whose wire is a head record
 * (`core/tlog/records.ts`). No client can name it, lists and totals leave it out.
 */
export const nodeLogId = "";

/** The root of a full subtree of one log's RFC 6962 tree: 256^`level` leaves from `index` · 256^`level` on. */
export interface NewSubtree {
  readonly log: number;
  /** At least 1. */
  readonly level: number;
  readonly index: number;
  readonly root: Uint8Array;
}

/** The newest size and root of a context's log, or of the log of logs, that a signature was made for. */
export interface SignedHead {
  readonly contextId: string;
  readonly generation: number;
  readonly size: number;
  readonly root: Uint8Array;
}

/** An entry whose stored bytes are not what was appended, or are again. */
export interface DamageMark {
  readonly log: number;
  readonly sequence: number;
  readonly damaged: boolean;
}

/** What one transaction writes. Rows that no head covers stay invisible. */
export interface Commit extends CommitExtras {
  readonly rows: readonly NewRow[];
  readonly heads: readonly HeadChange[];
}

/**
 * What one transaction writes beside rows and heads. Subtrees and marks of rows that are neither covered nor staged are left
 * out: their log was discarded while they were worked out.
 */
export interface CommitExtras {
  /**
   * They go first, one after the other: a head change of the same context is based on what they leave. This, `unneeded` and
   * `also` are for clusters that keep copies: an engine that none runs on need not take them.
   */
  readonly removals?: readonly Removal[];
  /**
   * Archives that nobody needs any more; other logs are passed over. The caller discards them by `Store.discard(log, 0)`; what is
   * left is discarded after the next start.
   */
  readonly unneeded?: readonly number[];
  /** An engine without {@link OtherWriters} adds those of appended rows itself, some time later. */
  readonly subtrees?: readonly NewSubtree[];
  /**
   * Each takes the place of the one its context had. Among {@link OtherWriters} only if it is newer than that, or if it
   * `isContradiction`: signed here, and not what the log has.
   */
  readonly signed?: readonly (SignedHead & { readonly isContradiction?: boolean })[];
  /** Contexts of which the log of logs now has a leaf of this size. With the `log` of the leaf, an engine need not look it up. */
  readonly logged?: readonly { readonly contextId: string; readonly size: number; readonly log?: number }[];
  readonly damage?: readonly DamageMark[];
  /** For the file alone: PostgreSQL changes consumers with statements of their own. */
  readonly consumers?: readonly ConsumerChange[];
  /** What other parts of the server write of their own in the same transaction, one after the other. One that repairs an entry has it as `row`. */
  readonly also?: readonly object[];
}

export type CommitOutcome =
  /**
   * Everything is on disk, but for the contexts in `moved`, where {@link OtherWriters} came first: their heads, rows and subtrees
   * were left out, and `logged` if the log of logs is among them.
   */
  | {
      readonly kind: "committed";
      readonly syncMicros: number;
      readonly moved?: readonly string[];
      /** True if it was written to the reserve of a disk that takes no appends. */
      readonly usedReserve?: boolean;
    }
  /** Nothing was written: `contextId` has another head than the change was based on, or a damaged one. */
  | { readonly kind: "head-moved"; readonly contextId: string; readonly isDamaged?: boolean };

/**
 * Why a store could not do what it was asked.
 * - `full`: no space; nothing was written; works again when there is space.
 * - `io`: the device or file system failed, or the file is damaged; nothing was written.
 * - `unknown`: the writer died; whether the commit was written shows in the heads once it is back.
 * - `closed`: the store is not open (yet, or any more); nothing was written.
 */
export type StoreFailure = "full" | "io" | "unknown" | "closed";

export class StoreError extends Error {
  override readonly name = "StoreError";

  constructor(
    readonly failure: StoreFailure,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Tells if a read has met damage in the file. Other failures of a disk may pass, so no entry is left out for them. */
export function isBadPage(error: unknown): boolean {
  const cause = error instanceof StoreError ? error.cause : undefined;
  return cause instanceof Error && "code" in cause && String(cause.code).startsWith("SQLITE_CORRUPT");
}

/** Tells if PostgreSQL has met a damaged value, such as one that it cannot decompress. */
export function isBadValue(error: unknown): boolean {
  const cause = error instanceof StoreError ? error.cause : undefined;
  return cause instanceof Error && "errno" in cause && cause.errno === "XX001";
}

/** A full disk, with the `shortage` that clients are told. */
export class NoRoomError extends StoreError {
  constructor(
    readonly action: string,
    readonly shortage: string,
    /** About the size of a smaller commit that there is room for. */
    readonly fittingBytes = 0,
    /** How much is free, for the log alone: a tenant could tell from it whether another has stored the same value. */
    readonly figures?: string,
  ) {
    super("full", `Cannot ${action}: ${shortage}`);
  }
}

/** A failure of a database elsewhere. Clients are told its message, since nothing is wrong with the server's own storage. */
export class DatabaseError extends StoreError {}

/** Which rows of one log to read: ascending, `after` exclusive, `through` inclusive. */
export interface ReadRange {
  readonly log: number;
  readonly after: number;
  readonly through: number;
  /** Only rows with this key; the empty one is that of tombstones. */
  readonly key?: string | undefined;
  /** At most this many rows. */
  readonly entriesMax: number;
  /** Stop once the rows hold this many bytes of wire; at least one row is returned. */
  readonly bytesMax: number;
  /** True if nobody looks into the rows: of hashes and wires only the lengths must be right. */
  readonly lengthsOnly?: boolean;
  /** True to get zeros, and no error, for wires that damage has made unreadable in a sound block. */
  readonly forErasure?: boolean;
  /** True if the store may take turns of the event loop to share the work. The rows are then never from before the call. */
  readonly mayWait?: boolean;
  /** True for the last rows of the range, the last one first. */
  readonly newestFirst?: boolean;
}

/** Tells if a page by key has all rows of its range. Without a key, a short page may be one with missing rows. */
export function isLastOfKey(page: readonly StoredEntry[], { key, entriesMax, bytesMax }: ReadRange): boolean {
  if (key === undefined || page.length >= entriesMax) return false;
  return page.reduce((bytes, { wire }) => bytes + wire.length, 0) < bytesMax;
}

/** Returns the range of one entry. */
export function oneEntry(log: number, sequence: number): ReadRange {
  return { log, after: sequence - 1, through: sequence, entriesMax: 1, bytesMax: 1 };
}

/** Starts a read of a store before its first `await`. */
export type StoreRead<T> = () => Promise<T>;

/** A context and its newest head on the disk. */
export interface StoredContext {
  readonly contextId: string;
  readonly head: Head;
}

export interface ListRange {
  readonly prefix: string;
  /** Exclusive; empty for the first page. */
  readonly startAfter: string;
  readonly limit: number;
  /** True if contexts that were erased as a whole are wanted too. A store always lists them. */
  readonly withErased?: boolean;
  /** True if a cluster must name a node that hangs, even if the list is complete without it. */
  readonly asksAllNodes?: boolean;
  /** The ids of nodes whose acknowledged entries the others have too. A cluster neither asks nor names them. */
  readonly withoutNodes?: readonly string[];
}

/** Contexts by the `appendedAtNs` of their heads, then by their ids, both descending. */
export interface LastChangedRange {
  readonly prefix: string;
  /** Exclusive; undefined for the first page. */
  readonly before: RecentPosition | undefined;
  readonly limit: number;
}

/** A context that has grown since the log of logs had a leaf of it. */
export interface UnloggedContext extends StoredContext {
  /** Its tree at the size of `head`, if the store has that without reading entries. */
  readonly tree?: TreeGrowth;
  /** Of its signed head, 0 if it has none; undefined if the store does not say. */
  readonly generation?: number;
}

/**
 * The order in which heads have moved, over all contexts but the log of logs. Each entry has one position, from 1 on without gaps, and
 * keeps it. No reader sees a position before all lower ones, nor before `head` covers its entry.
 */
export interface CommitOrder {
  /** Random. A restored or copied ledger has another order, with another id. */
  readonly id: Uint8Array;
  /** The newest position; 0 if there is none. */
  readonly end: number;
}

/**
 * Says that a manifest of derived data holds for a later order than the one that it names: a promotion has given the order a new id,
 * and the manifest went through it together with the entries. The ids are hexadecimal. The next manifest must name the heir itself.
 */
export interface Inheritance {
  readonly formerOrderId: string;
  readonly heirOrderId: string;
}

/**
 * Entries `after + 1` to `through` of a context, whose positions are consecutive and end at `position`. With `through < after` it is
 * a {@link Removal} that left `through` entries, and takes one position. A later read may return a change joined with those that follow.
 */
export interface OrderedChange {
  readonly position: number;
  readonly contextId: string;
  readonly after: number;
  readonly through: number;
}

export interface ChangeRange {
  /** A position, exclusive. The first change is returned whole, even if it begins earlier. */
  readonly after: number;
  readonly prefix: string;
  readonly limit: number;
  /** True if a change that damage hides does no harm. The changes of other prefixes are then not checked, which is quicker. */
  readonly isEstimate?: boolean;
}

export interface ChangePage {
  readonly changes: readonly OrderedChange[];
  /** The next page begins after this position. The work for a page is bounded, so one without changes need not be the last. */
  readonly searched: number;
  /** {@link CommitOrder.end}. */
  readonly end: number;
}

export interface Totals {
  readonly contexts: number;
  readonly entries: number;
  /** The sum of `Head.bytes`, less that of `Erased.bytes`. */
  readonly bytes: number;
  /** Size of the write-ahead log on disk, of a store that has one. */
  readonly walBytes?: number;
  /** Tree nodes that the Merkle core has hashed in the writer, of a store that completes subtrees there. */
  readonly nodesMerged?: number;
}

/** What takes the place of a row that is erased, see `core/erasure.ts`. */
export interface Tombstone extends StoredEntry {
  readonly findableId: string | undefined;
  readonly freedBytes: number;
}

export interface ErasureStep {
  /** Of a context or an archive. */
  readonly log: number;
  /** Each overwrites its row, and counts, only if the row exists with that content hash and is no tombstone yet. */
  readonly tombstones: readonly Tombstone[];
  /** This record is carried out, or is none. */
  readonly done?: number;
  /** The context is off lists while this is its newest sequence. Only grows, but for truncations and `wronglyHiddenAt`. */
  readonly hiddenAt?: number;
  /** Sets `hiddenAt` to 0 if it has this value. */
  readonly wronglyHiddenAt?: number;
}

/** A row that was written with `erasureKey`, or that follows a repaired row, and that no step has called done since. */
export interface PendingErasure {
  readonly contextId: string;
  readonly log: number;
  readonly sequence: number;
}

export interface Erased {
  /** The sum of `Tombstone.freedBytes`. */
  readonly bytes: number;
  /** 0 if no step has set it. */
  readonly hiddenAt: number;
}

/** What a store takes on disk. */
export interface Compacted {
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** The sessions and slots of a database that made it keep erased rows. */
  readonly heldBy?: readonly string[];
}

/** What a look for repeated ids has found so far. */
export type RepeatedId =
  | { readonly kind: "found"; readonly id: string }
  /** Not among the ids up to `after`; look on from there. */
  | { readonly kind: "more"; readonly after: string }
  | { readonly kind: "none" };

/**
 * Durable storage. Reads see every commit that was acknowledged, never wait for writes, and throw
 * {@link StoreError}. Commits are atomic, are acknowledged only after their fsync, and take effect
 * in the order of the calls; callers wait for one before they start the next.
 */
export interface Store {
  head(contextId: string): Promise<Head | undefined>;
  read(range: ReadRange): Promise<StoredEntry[]>;
  /**
   * Reads a page of each range in one snapshot, and stops after the page with which they hold `bytesMax`. A store with
   * {@link OtherWriters} is not asked.
   */
  readRanges?(ranges: readonly ReadRange[], bytesMax: number): Promise<StoredEntry[][]>;
  /**
   * Runs many small reads in the way that is cheapest for the engine, and returns their results in order. Rejects if one does.
   * They need not see the same commits.
   */
  readTogether<T>(reads: readonly StoreRead<T>[]): Promise<T[]>;
  /** Returns the entries of one log that have one of these findable ids, or the tombstones stored under their `erasedId`, by id. */
  findByIds(log: number, ids: readonly string[]): Promise<Map<string, StoredEntry>>;
  /** Returns contexts in the byte order of their ids. */
  list(range: ListRange): Promise<StoredContext[]>;
  lastChanged(range: LastChangedRange): Promise<StoredContext[]>;
  order(): Promise<CommitOrder>;
  changes(range: ChangeRange): Promise<ChangePage>;
  totals(): Promise<Totals>;
  /**
   * Returns the packed content hashes of at most `count` rows of one log from sequence `first` on, committed or
   * staged; fewer where rows end or one is missing.
   */
  contentHashes(log: number, first: number, count: number): Promise<Uint8Array>;
  /** Returns the packed roots of at most `count` full subtrees from index `first` on; fewer where one is missing. */
  subtreeRoots(log: number, level: number, first: number, count: number): Promise<Uint8Array>;
  /** Returns whether two rows of one log have the same findable id; looks at a bounded number from `after` on. */
  repeatedId(log: number, after: string): Promise<RepeatedId>;
  signedHead(contextId: string): Promise<SignedHead | undefined>;
  /** Returns them in an order of the engine's choice; `after` is the last of the page before. */
  unlogged(limit: number, after?: StoredContext): Promise<UnloggedContext[]>;
  /** Returns at most `limit` entries that are marked as damaged. */
  damaged(limit: number): Promise<{ readonly log: number; readonly sequence: number }[]>;
  /** Returns 16 random bytes that were chosen when the ledger was made. */
  nodeId(): Promise<Uint8Array>;
  /** Returns a log number that no row has used and no other call returns. */
  newLog(): number;
  commit(commit: Commit): Promise<CommitOutcome>;
  /** Deletes rows of one log that neither a head nor an archive covers, a bounded number; returns true while more are left. */
  discard(log: number, after: number): Promise<boolean>;
  /** One durable transaction, or several on a disk that is nearly full. Changes no head. May be called while commits are under way. */
  erase(steps: readonly ErasureStep[]): Promise<void>;
  /** Returns those that a head covers, ascending by log and sequence; `after` is exclusive. */
  pendingErasures(after: Pick<PendingErasure, "log" | "sequence">, limit: number): Promise<PendingErasure[]>;
  /** How many entries `converge-ledger/access` had when a version with tokens first opened the store. Clients wrote those. */
  inheritedAccess(): Promise<number>;
  /** Answers only for logs of which something is erased or hidden. */
  erased(logs: readonly number[]): Promise<Map<number, Erased>>;
  /**
   * Resolves when no file holds bytes of rows that were overwritten or discarded before the call; in a database elsewhere, when no
   * statement can read them. Commits continue meanwhile, and calls that wait share one run.
   */
  wipe(): Promise<void>;
  /** Gives free space back to the disk. Commits wait for it. */
  compact(): Promise<Compacted>;
}

/** A store that is open, as whoever has opened it sees it. */
export interface OpenStore extends Store {
  /** Resolves with the reason if it cannot go on: call `abort` and open it again. */
  readonly crashed: Promise<Error>;
  /** Returns the SQLite file, while other connections of this process may read it. */
  sharedFile?(): string | undefined;
  /** Waits for the commits under way, and releases the storage. */
  close(): Promise<void>;
  /** Releases the storage in the middle of whatever it does, as a crash would. */
  abort(): Promise<void>;
}

/**
 * What a store has besides if other processes write to it too. Every head in memory may then be out of date, so a log that a load
 * has replaced is read as the one in its place, which begins with the same entries.
 */
export interface OtherWriters {
  /** On how many disks a commit is when it is acknowledged, and on how many it is meant to be. */
  readonly durability: { readonly copies: number; readonly holders: number };
  /** True while it is for this process to do what one does for all. For a moment two may believe that. */
  readonly doesUpkeep: boolean;
  /**
   * Resolves with the head of a context once this process is the next to write to it. The turn ends with that commit, or after a
   * short time that grows with `conflicts`, the number of commits in a row that came too late. Rejects with StoreError.
   */
  takeTurn(contextId: string, conflicts: number): Promise<Head | undefined>;
  /** Ends a turn without a commit. */
  passTurn(contextId: string): void;
  /**
   * A commit can be seen before it is on enough disks, if its wait for them was cut off. So who makes a promise of what it reads calls
   * this before, and the returned function after: that resolves once all of it is durable, or rejects with StoreError. `findByIds` does
   * so itself.
   */
  beginReading(): () => Promise<void>;
  /** Called once, before the ledger uses the store. */
  tell(news: StoreNews): void;
}

export interface LastScrubPass {
  /** Undefined if no pass that counts has begun. */
  readonly beganMsAgo: number | undefined;
  /** Set while the pass is unfinished: the id of the last context that is done, and empty before the first. */
  readonly verifiedThrough: string | undefined;
  /** Of the last pass that has come to its end. */
  readonly endedMsAgo: number | undefined;
}

/** The progress of the scrub, for all servers of a store and across their restarts. Methods reject with StoreError. */
export interface ScrubPasses {
  last(): Promise<LastScrubPass>;
  begin(): Promise<void>;
  advance(contextId: string): Promise<void>;
  /** Unless the pass `counts`, its beginning is forgotten. */
  end(pass: { readonly counts: boolean }): Promise<void>;
}

/** What a ledger learns of {@link OtherWriters}. Promises reject with StoreError. */
export interface StoreNews {
  /** A context has a new head. A hint, which may be lost. */
  changed(contextId: string): void;
  /** Rows were overwritten, by any process; undefined if it is unknown of which contexts. Comes within about a second. */
  erased(contextId: string | undefined): void;
  /** Reads the heads that somebody waits for. */
  poll(): Promise<void>;
  damageChanged(): Promise<void>;
  /** The store was away, and may be another copy of it now. */
  reconnected(): void;
  /** The store may have lost commits that it had acknowledged. */
  rolledBack(): void;
}

/** Reads of all that a store has, for those who verify or copy it. They reject with StoreError. */
export interface WholeStore extends Pick<
  Store,
  "head" | "read" | "list" | "totals" | "contentHashes" | "subtreeRoots" | "signedHead" | "nodeId"
> {
  /** Returns what is wrong with the store's own structures, in words. */
  faults(): Awaitable<readonly string[]>;
  /** Returns at most 100 sequences of entries that are found under an id that is not their own. */
  misplacedIds(log: number): Awaitable<readonly number[]>;
  /** Returns signed heads in the byte order of their contexts; the empty id is the log of logs. */
  signedHeads(startAfter: string | undefined, limit: number): Awaitable<readonly SignedHead[]>;
}

type Awaitable<T> = T | Promise<T>;
