import { refused } from "../../core/reasons.ts";
import { asError, type LedgerError } from "../../core/errors.ts";
import type { Frontier, Hasher } from "../../core/hasher.ts";
import { gauge, overheadBytes } from "../../core/memory-gauge.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Clock } from "../../core/ports.ts";
import { type Holder, type Share, SharedPool } from "../../core/shared-pool.ts";
import type { ContextState, ContextTable } from "./context-state.ts";
import type { WatchRequest } from "./ledger-api.ts";
import type { FollowedContexts } from "./order/follow-port.ts";
import type { Reader } from "./reader.ts";
import { isHistoryReplaced } from "./store-failure.ts";
import type { StoredEntry } from "./store-port.ts";
import { Tail } from "./tail.ts";
import { Watcher, type WatchOptions, type WatchSink } from "./watcher.ts";
import type { Trees } from "../proofs/trees.ts";
import { withProofs } from "../proofs/watch-proofs.ts";

/** The watchers of one context and the entries they share. */
interface Group {
  readonly state: ContextState;
  readonly watchers: Set<Watcher>;
  readonly tail: Tail;
}

/** How long watchers are served before the event loop gets a turn. */
const sliceMs = 2;
const watchersPerClockLook = 16;

/**
 * Who watches what. Commits announce themselves with `advanced`. A few watchers are woken before the append is answered,
 * and the others in the next turn of the event loop, so that entries of one moment travel together. A watcher is forgotten the moment it is closed.
 */
export class WatchRegistry {
  readonly #clock: Clock;
  readonly #read: Reader["pageInTurn"];
  /** By context; the ones whose tail grew last are at the end. */
  readonly #groups = new Map<ContextState, Group>();
  readonly #dirty = new Set<Group>();
  readonly #listeners = new Set<(contextId: string) => void>();
  /** The contexts of each follower of the commit order, by the function that ends it. */
  readonly #followers = new Map<(error: LedgerError) => void, FollowedContexts>();
  #flushing = false;
  #failure = Promise.withResolvers<Error>();
  readonly #pool = new SharedPool(shares.watchers);
  #tailBytes = 0;

  constructor(parts: { clock: Clock; read: Reader["pageInTurn"] }) {
    this.#clock = parts.clock;
    this.#read = parts.read;
  }

  /** Resolves with the reason when watchers are not woken as they should be: end them all, and they come again. */
  get failed(): Promise<Error> {
    return this.#failure.promise;
  }

