/**
 * Rows of the table `heap` as SQLite returns them, and the compression of their wires.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { limits } from "../../../core/limits.ts";
import { damagedBlock } from "../entries/frame.ts";
import type { BlockRow } from "../entries/stored-block.ts";
import { queryOnce, unlessDamaged } from "../sqlite-failure.ts";

export interface HeapRow extends BlockRow {
  readonly log: number;
  /** Null if `wires` is not compressed. */
  readonly plainBytes: number | null;
}

export const heapColumns = "log, last, count, plain_bytes AS plainBytes, key, frame, hashes, wires";

/** Shorter wires gain too little for the 7 µs that each call of zstd takes. */
const compressedBytesMin = 512;
/** Decompression must save at least this share to be worth its time. */
const savingMin = 1 / 8;
/** After so many blocks in a row that did not shrink, only each of so many is tried. */
const missesMax = 16;

/** Tells if a file has had step 8. */
export function hasHeap(db: Database): boolean {
  return queryOnce(db, "SELECT 1 FROM sqlite_schema WHERE name = 'heap'").length > 0;
}

export class Compressor {
  #misses = 0;

  /** Returns undefined if the wires are better stored as they are. */
  compress(wires: Uint8Array): Uint8Array | undefined {
    if (wires.length < compressedBytesMin) return undefined;
    this.#misses += 1;
    if (this.#misses > missesMax && this.#misses % missesMax !== 0) return undefined;
    const compressed = Bun.zstdCompressSync(wires, { level: 1 });
    if (compressed.length > wires.length * (1 - savingMin)) return undefined;
    this.#misses = 0;
    return compressed;
  }
}

/** Throws DamageError. */
export function plainWires({ last, count, plainBytes, wires }: HeapRow): Uint8Array {
  if (plainBytes === null) return wires;
  // The size in the frame decides how much memory is taken.
  if (!(wires instanceof Uint8Array) || contentSize(wires) !== plainBytes) throw damagedBlock(last, count);
  let plain: Uint8Array;
  try {
    plain = Bun.zstdDecompressSync(wires);
  } catch {
    throw damagedBlock(last, count);
  }
  if (plain.length !== plainBytes) throw damagedBlock(last, count);
  // Not a Buffer, whose `slice` makes no copy.
  return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
}

/** As `plainWires`, but zeros stand in for wires that cannot be decompressed, so that their entries can be erased. */
export function plainOrZeroWires(row: HeapRow): Uint8Array {
  const length = Math.max(0, Math.min(row.plainBytes ?? 0, limits.entryWireBytesMax));
  return unlessDamaged(() => plainWires(row)) ?? new Uint8Array(length);
}

/** https://www.rfc-editor.org/rfc/rfc8878#section-3.1.1.1 */
export function contentSize(frame: Uint8Array): number {
  const descriptor = frame[4] ?? 0;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const sizeBytes = 2 ** (descriptor >> 6);
  const start = (isSingleSegment ? 5 : 6) + ([0, 1, 2, 4][descriptor & 3] as number);
  let size = sizeBytes === 2 ? 256 : 0;
  for (let i = 0; i < sizeBytes; i += 1) size += (frame[start + i] ?? 0) * 256 ** i;
  return size;
}
