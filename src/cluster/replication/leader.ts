import { commonPrefix } from "./difference.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { MarkSweeps } from "./mark-sweeps.ts";
import { askHolding } from "./parts.ts";
import { fewEntries, replicationTiming } from "./timing.ts";
import type { PeerPipe } from "./peer-pipe.ts";
import { holdersLeft } from "./promise-round.ts";
import { copiesMissing, isBelow, minCopiesMissing } from "./refusals.ts";
import type { CopyCounts } from "./shared-context.ts";
import { compareEpochs, type Epoch, laterEpoch, noEpoch } from "../rules/epoch.ts";
import { Lead } from "../rules/lead.ts";
import type { Position } from "../rules/peer-messages.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { copiesRequired, promisesRequired } from "../../core/write-copies.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";

export interface LeaderUses {
  readonly pipeTo: (nodeId: string) => PeerPipe;
  readonly marks: MarkSweeps;
  /** This node has become the leader. */
  readonly begun: () => void;
}

/** Somebody who waits until more replicas have an entry than its commit needs. */
interface CopyWait {
  readonly isOver: () => boolean;
  readonly resolve: () => void;
  readonly reject: (error: LedgerError) => void;
}

/** An entry's hash, id and times, which the size of its context does not count. */
const entryOverheadBytes = 100;

/** This node as the leader of one context, while it is: what it stores goes to followers, and is seen once enough have it. */
export class Leader {
  readonly #copy: LocalCopy;
  readonly #uses: LeaderUses;
  readonly #copyWaits = new Set<CopyWait>();
  #lead: Lead | undefined;
  #heard = noEpoch;
  #isStalled = false;
  #progressMs = 0;
  #cancelStall: (() => void) | undefined;

  constructor(copy: LocalCopy, uses: LeaderUses) {
    this.#copy = copy;
    this.#uses = uses;
  }

  /** Undefined if this node is not the leader. */
  get lead(): Lead | undefined {
    return this.#lead;
  }

  /** The latest epoch that another node has promised, as far as this one was told: the next of this node is above it. */
  get heard(): Epoch {
    return this.#heard;
  }

  /** True if this node goes on as the leader, whether or not it takes appends just now. */
  get isActive(): boolean {
    return this.#lead !== undefined && !this.#isStalled && this.seesEnough(this.#lead.holders);
  }

  /** True if an append may go on at once. */
  get isWritable(): boolean {
    return this.isActive && !this.isCopying;
  }

