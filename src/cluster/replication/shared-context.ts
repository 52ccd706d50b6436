import { sameEpoch } from "../rules/epoch.ts";
import { ofContext } from "../rules/failures.ts";
import { assignsAlike } from "../rules/search-share.ts";
import { sameHolders } from "../rules/terms.ts";
import type { Replica } from "../store/tables.ts";
import { erasureKey } from "../../core/erasure.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { Unit } from "../../record/ledger/commit-unit.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { SharedState } from "../../record/ledger/sharing.ts";
import type { Head, NewRow, StoredEntry } from "../../record/ledger/store-port.ts";
import { withSameKey } from "./refusals.ts";

/** Entries that are stored here and not yet committed, as far as they are kept for watchers. */
const freshEntriesMax = 4096;
const freshBytesMax = 8 * 1024 * 1024;

/** Knows which holders have which entries. */
export interface CopyCounts {
  readonly holders: readonly string[];
  /** The number of holders that have an entry once it is committed. */
  readonly required: number;
  copiesOf(sequence: number): number;
}

/** Learns what happens to a context that several nodes keep. Must not throw. */
export interface SharedContextObserver {
  /** Entries up to `local.latest` are on this node's disk; `rows` are the new ones, if they are at hand. */
  stored(state: ContextState, rows: readonly StoredEntry[] | undefined): void;
  /** More can be seen: the new entries, or none if they are not at hand. */
  visible(state: ContextState, rows: readonly StoredEntry[]): void;
  /** Entries after `after` that could be seen are gone. */
  cut(state: ContextState, after: number): void;
  /** The context has another leader or other holders. `before` is undefined if it has just been read, or was not shared. */
  reassigned(before: Replica | undefined, after: Replica): void;
}

/** The newest entries of a context, which this process has appended, and among which is no erasure record. It only ever grows. */
export interface PlainTail {
  readonly after: number;
  readonly through: number;
}

interface Held {
  readonly unit: Unit;
  readonly through: number;
}

/**
 * What becomes of the entries of one context that several nodes keep: stored here first, seen and acknowledged once enough
 * holders have them. It decides nothing about that: replication tells it.
 */
export class SharedContext implements SharedState {
  /** True if this node gives new entries their place: it is the context's leader, under an epoch of its own. */
  isWritable = false;
  /** While somebody is in here, the leader lets nothing new in; what is queued goes on. */
  readonly pausedBy = new Set<unknown>();
  /** Set once this node has become the leader; when it is none any more, what it knew last. */
  counts: CopyCounts | undefined;
  /** The stored replica, if this process has written it, and has not tried to write another since. */
  onDisk: Replica | undefined;
  /** The entries up to here were committed, and copied to this node, before it became a replica; 0 if that is not known. */
  copiedThrough = 0;
  readonly #state: ContextState;
  readonly #observer: SharedContextObserver;
  #replica: Replica;
  readonly #held: Held[] = [];
  /** Entries that follow `state.head`, without gaps, if they are all known. */
  #fresh: StoredEntry[] | undefined = [];
  #freshBytes = 0;
  #plainTail: { readonly after: number; through: number } | undefined;
  readonly #settling: (() => void)[] = [];
  /** What could be seen before entries were hidden that are about to be taken out. */
  #hidden: number | undefined;

  constructor(state: ContextState, replica: Replica, observer: SharedContextObserver) {
    this.#state = state;
    this.#replica = replica;
    this.#observer = observer;
    state.head = committedHead(state.local, replica);
    if (state.head?.latest !== state.local?.latest) this.#fresh = undefined;
    observer.reassigned(undefined, replica);
  }

  /** What this node has promised and accepted, as it was written last or is being written. */
  get replica(): Replica {
    return this.#replica;
  }

  set replica(replica: Replica) {
    const before = this.#replica;
    this.#replica = replica;
    if (!assignsAlike(before, replica)) this.#observer.reassigned(before, replica);
  }

  /** Another object after each erasure record, and whenever entries were removed or replaced. */
  get plainTail(): PlainTail | undefined {
    return this.#plainTail;
  }

  /** Throws UNAVAILABLE unless this node decides what comes next. */
  checkWritable(): void {
    if (this.isWritable && this.pausedBy.size === 0) return;
    throw refused(
      "NOT_HOME",
      `this node is not the one that takes entries of context ${quote(this.#state.id)}`,
      { field: "context_id", retryAfterMs: 100 },
    );
  }

