/**
 * The entries of a stretch of the commit order, which become one segment.
 *
 * @module
 */

import { erasureIn, erasureKey } from "../../core/erasure.ts";
import { coversContext } from "../../core/index-patterns.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { applies } from "../../record/erasure/record-checks.ts";
import type { OrderedChange } from "../../record/ledger/store-port.ts";
import { changedRanges, partOf, positionsOf } from "./change-ranges.ts";
import {
  inContextLanes,
  type LedgerEntry,
  orDamaged,
  readEntries,
  type ReadEntries,
} from "./entry-reader.ts";
import type { IndexSource } from "./index-parts.ts";
import type { Manifest } from "./manifest.ts";
import type { SequenceRange } from "./segments.ts";
import { timeSlices } from "./time-slices.ts";

export interface Batch extends Omit<ReadEntries, "isWhole"> {
  /** The position that the batch ends at. */
  readonly position: number;
  /** Entries that earlier segments must lose, because removals have taken them. */
  readonly removed: readonly SequenceRange[];
  /** Likewise, because records of the batch erase them. */
  readonly erased: readonly SequenceRange[];
}

export interface BatchLimits {
  readonly entriesMax: number;
  /** One entry is read whatever its size. */
  readonly bytesMax: number;
  /** The last position that the batch may have. */
  readonly end: number;
}

/** Runs {@link readBatch} on another thread. Resolves with undefined if the caller must do it. */
export interface BatchReader {
  batch(manifest: Manifest, limits: BatchLimits, hasRemovals: boolean): Promise<Batch | undefined>;
}

const pageChanges = 256;
/** Ends a batch among contexts that are left out. */
const pagesMax = 64;
const erasureKeyBytes = encodeUtf8(erasureKey);

/** Reads the batch after the position of a manifest. Rejects with StoreError, or with the reason of `signal`. */
export async function readBatch(
  source: IndexSource,
  manifest: Manifest,
  limits: BatchLimits,
  signal?: AbortSignal,
): Promise<Batch> {
  for (let { entriesMax } = limits; ;) {
    const { changes, position } = await nextChanges(source, manifest, entriesMax, limits.end);
    const { added, removed } = changedRanges(changes);
    const read = await readEntries(source, added, limits.bytesMax, { signal, checksHashes: true });
    if (read.isWhole) {
      const erased = await recordedErasures(source, read);
      const entries = withoutRanges(read.entries, erased);
      const { logs, bytes, lacksDamaged } = read;
      return { entries, logs, bytes, lacksDamaged, position, removed, erased };
    }
    entriesMax = Math.ceil(Math.min(entriesMax, read.entries.length) / 2);
  }
}

/** Returns those of `entries`, which are of the batch, that no erasure or removal has taken since. Rejects with StoreError. */
export async function stillStored<Entry extends LedgerEntry>(
  source: IndexSource,
  { logs }: Batch,
  entries: readonly Entry[],
): Promise<readonly Entry[]> {
  const { store } = source;
  const pause = timeSlices(source.clock);
  const erased = await store.erased([...logs.values()]);
  const byContext = [...Map.groupBy(entries, ({ contextId }) => contextId)];
  const kept = await inContextLanes(source, byContext, async ([contextId, group]) => {
    await pause();
    const head = await orDamaged(store.head(contextId), undefined);
    const sequences = group.map(({ sequence }) => sequence);
    const range = { contextId, from: Math.min(...sequences), through: Math.max(...sequences) };
    const isUntouched = head !== undefined && head.log === logs.get(contextId) && !erased.has(head.log);
    if (isUntouched && !source.hasRemovals) return group;
    const stored = (await readEntries(source, [range], Infinity)).entries;
    const wires = new Map(stored.map(({ sequence, wire }) => [sequence, wire]));
    return group.filter(({ sequence, wire }) => sameBytes(wires.get(sequence) ?? new Uint8Array(0), wire));
  });
  return kept.flat();
}

async function nextChanges(
  { store, clock }: IndexSource,
  manifest: Manifest,
  entriesMax: number,
  end: number,
): Promise<{ readonly changes: readonly OrderedChange[]; readonly position: number }> {
  const pause = timeSlices(clock);
  const changes: OrderedChange[] = [];
  let room = entriesMax;
  let after = manifest.position;
  for (let pages = 0; after < end && pages < pagesMax; pages += 1, await pause()) {
    const page = await store.changes({ after, prefix: "", limit: pageChanges });
    for (const change of page.changes) {
      if (!coversContext(manifest.definition.patterns, change.contextId)) continue;
      const begin = Math.max(after, change.position - positionsOf(change));
      const part = partOf(change, begin, Math.min(end, begin + room));
      if (part === undefined) continue;
      changes.push(part);
      room -= positionsOf(part);
      if (room === 0) return { changes, position: part.position };
    }
    after = Math.max(after, Math.min(end, page.searched));
  }
  return { changes, position: after };
}

/**
 * A store may have erasures that version 0.2.0 has carried out without telling the index. In a cluster every node tells its own, and a
 * record that is not committed yet may never be carried out.
 */
async function recordedErasures(
  source: IndexSource,
  { entries, logs }: ReadEntries,
): Promise<SequenceRange[]> {
  if (source.hasRemovals) return [];
  const ranges = await inContextLanes(source, entries.filter(hasErasureKey), async (entry) => {
    const { contextId } = entry;
    const erasure = erasureIn(entry);
    const isMeant =
      erasure !== undefined && (await applies(source, contextId, logs.get(contextId) ?? 0, erasure));
    return isMeant ? [{ contextId, from: erasure.from, through: erasure.to }] : [];
  });
  return ranges.flat();
}

/** Saves the decoding of most entries. The key follows the id, and an id that needs two bytes for its length is not judged. */
function hasErasureKey({ wire }: LedgerEntry): boolean {
  const idBytes = wire[1] ?? 0;
  const keyAt = 4 + idBytes;
  return idBytes >= 0x80 || erasureKeyBytes.every((byte, index) => wire[keyAt + index] === byte);
}

function withoutRanges(
  entries: readonly LedgerEntry[],
  ranges: readonly SequenceRange[],
): readonly LedgerEntry[] {
  const byContext = Map.groupBy(ranges, ({ contextId }) => contextId);
  return entries.filter(
    ({ contextId, sequence }) =>
      byContext.get(contextId)?.some(({ from, through }) => from <= sequence && sequence <= through) !== true,
  );
}