  /** True while a long history is on its way to enough others: appends would wait for all of it, so none is taken. */
  get isCopying(): boolean {
    return this.isActive && isLong(this.#lead);
  }

  /** True if a follower lacks something, and takes what it is sent. */
  get isSending(): boolean {
    return this.#lead?.isAwaitedBy((nodeId) => this.#uses.pipeTo(nodeId).delivers(this)) === true;
  }

  /** About what a follower without any entry has to copy. */
  get historyBytes(): number {
    const { state, latest } = this.#copy;
    return (state.local?.bytes ?? 0) + latest * entryOverheadBytes;
  }

  /** Tells if enough of some replicas are alive for anything to be committed. */
  seesEnough(holders: readonly string[]): boolean {
    return this.#alive(holders) >= copiesRequired(this.#copy.parts.rules.writeCopies, holders.length);
  }

  /** Tells if enough of some replicas are alive to promise anything. */
  seesPromises(holders: readonly string[]): boolean {
    return this.#alive(holders) >= promisesRequired(this.#copy.parts.rules.writeCopies, holders.length);
  }

  /** Somebody has promised this epoch. */
  hear(epoch: Epoch): void {
    this.#heard = laterEpoch(this.#heard, epoch);
  }

  /** Begins to lead under an epoch that enough replicas have promised, with the history that stands. `informed` have accepted both. */
  begin(
    epoch: Epoch,
    holders: readonly string[],
    start: Position,
    committed: number,
    informed: readonly string[] = [],
  ): void {
    const { view, rules } = this.#copy.parts;
    const required = copiesRequired(rules.writeCopies, holders.length);
    const lead = new Lead({
      contextId: this.#copy.contextId,
      selfId: view.selfId,
      epoch,
      holders,
      required,
      start,
      committed,
      bufferBytesMax: limits.leadBufferBytesMax,
    });
    for (const nodeId of informed) lead.adopted(nodeId, { kind: "stored", latest: start.latest });
    for (const nodeId of this.#lead?.followers() ?? [])
      if (!holders.includes(nodeId)) this.#uses.pipeTo(nodeId).forget(this);
    this.#lead = lead;
    this.#isStalled = false;
    const { shared } = this.#copy;
    if (shared !== undefined) {
      shared.isWritable = true;
      shared.counts = lead;
    }
    this.#publish(lead);
    // Followers hear of a new context with its first entry, or with the mark if none comes.
    if (start.latest > 0) this.#wake(lead, true);
    this.#uses.begun();
  }

  /** More is on this node's disk. */
  stored(rows: readonly StoredEntry[] | undefined): void {
    const lead = this.#lead;
    if (lead === undefined) return;
    if (this.#copy.tip !== undefined) this.#advance(lead, rows);
    else this.#advanceUnseen(lead).catch(reportError);
  }

  /**
   * Resolves when `minCopies` replicas are known to have a committed entry. Rejects with UNAVAILABLE if that takes more than
   * `waitMs`, or another node takes over before.
   */
  async copied(sequence: number, minCopies: number, waitMs: number): Promise<void> {
    const lead = this.#lead;
    const { contextId, parts } = this.#copy;
    if (lead === undefined) throw isBelow(contextId);
    const isOver = (): boolean => lead.copiesOf(sequence) >= minCopies;
    if (isOver()) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const wait = { isOver, resolve, reject };
    this.#copyWaits.add(wait);
    const cancel = parts.clock.after(waitMs, () =>
      reject(minCopiesMissing(contextId, { sequence, copies: lead.copiesOf(sequence), minCopies })),
    );
    try {
      await promise;
    } finally {
      cancel();
      this.#copyWaits.delete(wait);
    }
  }

  /** Compares the history of every follower with this node's once more. */
  recheck(): void {
    const lead = this.#lead;
    if (lead === undefined) return;
    lead.recheck();
    this.#wake(lead, true);
  }

  /** Tells the followers how far entries are committed, unless they know. */
  tellMark(): void {
    const lead = this.#lead;
    if (lead?.hasUntoldMark !== true) return;
    const awaitsFirstEntry = lead.latest === 0 && this.#copy.state.queuedUnits > 0;
    if (awaitsFirstEntry) this.#uses.marks.untold.add(this);
    else this.#wake(lead, true);
  }

  /** A follower has answered. */
  progressed({ deposedBy }: { readonly deposedBy?: Epoch }): void {
    const lead = this.#lead;
    if (lead === undefined) return;
    if (deposedBy === undefined) return this.#publish(lead);
    this.hear(deposedBy);
    this.yieldTo(deposedBy);
  }

  /** Another writer has this epoch: if it is later, this node is the leader no more. */
  yieldTo(epoch: Epoch): void {
    if (this.#lead !== undefined && compareEpochs(this.#lead.epoch, epoch) < 0) this.end();
  }

  /** Ends if so many replicas have gone for good that those which are left have to begin again. */
  endWithLost(): void {
    if (this.#lead !== undefined && holdersLeft(this.#copy.parts, this.#lead.holders) !== undefined)
      this.end();
  }

  /** Is the leader no more. Who waits is told that nobody knows. */
  end(): void {
    const lead = this.#lead;
    this.#lead = undefined;
    this.#isStalled = false;
    if (lead !== undefined) this.#uses.marks.untold.delete(this);
    this.#cancelStall?.();
    this.#cancelStall = undefined;
    for (const nodeId of lead?.followers() ?? []) this.#uses.pipeTo(nodeId).forget(this);
    const { shared, contextId } = this.#copy;
    if (shared === undefined) return;
    shared.isWritable = false;
    shared.pausedBy.delete(this);
    if (lead !== undefined) shared.counts = lastCounts(lead);
    for (const { reject } of this.#copyWaits) reject(isBelow(contextId));
    shared.fail(isBelow(contextId));
  }

  /** A follower found this node's copy damaged: both are compared, so that what is damaged here is marked. */
  async suspect(nodeId: string): Promise<void> {
    const copy = this.#copy;
    const holding = await askHolding(copy.parts, nodeId, copy.contextId);
    if (holding !== undefined) await commonPrefix(copy, nodeId, holding, await copy.position());
  }

  #alive(holders: readonly string[]): number {
    return holders.filter((nodeId) => this.#copy.parts.view.isAlive(nodeId)).length;
  }

  #advance(lead: Lead, rows: readonly StoredEntry[] | undefined): void {
    const { tip } = this.#copy;
    if (tip === undefined || tip.latest < lead.latest) return;
    lead.advanced(tip, rows);
    this.#publish(lead);
    this.#wake(lead, false);
  }

  /** Entries are there that did not come by here. Who cannot read where they end is the leader no more, and takes over again. */
  async #advanceUnseen(lead: Lead): Promise<void> {
    try {
      await this.#copy.position();
      if (this.#lead === lead) this.#advance(lead, undefined);
    } catch {
      if (this.#lead === lead) this.end();
    }
  }

  #wake(lead: Lead, mark: boolean): void {
    for (const nodeId of lead.followers()) this.#uses.pipeTo(nodeId).wake(this, mark);
  }

  /** Lets be seen what is committed, and tells followers. */
  #publish(lead: Lead): void {
    const copy = this.#copy;
    const { shared } = copy;
    if (shared === undefined) return;
    for (const { isOver, resolve } of this.#copyWaits) if (isOver()) resolve();
    const before = copy.committed;
    shared.commit(lead.committed);
    const { clock } = copy.parts;
    if (copy.committed > before) this.#progressMs = clock.monotonicMs();
    if (this.#isStalled && lead.committed === lead.latest) {
      this.#isStalled = false;
      shared.isWritable = true;
    }
    if (isLong(lead)) shared.pausedBy.add(this);
    else shared.pausedBy.delete(this);
    const { unsaved, untold } = this.#uses.marks;
    if (copy.hasUnsavedMark) unsaved.add(copy);
    if (lead.hasUntoldMark) untold.add(this);
    if (lead.committed < lead.latest) this.#cancelStall ??= this.#armStall();
  }

  /**
   * Without anything committed for a while, although something waits, nothing more is taken. Who has loaded a history goes on
   * waiting while there is somebody to copy it, for as long as that may take; so do entries that came just behind a long one.
   */
  #armStall(sinceMs = this.#copy.parts.clock.monotonicMs()): () => void {
    const { clock } = this.#copy.parts;
    const { stallMs, adoptMs } = replicationTiming;
    return clock.after(stallMs, () => {
      this.#cancelStall = undefined;
      const { shared, contextId } = this.#copy;
      const lead = this.#lead;
      if (shared === undefined || lead === undefined || lead.committed === lead.latest) return;
      if (this.#progressMs < sinceMs) {
        const waitedMs = Math.round(clock.monotonicMs() - sinceMs);
        if (this.isCopying && waitedMs < adoptMs) {
          this.#cancelStall = this.#armStall(sinceMs);
          return;
        }
        this.#isStalled = true;
        shared.isWritable = false;
        const error = copiesMissing(contextId, lead, waitedMs);
        const mayCopy = this.seesEnough(lead.holders) && waitedMs < adoptMs;
        if (!mayCopy) shared.fail(error);
        else if (shared.failEntries(error)) this.#cancelStall = this.#armStall(sinceMs);
      } else this.#cancelStall = this.#armStall();
    });
  }
}

/** Tells if others have more to copy than appends should wait for on the disk. */
function isLong(lead: Lead | undefined): boolean {
  return lead !== undefined && lead.uncopied > fewEntries;
}

/** What is left to say of copies when answers to what was committed are still on their way. */
function lastCounts({ holders, committed, required }: Lead): CopyCounts {
  return { holders, required, copiesOf: (sequence) => (sequence <= committed ? required : 1) };
}
