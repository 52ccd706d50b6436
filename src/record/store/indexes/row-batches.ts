/**
 * Rows of a segment, cut into the portions of one transaction each.
 *
 * @module
 */

import type { SegmentRow } from "../index-store.ts";

/** Row `numbers[i]` has the bytes from `ends[i - 1]` to `ends[i]`. */
export interface RowBatch {
  readonly numbers: readonly number[];
  readonly ends: readonly number[];
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** A row costs a transaction about as much as this many further bytes. */
export const rowOverheadBytes = 256;

/** The pause between two transactions of one call, in which commits have the writer and the disk. */
export const restMs = 1;

/** Yields at least one batch, with pauses between them. A row that is larger than `bytesMax` is a batch of its own. */
export async function* rowBatches(
  rows: readonly SegmentRow[],
  bytesMax: number,
): AsyncGenerator<RowBatch, void> {
  let first = 0;
  let bytes = 0;
  for (const [at, row] of rows.entries()) {
    const rowBytes = row.bytes.length + rowOverheadBytes;
    if (at > first && bytes + rowBytes > bytesMax) {
      yield batchOf(rows.slice(first, at));
      await Bun.sleep(restMs);
      first = at;
      bytes = 0;
    }
    bytes += rowBytes;
  }
  yield batchOf(rows.slice(first));
}

function batchOf(rows: readonly SegmentRow[]): RowBatch {
  let end = 0;
  const ends = rows.map(({ bytes }) => (end += bytes.length));
  const bytes = new Uint8Array(end);
  for (const [at, row] of rows.entries()) bytes.set(row.bytes, ends[at - 1] ?? 0);
  return { numbers: rows.map(({ number }) => number), ends, bytes };
}
