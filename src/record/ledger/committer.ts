/**
 * Group commit: everything that arrives while one commit runs becomes the next, across contexts.
 * The ledger's only caller of `Store.commit`.
 *
 * @module
 */

import { type LedgerError, quote } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Clock } from "../../core/ports.ts";
import {
  type Change,
  gather,
  headsAfter,
  isEmpty,
  mayUseReserve,
  type Planned,
  stagedRows,
  type Unit,
  type Write,
} from "./commit-unit.ts";
import type { ContextState, HeadObserver } from "./context-state.ts";
import { wasWritten } from "./lost-answer.ts";
import type { LedgerObserver } from "./observer.ts";
import { Rebaser } from "./rebaser.ts";
import { RecentLeaves } from "./recent-leaves.ts";
import { fromStoreError, headMoved, overloaded } from "./store-failure.ts";
import {
  type Commit,
  type Head,
  type NewRow,
  NoRoomError,
  type OtherWriters,
  type Store,
  StoreError,
} from "./store-port.ts";
import { completedSubtrees, completesSubtrees } from "../proofs/completed-subtrees.ts";

/** Learns what commits did; called after each, before their units are answered. */
export interface CommitObserver extends HeadObserver {
  /** The newest entry that this node has of a context is of `appendedAtNs`. */
  dated?(contextId: string, appendedAtNs: bigint): void;
  readonly measured: LedgerObserver["commit"];
  /** The disk has not taken a commit. */
  refused?(error: LedgerError): void;
}

/** From this many entries on a batch is handed to the store before the one written last is answered. */
const overlapEntriesMin = 256;
/** With so many replicated units in a commit on average, a smaller batch than `gatheredEntriesMax` waits one turn for more. */
const busySharedUnits = 4;
const gatheredEntriesMax = 64;

/** How long a failed commit counts if none follows: without load nobody learns that there is space again. */
const troubleMs = 30_000;

/** Units of a commit that may go to the reserve of a full disk, of which little may be left. */
const reserveUnitsMax = 32;

const diskReasons: ReadonlySet<string | undefined> = new Set(["DISK_FULL", "STORAGE_FAILED"]);

const nothing = (): void => {};

interface CommitterParts {
  readonly store: Store;
  readonly others?: OtherWriters | undefined;
  readonly clock: Clock;
  readonly hasher: Hasher;
  readonly observer: CommitObserver;
}

export class Committer {
  readonly recentLeaves: RecentLeaves;
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #hasher: Hasher;
  readonly #observer: CommitObserver;
  /** Where others write too, what can be read need not be durable. Such a store resolves lost answers itself. */
  readonly #readsProve: boolean;
  /** See `CommitExtras.subtrees`. */
  readonly #storeGrowsTrees: boolean;
  readonly #rebaser: Rebaser;
  #queue: Unit[] = [];
  #queuedEntries = 0;
  #queuedBytes = 0;
  /** The recent mean of replicated units in a commit. */
  #sharedUnits = 0;
  #appendWaitMs = 0;
  #refused: LedgerError | undefined;
  #refusedMs = Number.NEGATIVE_INFINITY;
  /** True from a refusal for lack of room until a commit needs no reserve. Units that may use it get commits of their own. */
  #isShortOfRoom = false;
  #running: Promise<void> | undefined;
  /**
   * Entries of the next commit, at most: about as many as can be written in the time of one fsync. Two commits of
   * that size, one being written and one being planned or answered, keep both threads busy; smaller ones would
   * wait for fsyncs.
   */
  #commitEntriesMax: number = limits.commitEntriesMin;
  /** Falls when the disk has no room for a large commit, and rises again with each that it takes. */
  #commitBytesMax: number = shares.commitBytes;
  /** Contexts whose committed head may be another than they know. */
  readonly #unsure = new Set<ContextState>();

