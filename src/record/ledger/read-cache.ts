/**
 * The newest entries of the contexts that clients read again and again, and the newest traces, which the catalog is about to read. Only
 * Get uses them, after access was decided.
 *
 * Rows are erased only while a record in their context is pending. So a context comes in only while none is, and goes when its head
 * passes one. That holds for erasures by other servers too, since every Get there reads the head.
 *
 * @module
 */

import { erasureKey } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import { type ExpiringCache, upkeep } from "../../core/memory-upkeep.ts";
import { type Holder, noHolder, type Share, SharedPool } from "../../core/shared-pool.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { isWellFormed } from "../damage/verification-rows.ts";
import type { ContextState } from "./context-state.ts";
import { decodeStored } from "./data-loss.ts";
import { EntryRun } from "./entry-run.ts";
import type { LedgerCore } from "./ledger-core.ts";
import type { Head, NewRow, ReadRange, StoredEntry } from "./store-port.ts";

interface CachedContext {
  readonly state: ContextState;
  readonly log: number;
  readonly rewrites: number;
  /** By key; undefined for the run of all entries. */
  readonly runs: Map<string | undefined, EntryRun>;
  /** The sequence at which all its runs end. */
  through: number;
  /** The value of `through` at the last Get. */
  readThrough: number;
  /** When that Get came, in the time of the upkeep. */
  readMs: number;
  share: Share;
  /** Gets the share at the first hit. */
  heir: Holder | undefined;
}

interface CacheParts extends Pick<LedgerCore, "store" | "repairOrder"> {
  readonly damage: Pick<LedgerCore["damage"], "load" | "first" | "onFound">;
}

const contextBytes = 1024;
const runsMax = 64;
/** Each append to a cached context is decoded and copied, so the context goes after so many without a Get. */
const unreadEntriesMax = 1024;
/** The parts of the cache that one run and one context may take, and of the memory for new traces that one of them may. */
const partMax = { run: 1 / 64, context: 1 / 32, trace: 1 / 8 };
/** A context comes in if it is read twice before about as many others as the cache has room for at this size. */
const usualContextBytes = 16 * 1024;
/** A context goes after so long without a Get. */
const lifeMs = 300_000;

export class ReadCache implements ExpiringCache {
  readonly #parts: CacheParts;
  /** When it is full, the caller with the most loses the context that was read longest ago. */
  readonly #memory = new SharedPool(shares.readCacheBytes);
  /** Has the traces that came in at their first append. */
  readonly #traceMemory = new SharedPool(shares.newTracesBytes);
  readonly #contexts = new Map<string, CachedContext>();
  /** Logs whose newest entries were read once. */
  #candidates = new Set<number>();
  #hits = 0;
  #misses = 0;

  constructor(parts: CacheParts) {
    this.#parts = parts;
    parts.damage.onFound(() => this.forget(undefined));
    upkeep.add(this);
  }

  /** Hits and misses count pages. */
  get reading(): { readonly hits: number; readonly misses: number; readonly bytes: number } {
    return { hits: this.#hits, misses: this.#misses, bytes: this.#heldBytes };
  }

  get #heldBytes(): number {
    return this.#memory.held + this.#traceMemory.held;
  }

