import { ChurnMap } from "../../core/churn-map.ts";
import { shares } from "../../core/memory-shares.ts";
import type { SharedState, Sharing } from "./sharing.ts";
import type { Head, NewRow, SignedHead, Store, StoredContext, StoredEntry } from "./store-port.ts";
import type { ContextTree } from "../proofs/context-tree.ts";

/** Learns how the heads that anybody may see move. */
export interface HeadObserver {
  /** `rows` are the context's new entries, or none if they are not at hand. */
  advanced(state: ContextState, rows: readonly StoredEntry[]): void;
  /** The store has lost entries that could be seen. */
  rewound?(state: ContextState): void;
}

/** An entry that has its place in the context and is not yet on disk. */
export interface PlannedEntry extends NewRow {
  readonly id: string;
  readonly appendedAtNs: bigint;
  readonly lamport: bigint;
}

/** The promise of an entry for one idempotency key, from when it is queued until its commit ends. */
export interface Reservation {
  entry: PlannedEntry;
  failed: boolean;
}

/**
 * What this process knows of one context. While anything is queued the committer alone writes `local`; whoever plans entries moves `planned`,
 * which runs ahead of `local` by what is queued and falls back to it when a commit fails. `head` is `local`, unless other
 * nodes keep the context too: then it follows once enough of them have the entries. If other processes write to the same
 * store, it runs ahead of `local` by what they have written.
 */
export class ContextState {
  /** The newest head that anybody may see; undefined if there are no entries to see. */
  head: Head | undefined;
  /** The newest head on this node's disk. */
  local: Head | undefined;
  /** The head after everything that is queued. */
  planned: Head | undefined;
  /** Set if other nodes keep the context too. */
  shared: SharedState | undefined;
  /** Of queued entries that carry an idempotency key. Most contexts have at most one at a time, and need no map. */
  #reservation: Reservation | undefined;
  #moreReservations: ChurnMap<string, Reservation> | undefined;
  /** Units of the queue that will change this context. */
  queuedUnits = 0;
  /** The tree up to `head`, once a proof was asked for; moves with `head`. */
  tree: ContextTree | undefined;
  /** The newest size and root that a signature was made for, once they were read. */
  signed: SignedHead | undefined;
  /** Settles when the load that is about to replace the context's log has done so, or has failed. */
  publishing: Promise<void> | undefined;
  /** Settles when what is queued has been compared with what another writer has added. */
  rebasing: Promise<void> | undefined;
  /** How often `local` has moved by other entries than the queued ones: who looks for ids in the store compares. */
  rebases = 0;
  /** Commits in a row that another writer came before. */
  conflicts = 0;
  /** True if another writer is known to have moved the head since it was read. */
  isBehind = false;
  /** How often entries that anybody could see were taken out: who reads through several turns compares. */
  cuts = 0;
  /** Watchers, loads and the like that need this object to stay the only one of its context. */
  pins = 0;
  /** True if the context was appended to since the table last considered evicting it. */
  wasUsed = false;
  /** The table's count of moves when the context last went to its young end. */
  movedAt = 0;

  constructor(
    readonly id: string,
    head: Head | undefined,
  ) {
    this.head = head;
    this.local = head;
    this.planned = head;
  }

  /** Returns the reservation of a queued entry. */
  reservationOf(id: string): Reservation | undefined {
    return this.#reservation?.entry.id === id ? this.#reservation : this.#moreReservations?.get(id);
  }

