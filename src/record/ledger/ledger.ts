/**
 * The application: what a ledger can do, in terms of its ports. Every failure is a LedgerError.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import type { LedgerError } from "../../core/errors.ts";
import type { ConsumerChange } from "../../core/consumer.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Clock, Inflate, Random, Zstd } from "../../core/ports.ts";
import type { Holder } from "../../core/shared-pool.ts";
import {
  type AppendInput,
  checkAppend,
  checkInputs,
  checkContextId,
  checkKeyFilter,
  withAuthor,
  withStoredCauses,
} from "../../core/validate.ts";
import { DamageList } from "../damage/damage-list.ts";
import { type Screener, Scrubber, type ScrubReading } from "../damage/scrubber.ts";
import { Verification } from "../damage/verification.ts";
import { LocalErasures } from "../erasure/local-erasures.ts";
import { RepairOrder } from "../erasure/repair-order.ts";
import type { Appended } from "./append-unit.ts";
import { Appender } from "./appender.ts";
import { reportChanges } from "./changed-contexts.ts";
import { Committer } from "./committer.ts";
import { type ContextState, ContextTable, type HeadObserver } from "./context-state.ts";
import { IdSource, type Origin } from "./plan-entries.ts";
import { afterErasures, listContexts } from "./context-lists.ts";
import { DatesAhead } from "./dates-ahead.ts";
import type {
  AppendTerms,
  ChangedRange,
  ChangeReport,
  ContextInfo,
  ContextPage,
  GetRequest,
  LedgerApi,
  RecentPage,
  WatchRequest,
} from "./ledger-api.ts";
import type { DamageObserver, DateObserver, LedgerObserver } from "./observer.ts";
import type { FollowEvent, FollowRequest, Lag, LagRequest } from "./order/follow-port.ts";
import { follow } from "./order/follow.ts";
import { LocalOrder } from "./order/local-order.ts";
import { storeLag, StoreWalk } from "./order/store-walk.ts";
import { followOthers, historyInDoubt } from "./other-writers.ts";
import { ReadCache } from "./read-cache.ts";
import { type GetResult, Reader } from "./reader.ts";
import { listRecent } from "./recent-lists.ts";
import { checkCopies, checkHeartbeat, withMinCopies } from "./request-checks.ts";
import { SequenceWaits } from "./sequence-waits.ts";
import { fromStoreError, rethrowForClient } from "./store-failure.ts";
import {
  type LastChangedRange,
  type ListRange,
  nodeLogId,
  type OtherWriters,
  type ScrubPasses,
  type Store,
  type StoredEntry,
  type Totals,
} from "./store-port.ts";
import { storedKeys } from "./stored-keys.ts";
import { beginWatch, WatchRegistry } from "./watch-registry.ts";
import type { Watcher, WatchSink } from "./watcher.ts";
import { contextNotFound } from "../proofs/checkpoints.ts";
import type { CheckpointSigner, Inclusion, Integrity } from "../proofs/integrity.ts";
import { createProofs, type Proofs, type ProofsParts } from "../proofs/proofs.ts";
import type { SnapshotSummary } from "../snapshots/format/snapshot-format.ts";
import { Loader, type LoadInput, type LoadResult } from "../snapshots/loader.ts";
import { type SnapshotPart, Snapshots } from "../snapshots/snapshots.ts";
import type { Spread } from "../proofs/node-log.ts";
import { Turns } from "../../system/tasks/turns.ts";
import type { LedgerCore } from "./ledger-core.ts";

export interface LedgerParts {
  readonly store: Store;
  /** Set if other processes write to the store too. */
  readonly others?: OtherWriters | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly hasher: Hasher;
  readonly zstd: Zstd;
  readonly inflate: Inflate;
  readonly observer: LedgerObserver & DamageObserver & Partial<DateObserver>;
  readonly signer: CheckpointSigner;
  readonly outsiders?: ProofsParts["outsiders"];
  /** Entries verified in the background each second, once that was started; 0 means none. */
  readonly scrubRate: number;
  readonly scrubDelayMs?: number | undefined;
  /** Set if the scrub rests between its passes. */
  readonly scrubPasses?: ScrubPasses | undefined;
  readonly screener?: Screener | undefined;
}

