/**
 * What an erasure writes and frees. A long block frees only its stored length, and its other spans move to the table `block`, uncompressed.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { ErasureStep, Tombstone } from "../../ledger/store-port.ts";
import { blockBytesMax } from "../entries/packed-blocks.ts";
import type { HeapView } from "../heap/heap-view.ts";
import { isSharedSql } from "../heap/heap-wires.ts";
import { queryOnce, unlessDamaged } from "../sqlite-failure.ts";

/** About what a tombstone takes in the file, and in the write-ahead log beside the zeros over its entry. */
const tombstoneBytes = { file: 256, log: 512 };
/** For each KB of text that is shared, up to a page of both tables of shared values and of both their indexes is written. */
const sharedWriteFactor = 16;

const longBlockSql = `SELECT last, count, coalesce(plain_bytes, length(wires)) AS plain, length(wires), ${isSharedSql} AS is_shared
  FROM heap WHERE position = ? AND (is_shared OR (count > 1 AND plain > ${blockBytesMax}))`;

/** A long block of spans, or any block that shares values. */
export interface LongBlock {
  readonly last: number;
  readonly count: number;
  readonly plainBytes: number;
  readonly storedBytes: number;
  /** True if its erasure may also delete shared values, up to `plainBytes`. */
  readonly isShared: boolean;
}

/** Tombstones that belong in one transaction: those of a long block, or a single other one. */
export interface TombstoneGroup {
  readonly tombstones: readonly Tombstone[];
  /** To the write-ahead log. */
  readonly writtenBytes: number;
  /** Of the file; negative if the group frees more than it takes. */
  readonly growth: number;
  readonly isShared: boolean;
}

/** Returns the long blocks in the range of a step. The erasure itself reports damage. */
export function longBlocksOf(db: Database, heap: HeapView, { log, tombstones }: ErasureStep): LongBlock[] {
  if (tombstones.length === 0) return [];
  const sequences = tombstones.map(({ sequence }) => sequence);
  const range = { log, after: Math.min(...sequences) - 1, through: Math.max(...sequences) };
  const blocks: LongBlock[] = [];
  unlessDamaged(() => {
    for (const [position] of heap.reader.blocks(heap.pointers.stateOf(log), range)) {
      const [row] = queryOnce(db, longBlockSql, position);
      if (row === undefined) continue;
      const [last = 0, count = 0, plainBytes = 0, storedBytes = 0, shared] = row.map(Number);
      blocks.push({ last, count, plainBytes, storedBytes, isShared: shared === 1 });
    }
  });
  return blocks;
}

/** Long blocks that free room come first, and those that need room last. */
export function tombstoneGroups(
  tombstones: readonly Tombstone[],
  blocks: readonly LongBlock[],
): TombstoneGroup[] {
  const byBlock = Map.groupBy(tombstones, ({ sequence }) =>
    blocks.find(({ last, count }) => sequence > last - count && sequence <= last),
  );
  const long = [...byBlock].flatMap(([block, own]) => (block === undefined ? [] : [blockGroup(block, own)]));
  const singles = (byBlock.get(undefined) ?? []).map(singleGroup);
  return [
    ...long.filter(({ growth }) => growth <= 0),
    ...singles,
    ...long.filter(({ growth }) => growth > 0),
  ];
}

function singleGroup(tombstone: Tombstone): TombstoneGroup {
  return {
    tombstones: [tombstone],
    writtenBytes: tombstoneBytes.log + tombstone.freedBytes,
    growth: tombstoneBytes.file - tombstone.freedBytes,
    isShared: false,
  };
}

function blockGroup(
  { count, plainBytes, storedBytes, isShared }: LongBlock,
  tombstones: readonly Tombstone[],
): TombstoneGroup {
  const isWhole = tombstones.length === count;
  const remainingBytes = isWhole
    ? 0
    : tombstones.reduce((left, { freedBytes }) => left - freedBytes, plainBytes);
  const growth = remainingBytes + tombstones.length * tombstoneBytes.file - storedBytes;
  return {
    tombstones,
    writtenBytes:
      remainingBytes +
      tombstones.length * tombstoneBytes.log +
      (isShared ? sharedWriteFactor * plainBytes : storedBytes),
    // The erasure of a whole block never waits for room, however well the block is compressed.
    growth: isWhole ? Math.min(0, growth) : growth,
    isShared,
  };
}
