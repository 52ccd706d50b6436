/**
 * Reads entries for an index straight from the store, so that no context is loaded into the ledger's table and none is evicted.
 *
 * @module
 */

import { isTombstone } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { judgeRows } from "../../record/damage/verification-rows.ts";
import { type Head, isBadPage, isBadValue, type StoredEntry } from "../../record/ledger/store-port.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { IndexSource } from "./index-parts.ts";
import type { SequenceRange, SourceEntry } from "./segments.ts";
import { timeSlices } from "./time-slices.ts";

export interface LedgerEntry extends SourceEntry {
  readonly sequence: number;
}

export interface ReadEntries {
  /** Without tombstones and entries that were known as damaged, and in no particular order. */
  readonly entries: readonly LedgerEntry[];
  /** The log that each context's entries came from. */
  readonly logs: ReadonlyMap<string, number>;
  readonly bytes: number;
  /** False if the limit of bytes was reached. Later ranges, and the older entries of a range, are left out first. */
  readonly isWhole: boolean;
  /** True if a damaged entry was left out, or has failed the check of its hash. */
  readonly lacksDamaged: boolean;
}

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  /** For stored segments, which outlast a repair: damage that nobody has found yet may give an entry other terms. */
  readonly checksHashes?: boolean;
  /** The work between two turns of the event loop. */
  readonly sliceMs?: number | undefined;
}

/** Reads at once from a database elsewhere. Reads of the file gain nothing from that. */
const remoteLanes = 64;
/** One read of the file takes about 0.2 ms with these. */
const pageEntriesMax = 64;
const pageBytesMax = 128 * 1024;

/** Rejects with StoreError, or with the reason of `signal`. */
export async function readEntries(
  source: IndexSource,
  ranges: readonly SequenceRange[],
  bytesMax: number,
  { signal, checksHashes = false, sliceMs }: ReadOptions = {},
): Promise<ReadEntries> {
  const { store } = source;
  const pause = timeSlices(source.clock, sliceMs);
  const entries: LedgerEntry[] = [];
  const logs = new Map<string, number>();
  let [bytes, isWhole] = [0, true];
  let lacksDamaged = false;
  const damage = ranges.length === 0 ? [] : await orDamaged(store.damaged(limits.damagedEntriesMax), []);
  const damaged = new Map<number, Set<number>>();
  for (const { log, sequence } of damage) damaged.getOrInsertComputed(log, () => new Set()).add(sequence);
  await inContextLanes(source, ranges, readRange);
  return { entries, logs, bytes, isWhole, lacksDamaged };

  async function headOf(contextId: string): Promise<Head | undefined> {
    const head = await orDamaged<Head | undefined | "damaged">(store.head(contextId), "damaged");
    if (head !== "damaged") return head;
    lacksDamaged = true;
    return undefined;
  }

  async function readRange({ contextId, from, through: last }: SequenceRange): Promise<void> {
    if (!isWhole) return;
    await pause();
    let head = await headOf(contextId);
    let entriesMax = pageEntriesMax;
    for (let through = last; head !== undefined && Math.min(through, head.latest) >= from; await pause()) {
      signal?.throwIfAborted();
      if (bytes >= bytesMax) {
        isWhole = false;
        return;
      }
      const { log } = head;
      through = Math.min(through, head.latest);
      const after = Math.max(from - 1, through - entriesMax);
      const range = { log, after, through, entriesMax, bytesMax: pageBytesMax, newestFirst: true };
      const rows = await orDamaged(store.read(range), []);
      if (rows[0]?.sequence === through) {
        through -= take(contextId, log, rows);
        entriesMax = pageEntriesMax;
        continue;
      }
      // A load has replaced the log, a removal has cut it, or a row is damaged. The store does not say which row.
      head = await headOf(contextId);
      if (head?.log !== log) continue;
      if (entriesMax === 1) {
        lacksDamaged ||= through <= head.latest;
        through -= 1;
      }
      entriesMax = 1;
    }
  }

  /** Takes rows up to the first gap, and returns their number. */
  function take(contextId: string, log: number, rows: readonly StoredEntry[]): number {
    const skipped = damaged.get(log);
    const newest = rows[0]?.sequence ?? 0;
    if (!logs.has(contextId)) logs.set(contextId, log);
    if (checksHashes)
      lacksDamaged ||= judgeRows(contextId, rows, source.hasher).some(({ problem }) => problem !== undefined);
    for (const [index, row] of rows.entries()) {
      const { sequence, wire } = row;
      if (sequence !== newest - index) return index;
      const isDamaged = !(wire instanceof Uint8Array) || skipped?.has(sequence) === true;
      lacksDamaged ||= isDamaged;
      if (isDamaged || isTombstone(row)) continue;
      entries.push({ contextId, sequence, wire });
      bytes += wire.length;
    }
    return rows.length;
  }
}

/** Runs `work` for all items, several at once where the store gains from that. */
export function inContextLanes<Item, Result>(
  { others }: IndexSource,
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  return inLanes(items, others === undefined ? 1 : remoteLanes, work);
}

/** Resolves with `fallback` if a read has met damage in the store. */
export async function orDamaged<Result>(read: Promise<Result>, fallback: Result): Promise<Result> {
  try {
    return await read;
  } catch (error) {
    if (isBadPage(error) || isBadValue(error)) return fallback;
    throw error;
  }
}