  /** Takes the reservation of an id that has none. */
  reserve(reservation: Reservation): void {
    if (this.#reservation === undefined) this.#reservation = reservation;
    else (this.#moreReservations ??= new ChurnMap()).set(reservation.entry.id, reservation);
  }

  release(reservation: Reservation): void {
    if (this.#reservation === reservation) this.#reservation = undefined;
    else {
      this.#moreReservations?.delete(reservation.entry.id);
      if (this.#moreReservations?.size === 0) this.#moreReservations = undefined;
    }
  }

  /** Keeps this object the only one of its context until what is returned is disposed of. */
  pin(): Disposable {
    this.pins += 1;
    return {
      [Symbol.dispose]: () => {
        this.pins -= 1;
      },
    };
  }

  /** Takes what the store has answered; `known` is what `head` was when it was asked. An answer that was overtaken changes nothing. */
  learn(head: Head | undefined, known: Head | undefined, observer: HeadObserver): void {
    const hasGrown = (head?.latest ?? 0) > (this.head?.latest ?? 0);
    const isSame = head?.latest === known?.latest && head?.appendedAtNs === known?.appendedAtNs;
    if (!hasGrown && (isSame || this.head !== known)) return;
    this.head = head;
    this.tree = undefined;
    if (!hasGrown) {
      this.cuts += 1;
      observer.rewound?.(this);
    }
    observer.advanced(this, []);
  }

  /** What is planned from now on follows a head that was read from the store. */
  baseOn(head: Head | undefined): void {
    this.local = head;
    this.planned = head;
    this.rebases += 1;
  }

  /** What is planned from now on follows what other writers are known to have added, unless something is queued already. */
  catchUp(): void {
    if (this.head !== this.local && this.queuedUnits === 0 && this.shared === undefined)
      this.baseOn(this.head);
  }

  /** True if nothing is lost by forgetting this object. */
  get idle(): boolean {
    return this.queuedUnits === 0 && this.pins === 0;
  }
}

/** Room is made for this many contexts at once: finding the oldest key of a Map steps over all that were deleted before it. */
const readsPerEviction = 256;
/** A context among so many youngest ones stays in its place. Each move leaves a deleted key, over which its next look-up steps. */
const youngContexts = 1024;

/**
 * The contexts this process has touched, at most `contextsCachedMax` beside those in use. There is
 * never more than one object per context.
 */
export class ContextTable {
  readonly #store: Store;
  readonly #observer: HeadObserver | undefined;
  /** In the order in which they were last returned, or spared from eviction. */
  readonly #states = new Map<string, ContextState>();
  readonly #loading = new ChurnMap<string, Promise<ContextState>>();
  #reads = 0;
  #moves = 0;

  /** Set before the first context is read. */
  sharing: Sharing | undefined;

  /** Takes an observer if other processes write to the store too. */
  constructor(store: Store, observer?: HeadObserver) {
    this.#store = store;
    this.#observer = observer;
  }

  /** True if what is in memory may be out of date at any time. */
  get hasOtherWriters(): boolean {
    return this.#observer !== undefined;
  }

  all(): Iterable<ContextState> {
    return this.#states.values();
  }

  /** Returns the context if it is in memory. */
  peek(contextId: string): ContextState | undefined {
    return this.#states.get(contextId);
  }

  /** Takes contexts as the store has them, and returns them as far as a read sees them. The store is ahead while a commit ends. */
  async visible(contexts: readonly StoredContext[]): Promise<readonly StoredContext[]> {
    if (this.sharing !== undefined) return await this.sharing.visible(contexts);
    if (this.hasOtherWriters) return contexts;
    return contexts.flatMap((stored) => {
      const state = this.#states.get(stored.contextId);
      if (state === undefined || (state.head?.latest ?? 0) >= stored.head.latest) return stored;
      return state.head === undefined ? [] : { contextId: stored.contextId, head: state.head };
    });
  }

  /** Returns the context with all that was acknowledged before the call, by whichever process. Throws StoreError. */
  load(contextId: string): Promise<ContextState> {
    const mayBeOld =
      this.hasOtherWriters && (this.#states.get(contextId) ?? this.#loading.get(contextId)) !== undefined;
    const cached = this.cached(contextId);
    return mayBeOld ? cached.then((state) => this.refresh(state)) : cached;
  }

  /** Reads what other processes have made of a context's head, if there are any. Throws StoreError. */
  async refresh(state: ContextState): Promise<ContextState> {
    if (this.#observer === undefined) return state;
    using _ = state.pin();
    const known = state.head;
    state.isBehind = false;
    state.learn(await this.#store.head(state.id), known, this.#observer);
    return state;
  }

  /** Likewise for those who wait for the context to grow. If it fails, the next poll does it. */
  refreshSoon(state: ContextState): void {
    this.refresh(state).catch(() => {});
  }

  /** Returns the context, reading its head on first touch. Throws StoreError. */
  cached(contextId: string): Promise<ContextState> {
    const state = this.#states.get(contextId);
    if (state !== undefined) {
      // `wasUsed` would not do: an eviction may run before the caller can pin the context.
      if (this.#moves - state.movedAt >= youngContexts) {
        this.#states.delete(contextId);
        this.#addAsYoungest(state);
      }
      return Promise.resolve(state);
    }
    const loading = this.#loading.get(contextId) ?? this.#read(contextId);
    this.#loading.set(contextId, loading);
    return loading;
  }

  async #read(contextId: string): Promise<ContextState> {
    try {
      const state = new ContextState(contextId, await this.#store.head(contextId));
      await this.sharing?.begin(state);
      this.#addAsYoungest(state);
      if (++this.#reads % readsPerEviction === 0) this.#evict();
      return state;
    } finally {
      this.#loading.delete(contextId);
    }
  }

  #addAsYoungest(state: ContextState): void {
    state.movedAt = ++this.#moves;
    this.#states.set(state.id, state);
  }

  #evict(): void {
    const sizeMax = shares.contextsCached - readsPerEviction;
    if (this.#states.size <= sizeMax) return;
    // A bounded look at the oldest ones: those in use move to the young end, and so do those used lately while looks are to spare.
    let looks = 8 * readsPerEviction;
    for (const [contextId, state] of this.#states) {
      const isSpared = !state.idle || (state.wasUsed && looks > this.#states.size - sizeMax);
      state.wasUsed = false;
      this.#states.delete(contextId);
      if (isSpared) this.#addAsYoungest(state);
      looks -= 1;
      if (looks === 0 || this.#states.size <= sizeMax) return;
    }
  }
}
