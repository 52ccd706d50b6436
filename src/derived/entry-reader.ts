/**
 * Reads entries for an index straight from the store, so that no context is loaded into the ledger's table and none is evicted.
 *
 * @module
 */

import { isTombstone } from "../core/erasure.ts";
import { limits } from "../core/limits.ts";
import { isBadPage } from "../ledger/order/order-pages.ts";
import type { StoredEntry } from "../ledger/store-port.ts";
import { inLanes } from "../system/in-lanes.ts";
import type { IndexSource } from "./index-parts.ts";
import type { SequenceRange, SourceEntry } from "./segments.ts";
import { timeSlices } from "./time-slices.ts";

export interface LedgerEntry extends SourceEntry {
  readonly sequence: number;
}

export interface ReadEntries {
  /** Without tombstones and damaged entries, and in no particular order. */
  readonly entries: readonly LedgerEntry[];
  /** The log that each context's entries came from. */
  readonly logs: ReadonlyMap<string, number>;
  readonly bytes: number;
  /** False if the limit of bytes was reached. Later ranges, and the older entries of a range, are left out first. */
  readonly isWhole: boolean;
}

/** Reads at once from a database elsewhere. Reads of the file gain nothing from that. */
const remoteLanes = 16;
/** One read of the file takes about 0.2 ms with these. */
const pageEntriesMax = 64;
const pageBytesMax = 128 * 1024;

/** Rejects with StoreError, or with the reason of `signal`. */
export async function readEntries(
  source: IndexSource,
  ranges: readonly SequenceRange[],
  bytesMax: number,
  signal?: AbortSignal,
): Promise<ReadEntries> {
  const reader = new EntryReader(source, bytesMax, signal);
  if (ranges.length > 0) await reader.loadDamage();
  await inContextLanes(source, ranges, (range) => reader.read(range));
  return reader;
}

/** Runs `work` for all items, several at once where the store gains from that. */
export function inContextLanes<Item, Result>(
  { others }: IndexSource,
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  return inLanes(items, others === undefined ? 1 : remoteLanes, work);
}

class EntryReader implements ReadEntries {
  readonly entries: LedgerEntry[] = [];
  readonly logs = new Map<string, number>();
  bytes = 0;
  isWhole = true;
  readonly #store: IndexSource["store"];
  readonly #bytesMax: number;
  readonly #signal: AbortSignal | undefined;
  readonly #pause: ReturnType<typeof timeSlices>;
  readonly #damaged = new Map<number, Set<number>>();

  constructor({ store, clock }: IndexSource, bytesMax: number, signal: AbortSignal | undefined) {
    this.#store = store;
    this.#bytesMax = bytesMax;
    this.#signal = signal;
    this.#pause = timeSlices(clock);
  }

  async loadDamage(): Promise<void> {
    for (const { log, sequence } of await orDamaged(this.#store.damaged(limits.damagedEntriesMax), []))
      this.#damaged.getOrInsertComputed(log, () => new Set()).add(sequence);
  }

  async read({ contextId, from, through: last }: SequenceRange): Promise<void> {
    if (!this.isWhole) return;
    await this.#pause();
    let head = await orDamaged(this.#store.head(contextId), undefined);
    let entriesMax = pageEntriesMax;
    for (
      let through = last;
      head !== undefined && Math.min(through, head.latest) >= from;
      await this.#pause()
    ) {
      this.#signal?.throwIfAborted();
      if (this.bytes >= this.#bytesMax) {
        this.isWhole = false;
        return;
      }
      const { log } = head;
      through = Math.min(through, head.latest);
      const after = Math.max(from - 1, through - entriesMax);
      const range = { log, after, through, entriesMax, bytesMax: pageBytesMax, newestFirst: true };
      const rows = await orDamaged(this.#store.read(range), []);
      if (rows[0]?.sequence === through) {
        through -= this.#take(contextId, log, rows);
        entriesMax = pageEntriesMax;
        continue;
      }
      // A load has replaced the log, a removal has cut it, or a row is damaged. The store does not say which row.
      const before = head;
      head = await orDamaged(this.#store.head(contextId), undefined);
      if (head?.log !== before.log) continue;
      if (entriesMax === 1) through -= 1;
      entriesMax = 1;
    }
  }

  /** Takes rows up to the first gap, and returns their number. */
  #take(contextId: string, log: number, rows: readonly StoredEntry[]): number {
    const damaged = this.#damaged.get(log);
    const newest = rows[0]?.sequence ?? 0;
    if (!this.logs.has(contextId)) this.logs.set(contextId, log);
    for (const [index, row] of rows.entries()) {
      const { sequence, wire } = row;
      if (sequence !== newest - index) return index;
      if (!(wire instanceof Uint8Array) || isTombstone(row) || damaged?.has(sequence) === true) continue;
      this.entries.push({ contextId, sequence, wire });
      this.bytes += wire.length;
    }
    return rows.length;
  }
}

/** Resolves with `fallback` if a read has met damage in the file. */
export async function orDamaged<Result>(read: Promise<Result>, fallback: Result): Promise<Result> {
  try {
    return await read;
  } catch (error) {
    if (isBadPage(error)) return fallback;
    throw error;
  }
}