  /** How many watch, and how many of those have not been sent everything. O(watchers). */
  counts(): { readonly watchers: number; readonly contexts: number; readonly lagging: number } {
    let lagging = 0;
    for (const { watchers } of this.#groups.values())
      for (const watcher of watchers) if (watcher.lagging) lagging += 1;
    return { watchers: this.#pool.held, contexts: this.#groups.size, lagging };
  }

  /** How many watch one context. */
  watchersOf(state: ContextState): number {
    return this.#groups.get(state)?.watchers.size ?? 0;
  }

  /** How many followers of the commit order get the entries of one context. O(followers). */
  followersOf(contextId: string): number {
    let count = 0;
    for (const { prefix, readable } of this.#followers.values())
      if (contextId.startsWith(prefix) && (readable?.includes(contextId) ?? true)) count += 1;
    return count;
  }

  /**
   * Begins a watch after `cursor` and returns it asleep: the caller wakes it when its sink is ready.
   * Throws RESOURCE_EXHAUSTED if there is no room for its holder.
   */
  subscribe(parts: {
    state: ContextState;
    cursor: number;
    options: WatchOptions;
    sink: WatchSink;
    holder?: Holder | undefined;
    rebase?: ((sequence: number) => Promise<void>) | undefined;
  }): Watcher {
    const share = this.#takePlace(parts.holder);
    const { state } = parts;
    const group = this.#groups.get(state) ?? { state, watchers: new Set(), tail: new Tail() };
    this.#groups.set(state, group);
    const watcher = new Watcher({
      ...parts,
      world: {
        clock: this.#clock,
        tail: group.tail,
        read: (context, range) => this.#read(context, range, parts.holder),
        rebase: parts.rebase,
        forget: (gone) => this.#forget(group, gone, share),
      },
    });
    group.watchers.add(watcher);
    share.onCut(() => watcher.end(tooManyWatchers()));
    state.pins += 1;
    return watcher;
  }

  /**
   * Counts a follower of the commit order as one watcher, until the returned function is called. `end` is called when all watches
   * end, or another holder needs the room. Throws RESOURCE_EXHAUSTED if there is no room for its holder.
   */
  admit(
    holder: Holder | undefined,
    contexts: FollowedContexts,
    end: (error: LedgerError) => void,
  ): () => void {
    const share = this.#takePlace(holder);
    share.onCut(() => end(tooManyWatchers()));
    this.#followers.set(end, contexts);
    return () => {
      this.#followers.delete(end);
      share.close();
    };
  }

  /** Calls `listener` with the id of each context whose head changes, until the returned function is called. */
  onChange(listener: (contextId: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The contexts that somebody watches. */
  contexts(): Iterable<ContextState> {
    return this.#groups.keys();
  }

  /** Tells those who listen for changes of a context. */
  announce(contextId: string): void {
    for (const listener of this.#listeners) listener(contextId);
  }

  /** The context has a new head. `rows` are the entries that made it, or none if they are not at hand. */
  advanced(state: ContextState, rows: readonly StoredEntry[]): void {
    this.announce(state.id);
    const group = this.#groups.get(state);
    if (group === undefined) return;
    this.#tailBytes -= group.tail.bytes;
    if (rows.length > 0) group.tail.push(rows);
    else group.tail.clear();
    this.#tailBytes += group.tail.bytes;
    this.#groups.delete(state);
    this.#groups.set(state, group);
    this.#dropOldTails();
    this.#dirty.add(group);
    // In a cluster one turn is a small part of an append.
    const isUrgent = group.watchers.size <= watchersPerClockLook && state.shared === undefined;
    if (!this.#flushing) this.#flush(isUrgent).catch((reason: unknown) => this.#fail(reason));
  }

  /** Entries after `after` that could be seen lost their place. */
  truncated(state: ContextState, after: number): void {
    for (const watcher of this.#groups.get(state)?.watchers ?? []) watcher.truncated(after);
    this.advanced(state, []);
  }

  /** Ends every watch of one context with `error`. */
  endOf(state: ContextState, error: LedgerError): void {
    for (const watcher of [...(this.#groups.get(state)?.watchers ?? [])]) watcher.end(error);
  }

  /** Ends every watch with `error`. */
  endAll(error: LedgerError): void {
    for (const end of [...this.#followers.keys()]) end(error);
    for (const { watchers } of [...this.#groups.values()])
      for (const watcher of [...watchers]) watcher.end(error);
  }

  #fail(reason: unknown): void {
    this.#flushing = false;
    this.#failure.resolve(asError(reason));
    this.#failure = Promise.withResolvers();
  }

  #forget(group: Group, watcher: Watcher, share: Share): void {
    if (!group.watchers.delete(watcher)) return;
    share.close();
    group.state.pins -= 1;
    if (group.watchers.size > 0) return;
    this.#tailBytes -= group.tail.bytes;
    this.#groups.delete(group.state);
    this.#dirty.delete(group);
  }

  #takePlace(holder: Holder | undefined): Share {
    if (!gauge.hasRoom(overheadBytes, "watcher")) throw gauge.exceeded();
    const share = this.#pool.take(holder, 1);
    if (share === undefined) throw tooManyWatchers();
    return share;
  }

  #dropOldTails(): void {
    for (const { tail } of this.#groups.values()) {
      if (this.#tailBytes <= shares.tailBytes) return;
      this.#tailBytes -= tail.bytes;
      tail.clear();
    }
  }

  /** Wakes the watchers of every dirty context, giving the event loop a turn every few milliseconds. */
  async #flush(isUrgent: boolean): Promise<void> {
    this.#flushing = true;
    await (isUrgent ? Promise.resolve() : this.#clock.yield());
    // Answers wait for an urgent slice, so it ends at the first look at the clock.
    let sliceEnds = this.#clock.monotonicMs() + (isUrgent ? 0 : sliceMs);
    let served = 0;
    for (const group of this.#dirty) {
      this.#dirty.delete(group);
      for (const watcher of group.watchers) {
        watcher.wake();
        served += 1;
        if (served % watchersPerClockLook !== 0 || this.#clock.monotonicMs() < sliceEnds) continue;
        await this.#clock.yield();
        sliceEnds = this.#clock.monotonicMs() + sliceMs;
      }
    }
    this.#flushing = false;
  }
}

function tooManyWatchers(): LedgerError {
  const limit = shares.watchers;
  return refused("TOO_MANY_WATCHERS", `the server has ${limit} watchers`, {
    value: limit,
    limit,
    remedy: "watch fewer contexts, or retry when others have ended",
  });
}

export interface BeginWatchParts {
  readonly contexts: Pick<ContextTable, "refresh">;
  readonly reader: Pick<Reader, "resolve">;
  readonly trees: Pick<Trees, "frontier">;
  readonly watches: WatchRegistry;
  readonly hasher: Hasher;
}

/**
 * Begins a watch of a context and returns it asleep. If the cursor's entry lost its place, and the sink can tell of that, it
 * is told of a reset. Rejects with LedgerError or StoreError.
 */
export async function beginWatch(
  parts: BeginWatchParts,
  state: ContextState,
  request: WatchRequest,
  sink: WatchSink,
): Promise<Watcher> {
  using _ = state.pin();
  for (;;) {
    const { cuts } = state;
    const begun = await prepared(parts, state, request, sink).catch((error: unknown) => {
      if (state.cuts === cuts) throw error;
    });
    if (state.cuts !== cuts) await parts.contexts.refresh(state);
    // Entries that were taken out meanwhile may be among those before the cursor.
    if (begun === undefined || state.cuts !== cuts) continue;
    const { key, heartbeatMs, resets, proofs, holder } = request;
    const { cursor, isReset, used, rebase } = begun;
    if (state.shared?.isLeaving === true) throw copyGone();
    // A watch with proofs is one of all entries: those without the key are told by their hashes.
    const options = { key: proofs ? "" : key, heartbeatMs, resets };
    const watcher = parts.watches.subscribe({ state, cursor, options, sink: used, holder, rebase });
    if (isReset) sink.reset(cursor);
    return watcher;
  }
}

interface Prepared {
  readonly cursor: number;
  readonly isReset: boolean;
  readonly used: WatchSink;
  readonly rebase: ((sequence: number) => Promise<void>) | undefined;
}

async function prepared(
  parts: BeginWatchParts,
  state: ContextState,
  { from, resets, proofs, key }: WatchRequest,
  sink: WatchSink,
): Promise<Prepared> {
  let cursor: number;
  let isReset = false;
  try {
    cursor = await parts.reader.resolve(state, from);
  } catch (error) {
    if (!resets || !isHistoryReplaced(error)) throw error;
    cursor = error.facts.sequence ?? 0;
    isReset = true;
  }
  if (!proofs) return { cursor, isReset, used: sink, rebase: undefined };
  const edge = (size: number): Promise<Frontier> => parts.trees.frontier({ log: state.head?.log ?? 0, size });
  const used = withProofs(sink, { key, frontier: await edge(cursor), hasher: parts.hasher });
  return { cursor, isReset, used, rebase: async (sequence) => used.rebase(await edge(sequence)) };
}

/** Returns UNAVAILABLE: this node has given its copy of a context away, or is about to, and hears of nothing new. */
export function copyGone(): LedgerError {
  return refused("COPY_MOVED", "this node no longer stores the context", { field: "context_id" });
}