  /** The local head has moved; `rows` are the entries in between, unless the log was replaced or cut. */
  stored(rows: readonly NewRow[] | undefined): void {
    this.#growPlainTail(rows);
    if (rows === undefined) this.#fresh = undefined;
    else this.#keep(rows);
    const { local, head } = this.#state;
    const latest = local?.latest ?? 0;
    if (latest < (this.#hidden ?? head?.latest ?? 0)) this.#lost(latest);
    // Another log with the same entries and more: what can be seen is in it too.
    else if (head !== undefined && local !== undefined && head.log !== local.log)
      this.#state.head = visibleHead(local, head.latest);
    this.#observer.stored(this.#state, rows);
  }

  /** Answers a unit that is on this node's disk once `through` is committed; at once if this node cannot know that. */
  hold(unit: Unit, through: number): void {
    if (through <= (this.#state.head?.latest ?? 0)) return unit.committed();
    if (!this.isWritable) return unit.failed(outcomeUnknown(this.#state.id));
    this.#state.pins += 1;
    this.#held.push({ unit, through });
  }

  /** Returns how many holders are known to have an entry, also if a later leader has committed it. A node that never led counts itself. */
  copiesOf(sequence: number): number {
    const { counts } = this;
    if (counts === undefined) return 1;
    const copies = counts.copiesOf(sequence);
    if (copies >= counts.required || sequence > (this.#state.head?.latest ?? 0)) return copies;
    // Other holders may have committed it with fewer copies.
    return sameHolders(counts.holders, this.#replica.holders) ? counts.required : copies;
  }

  /** How many nodes are meant to have each entry: of those that {@link copiesOf} counts. */
  get holders(): number {
    return (this.counts?.holders ?? this.replica.holders).length;
  }

  get isLeaving(): boolean {
    return this.replica.leaving;
  }

  /** True while somebody waits for other nodes. */
  get isAwaited(): boolean {
    return this.#held.length > 0;
  }

  /**
   * Entries after `after` are about to be taken out: until that is done or has failed, nobody sees them any more. Returns if
   * anybody could.
   */
  hide(after: number): boolean {
    this.#plainTail = undefined;
    const { head, local } = this.#state;
    if (head === undefined || head.latest <= after) return false;
    this.#hidden ??= head.latest;
    this.#state.cuts += 1;
    this.#state.tree = undefined;
    this.#state.head = visibleHead(local, after);
    this.#observer.visible(this.#state, []);
    return true;
  }

  /** What is on the disk is known: entries that were hidden and not taken out are seen again. */
  known(): void {
    const hidden = this.#hidden;
    if (hidden === undefined) return;
    this.#hidden = undefined;
    this.#state.head = visibleHead(this.#state.local, hidden);
    this.#observer.visible(this.#state, []);
  }

  /** The entries after `after` are gone from the disk. They were never seen, unless a fork took them. */
  cut(after: number): void {
    this.#plainTail = undefined;
    this.#fresh = undefined;
    this.#freshBytes = 0;
    const { head, local } = this.#state;
    const seen = this.#hidden ?? head?.latest ?? 0;
    this.#hidden = undefined;
    this.#state.head = visibleHead(local, Math.min(seen, after));
    if (seen <= after) return;
    this.#state.cuts += 1;
    this.#state.tree = undefined;
    this.#observer.cut(this.#state, after);
  }

  /** Lets everything up to `through` be seen, as far as this node has it, and answers who waits for it. */
  commit(through: number): void {
    if (this.#hidden !== undefined) return;
    const before = this.#state.head?.latest ?? 0;
    const to = Math.min(through, this.#state.local?.latest ?? 0);
    if (to <= before) return;
    const rows = this.#take(before, to);
    this.#state.head = visibleHead(this.#state.local, to);
    if (rows.length > 0) this.#state.tree?.advanced(rows);
    else this.#state.tree = undefined;
    this.#observer.visible(this.#state, rows);
    if (this.#held.length === 0) return;
    const ready = this.#held.filter((held) => held.through <= to);
    if (ready.length === 0) return;
    this.#held.splice(0, this.#held.length, ...this.#held.filter((held) => held.through > to));
    for (const { unit } of ready) {
      this.#state.pins -= 1;
      unit.committed();
    }
  }

  /** Answers everybody who waits with an error: nobody knows if their entries will be committed. */
  fail(error: LedgerError): void {
    for (const { unit } of this.#held.splice(0)) {
      this.#state.pins -= 1;
      unit.failed(error);
    }
  }

  /** As {@link fail}, but for those whose whole histories are being copied: returns if there are any. */
  failEntries(error: LedgerError): boolean {
    const histories = this.#held.filter(({ unit }) => unit.isHistory === true);
    const entries = this.#held.filter(({ unit }) => unit.isHistory !== true);
    this.#held.splice(0, this.#held.length, ...entries);
    this.fail(error);
    this.#held.push(...histories);
    return histories.length > 0;
  }

  /** Resolves when nothing of this context is queued for the disk. */
  idle(): Promise<void> {
    if (this.#state.queuedUnits === 0) return Promise.resolve();
    return new Promise((resolve) => this.#settling.push(resolve));
  }

  /** Nothing of this context is queued any more. */
  settled(): void {
    for (const resolve of this.#settling.splice(0)) resolve();
  }

  /** There turned out to be less on the disk than could be seen. */
  #lost(latest: number): void {
    if (this.replica.committed > latest)
      this.replica = { ...this.replica, committed: latest, digestItem: undefined };
    this.cut(latest);
  }

  #growPlainTail(rows: readonly NewRow[] | undefined): void {
    if (rows === undefined) this.#plainTail = undefined;
    for (const { sequence, key } of rows ?? []) {
      if (key === erasureKey) this.#plainTail = undefined;
      else if (this.#plainTail?.through === sequence - 1) this.#plainTail.through = sequence;
      else this.#plainTail = { after: sequence - 1, through: sequence };
    }
  }

  #keep(rows: readonly StoredEntry[]): void {
    if (this.#fresh === undefined) return;
    for (const row of rows) {
      this.#fresh.push(row);
      this.#freshBytes += row.wire.length;
    }
    if (this.#fresh.length <= freshEntriesMax && this.#freshBytes <= freshBytesMax) return;
    this.#fresh = undefined;
    this.#freshBytes = 0;
  }

  /** Returns the entries after `before` up to `to`; none if they are not at hand. */
  #take(before: number, to: number): readonly StoredEntry[] {
    const fresh = this.#fresh;
    const isCaughtUp = to === (this.#state.local?.latest ?? 0);
    if (fresh === undefined || fresh[0]?.sequence !== before + 1) {
      if (isCaughtUp) this.#restart();
      return [];
    }
    const rows = fresh.splice(0, to - before);
    for (const row of rows) this.#freshBytes -= row.wire.length;
    return rows.length === to - before ? rows : [];
  }

  /** Everything stored can be seen: what comes next is known from the beginning. */
  #restart(): void {
    this.#fresh = [];
    this.#freshBytes = 0;
  }
}

/** Returns what this node shares of a context; undefined if it keeps it alone. */
export function sharedOf(state: ContextState | undefined): SharedContext | undefined {
  const shared = state?.shared;
  return shared instanceof SharedContext ? shared : undefined;
}

/**
 * Returns the head of what is known to be committed of a log, by what is stored beside it. The mark is written later than the entries;
 * where one node alone is to have them, each is committed as soon as it is on a disk.
 */
export function committedHead(
  local: Head | undefined,
  { holders, promised, accepted, leaving, committed }: Replica,
): Head | undefined {
  const isAlone = holders.length === 1 && !leaving && accepted.counter > 0 && sameEpoch(promised, accepted);
  return isAlone ? visibleHead(local, local?.latest ?? 0) : visibleHead(local, committed);
}

/** Returns the head of the first `committed` entries of a log that has more. */
export function visibleHead(local: Head | undefined, committed: number): Head | undefined {
  if (local === undefined || committed === 0) return undefined;
  return local.latest <= committed ? local : { ...local, latest: committed };
}

/** The entry is on this node's disk, and this node is not the one any more that knows what becomes of it. */
function outcomeUnknown(contextId: string): LedgerError {
  const text = `this node has stopped taking entries of context ${quote(contextId)}; the entry may or may not have been written`;
  return refused("OUTCOME_UNKNOWN", text, {
    ...ofContext(contextId),
    remedy: withSameKey,
    retryAfterMs: 200,
  });
}
