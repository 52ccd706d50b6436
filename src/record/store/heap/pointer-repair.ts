/**
 * Makes damaged pointers again from `heap`, which has no index and is searched in steps.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { stretchEntries } from "../entries/frame.ts";
import { idSeedOf } from "../entries/stored-block.ts";
import { queryOnce, unlessDamaged } from "../sqlite-failure.ts";
import type { Steps } from "../wipe/step-queue.ts";
import { DigestBuilder, field } from "./digest.ts";
import type { HeapView } from "./heap-view.ts";
import { type DamagedPointer, pointerBytes, stretchNumber } from "./pointers.ts";
import { FinderRows, stretchBytes, type StretchWriter } from "./stretch-writer.ts";
import { addRow, recordColumns, type RecordRow } from "./tail-loader.ts";

const positionsPerStep = 4096;

/** Writes the stretch of one entry anew. Throws what SQLite throws. */
export function* repairPointers(
  db: Database,
  heap: HeapView,
  stretches: StretchWriter,
  { log, sequence }: DamagedPointer,
): Steps<void> {
  const number = stretchNumber(sequence);
  const first = stretchEntries * number + 1;
  const positions: number[] = [];
  const sql = `SELECT position FROM heap WHERE position > ? AND position <= ? AND log = ? AND last >= ? AND last - count < ?`;
  const search = (after: number, count: number): unknown[][] | undefined =>
    unlessDamaged(() => queryOnce(db, sql, after, after + count, log, first, first + stretchEntries - 1));
  for (let after = 0; after < heap.tail.end; after += positionsPerStep) {
    if (after > 0) yield;
    const found =
      search(after, positionsPerStep) ??
      Array.from({ length: positionsPerStep }, (_, index) => search(after + index, 1) ?? []).flat();
    positions.push(...found.map(([position]) => Number(position)));
  }
  db.transaction(() => {
    const stored = heap.pointers.stateOf(log)?.stored ?? Infinity;
    const pointers = pointersOf(db, heap, positions, first);
    pointers.fill(0, pointerBytes * Math.max(0, stored - first + 1));
    stretches.put(log, number, pointers);
    stretches.list(log, new FinderRows(first, pointers));
    if (stretchNumber(stored) === number) queryOnce(db, "UPDATE head SET pointers = NULL WHERE log = ?", log);
  }).immediate();
}

/** Returns the pointers of the stretch from sequence `first` on that the blocks at these positions have. */
function pointersOf(db: Database, heap: HeapView, positions: readonly number[], first: number): Uint8Array {
  using select = db.prepare(`SELECT ${recordColumns} FROM heap WHERE position = ?`).safeIntegers(false);
  const pointers = new Uint8Array(stretchBytes);
  for (const position of positions) {
    const row = select.get(position) as RecordRow | null;
    if (row === null) continue;
    const digest = new DigestBuilder();
    addRow(digest, row, idSeedOf(db), heap.wires);
    const offset = pointerBytes * (row.last - row.count + 1 - first);
    const own = digest.records.subarray(field.pointers, field.pointers + pointerBytes * row.count);
    pointers.set(own.subarray(Math.max(0, -offset), stretchBytes - offset), Math.max(0, offset));
  }
  return pointers;
}