  /** Comes before a Get: lets a candidate in, or fetches entries that were not at hand when they were appended. Never rejects. */
  prepare(state: ContextState, holder = noHolder): Promise<void> | undefined {
    const { head } = state;
    const cached = this.#valid(state);
    if (cached !== undefined) {
      cached.readThrough = cached.through;
      cached.readMs = upkeep.nowMs;
    }
    if (head === undefined || cached?.through === head.latest) return undefined;
    if (cached === undefined && !this.#candidates.delete(head.log)) return undefined;
    const preparing = cached === undefined ? this.#admit(state, head, holder) : this.#catchUp(cached, head);
    // The Get meets the failure of the store itself, if that lies in its range.
    return preparing.catch(() => this.forget(state.id));
  }

  /** A Get has reached the newest entry of a context. */
  nominate({ id, head }: ContextState): void {
    if (head === undefined || this.#contexts.has(id)) return;
    if (this.#candidates.size >= this.#memory.capacity / usualContextBytes) this.#candidates = new Set();
    this.#candidates.add(head.log);
  }

  /** As `Store.read`, for the context's present log. The entries must not be changed. */
  async read(state: ContextState, range: ReadRange): Promise<StoredEntry[]> {
    const valid = this.#valid(state);
    const cached = valid?.through === state.head?.latest ? valid : undefined;
    const kept = cached?.runs.get(range.key)?.page(range);
    if (cached !== undefined && kept !== undefined) {
      this.#hits += 1;
      this.#markUsed(cached);
      return kept;
    }
    this.#misses += 1;
    const page = await this.#parts.store.read({ ...range, mayWait: true });
    if (cached !== undefined && cached === this.#valid(state) && isSound(page, range))
      this.#keep(cached, range, page);
    return page;
  }

  /** Takes entries that anybody may see from now on. */
  advanced(state: ContextState, rows: readonly (StoredEntry | NewRow)[]): void {
    const cached = this.#valid(state) ?? this.#admitIfNewTrace(state, rows);
    if (cached === undefined) return;
    if (rows.length > limits.readPageEntries || cached.through - cached.readThrough >= unreadEntriesMax)
      return this.forget(state.id);
    for (const row of rows) {
      if (row.sequence !== cached.through + 1) continue;
      const { key } = "key" in row ? row : decodeStored(row);
      if (key === erasureKey) return this.forget(state.id);
      cached.through = row.sequence;
      cached.runs.get(undefined)?.append(row);
      cached.runs.get(key)?.append(row);
    }
    this.#count(cached);
  }

  /** Drops one context, or all. */
  forget(contextId: string | undefined): void {
    for (const id of contextId === undefined ? this.#contexts.keys() : [contextId]) {
      this.#contexts.get(id)?.share.close();
      this.#contexts.delete(id);
    }
  }

  expire(nowMs: number): number {
    const bytesBefore = this.#heldBytes;
    for (const [id, { readMs }] of this.#contexts) if (readMs + lifeMs < nowMs) this.forget(id);
    return bytesBefore - this.#heldBytes;
  }

  /** Returns what is kept of a context, unless a load, a truncation or a repair has outdated it. */
  #valid(state: ContextState): CachedContext | undefined {
    const cached = this.#contexts.get(state.id);
    if (cached === undefined) return undefined;
    if (cached.state === state && cached.log === state.head?.log && cached.rewrites === this.#rewrites(state))
      return cached;
    this.forget(state.id);
    return undefined;
  }

  #rewrites(state: ContextState): number {
    return state.cuts + this.#parts.repairOrder.countOf(state);
  }

  async #admit(state: ContextState, { log, latest }: Head, holder: Holder): Promise<void> {
    const { store, damage } = this.#parts;
    const rewrites = this.#rewrites(state);
    await damage.load();
    const [pending] = await store.pendingErasures({ log, sequence: 0 }, 1);
    if (pending?.log === log || damage.first(log, 0, Infinity) !== undefined) return;
    this.forget(state.id);
    // Contexts without a hit count like a token of their caller, so a scan displaces at most half of the caller's others.
    const share = this.#memory.open({ id: "", maker: holder });
    this.#count(this.#add({ state, log, rewrites, through: latest, share, heir: holder }));
  }

  /** The rows must be the whole trace, so that the record of any erasure is among them. */
  #admitIfNewTrace(state: ContextState, rows: readonly StoredEntry[]): CachedContext | undefined {
    const { id, head, isBehind } = state;
    if (rows.length !== head?.latest || isBehind || tracePrefixOf(id) === undefined) return undefined;
    const [rewrites, share] = [this.#rewrites(state), this.#traceMemory.open()];
    const cached = this.#add({ state, log: head.log, rewrites, through: 0, share, heir: undefined });
    const bytesMax = partMax.trace * this.#traceMemory.capacity;
    cached.runs.set(undefined, new EntryRun(0, bytesMax, limits.readPageEntries));
    return cached;
  }

  #add(context: Omit<CachedContext, "runs" | "readThrough" | "readMs">): CachedContext {
    const { state, through, share } = context;
    const cached = { ...context, runs: new Map(), readThrough: through, readMs: upkeep.nowMs };
    this.#contexts.set(state.id, cached);
    share.onCut(() => this.forget(state.id));
    return cached;
  }

  async #catchUp(cached: CachedContext, { log, latest }: Head): Promise<void> {
    const { state, through: after } = cached;
    if (latest - after > limits.readPageEntries) return this.forget(state.id);
    const range = { log, after, through: latest, entriesMax: latest - after, bytesMax: limits.readPageBytes };
    const page = await this.#parts.store.read(range);
    if (cached !== this.#valid(state)) return;
    if (page.length === range.entriesMax && isSound(page, range)) this.advanced(state, page);
    else this.forget(state.id);
  }

  #keep(cached: CachedContext, range: ReadRange, page: readonly StoredEntry[]): void {
    const bytesMax = partMax.run * this.#memory.capacity;
    const run = cached.runs.get(range.key) ?? new EntryRun(cached.through, bytesMax);
    run.prepend(range, page);
    if (run.after === cached.through) return;
    cached.runs.delete(range.key);
    cached.runs.set(range.key, run);
    this.#count(cached);
  }

  #markUsed(cached: CachedContext): void {
    if (cached.heir !== undefined) {
      const { amount } = cached.share;
      cached.share.close();
      cached.share = this.#memory.open(cached.heir);
      cached.share.add(amount);
      cached.heir = undefined;
    }
    cached.share.onCut(undefined);
    cached.share.onCut(() => this.forget(cached.state.id));
  }

  /** Drops the runs that were filled longest ago while the context has too much, and other contexts while the cache has. */
  #count({ runs, share }: CachedContext): void {
    let bytes = contextBytes;
    for (const run of runs.values()) bytes += run.bytes;
    for (const [key, run] of runs) {
      if (runs.size <= runsMax && bytes <= partMax.context * this.#memory.capacity) break;
      runs.delete(key);
      bytes -= run.bytes;
    }
    share.add(bytes - share.amount);
    this.#memory.cutToCapacity();
    this.#traceMemory.cutToCapacity();
  }
}

/** Tells if no row of a page is malformed or, as far as that shows, missing. */
function isSound(page: readonly StoredEntry[], { key, after, through, newestFirst }: ReadRange): boolean {
  if (key !== undefined) return page.every(isWellFormed);
  const expected = (index: number): number => (newestFirst === true ? through - index : after + 1 + index);
  return page.length > 0 && page.every((row, index) => isWellFormed(row) && row.sequence === expected(index));
}
