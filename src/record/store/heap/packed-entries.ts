/**
 * While reads queue up, another thread decompresses the lone entries of each page, with one call.
 *
 * @module
 */

import type { ReadRange, Store, StoredEntry } from "../../ledger/store-port.ts";

export interface PackedRange extends ReadRange {
  readonly leavesPacked?: boolean;
}

export interface PackedEntry extends StoredEntry {
  /** If set, a zstd frame of the wire; `wire` has only the length that the frame announces. */
  readonly packed?: Uint8Array;
}

/** Bounds the memory of pages that wait for the other thread, which no pool counts yet. */
const waitingBytesMax = 4 * 1024 * 1024;

export function unpacking(read: (range: PackedRange) => Promise<PackedEntry[]>): Store["read"] {
  let waitingBytes = 0;
  let readsInTurn = 0;
  return async (range) => {
    if (range.mayWait !== true) return await read(range);
    if (readsInTurn++ === 0) setImmediate(() => (readsInTurn = 0));
    // A read that is alone would only wait longer.
    if (readsInTurn === 1 || waitingBytes > waitingBytesMax) return await read(range);
    const page = await read({ ...range, leavesPacked: true });
    const frames = page.flatMap(({ packed }) => packed ?? []);
    if (frames.length === 0) return page;
    const bytes = page.reduce((sum, { packed, wire }) => sum + (packed === undefined ? 0 : wire.length), 0);
    waitingBytes += bytes;
    const plain = await Bun.zstdDecompress(Bun.concatArrayBuffers(frames)).catch(() => undefined);
    waitingBytes -= bytes;
    // A plain read says which block is damaged.
    if (plain?.length !== bytes) return await read(range);
    let end = plain.byteOffset;
    return page.map(({ sequence, contentHash, wire, packed }) => {
      if (packed === undefined) return { sequence, contentHash, wire };
      end += wire.length;
      return { sequence, contentHash, wire: new Uint8Array(plain.buffer, end - wire.length, wire.length) };
    });
  };
}
