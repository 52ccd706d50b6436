/**
 * Rows of the table `heap` as SQLite returns them, and the compression of their wires.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { damagedBlock } from "../entries/frame.ts";
import type { BlockRow } from "../entries/stored-block.ts";
import { queryOnce } from "../sqlite-failure.ts";

export interface HeapRow extends BlockRow {
  readonly log: number;
  /** Null if `wires` has the wires as they are. */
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
    const frame = compressed(wires);
    if (frame.length > wires.length * (1 - savingMin)) return undefined;
    this.#misses = 0;
    return frame;
  }
}

/** For a block that shares no values. Throws DamageError. */
export function plainWires({ last, count, plainBytes, wires }: HeapRow): Uint8Array {
  if (plainBytes === null) return wires;
  const plain = decompressed(wires, plainBytes);
  if (plain?.length !== plainBytes) throw damagedBlock(last, count);
  return plain;
}

export function compressed(bytes: Uint8Array): Uint8Array {
  return Bun.zstdCompressSync(bytes, { level: 1 });
}

/** Returns undefined unless `frame` is a sound zstd frame of at most `bytesMax`. */
export function decompressed(frame: unknown, bytesMax: number): Uint8Array | undefined {
  // The size in the frame decides how much memory is taken.
  if (!(frame instanceof Uint8Array) || contentSize(frame) > bytesMax) return undefined;
  const plain = unlessThrown(() => Bun.zstdDecompressSync(frame));
  // Not a Buffer, whose `slice` makes no copy.
  return plain?.length === contentSize(frame)
    ? new Uint8Array(plain.buffer, plain.byteOffset, plain.length)
    : undefined;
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