/** What those work with who keep its contexts together with other nodes. */
export interface LedgerInside extends LedgerCore {
  readonly loader: Loader;
  readonly cache: ReadCache;
  readonly verification: Verification;
  readonly proofs: Proofs;
  readonly watches: WatchRegistry;
  /** There is more to see of a context: `rows`, or something else if there are none. */
  advanced(state: ContextState, rows: readonly StoredEntry[]): void;
}

export class Ledger implements LedgerApi {
  readonly hasOthers: boolean;
  readonly erasures: LocalErasures;
  readonly order: LocalOrder;
  readonly turns: Turns;
  protected readonly inside: LedgerInside;
  readonly #ids: IdSource;
  readonly #others: OtherWriters | undefined;
  readonly #reader: Reader;
  readonly #waits: SequenceWaits;
  readonly #snapshots: Snapshots;
  readonly #newScrubber: () => Scrubber;
  #scrubber: Scrubber;
  #rollbacks = 0;
  #checkContext: ((contextId: string) => void) | undefined;

  constructor(parts: LedgerParts) {
    const { store, others, clock, hasher, zstd, inflate, observer, signer } = parts;
    const ids = new IdSource(parts.random);
    const checkContext = (contextId: string): void => this.#checkContext?.(contextId);
    const origin: Origin = { clock, hasher, others, ids, checkContext, newLog: () => store.newLog() };
    this.turns = new Turns(clock);
    this.#ids = ids;
    this.#others = others;
    this.hasOthers = others !== undefined;
    const heads: HeadObserver = {
      advanced: (state, rows) => {
        cache.advanced(state, rows);
        this.#waits.advanced(state);
        watches.advanced(state, rows);
      },
      rewound: (state) => {
        proofs.trees.forget();
        watches.endOf(state, historyInDoubt());
      },
    };
    const contexts = new ContextTable(store, others && heads);
    this.#waits = new SequenceWaits(clock);
    const watches: WatchRegistry = new WatchRegistry({
      clock,
      read: (...page) => reader.pageInTurn(...page),
    });
    const dates = new DatesAhead(clock, observer);
    const committer = new Committer({
      store,
      others,
      clock,
      hasher,
      observer: {
        ...heads,
        dated: (contextId, appendedAtNs) => dates.saw(contextId, appendedAtNs),
        measured: (commit) => observer.commit(commit),
        refused: (error) => observer.refused?.(error),
      },
    });
    const damage = new DamageList({ store, committer, observer });
    const repairOrder = new RepairOrder();
    const cache: ReadCache = new ReadCache({ store, damage, repairOrder });
    const reader = (this.#reader = new Reader({ store, contexts, clock, damage, cache }));
    const shared = { store, contexts, committer, reader, clock, hasher };
    this.#snapshots = new Snapshots({ ...shared, zstd });
    const verification = new Verification({
      ...shared,
      damage,
      contexts: this.hasOthers ? undefined : contexts,
    });
    const proofs: Proofs = createProofs({
      ...shared,
      others,
      signer,
      verification,
      outsiders: parts.outsiders,
    });
    this.inside = {
      ...shared,
      appender: new Appender({ ...shared, origin }),
      origin,
      damage,
      verification,
      repairOrder,
      cache,
      proofs,
      watches,
      loader: new Loader({ ...shared, zstd, inflate }),
      advanced: (state, rows) => heads.advanced(state, rows),
    };
    this.order = new LocalOrder({ ...shared, damage, watches });
    this.erasures = new LocalErasures({ ...this.inside, others, ledger: this, waits: this.#waits });
    const forgetInMemory = (erased: readonly { contextId: string }[]): void =>
      erased.forEach(({ contextId }) => cache.forget(contextId));
    this.erasures.addDerived({ forgetInMemory, forget: async (erased) => forgetInMemory(erased()) });
    others?.tell(followOthers(this.inside, this.#waits, () => (this.#rollbacks += 1)));
    const scrubberParts = {
      store,
      others,
      clock,
      random: parts.random,
      verification,
      damage,
      observer,
      queued: () => this.queued,
      screener: parts.screener,
      entriesPerSecond: parts.scrubRate,
      delayMs: parts.scrubDelayMs,
      passes: parts.scrubPasses,
    };
    this.#newScrubber = () => new Scrubber(scrubberParts);
    this.#scrubber = this.#newScrubber();
  }

  rollbacks(): number {
    return this.#rollbacks;
  }

  /** Lets `check` refuse reads of a context, and appends to it, also those that wait for their commit. */
  guardContexts(check: (contextId: string) => void): void {
    this.#checkContext = check;
  }

  /** What can be proven. */
  get integrity(): Integrity {
    return this.inside.proofs.integrity;
  }

  /** Adds one entry; resolves when it is on disk. */
  append(
    contextId: string,
    input: AppendInput,
    { minCopies, salt, author, holder }: AppendTerms,
  ): Promise<Appended> {
    try {
      checkContextId(contextId);
      const checked = withAuthor(withStoredCauses(checkAppend(input)), author);
      checkCopies(minCopies, this.#others?.durability.copies);
      const inputs = [salt ? this.#ids.salted(checked) : checked];
      return withMinCopies(minCopies, this.inside.appender.append(contextId, inputs, holder)).then(theOnly);
    } catch (error) {
      return Promise.reject(fromStoreError(error));
    }
  }

  /** Adds entries to one context, all or none; resolves when they are on disk. */
  appendBatch(
    contextId: string,
    inputs: readonly AppendInput[],
    { minCopies, salt, author, holder }: AppendTerms,
  ): Promise<Appended[]> {
    try {
      checkContextId(contextId);
      let checked = checkInputs(inputs).map(withStoredCauses);
      checkCopies(minCopies, this.#others?.durability.copies);
      if (author !== undefined) checked = checked.map((input) => withAuthor(input, author));
      const salted = salt ? this.#ids.allSalted(checked) : checked;
      return withMinCopies(minCopies, this.inside.appender.append(contextId, salted, holder));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Takes every context that has grown into the log of logs, and signs it, unless that is for another process to do. */
  async updateNodeLog(spread?: Spread): Promise<void> {
    if (this.#others?.doesUpkeep === false) return;
    const { contexts, proofs } = this.inside;
    try {
      await proofs.nodeLog.update(spread);
      const state = await contexts.load(nodeLogId);
      if ((state.signed?.size ?? 0) < (state.head?.latest ?? 0)) await proofs.checkpoints.sign(state);
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  /**
   * Proves entries that were acknowledged, each in the tree that ends with it, in ascending order. Usually at once, without a
   * look at the store.
   */
  prove(
    contextId: string,
    entries: readonly Pick<StoredEntry, "sequence" | "contentHash">[],
  ): readonly Inclusion[] | Promise<readonly Inclusion[]> {
    const state = this.inside.contexts.peek(contextId);
    const { entryProofs } = this.inside.proofs;
    const proofs =
      state === undefined
        ? this.#load(contextId).then((loaded) => entryProofs.prove(loaded, entries))
        : entryProofs.prove(state, entries);
    if (!(proofs instanceof Promise)) return proofs;
    return proofs.catch(rethrowForClient);
  }

  /** Reads entries in sequence order. `signal` ends a wait for `minSequence`. */
  async get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    checkContextId(request.contextId);
    checkKeyFilter(request.key);
    if (request.minSequence > 0n) {
      const state = await this.#load(request.contextId);
      // A hint that came before the wait began has woken nobody.
      this.inside.contexts.refreshSoon(state);
      await this.#waits.until(state, request.minSequence, signal);
    }
    const result = await this.#reader.get(request);
    // The read may have waited for the store through a failover.
    this.#checkContext?.(request.contextId);
    return result;
  }

  /**
   * Begins a watch and returns it asleep; the caller wakes it when its sink is ready, resumes it when
   * the sink has room again, and closes it when its client has gone.
   */
  async watch(request: WatchRequest, sink: WatchSink): Promise<Watcher> {
    checkContextId(request.contextId);
    checkKeyFilter(request.key);
    checkHeartbeat(request.heartbeatMs);
    const state = await this.#load(request.contextId);
    const { trees } = this.inside.proofs;
    const parts = { ...this.inside, reader: this.#reader, trees };
    try {
      const watcher = await beginWatch(parts, state, request, sink);
      this.inside.contexts.refreshSoon(state);
      return watcher;
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    const parts = { ...this.order.parts, untaken: this.order.untaken };
    return follow(parts, request, () => StoreWalk.begin(this.order, request), signal);
  }

  lag(request: LagRequest): Promise<Lag> {
    return storeLag(this.order, request);
  }

  /** Lists contexts in the byte order of their ids, each as far as its entries may be seen. */
  list(range: ListRange): Promise<ContextPage> {
    return listContexts(this.inside, range);
  }

  listRecent(range: LastChangedRange): Promise<RecentPage> {
    return listRecent(this.inside, range);
  }

  onChange(listener: (contextId: string) => void): () => void {
    return this.inside.watches.onChange(listener);
  }

  /** Calls `listener` when entries that were read earlier may have been damaged, whichever server on the store has found it. */
  onDamage(listener: () => void): () => void {
    return this.inside.damage.onFound(listener);
  }

  changedContexts(range: ChangedRange): Promise<ChangeReport> {
    return reportChanges(this.inside, range);
  }

  storedKeys(contextId: string, keys: readonly string[]): Promise<readonly string[]> {
    return storedKeys(this.inside, contextId, keys);
  }

  async describe(contextId: string): Promise<ContextInfo> {
    checkContextId(contextId);
    const { head } = await this.#load(contextId);
    const [context] =
      head === undefined ? [] : await afterErasures(this.inside.store, [{ contextId, head }], true);
    if (context !== undefined) return context;
    throw contextNotFound(contextId);
  }

  /** Copies a context as it is now: the bytes of a version 3 snapshot, then what they hold. */
  snapshot(contextId: string, holder?: Holder): AsyncGenerator<SnapshotPart<SnapshotSummary>, void> {
    checkContextId(contextId);
    return this.#snapshots.snapshot(contextId, holder);
  }

  /** Restores a snapshot; nothing is visible before all of it is verified. What `chunks` throws comes back as it is. */
  async load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    checkContextId(input.contextId);
    const confirm = this.#others?.beginReading();
    const result = await this.inside.loader.load(input, chunks);
    // Nothing was committed, and the entries that it has found may be those of an attempt whose outcome is unknown.
    if (result.entriesAdded === 0) await confirm?.().catch(rethrowForClient);
    return result;
  }

  /** Sizes of the whole ledger. Throws StoreError. */
  totals(): Promise<Totals> {
    return this.inside.store.totals();
  }

  /** Begins to verify what is stored in the background; returns how to end that. */
  startScrub(): () => Promise<void> {
    const scrubber = this.#newScrubber();
    this.#scrubber = scrubber;
    scrubber.start();
    return () => scrubber.stop();
  }

  /** What the scrub has done since it was started, and what damage is known. */
  get scrubbed(): ScrubReading {
    return this.#scrubber.reading;
  }

  /** Writes a change of a consumer with the next commit. Rejects with LedgerError. */
  commitConsumer(change: ConsumerChange): Promise<void> {
    return this.inside.committer.write({ extras: { consumers: [change] } });
  }

  /** What waits for the disk. */
  get queued(): { readonly entries: number; readonly bytes: number } {
    return this.inside.committer.queued;
  }

  /** Why appends are refused, if the last commit failed not long ago. */
  get appendTrouble(): LedgerError | undefined {
    return this.inside.committer.trouble;
  }

  get cached(): ReadCache["reading"] {
    return this.inside.cache.reading;
  }

  watchCounts(): ReturnType<WatchRegistry["counts"]> {
    return this.inside.watches.counts();
  }

  /** Returns the number of entries that a read of this node's copy sees now; undefined if it would ask the store. */
  readableSizeOf(contextId: string): number | undefined {
    const state = this.inside.contexts.peek(contextId);
    return state && (state.head?.latest ?? 0);
  }

  /** How many watch one context on this node, alone or with others below a prefix. */
  watchersOf(contextId: string): number {
    const { contexts, watches } = this.inside;
    const state = contexts.peek(contextId);
    return (state === undefined ? 0 : watches.watchersOf(state)) + watches.followersOf(contextId);
  }

  /** Resolves with the reason when watches cannot go on as they are; end them then. */
  get watchesFailed(): Promise<Error> {
    return this.inside.watches.failed;
  }

  /** Ends every watch: clients are told and may resume from their cursors. */
  endWatches(error: LedgerError): void {
    this.inside.watches.endAll(error);
  }

  /** Resolves when everything queued has been answered. */
  drained(): Promise<void> {
    return this.inside.committer.drained();
  }

  #load(contextId: string): Promise<ContextState> {
    return this.inside.contexts.load(contextId).catch(rethrowForClient);
  }
}

function theOnly([appended]: readonly Appended[]): Appended {
  assert(appended !== undefined, "one input has one answer");
  return appended;
}