  constructor(parts: CommitterParts) {
    this.#store = parts.store;
    this.#clock = parts.clock;
    this.#hasher = parts.hasher;
    this.#observer = parts.observer;
    this.#readsProve = parts.others === undefined;
    this.#storeGrowsTrees = parts.others === undefined;
    this.recentLeaves = new RecentLeaves(parts.store);
    this.#rebaser = new Rebaser({
      store: parts.store,
      others: parts.others,
      observer: parts.observer,
      // First, because other writers wait for them.
      requeue: (units) => {
        this.#queue = units.concat(this.#queue);
        this.#running ??= this.#run();
      },
      fail: (unit, error) => this.#leave(unit).failed(error),
    });
  }

  /** What waits, including the commit in progress. */
  get queued(): { readonly entries: number; readonly bytes: number } {
    return { entries: this.#queuedEntries, bytes: this.#queuedBytes };
  }

  /** The time of all commits so far, each counted once for every context that it appended to. */
  get appendWaitMs(): number {
    return this.#appendWaitMs;
  }

  /** Plans the unit and queues it. Throws what its plan throws, or UNAVAILABLE if the queue is full. */
  enqueue(unit: Unit): void {
    if (
      this.#queuedEntries + unit.entries > shares.queuedEntries ||
      this.#queuedBytes + unit.bytes > shares.queuedBytes
    ) {
      throw overloaded(this.queued, unit);
    }
    this.enqueueAdmitted(unit);
  }

  /** Plans and queues a unit that has been given room already. Throws what its plan throws. */
  enqueueAdmitted(unit: Unit): void {
    unit.plan();
    this.#queuedEntries += unit.entries;
    this.#queuedBytes += unit.bytes;
    if (unit.state !== undefined) unit.state.queuedUnits += 1;
    if (this.#rebaser.joins(unit)) return;
    this.#queue.push(unit);
    this.#running ??= this.#run();
  }

  /** Writes something; resolves when it is answered. Rejects with LedgerError. */
  write({ plan, extras, answeredAt, ...unit }: Write): Promise<void> {
    return new Promise((resolve, reject) => {
      let planned: Planned = {};
      this.enqueue({
        state: undefined,
        entries: 0,
        bytes: 0,
        ...unit,
        plan: () => {
          planned = plan?.() ?? planned;
        },
        rows: () => planned.rows ?? [],
        headAfter: () => planned.to,
        extras: () => extras,
        answeredAt: () => answeredAt,
        committed: resolve,
        failed: reject,
      });
    });
  }

  /**
   * Why the last commit failed, until one succeeds without the reserve or `troubleMs` have passed since. Only what lies in the disk counts:
   * a storage that restarts speaks for itself.
   */
  get trouble(): LedgerError | undefined {
    const isRecent = this.#clock.monotonicMs() - this.#refusedMs < troubleMs;
    return isRecent && diskReasons.has(this.#refused?.facts.reason) ? this.#refused : undefined;
  }

  /** Reads the head of a context before the next commit, and soon: what became of one that failed is not known. */
  doubt(state: ContextState): void {
    this.#unsure.add(state);
    this.#running ??= this.#run();
  }

  /** Resolves when everything queued so far has been answered. */
  async drained(): Promise<void> {
    while ((this.#running ?? this.#rebaser.next) !== undefined) await (this.#running ?? this.#rebaser.next);
  }

  async #run(): Promise<void> {
    // What the same turn of the event loop appends shares the first commit.
    await Promise.resolve();
    let answer = nothing;
    while (this.#queue.length > 0) {
      let refused: LedgerError | undefined;
      // A small batch gains less from overlapping than the answers to the one before it gain from leaving at once.
      const gathers = this.#sharedUnits >= busySharedUnits && this.#queuedEntries < gatheredEntriesMax;
      if (this.#unsure.size > 0 || this.#queuedEntries < overlapEntriesMin) {
        answer();
        answer = nothing;
      }
      // A busy node of a cluster gets its work in many small messages. Those that have arrived already join this commit.
      if (gathers) await this.#clock.yield();
      if (this.#unsure.size > 0) refused = await this.#settle();
      const batch = this.#takeBatch();
      const sharedUnits = batch.reduce((sum, { state }) => sum + (state?.shared === undefined ? 0 : 1), 0);
      this.#sharedUnits += (sharedUnits - this.#sharedUnits) / 16;
      if (refused === undefined) {
        const writing = this.#commit(batch);
        // While the store writes this batch, the one before it is answered.
        answer();
        const outcome = await writing;
        answer = outcome.answer ?? nothing;
        refused = outcome.refused;
      }
      if (refused === undefined) {
        if (!this.#isShortOfRoom) this.#refused = undefined;
      } else if (refused.cause instanceof NoRoomError && this.#splits(batch, refused.cause)) {
        this.#queue = batch.concat(this.#queue);
        this.#planAgain();
      } else {
        // A place that cannot be written says nothing of the others.
        if (batch[0]?.isAlone !== true) {
          this.#refused = refused;
          this.#refusedMs = this.#clock.monotonicMs();
          if (diskReasons.has(refused.facts.reason)) this.#observer.refused?.(refused);
        }
        for (const unit of batch) this.#leave(unit).failed(refused);
        await this.#settle();
        this.#planAgain();
      }
    }
    answer();
    if (this.#unsure.size > 0) await this.#settle();
    this.#running = this.#queue.length > 0 ? this.#run() : undefined;
  }

  /** Returns whether a part of a batch that had no room may fit, and has the next batches cut for that. */
  #splits(batch: readonly Unit[], { fittingBytes }: NoRoomError): boolean {
    const wasShortOfRoom = this.#isShortOfRoom;
    this.#isShortOfRoom = true;
    if (batch.length < 2) return false;
    const bytes = batch.reduce((sum, unit) => sum + unit.bytes, 0);
    if (bytes === 0 || batch.every((unit) => unit.bytes >= fittingBytes))
      return !wasShortOfRoom && batch.some(mayUseReserve);
    this.#commitBytesMax = Math.min(fittingBytes, bytes / 2);
    return true;
  }

  #takeBatch(): Unit[] {
    let entries = 0;
    let bytes = 0;
    let count = 0;
    const isFirstAlone = this.#queue[0]?.isAlone === true;
    const usesReserve = this.#isShortOfRoom && this.#queue.slice(0, 1).some(mayUseReserve);
    for (const unit of this.#queue) {
      if (this.#isShortOfRoom && mayUseReserve(unit) !== usesReserve) break;
      if (usesReserve && count === reserveUnitsMax) break;
      entries += unit.entries;
      bytes += unit.bytes;
      if (count > 0 && (entries > this.#commitEntriesMax || bytes > this.#commitBytesMax)) break;
      if (count > 0 && (isFirstAlone || unit.isAlone === true)) break;
      count += 1;
    }
    if (count === this.#queue.length) {
      const batch = this.#queue;
      this.#queue = [];
      return batch;
    }
    return this.#queue.splice(0, count);
  }

  /** Writes a batch. Returns how to answer its units, or why nothing was written, with no unit answered. */
  async #commit(batch: readonly Unit[]): Promise<{ answer?: () => void; refused?: LedgerError }> {
    const gathered = gather(batch);
    const { commit, changes } = gathered;
    let written = batch;
    let moved: ReadonlySet<ContextState> | undefined;
    if (!isEmpty(commit)) {
      const startMs = this.#clock.monotonicMs();
      try {
        const rows = this.#storeGrowsTrees ? stagedRows(commit) : commit.rows;
        const outcome = await this.#store.commit(
          completesSubtrees(rows) ? await this.#withSubtrees(commit, rows) : commit,
        );
        if (outcome.kind === "head-moved") {
          if (outcome.isDamaged === true) return this.#refuseContext(batch, outcome.contextId);
          moved = ownAmong(headsAfter(gathered).keys(), [outcome.contextId]);
          if (moved.size > 0 && commit.removals === undefined) {
            this.#queue = this.#rebaser.take([...batch, ...this.#queue], moved);
            return {};
          }
          for (const state of headsAfter(gathered).keys()) this.#unsure.add(state);
          return { refused: headMoved(outcome.contextId) };
        }
        if (outcome.moved !== undefined) {
          moved = ownAmong(headsAfter(gathered).keys(), outcome.moved);
          written = this.#rebaser.take(batch, moved);
          this.#queue = this.#rebaser.take(this.#queue, moved);
        }
        this.#isShortOfRoom = outcome.usedReserve === true;
        this.#commitBytesMax = Math.min(shares.commitBytes, 1.25 * this.#commitBytesMax);
        this.#measure(moved === undefined ? commit : gather(written).commit, outcome.syncMicros, startMs);
      } catch (cause) {
        const isUnknown = cause instanceof StoreError && cause.failure === "unknown";
        if (!isUnknown || !this.#readsProve || !(await wasWritten(gathered, this.#store, this.#clock))) {
          if (isUnknown) for (const state of headsAfter(gathered).keys()) this.#unsure.add(state);
          return { refused: fromStoreError(cause) };
        }
      }
    }
    for (const unit of written) unit.written?.();
    const announce: (() => void)[] = [];
    for (const change of changes.values())
      if (moved?.has(change.state) !== true) announce.push(this.#advance(change));
    return {
      answer: () => {
        for (const tell of announce) tell();
        for (const unit of written) answerUnit(this.#leave(unit));
      },
    };
  }

  /** Fails all that waits for a context whose head is damaged, and puts the rest of the batch back. */
  #refuseContext(batch: readonly Unit[], contextId: string): { refused?: LedgerError } {
    const text = `the head of ${quote(contextId)} is damaged; stop the server, and run "verify --data"`;
    const refused = fromStoreError(new StoreError("io", text));
    const waiting = [...batch, ...this.#queue];
    const own = waiting.filter(({ state }) => state?.id === contextId);
    if (own.length === 0) return { refused };
    this.#queue = waiting.filter(({ state }) => state?.id !== contextId);
    this.#observer.refused?.(refused);
    for (const unit of own) this.#leave(unit).failed(refused);
    return {};
  }

  async #withSubtrees(commit: Commit, rows: readonly NewRow[]): Promise<Commit> {
    const before = this.recentLeaves.before(commit);
    const completed = await completedSubtrees(rows, before, this.#hasher);
    return { ...commit, subtrees: [...(commit.subtrees ?? []), ...completed] };
  }

  #measure({ rows, heads }: Commit, syncMicros: number, startMs: number): void {
    let bytes = 0;
    for (const row of rows) bytes += row.wire.length;
    const totalSeconds = (this.#clock.monotonicMs() - startMs) / 1000;
    this.#appendWaitMs += 1000 * totalSeconds * heads.length;
    this.#observer.measured({
      entries: rows.length,
      bytes,
      syncSeconds: syncMicros / 1e6,
      totalSeconds,
      ...(this.#isShortOfRoom && { usedReserve: true }),
    });
    this.#commitEntriesMax = Math.min(limits.commitEntriesMax, Math.max(limits.commitEntriesMin, syncMicros));
  }

  /** Moves a head and returns how to tell the observer. */
  #advance({ state, to, rows }: Change): () => void {
    const before = state.local;
    state.local = to;
    this.#observer.dated?.(state.id, to.appendedAtNs);
    const follows =
      (before === undefined || before.log === to.log) && rows.length === to.latest - (before?.latest ?? 0);
    if (follows && !this.#storeGrowsTrees) this.recentLeaves.written(before, to, rows);
    const { shared } = state;
    if (shared !== undefined) return () => shared.stored(follows ? rows : undefined);
    state.conflicts = 0;
    // A read may have seen this commit before it was answered, and those of other writers after it.
    const seen = state.head?.latest ?? 0;
    if (seen > (before?.latest ?? 0) && seen >= to.latest) return nothing;
    state.head = to;
    if (follows) state.tree?.advanced(rows);
    else state.tree = undefined;
    return () => this.#observer.advanced(state, follows ? rows : []);
  }

  /**
   * Reads the heads that are in doubt; returns why it cannot. What is queued for a head that has moved was planned without the
   * entries that moved it, among which may be its own first attempt: it is rebased, or fails if other nodes keep the context too.
   */
  async #settle(): Promise<LedgerError | undefined> {
    if (this.#unsure.size === 0) return undefined;
    let moved: ReadonlySet<ContextState>;
    try {
      moved = await this.#reload(this.#unsure);
    } catch (cause) {
      return fromStoreError(cause);
    }
    for (const { shared } of this.#unsure) shared?.known();
    this.#unsure.clear();
    const waiting = this.#rebaser.take(this.#queue, ownAmong(moved));
    this.#queue = [];
    for (const unit of waiting) {
      if (unit.state === undefined || !moved.has(unit.state)) this.#queue.push(unit);
      else this.#leave(unit).failed(headMoved(unit.state.id));
    }
    return undefined;
  }

  /** Reads the heads of contexts, all or none, tells the observer of those that have moved, and returns them. */
  async #reload(states: Iterable<ContextState>): Promise<ReadonlySet<ContextState>> {
    const heads: [ContextState, known: Head | undefined, Head | undefined][] = [];
    for (const state of states) heads.push([state, state.head, await this.#store.head(state.id)]);
    const moved = new Set<ContextState>();
    for (const [state, known, head] of heads) {
      if (head?.log === state.local?.log && head?.latest === state.local?.latest) continue;
      state.baseOn(head);
      moved.add(state);
      if (state.shared === undefined) state.learn(head, known, this.#observer);
      else state.shared.stored(undefined);
    }
    return moved;
  }

  /** Plans everything that waits once more, on top of what is committed. */
  #planAgain(): void {
    const waiting = this.#queue;
    this.#queue = [];
    for (const unit of waiting) if (unit.state !== undefined) unit.state.planned = unit.state.local;
    for (const unit of waiting) {
      try {
        unit.plan();
        this.#queue.push(unit);
      } catch (error) {
        this.#leave(unit).failed(fromStoreError(error));
      }
    }
  }

  /** Takes a unit out of the accounts. */
  #leave(unit: Unit): Unit {
    this.#queuedEntries -= unit.entries;
    this.#queuedBytes -= unit.bytes;
    const { state } = unit;
    if (state !== undefined) {
      state.queuedUnits -= 1;
      if (state.queuedUnits === 0) state.planned = state.local;
      if (state.queuedUnits === 0) state.shared?.settled();
    }
    return unit;
  }
}

/** Returns the contexts that no other node keeps, of those with one of `ids` if any are given. */
function ownAmong(states: Iterable<ContextState>, ids?: readonly string[]): ReadonlySet<ContextState> {
  const named = ids && new Set(ids);
  return new Set([...states].filter(({ id, shared }) => shared === undefined && (named?.has(id) ?? true)));
}

/** Answers a unit that is on this node's disk, once it is on enough others. */
function answerUnit(unit: Unit): void {
  const shared = unit.state?.shared;
  const through = shared === undefined ? undefined : unit.answeredAt?.();
  if (through === undefined || shared === undefined) unit.committed();
  else shared.hold(unit, through);
}
